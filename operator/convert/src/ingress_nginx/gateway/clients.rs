//! Converts the ConfigMap keys that say where the address of a client comes from: forwarding headers and the PROXY protocol.

use ipnet::IpNet;
use postern_api::types::{
    ClientAddressParameters, ClientAddressSource, PosternParametersSpec, ProxyProtocolParameters,
};

use super::Keys;
use crate::ingress_nginx::Options;
use crate::ingress_nginx::annotations::{everywhere, is_unclear, networks};

const SWITCHES: [&str; 3] = ["use-forwarded-headers", "enable-real-ip", "use-proxy-protocol"];
const NETWORKS: &str = "proxy-real-ip-cidr";
const HEADER: &str = "forwarded-for-header";
/// The most networks that `proxy-real-ip-cidr` may list. The lists of the large CDNs have a few hundred.
const MAX_NETWORKS: usize = 1000;
/// The longest header name that PosternParameters accept.
const MAX_HEADER_NAME: usize = 256;

/// The networks in which a load balancer in front of a cluster usually has its addresses.
const PRIVATE: &str = "10.0.0.0/8, 100.64.0.0/10, 127.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16, fc00::/7";

/// The warning if `proxy-real-ip-cidr` has only public networks, such as those of a CDN. The key is still applied.
pub(in crate::ingress_nginx) const ONLY_PUBLIC: &str = "only these networks can name the scheme and the host, which \
    ingress-nginx takes from any peer: add the network of a load balancer that terminates TLS, or redirects to HTTPS loop";

/// Which proxies are trusted, and how they report the client's address.
struct Trust {
    proxies: Vec<IpNet>,
    address: Option<ClientAddressParameters>,
    has_proxy_protocol: bool,
    /// Whether the client's address, the scheme or the host is taken from a header.
    reads_any_header: bool,
}

/// Sets the parameters for trusted proxies. If one of the ConfigMap keys for them has a mistake, no proxy is trusted.
pub(super) fn add(keys: &mut Keys<'_>, options: &Options, to: &mut PosternParametersSpec) {
    match read(keys, options) {
        Ok(Some(Trust { proxies, address, has_proxy_protocol, reads_any_header })) => {
            let data_plane = to.data_plane.get_or_insert_default();
            data_plane.trusted_proxies = Some(proxies.iter().map(ToString::to_string).collect());
            // If all peers are trusted, any client can forge forwarding headers. Authors of routes do not expect that.
            let trusts_everybody =
                reads_any_header && proxies.iter().any(|network| network.prefix_len() == 0);
            data_plane.ingress_headers.get_or_insert_default().trust_only_for_ingresses =
                trusts_everybody.then_some(true);
            data_plane.client_address = address;
            data_plane.proxy_protocol = has_proxy_protocol
                .then(|| ProxyProtocolParameters { ports: Some(vec![80, 443]), optional: None });
        }
        Ok(None) => {}
        Err(fix) => {
            for key in SWITCHES.into_iter().chain([NETWORKS, HEADER]) {
                if keys.data.contains_key(key) {
                    keys.changed(key, format!("no proxy is trusted, because {fix}"));
                }
            }
        }
    }
}

/// Fails with advice if the ConfigMap keys for trusted proxies have a mistake. All clients would get the load balancer's address.
pub(in crate::ingress_nginx) fn check(options: &Options) -> Result<(), String> {
    read(&mut Keys::new(&options.config_map), options).map(drop)
}

/// Reads the ConfigMap keys for proxies, and returns `None` if no proxy is to be trusted. The error has the mistake and its fix.
fn read(keys: &mut Keys<'_>, options: &Options) -> Result<Option<Trust>, String> {
    for key in SWITCHES {
        if keys.text(key).is_some_and(is_unclear) {
            return Err(format!("`{key}` in the ConfigMap is no boolean: use `true` or `false`"));
        }
        keys.misspelling_of(key).map_or(Ok(()), Err)?;
    }
    let [is_forwarded, has_real_ip, has_proxy_protocol] = SWITCHES.map(|key| keys.is_on(key, false));
    let (list, header) = (keys.text(NETWORKS), keys.text(HEADER));
    if !(is_forwarded || has_real_ip || has_proxy_protocol) {
        return Ok(None);
    }
    // A misspelling of these two keys would apply their defaults, which trust more than the user meant to.
    [NETWORKS, HEADER].into_iter().find_map(|key| keys.misspelling_of(key)).map_or(Ok(()), Err)?;
    let reads_any_header = is_forwarded || !has_proxy_protocol;
    let reads_address = !has_proxy_protocol || (is_forwarded && options.reads_header_after_proxy_protocol);
    let [all_ipv4, all_ipv6] = everywhere();
    let mut proxies = if keys.data.contains_key(NETWORKS) {
        networks(list.unwrap_or_default())
            .map_err(|fix| format!("in `{NETWORKS}` of the ConfigMap, {fix}"))?
    } else {
        vec![all_ipv4]
    };
    // Trust IPv6 peers too. Otherwise the PROXY protocol connections of a load balancer that uses IPv6 would be closed.
    if !reads_address && proxies == [all_ipv4] {
        proxies.push(all_ipv6);
    }
    if !(1..=MAX_NETWORKS).contains(&proxies.len()) {
        let count = proxies.len();
        return Err(format!("`{NETWORKS}` in the ConfigMap has {count} networks: list 1 to {MAX_NETWORKS}"));
    }
    if has_proxy_protocol && !proxies.contains(&all_ipv4) {
        let what = "connections from other networks are closed, where nginx only ignores their PROXY protocol header: check that \
                    it has all addresses of the load balancer";
        let of_headers = ". Only the sources in these networks that the PROXY protocol gives can name the scheme and the host, \
                          which ingress-nginx takes from any: if the load balancer terminates TLS, redirects to HTTPS loop";
        keys.changed(NETWORKS, format!("{what}{}", if is_forwarded { of_headers } else { "" }));
    } else if has_proxy_protocol && reads_address {
        let what = "any client can choose its address with a header, as in ingress-nginx since 1.13, although the load balancer \
                    uses the PROXY protocol: list only your proxies in `proxy-real-ip-cidr`";
        keys.changed("use-forwarded-headers", what);
    } else if is_forwarded && !proxies.iter().any(has_private_addresses) {
        keys.changed(NETWORKS, ONLY_PUBLIC);
    }
    let address = reads_address.then(|| address_in(header)).transpose()?;
    Ok(Some(Trust { proxies, address, has_proxy_protocol, reads_any_header }))
}

fn has_private_addresses(network: &IpNet) -> bool {
    networks(PRIVATE).iter().flatten().any(|private| private.contains(network) || network.contains(private))
}

fn address_in(header: Option<&str>) -> Result<ClientAddressParameters, String> {
    let header = header.filter(|name| !name.eq_ignore_ascii_case("X-Forwarded-For"));
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
    if header.is_some_and(|name| name.len() > MAX_HEADER_NAME || !name.bytes().all(is_plain)) {
        return Err(format!("`{HEADER}` in the ConfigMap is not the name of one header: correct it"));
    }
    let from =
        if header.is_some() { ClientAddressSource::Header } else { ClientAddressSource::TrustedProxies };
    Ok(ClientAddressParameters { from, hops: None, header: header.map(Into::into) })
}
