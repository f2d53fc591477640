//! The TLS versions and algorithms that an Ingress sets on the dedicated listener of its host.

use std::collections::BTreeMap;

use postern_api::types::{Gateway, Listener};
use postern_config::{CipherSuite, KeyExchangeGroup, ObjectKey, TlsParameters};

use super::paths::HTTPS;
use crate::gateway::tls_parameters;
use crate::inputs::Inputs;
use crate::refusal::{Reason, Refusal};

/// Returns what the `tls.options` of a host restrict, if anything. Fails if that cannot be enforced.
pub(super) fn of_host(
    inputs: &Inputs<'_>,
    gateway: &ObjectKey,
    host: &str,
    options: &BTreeMap<String, String>,
) -> Result<Option<TlsParameters>, Refusal> {
    let refuse = |why: &str| {
        Reason::UnsupportedValue
            .because(format!("paths return 500, because the TLS settings of the host {why}"))
    };
    let (wanted, _) = tls_parameters::read(|name| options.get(name), &[])
        .map_err(|(_, problem)| refuse(&format!("have a list that {problem}")))?;
    // A list that lacks only the post-quantum group excludes no weak client, so it is not a restriction.
    let is_allowed = |group: &KeyExchangeGroup| {
        *group == KeyExchangeGroup::X25519MlKem768 || groups(&wanted).contains(group)
    };
    if wanted.usable_suites().count() == CipherSuite::ALL.len()
        && KeyExchangeGroup::ALL.iter().all(is_allowed)
    {
        return Ok(None);
    }
    let listeners = inputs.get::<Gateway>(gateway).into_iter().flat_map(|spec| &spec.listeners);
    let listeners = Vec::from_iter(listeners.filter(|listener| listener.port == HTTPS));
    let is_named = listeners.iter().any(|listener| listener.hostname.as_deref() == Some(host));
    if is_named || host.is_empty() || host.starts_with('*') {
        return Err(refuse(
            "need an exact host that no listener names: move its ciphers, curves and protocols to `tls.options` of the listener",
        ));
    }
    let covering = listeners.into_iter().filter_map(|listener| {
        let domain = listener.hostname.as_deref().unwrap_or("*").strip_prefix('*')?;
        host.ends_with(domain).then_some((domain.len(), listener))
    });
    if covering.max_by_key(|(length, _)| *length).is_some_and(|(_, listener)| excludes(listener, &wanted)) {
        return Err(refuse(
            "have no curve or no cipher that `tls.options` of its listener allow: add one of those",
        ));
    }
    Ok(Some(wanted))
}

/// Returns whether the `tls.options` of the Gateway's listener have no group or no cipher suite in common with a host's.
fn excludes(listener: &Listener, wanted: &TlsParameters) -> bool {
    tls_parameters::read(|name| listener.tls.as_ref()?.options.get(name), &[]).is_ok_and(|(offered, _)| {
        !groups(wanted).iter().any(|group| groups(&offered).contains(group))
            || !wanted.usable_suites().any(|suite| offered.usable_suites().any(|other| other == suite))
    })
}

/// Returns the TLS parameters that both a listener and a host accept. If they have none in common, the host's apply.
pub(crate) fn narrowed(listener: &TlsParameters, host: &TlsParameters) -> TlsParameters {
    fn common<T: Copy + PartialEq>(offered: &[T], wanted: &[T]) -> Vec<T> {
        let both = Vec::from_iter(wanted.iter().copied().filter(|item| offered.contains(item)));
        if both.is_empty() { wanted.to_vec() } else { both }
    }
    let [offered, wanted] = [listener, host].map(|parameters| Vec::from_iter(parameters.usable_suites()));
    TlsParameters {
        min_version: listener.min_version.max(host.min_version),
        cipher_suites: common(&offered, &wanted),
        groups: if host.groups.is_empty() {
            listener.groups.clone()
        } else {
            common(groups(listener), &host.groups)
        },
    }
}

fn groups(parameters: &TlsParameters) -> &[KeyExchangeGroup] {
    if parameters.groups.is_empty() { KeyExchangeGroup::ALL } else { &parameters.groups }
}
