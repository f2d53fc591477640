//! Translates how data planes reach an identity provider, and checks its URLs.

use postern_api::types::{ConfigMap, EntryReference, ProviderSettings};
use postern_config::access::{InvalidUrl, ProviderUrl};
use postern_config::destination::Destination;
use postern_config::{AppProtocol, ObjectKey, Provider, SecretText};

use super::{Draft, external, secrets};
use crate::inputs::last_good::MAX_BODY;
use crate::refusal::Reason;
use crate::tls::authorities::{self, AUTHORITY_ENTRY, MAX_AUTHORITY_ENTRY};

/// Returns the identity provider of the authentication method in `field`. After an error, returns `None` and records the error in
/// `draft`.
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
        token: None,
    };
    if let Some(secret) = wanted.and_then(|way| way.token_secret_ref.as_ref()) {
        let field = format!("{field}.provider.tokenSecretRef");
        provider.token = Some(SecretText::new(secrets::line(draft, &field, secret, "token", "the token")?));
    }
    match wanted.map_or((&None, &None), |it| (&it.backend_ref, &it.ca_certificate_ref)) {
        (None, None) => {}
        (Some(backend), None) => {
            let field = format!("{field}.provider.backendRef");
            let (key, protocol) = external::resolve(draft, draft.namespace, &field, backend)?;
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
    // The operator keeps only the first `MAX_BODY` bytes of a ConfigMap entry, except for `ca.crt`, so the limit depends on the
    // key.
    let max = if key == AUTHORITY_ENTRY { MAX_AUTHORITY_ENTRY } else { MAX_BODY };
    let parsed = match draft.inputs.get::<ConfigMap>(&name) {
        Some(data) => {
            authorities::parse(data.as_ref().and_then(|it| it.get(key)).map_or("", String::as_str), key, max)
        }
        None => Err(draft.inputs.why_missing::<ConfigMap>(&name, "does not exist: create it")),
    };
    let refusal = |why| Reason::ReferenceUnresolved.because(format!("`{field}`: ConfigMap `{name}` {why}"));
    parsed.map(|it| it.authority.certificates.clone()).map_err(|why| draft.unresolved.push(refusal(why))).ok()
}

/// Checks a URL that data planes fetch, or an issuer's URL, which is the base of its OpenID configuration. `parse` says which of
/// the two it is. The checks are strict, because an attacker who can change the response can forge identities.
pub(super) fn check_url(
    draft: &Draft<'_, '_>,
    field: &str,
    url: &str,
    parse: fn(&str) -> Result<ProviderUrl, InvalidUrl>,
    way: Option<&ProviderSettings>,
) -> Result<(), String> {
    let parsed = parse(url).map_err(|error| url_mistake(field, url, error))?;
    if way.is_some_and(|it| it.backend_ref.is_some()) {
        return Ok(());
    }
    let host = parsed.host.trim_end_matches('.');
    // As for XBackends, a cluster-internal name is refused because it would bypass Services and ReferenceGrants.
    if host.ends_with(".cluster.local") || host.ends_with(".svc") {
        return Err(format!(
            "`{field}` is `{url}`, which is inside the cluster: name its Service in `provider.backendRef`"
        ));
    }
    if parsed.is_exposed() {
        return Err(format!(
            "`{field}` is `{url}`, which is not encrypted: use https, or name the provider's Service in `provider.backendRef`"
        ));
    }
    // An identity provider on a loopback address is allowed only for `postern serve`, not in a cluster.
    let allow_loopback = !draft.inputs.settings.is_in_cluster();
    Destination::of(&parsed.host, allow_loopback).map(drop).map_err(|why| {
        format!(
            "`{field}` is `{url}`, but {why}: use the provider's public hostname, or name its Service in `provider.backendRef`"
        )
    })
}

/// Reads a URL that only browsers visit.
pub(super) fn page_url(field: &str, url: &str) -> Result<ProviderUrl, String> {
    ProviderUrl::parse(url).map_err(|error| url_mistake(field, url, error))
}

fn url_mistake(field: &str, url: &str, error: InvalidUrl) -> String {
    match error {
        InvalidUrl::HasUser => format!("`{field}` has a user name or a password: remove it from the URL"),
        InvalidUrl::TooLong => format!("`{field}` is too long: use a shorter URL"),
        InvalidUrl::HasQuery => {
            format!("`{field}` is `{url}`: use the URL of the issuer, which has no query")
        }
        InvalidUrl::Malformed => {
            format!(
                "`{field}` is `{url}`: use an https URL without a fragment, such as https://login.example.com"
            )
        }
    }
}
