//! The rule of a TCPRoute, TLSRoute or UDPRoute.

use postern_api::kinds::AnyRoute;
use postern_api::types::{Layer4RouteRule, UnknownFields};
use postern_config::{Fault, RouteKind, Target, Transport, WeightedTarget};

use super::{Rules, ServedRules, http};
use crate::backend;
use crate::inputs::Inputs;
use crate::inputs::grants::Referrer;

/// Translates the rule of a TCP, TLS or UDP route. `unknown` are the fields of the spec that we do not know.
///
/// A rule that cannot be honored keeps its place and closes all connections, or drops all datagrams: without it, they would go to
/// another route.
pub(super) fn translate(
    inputs: &Inputs<'_>,
    route: &AnyRoute<'_>,
    rules: &[Layer4RouteRule],
    unknown: &UnknownFields,
) -> Rules {
    let from = Referrer { kind: route.kind.into(), namespace: &route.key.namespace };
    let transport = if route.kind == RouteKind::Udp { Transport::Udp } else { Transport::Tcp };
    let (mut refusals, mut unresolved, mut backends) = (Vec::new(), Vec::new(), Vec::new());
    http::unknown(&mut refusals, unknown);
    // `v1alpha2` admits several rules. They have no matches, so their backends share the traffic.
    for rule in rules {
        http::unknown(&mut refusals, &rule.unknown);
        for wanted in &rule.backend_refs {
            http::unknown(&mut refusals, &wanted.unknown);
            let target = match backend::resolve_layer4(inputs, from, &wanted.reference, transport) {
                Ok(key) => Target::Backend(key),
                Err(refusal) => {
                    let fault = Fault::from(&refusal);
                    unresolved.push((0, refusal));
                    Target::Invalid(fault)
                }
            };
            backends.push(WeightedTarget { target, weight: wanted.weight.unwrap_or(1) });
        }
    }
    let rejected: Vec<_> = refusals.into_iter().take(1).map(|refusal| (0, refusal)).collect();
    if !rejected.is_empty() {
        backends.clear();
    }
    Rules { rejected, unresolved, ..Rules::new(ServedRules::Layer4(backends)) }
}
