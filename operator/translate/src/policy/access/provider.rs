//! Translates how data planes reach an identity provider, and checks its URLs.

use std::net::IpAddr;

use http::Uri;
use postern_api::types::{ConfigMap, EntryReference, ProviderSettings};
use postern_config::{AppProtocol, ObjectKey, Provider};

use super::{Draft, external};
use crate::inputs::last_good::MAX_BODY;
use crate::refusal::Reason;
use crate::tls::authorities::{self, AUTHORITY_ENTRY, MAX_AUTHORITY_ENTRY};

/// Returns the provider of the method in `field`; `None` only if `draft` has the reason.
pub(super) fn translate(
    draft: &mut Draft<'_, '_>,
    field: &str,
    issuer: &str,
    wanted: Option<&ProviderSettings>,
) -> Option<Provider> {
    let mut provider = Provider {
        issuer: issuer.into(),
        backend: None,
        protocol: AppProtocol::default(),
        authorities: None,
    };
    match wanted.map_or((&None, &None), |it| (&it.backend_ref, &it.ca_certificate_ref)) {
        (None, None) => {}
        (Some(backend), None) => {
            let (key, protocol) = external::resolve(draft, &format!("{field}.provider.backendRef"), backend)?;
            (provider.backend, provider.protocol) = (Some(key), protocol);
        }
        (None, Some(map)) => {
            provider.authorities = Some(trusted(draft, &format!("{field}.provider.caCertificateRef"), map)?);
        }
        (Some(_), Some(_)) => {
            draft.refuse(format!(
                "`{field}.provider.caCertificateRef` cannot be set together with `backendRef`: give the backend a \
                 BackendTLSPolicy"
            ));
            return None;
        }
    }
    Some(provider)
}

/// Returns the CAs in a ConfigMap as PEM, without anything else that the entry holds.
fn trusted(draft: &mut Draft<'_, '_>, field: &str, wanted: &EntryReference) -> Option<String> {
    let (name, key) = (ObjectKey::new(draft.namespace, wanted.name.as_str()), wanted.key.as_deref());
    let key = key.unwrap_or(AUTHORITY_ENTRY);
    // The operator cuts other entries short.
    let max = if key == AUTHORITY_ENTRY { MAX_AUTHORITY_ENTRY } else { MAX_BODY };
    let parsed = match draft.inputs.get::<ConfigMap>(&name) {
        Some(data) => {
            authorities::parse(data.as_ref().and_then(|it| it.get(key)).map_or("", String::as_str), key, max)
        }
        None => Err(draft.inputs.why_missing::<ConfigMap>(&name, "does not exist: create it")),
    };
    let refusal = |why| Reason::ReferenceUnresolved.because(format!("`{field}`: ConfigMap `{name}` {why}"));
    parsed.map(|it| it.certificates.clone()).map_err(|why| draft.unresolved.push(refusal(why))).ok()
}

/// Checks the URL of an issuer, below which its OpenID configuration is.
pub(super) fn check_issuer(field: &str, url: &str, way: Option<&ProviderSettings>) -> Result<(), String> {
    check_url(field, url, way)?;
    match url.contains('?') {
        true => Err(format!("`{field}` is `{url}`: use the URL of the issuer, which has no query")),
        false => Ok(()),
    }
}

/// Checks a URL that data planes fetch. Whoever can change its response can forge identities.
pub(super) fn check_url(field: &str, url: &str, way: Option<&ProviderSettings>) -> Result<(), String> {
    let parsed = url.parse::<Uri>().ok().filter(|_| external::is_plain(url));
    let parts = parsed.as_ref().and_then(|it| Some((it.scheme_str()?, it.authority()?)));
    if parts.is_some_and(|(_, authority)| authority.as_str().contains('@')) {
        return Err(format!("`{field}` has a user name or a password: remove it from the URL"));
    }
    let is_complete = |it: &http::uri::Authority| {
        !it.host().is_empty() && (it.as_str() == it.host() || it.port_u16().is_some_and(|port| port > 0))
    };
    let Some((scheme @ ("http" | "https"), authority)) = parts.filter(|(_, it)| is_complete(it)) else {
        return Err(format!(
            "`{field}` is `{url}`: use an https URL without a fragment, such as https://login.example.com"
        ));
    };
    if way.is_some_and(|it| it.backend_ref.is_some()) {
        return Ok(());
    }
    let host = authority.host().trim_matches(['[', ']']).trim_end_matches('.').to_ascii_lowercase();
    // As for XBackends: such a name would lead past Services and ReferenceGrants.
    if host.ends_with(".cluster.local") || host.ends_with(".svc") {
        return Err(format!(
            "`{field}` is `{url}`, which is inside the cluster: name its Service in `provider.backendRef`"
        ));
    }
    let is_local = host == "localhost" || host.parse::<IpAddr>().is_ok_and(|it| it.is_loopback());
    if scheme == "http" && !is_local {
        return Err(format!(
            "`{field}` is `{url}`, which is not encrypted: use https, or name the provider's Service in `provider.backendRef`"
        ));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cleartext_and_names_of_the_cluster_need_a_backend() {
        let backend = serde_json::json!({ "backendRef": { "name": "login", "port": 80 } });
        let backend: ProviderSettings = serde_json::from_value(backend).unwrap();
        let verdicts = |url| [None, Some(&backend)].map(|way| check_issuer("issuer", url, way).is_ok());
        for url in
            "https://a.example https://a.example:8443/b/ http://localhost:1 http://127.0.0.2 http://[::1]:80"
                .split(' ')
        {
            assert_eq!(verdicts(url), [true, true], "{url}");
        }
        for url in "http://a.example http://localhost.example https://a.b.svc https://a.b.svc.Cluster.local."
            .split(' ')
        {
            assert_eq!(verdicts(url), [false, true], "{url}");
        }
        for url in "a.example /a ftp://a https://a#b https://a?b https://u:p@a https://a:0 https://a:99999 https://:1".split(' ') {
            assert_eq!(verdicts(url), [false, false], "{url}");
        }
    }
}
