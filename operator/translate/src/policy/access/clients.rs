//! Translates where requests may come from: the networks of `addresses` and `trustedAddresses`, and the origins of `csrf`.

use std::net::IpAddr;

use http::uri::{Authority, Scheme};
use ipnet::IpNet;
use postern_api::types::{AccessPolicySpec, AddressSettings, CsrfSettings};
use postern_config::AddressList;

use super::each;

pub(super) fn addresses(wanted: &AddressSettings) -> Result<AddressList, String> {
    // The API server drops a misspelled field, which must not leave a policy that admits everyone.
    if wanted.allow.is_none() && wanted.deny.is_empty() {
        return Err("`addresses` lists no network: add `allow` or `deny`, or remove it".into());
    }
    let networks = |field, all: &[String]| each(field, all, |field, text| network(field, text));
    Ok(AddressList {
        allow: wanted.allow.as_deref().map(|all| networks("addresses.allow", all)).transpose()?,
        deny: networks("addresses.deny", &wanted.deny)?,
    })
}

pub(super) fn trusted(spec: &AccessPolicySpec) -> Result<Vec<String>, String> {
    // Without an authentication to skip, the author would mistake `trustedAddresses` for an allowlist.
    if !spec.trusted_addresses.is_empty() && spec.authentication.is_none() && spec.external.is_none() {
        return Err("`trustedAddresses` needs `authentication` or `external`: to admit only some networks, use `addresses.allow`".into());
    }
    each("trustedAddresses", &spec.trusted_addresses, |field, text| network(field, text))
}

/// Returns a network in CIDR notation. An IPv4-mapped one becomes IPv4, like the addresses of clients.
pub(in crate::policy) fn network(field: &str, text: &str) -> Result<String, String> {
    let parse = || {
        // The parser of `IpNet` refuses a padded length, as in `10.0.0.0/008`, which stored objects may have.
        let Some((address, length)) = text.split_once('/') else {
            return text.parse::<IpAddr>().ok().map(IpNet::from);
        };
        let length = Some(length).filter(|it| !it.starts_with('+'))?;
        IpNet::new(address.parse().ok()?, length.parse().ok()?).ok()
    };
    let network = parse().ok_or_else(|| {
        format!(
            "`{field}` is `{text}`: use a network such as 10.0.0.0/8 or 2001:db8::/32, or a single address"
        )
    })?;
    let (address, whole) = (network.addr(), network.trunc());
    if network != whole {
        return Err(format!(
            "`{field}` is `{text}`, which has host bits set: use `{whole}` for the network, or `{address}` for the single address"
        ));
    }
    let mapped = match (address, address.to_canonical()) {
        (IpAddr::V6(_), IpAddr::V4(v4)) => {
            IpNet::new(v4.into(), network.prefix_len().saturating_sub(96)).ok()
        }
        _ => None,
    };
    Ok(mapped.unwrap_or(network).to_string())
}

pub(super) fn origins(wanted: &CsrfSettings) -> Result<Vec<String>, String> {
    each("csrf.trustedOrigins", &wanted.trusted_origins, |field, text| {
        origin(text).ok_or_else(|| {
            format!(
                "`{field}` is `{text}`: use a scheme, a host and an optional port, such as https://app.example.com, without a \
                 path or a wildcard"
            )
        })
    })
}

/// Returns an origin as browsers send it: in lower case, and without the default port of its scheme.
pub(super) fn origin(text: &str) -> Option<String> {
    let text = text.to_ascii_lowercase();
    let (scheme, rest) = text.split_once("://")?;
    let authority = rest.parse::<Authority>().ok()?;
    let host = authority.host();
    let is_plain = rest.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._:[]".contains(&byte));
    if scheme.is_empty() || scheme.parse::<Scheme>().is_err() || host.is_empty() || !is_plain {
        return None;
    }
    let port = if host == rest { None } else { Some(authority.port_u16()?) };
    Some(match (scheme, port) {
        (_, None) | ("http", Some(80)) | ("https", Some(443)) => format!("{scheme}://{host}"),
        (_, Some(port)) => format!("{scheme}://{host}:{port}"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn networks_have_one_spelling() {
        for (text, expected) in [
            ("10.1.2.3", "10.1.2.3/32"),
            ("0.0.0.0/0", "0.0.0.0/0"),
            ("2001:DB8:0::/32", "2001:db8::/32"),
            ("::1", "::1/128"),
            ("::ffff:10.0.0.0/104", "10.0.0.0/8"),
            ("::ffff:10.1.2.3", "10.1.2.3/32"),
        ] {
            assert_eq!(network("a", text).as_deref(), Ok(expected));
        }
        for text in "10.0.0.1/8 010.0.0.0/8 10.0.0.0/33 10.0.0.0/ 10.0.0.0/+8 10/8 ::ffff:0:0/95 fe80::1%eth0"
            .split(' ')
        {
            assert!(network("a", text).is_err(), "{text}");
        }
    }

    #[test]
    fn origins_are_as_browsers_send_them() {
        for (text, expected) in [
            ("HTTPS://App.Example:443", "https://app.example"),
            ("http://app.example:443", "http://app.example:443"),
            ("http://[::1]:80", "http://[::1]"),
        ] {
            assert_eq!(origin(text).as_deref(), Some(expected));
        }
        for text in
            "null * a.example ://a https:// https://a/ https://*.a https://u@a https://a: https://a:99999"
                .split(' ')
        {
            assert_eq!(origin(text), None, "{text}");
        }
    }
}
