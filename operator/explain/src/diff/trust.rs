//! Compares what protection relies on outside of rules and policies: backend TLS, CA bundles, and the source of client addresses.

use postern_config::{Authority, Backend, BackendTls};
use postern_translate::Plan;
use serde::Serialize;

use super::fields::{self, Fields};
use crate::describe::successors;

/// A change of something that both versions of a Gateway rely on.
#[derive(Serialize)]
pub struct TrustChange {
    /// What changes: `backend shop/app:443`.
    pub subject: String,
    /// How it changes: `TLS -> cleartext`.
    pub summary: String,
    /// The old values of the fields that change.
    pub removed: Vec<String>,
    /// The new values of the fields that change.
    pub added: Vec<String>,
    /// Whether requests may be protected less.
    #[serde(skip)]
    pub may_weaken: bool,
}

/// Returns the changes of backend TLS, CA bundles and the source of client addresses. The backends include those that only
/// policies use, such as authorization services.
pub fn compare(plans: [&Plan; 2]) -> Vec<TrustChange> {
    let [old, new] = plans.map(|plan| &*plan.config);
    let backends = successors::backends(old, new).into_iter().filter_map(|(key, backends)| {
        let summary = match backends.map(transport) {
            [old, new] if old == new => format!("{old}, with other settings"),
            [old, new] => format!("{old} -> {new}"),
        };
        let [before, after] = backends;
        let gains_tls = before.fault.is_none()
            && before.tls.is_none()
            && before.external_hostname == after.external_hostname;
        let change = TrustChange::new(format!("backend {key}"), summary, backends.map(backend_fields))?;
        Some(TrustChange { may_weaken: !gains_tls && after.fault.is_none(), ..change })
    });
    let authorities = old.authorities.changed_keys(&new.authorities).filter_map(|key| {
        let contents = [old.authorities.get(key)?, new.authorities.get(key)?]
            .map(|authority| fingerprints(authority).collect());
        TrustChange::new(format!("CA bundle {key}"), "other certificates may be accepted".into(), contents)
    });
    let parameters = plans.map(|plan| {
        let mut fields = fields::of(&plan.client_trust, "");
        fields.retain(|field| !field.ends_with(": null"));
        fields
    });
    let parameters =
        TrustChange::new("parameters".into(), "other peers may be admitted or believed".into(), parameters);
    backends.chain(authorities).chain(parameters).collect()
}

/// Returns the fingerprints of all that a CA bundle contains.
pub(super) fn fingerprints(authority: &Authority) -> impl Iterator<Item = String> {
    let Authority { certificates, revocation_lists } = authority;
    fields::fingerprints(certificates).chain(fields::fingerprints(revocation_lists))
}

fn transport(backend: &Backend) -> &'static str {
    if backend.fault.is_some() {
        "closed"
    } else {
        backend.tls.as_ref().map_or("cleartext", BackendTls::summary)
    }
}

/// Returns what decides which peer gets a backend's requests, and who can read them.
fn backend_fields(backend: &Backend) -> Fields {
    let tls = backend.tls.iter().flat_map(|tls| fields::of(tls, "tls"));
    let host = backend.external_hostname.iter().flat_map(|host| fields::of(host, "externalHostname"));
    tls.chain(host).chain(backend.fault.iter().map(|fault| format!("invalid: {}", fault.message))).collect()
}

impl TrustChange {
    /// Creates a change from the old and the new fields; `None` if they are the same.
    pub(super) fn new(subject: String, summary: String, versions: [Fields; 2]) -> Option<Self> {
        let [removed, added] = fields::differing(versions.each_ref());
        (versions[0] != versions[1]).then_some(Self { subject, summary, removed, added, may_weaken: true })
    }
}
