//! `tls` of a BackendPolicy: TLS with a backend whose certificate is pinned, or not verified at all.
//!
//! Unlike other settings, an invalid one is not left out, because the backend would get cleartext. The backend fails instead.

use std::net::IpAddr;

use postern_api::types::{
    BackendParameters, BackendPolicy, BackendTlsPolicy, CertificateCheck, TlsGroup, UnverifiedTls,
    UnverifiedTlsSettings, XBackend, XBackendTlsMode,
};
use postern_api::unread;
use postern_config::destination::address_of_name;
use postern_config::lingering::is_lingering;
use postern_config::{BackendKey, BackendKind, BackendTls, Hostname, KeyExchangeGroup, LeafCheck, ObjectKey};

use super::tls_setting;
use crate::backend::pools;
use crate::inputs::targets::{ObjectKind, Target};
use crate::inputs::{Input, Inputs};
use crate::policy::{Attached, Policy, Scope, effective};
use crate::refusal::{Reason, Refusal};

/// The most fingerprints of one setting. Each endpoint may have its own certificate, and a second one during a rotation.
const MAX_FINGERPRINTS: usize = 256;
/// The length of a SHA-256 hash in hexadecimal.
const DIGITS: usize = 64;

/// Returns the policy whose `tls` applies to a backend, with the setting or with why the backend has to fail.
pub(crate) fn decided<'i>(
    inputs: &'i Inputs<'_>,
    key: &BackendKey,
) -> Option<(&'i ObjectKey, Result<BackendTls, Refusal>)> {
    let scope = Scope::backend(inputs, key);
    let (policy, wanted) = tls_setting(inputs, &scope).filter(|_| superseding(inputs, &scope).is_none())?;
    if let Some(why) = inputs.get::<BackendPolicy>(policy).and_then(|spec| unread::cause(&spec.unknown)) {
        return Some((
            policy,
            Err(Reason::Invalid.because(format!("BackendPolicy `{policy}` cannot be read: {why}"))),
        ));
    }
    let tls = translate(wanted).and_then(|(hostname, check)| {
        let hostname = hostname.map_or_else(|| default_hostname(inputs, key), Ok)?;
        Ok(BackendTls { groups: groups(&wanted.groups), ..without_ca(hostname, check) })
    });
    let refuse =
        |why| Reason::Invalid.because(format!("`tls` of BackendPolicy `{policy}` is invalid, because {why}"));
    Some((policy, tls.map_err(refuse)))
}

/// Returns the TLS of a picker that no policy gives any. Pickers make their own certificates by default, so it is unverified.
pub(crate) fn of_picker(inputs: &Inputs<'_>, key: &BackendKey) -> Option<Result<BackendTls, Refusal>> {
    (key.is_picker() && !pools::is_cleartext(inputs, key)).then(|| {
        let hostname = default_hostname(inputs, key).map_err(|why| Reason::Invalid.because(why))?;
        Ok(without_ca(hostname, LeafCheck::None))
    })
}

fn without_ca(hostname: Hostname, check: LeafCheck) -> BackendTls {
    let (subject_alt_names, authorities, client_certificate, groups) = Default::default();
    BackendTls { hostname, subject_alt_names, authorities, client_certificate, verify: Some(check), groups }
}

/// Returns an error for a backend port without TLS if a policy turns on TLS for a port name that the same Service lacks. The name
/// may be a typo for this port, which must then not get cleartext.
pub(crate) fn misdirected(inputs: &Inputs<'_>, key: &BackendKey) -> Option<Refusal> {
    let scope = Scope::backend(inputs, key);
    let (target, _) = scope.innermost().filter(|_| superseding(inputs, &scope).is_none())?;
    for_missing_port::<BackendTlsPolicy>(inputs, target, |_| true)
        .or_else(|| for_missing_port::<BackendPolicy>(inputs, target, |policy| policy.spec.tls.is_some()))
}

fn for_missing_port<P: Policy>(
    inputs: &Inputs<'_>,
    target: &Target,
    has_tls: fn(&P::Object) -> bool,
) -> Option<Refusal> {
    let attached = Attached::<P>::new(inputs, target);
    let missing = attached.missing_sections(inputs);
    // Two kinds of policies do not count. One that was made from an Ingress names the port of its route, so that route fails
    // anyway if the port is missing. One that was just deleted, and stays in force for a few seconds, names a port that was
    // removed, not mistyped.
    let is_written = |key: &ObjectKey| !key.is_converted() && !is_lingering(&key.name);
    let mut written = attached.iter().filter(|policy| has_tls(policy.object) && is_written(policy.key));
    written.find_map(|policy| {
        let (kind, why) = (P::Object::KIND, &missing.get(policy.section?)?.message);
        Some(
            Reason::Invalid
                .because(format!("{kind} `{}` may be meant to turn on TLS for this port: {why}", policy.key)),
        )
    })
}

/// Names the object whose TLS settings override the `tls` of all BackendPolicies for a backend: its XBackend, or a
/// BackendTLSPolicy. An XBackend with `tls.mode: None` overrides nothing, so that a policy that asks for TLS never results in
/// cleartext.
pub(crate) fn superseding(inputs: &Inputs<'_>, scope: &Scope<'_>) -> Option<String> {
    let (target, _) = scope.innermost()?;
    if target.kind == ObjectKind::XBackend {
        let own = inputs.get::<XBackend>(&target.key)?.tls.as_ref()?;
        return (own.mode != XBackendTlsMode::None).then(|| target.to_string());
    }
    effective::<BackendTlsPolicy>(inputs, scope)
        .pop()
        .map(|policy| format!("BackendTLSPolicy `{}`", policy.key))
}

/// Returns why a Gateway with these parameters may not use a backend whose certificate is not verified.
pub(crate) fn forbidden(parameters: BackendParameters) -> Option<Refusal> {
    (parameters.unverified_tls == Some(UnverifiedTls::Forbid)).then(|| {
        Reason::NotAllowed.because(
            "the backend gets no requests, because `tls.verify: None` of its BackendPolicy is forbidden by \
             `backends.unverifiedTLS` in the parameters of the Gateway or its class, or those of the class are invalid: use \
             `verify: Pinned` or a BackendTLSPolicy",
        )
    })
}

/// Returns the warning for a policy with `tls.verify: None`. Fails if the Gateway's `parameters` forbid unverified TLS.
pub(crate) fn caveat(
    wanted: &UnverifiedTlsSettings,
    parameters: impl FnOnce() -> BackendParameters,
) -> Result<Option<String>, String> {
    if !matches!(translate(wanted), Ok((_, LeafCheck::None))) {
        return Ok(None);
    }
    let warning = "TLS is unverified (`tls.verify: None`), so an attacker on the network can read and change the requests";
    forbidden(parameters()).map_or_else(|| Ok(Some(warning.into())), |refusal| Err(refusal.message))
}

/// Returns the server name and the certificate check of a `tls` setting. An error names the invalid field and the fix.
pub(super) fn translate(wanted: &UnverifiedTlsSettings) -> Result<(Option<Hostname>, LeafCheck), String> {
    let check = match (wanted.verify, wanted.fingerprints.len()) {
        (CertificateCheck::None, 0) => LeafCheck::None,
        (CertificateCheck::None, _) => {
            return Err("`tls.fingerprints` has no effect with `verify: None`: use `verify: Pinned`".into());
        }
        (CertificateCheck::Pinned, 1..=MAX_FINGERPRINTS) => {
            let all = wanted.fingerprints.iter().enumerate().map(|(index, text)| {
                fingerprint(text).ok_or_else(|| {
                    format!(
                        "`tls.fingerprints[{index}]` is not a SHA-256 fingerprint: use the {DIGITS} hexadecimal digits that \
                         `openssl x509 -noout -fingerprint -sha256` prints"
                    )
                })
            });
            LeafCheck::Pinned(all.collect::<Result<_, _>>()?)
        }
        (CertificateCheck::Pinned, count) => {
            return Err(format!(
                "`tls.fingerprints` has {count} entries: list 1 to {MAX_FINGERPRINTS} for `verify: Pinned`"
            ));
        }
    };
    let hostname = wanted.hostname.as_deref().map(|text| {
        server_name(text)
            .ok_or_else(|| format!("`tls.hostname` is `{text}`: use a DNS name without a wildcard"))
    });
    Ok((hostname.transpose()?, check))
}

/// Returns each group once: endpoints may refuse a ClientHello that repeats one.
fn groups(wanted: &[TlsGroup]) -> Vec<KeyExchangeGroup> {
    let mut groups = Vec::new();
    for group in wanted {
        let group = match group {
            TlsGroup::X25519MlKem768 => KeyExchangeGroup::X25519MlKem768,
            TlsGroup::X25519 => KeyExchangeGroup::X25519,
            TlsGroup::P256 => KeyExchangeGroup::P256,
            TlsGroup::P384 => KeyExchangeGroup::P384,
        };
        if !groups.contains(&group) {
            groups.push(group);
        }
    }
    groups
}

fn fingerprint(text: &str) -> Option<String> {
    let digits = text.trim().replace(':', "").to_ascii_lowercase();
    (digits.len() == DIGITS && digits.bytes().all(|it| it.is_ascii_hexdigit())).then_some(digits)
}

fn server_name(text: &str) -> Option<Hostname> {
    text.parse().ok().filter(|hostname| matches!(hostname, Hostname::Exact(_)))
}

/// Returns the DNS name of a backend. A Service's name has no cluster domain, which Postern does not know.
pub(crate) fn default_hostname(inputs: &Inputs<'_>, key: &BackendKey) -> Result<Hostname, String> {
    let (namespace, name) = key.object.parts();
    let external = || Some(inputs.get::<XBackend>(&key.object)?.external_hostname.as_ref()?.hostname.clone());
    let text = match key.kind {
        BackendKind::Service | BackendKind::InferencePool => None,
        BackendKind::ServiceImport => Some(format!("{name}.{namespace}.svc.clusterset.local")),
        BackendKind::XBackend => external(),
    };
    let text = text.unwrap_or_else(|| format!("{name}.{namespace}.svc"));
    // No server name is sent for an address.
    let text = address_of_name(&text).filter(IpAddr::is_ipv4).map_or(text, |address| address.to_string());
    server_name(&text).ok_or_else(|| format!("`{text}` cannot be a server name: set `tls.hostname`"))
}
