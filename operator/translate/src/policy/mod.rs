//! Policies of Services: which one decides for a port, and at which Gateways each has an effect (GEP-713).
//!
//! All kinds share this. What a policy asks for, and whether that can be honored, is in the module of its kind.

pub(crate) mod backend_tls;
pub(crate) mod backend_traffic;

use std::collections::BTreeMap;
use std::sync::Arc;

use postern_api::types::{DescendantSpec, Object, PolicyTargetReference};
use postern_config::{BackendKey, ObjectKey, SharedMap, Transport};

use crate::backend;
use crate::inputs::Inputs;
use crate::refusal::{Reason, Refusal, quoted};
use crate::translation::Plan;

/// The Gateways at which a policy has an effect, or would have if it were not for the refusal.
pub(crate) type Ancestors<'a> = BTreeMap<&'a ObjectKey, Option<Refusal>>;

/// The policies of one kind by the Services that they target, in order of precedence.
#[derive(Debug, Default)]
pub(crate) struct Attached<'a>(BTreeMap<ObjectKey, Vec<Claim<'a>>>);

/// What a policy claims of a Service.
#[derive(Clone, Copy, Debug)]
struct Claim<'a> {
    /// `metadata.creationTimestamp` in seconds since 1970; files without one count as 0.
    created: i64,
    policy: &'a ObjectKey,
    target: &'a PolicyTargetReference,
}

impl<'a> Claim<'a> {
    /// Returns its place among the claims of a Service: policies for one port come before those for all.
    fn precedence(&self) -> (bool, i64, &'a ObjectKey, Option<&'a str>) {
        let port = self.target.section();
        (port.is_none(), self.created, self.policy, port)
    }
}

impl<'a> Attached<'a> {
    /// Sorts policies by their targets. Targets other than Services are left out.
    pub(crate) fn new<S: DescendantSpec>(
        policies: impl IntoIterator<Item = (&'a ObjectKey, &'a Arc<Object<S>>)>,
    ) -> Self {
        let mut attached = Self::default();
        for (key, policy) in policies {
            let created = policy.metadata.creation_timestamp.as_ref().map_or(0, |time| time.0.as_second());
            for target in policy.spec.target_refs() {
                let Some(service) = target.service() else { continue };
                let service = ObjectKey::new(&*key.namespace, service);
                attached.0.entry(service).or_default().push(Claim { created, policy: key, target });
            }
        }
        for claims in attached.0.values_mut() {
            claims.sort_unstable_by_key(Claim::precedence);
            claims.dedup_by_key(|claim| claim.precedence());
        }
        attached
    }

    /// Returns the policy that decides for a Service port.
    ///
    /// One that names the port takes precedence over those for the whole Service. Then the older one does, and then the first
    /// by `{namespace}/{name}`.
    pub(crate) fn deciding(&self, inputs: &Inputs<'_>, backend: &BackendKey) -> Option<&'a ObjectKey> {
        let service = backend.service()?;
        let claims = self.claims(service);
        let port = claims.first().and_then(|_| port_name(inputs, backend))?;
        claims.iter().find(|claim| claim.target.covers(&service.name, port)).map(|claim| claim.policy)
    }

    /// Returns the ancestors of each policy: the Gateways that forward to a port for which it decides, or would decide if
    /// another policy did not.
    pub(crate) fn ancestors<'p>(
        &self,
        inputs: &Inputs<'_>,
        plans: &'p SharedMap<ObjectKey, Plan>,
    ) -> BTreeMap<&'a ObjectKey, Ancestors<'p>> {
        let mut ancestors: BTreeMap<&'a ObjectKey, Ancestors<'p>> = BTreeMap::new();
        for (gateway, plan) in plans.iter().take_while(|_| !self.0.is_empty()) {
            for backend in plan.config.backends.keys() {
                for (policy, refusal) in self.judge(inputs, backend) {
                    let before = ancestors.entry(policy).or_default().entry(gateway).or_default();
                    // A policy with several targets is refused if one of them does not take it.
                    *before = before.take().or(refusal);
                }
            }
        }
        ancestors
    }

    /// Returns the policies that concern a Service port, with why they do not decide for it.
    fn judge(&self, inputs: &Inputs<'_>, backend: &BackendKey) -> Vec<(&'a ObjectKey, Option<Refusal>)> {
        let Some(service) = backend.service() else { return Vec::new() };
        let claims = self.claims(service);
        let Some(port) = claims.first().and_then(|_| port_name(inputs, backend)) else {
            return Vec::new();
        };
        let winner = claims.iter().find(|claim| claim.target.covers(&service.name, port));
        let verdict = |claim: &Claim<'a>| {
            let section = claim.target.section();
            if !claim.target.covers(&service.name, port) {
                return missing_port(inputs, service, section?).map(Some);
            }
            let winner = winner?;
            if claim.precedence() == winner.precedence() {
                return Some(None);
            }
            // One for the whole Service decides for the other ports, and is in no conflict.
            (section == winner.target.section()).then(|| Some(conflict(service, winner)))
        };
        claims.iter().filter_map(|claim| Some((claim.policy, verdict(claim)?))).collect()
    }

    fn claims(&self, service: &ObjectKey) -> &[Claim<'a>] {
        self.0.get(service).map_or(&[], Vec::as_slice)
    }
}

/// Returns the name of a Service port, if policies are for it: all of them are about connections.
fn port_name<'a>(inputs: &Inputs<'a>, backend: &BackendKey) -> Option<&'a str> {
    (backend.port.transport == Transport::Tcp).then(|| backend::port_name(inputs, backend))?
}

fn conflict(service: &ObjectKey, winner: &Claim<'_>) -> Refusal {
    let port = winner.target.section().map_or(String::new(), |port| format!("port `{port}` of "));
    Reason::Conflicted.because(format!(
        "`{}` is for {port}Service `{service}`, too, and takes precedence since it is older or comes first by name: \
         remove one of the two",
        winner.policy
    ))
}

/// Refuses a target whose section does not exist: "the Policy must fail to attach".
fn missing_port(inputs: &Inputs<'_>, service: &ObjectKey, wanted: &str) -> Option<Refusal> {
    let names = backend::port_names(inputs, service);
    (!names.contains(&wanted)).then(|| {
        let named = quoted(names.iter().filter(|name| !name.is_empty()));
        let there = if named.is_empty() { "none with a name" } else { &named };
        Reason::TargetNotFound
            .because(format!("Service `{service}` has no port named `{wanted}`: it has {there}"))
    })
}
