//! Finds the ancestors of policies: the Gateways of ours that serve their targets.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::{BackendKind, ObjectKey, RouteName};

use crate::inputs::parents::ParentKey;
use crate::inputs::targets::{ObjectKind, Target};
use crate::plan::Plans;
use crate::policy::{Attached, Policy, Scope};
use crate::refusal::Refusal;
use crate::route::RouteResults;
use crate::route::owners::Owners;
use crate::stage::Context;

/// The Gateways at which a policy is attached, each with the reason if the policy is refused there.
pub(super) type Ancestors<'c> = BTreeMap<&'c ObjectKey, Option<Refusal>>;

/// Returns the ancestors of the policies of a kind, by policy. A policy whose targets no Gateway of ours serves has no entry.
pub(super) fn of_policies<'c, P: Policy>(context: &'c Context<'_>) -> BTreeMap<&'c ObjectKey, Ancestors<'c>> {
    let mut all: BTreeMap<&ObjectKey, Ancestors<'_>> = BTreeMap::new();
    let targets = context.inputs.policy_targets::<P::Object>();
    for target in targets.into_iter().filter(|target| P::TARGETS.contains(&target.kind)) {
        let attached = Attached::<P>::new(&context.inputs, target);
        for (section, gateways) in served_sections::<P>(context, target, &attached.named_sections()) {
            for (policy, refusal) in attached.verdicts(&context.inputs, section) {
                let ancestors = all.entry(policy.key).or_default();
                for gateway in &gateways {
                    // A policy with several targets is refused at a Gateway if one of them refuses it.
                    let before = ancestors.entry(gateway).or_default();
                    *before = before.take().or_else(|| refusal.clone());
                }
            }
        }
    }
    all
}

/// Returns the Gateways that forward to a backend.
pub(super) fn of_backend<'c>(context: &'c Context<'_>, kind: BackendKind, key: &ObjectKey) -> Ancestors<'c> {
    let ports = context.results::<Plans>().users(kind, key);
    ports.into_iter().flat_map(|(_, gateways)| gateways).map(|gateway| (gateway, None)).collect()
}

/// A section of a target, with the Gateways that serve it. `None` stands for the parts of the target that no policy names.
type Served<'c> = (Option<&'c str>, BTreeSet<&'c ObjectKey>);

/// Returns the sections of a target that our Gateways serve. `named` are the sections that its policies name.
fn served_sections<'c, P: Policy>(
    context: &'c Context<'_>,
    target: &'c Target,
    named: &[&'c str],
) -> Vec<Served<'c>> {
    let Target { kind, key } = target;
    let gateways: BTreeSet<&ObjectKey> = match *kind {
        ObjectKind::Gateway => {
            context.inputs.parent(&ParentKey::gateway(key.clone())).map(|_| key).into_iter().collect()
        }
        ObjectKind::ListenerSet => {
            let listeners = context.inputs.parent(&ParentKey::listener_set(key.clone()));
            listeners.into_iter().flatten().map(|listener| &listener.gateway).collect()
        }
        ObjectKind::Route(kind) => of_route(context, &RouteName { key: key.clone(), kind }),
        ObjectKind::Service => return served_ports::<P>(context, BackendKind::Service, key),
        ObjectKind::ServiceImport => return served_ports::<P>(context, BackendKind::ServiceImport, key),
        ObjectKind::XBackend => return served_ports::<P>(context, BackendKind::XBackend, key),
        ObjectKind::InferencePool => return served_ports::<P>(context, BackendKind::InferencePool, key),
    };
    if gateways.is_empty() {
        return Vec::new();
    }
    // Unlike the ports of a Service, all listeners or rules of an object are served by the same Gateways.
    named.iter().copied().map(Some).chain([None]).map(|section| (section, gateways.clone())).collect()
}

/// Returns the Gateways that serve a route for at least one of its hosts.
fn of_route<'c>(context: &'c Context<'_>, name: &RouteName) -> BTreeSet<&'c ObjectKey> {
    let (routes, owners) = (context.results::<RouteResults>(), context.results::<Owners>());
    // The routes of an Ingress exist as objects, which policies can target, only if the Ingress is converted with its
    // annotations.
    let result = context.inputs.route(name).and_then(|_| routes.peek(name));
    let gateways = result.into_iter().flat_map(|result| &result.served).map(|(gateway, _)| gateway);
    gateways.filter(|gateway| owners.rest(gateway, name, routes).is_some()).collect()
}

fn served_ports<'c, P: Policy>(
    context: &'c Context<'_>,
    kind: BackendKind,
    key: &ObjectKey,
) -> Vec<Served<'c>> {
    let ports = context.results::<Plans>().users(kind, key).into_iter().filter_map(|(port, gateways)| {
        let scope = if P::COVERS_UDP { Scope::port } else { Scope::backend };
        let &(_, section) = scope(&context.inputs, port).innermost()?;
        Some((section, gateways.iter().collect()))
    });
    ports.collect()
}
