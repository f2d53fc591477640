//! In Envoy Gateway, a BackendTrafficPolicy replaces those above it as a whole. In Postern, each setting is inherited.

use postern_api::manifest::Foreign;
use postern_api::types::{
    CompressionSettings, PolicyRetry, PolicyTimeouts, Quantity, RequestBodyLimit, RequestBuffer,
    TrafficPolicySpec,
};
use serde_json::Value;

use super::context::Context;
use super::fields::{Fields, set};

/// Turns off, in a TrafficPolicy's `spec`, the settings that it would inherit from a higher policy, such as the Gateway's. In
/// Envoy Gateway, a policy without `mergeType` inherits nothing.
pub fn cancel(context: &Context<'_>, fields: &mut Fields<'_>, spec: &mut Value) {
    if fields.has("mergeType") {
        return;
    }
    let above = Vec::from_iter(above(context, fields.source).into_iter().map(Fields::new));
    let has = |paths: &[&str]| above.iter().any(|policy| paths.iter().any(|path| policy.has(path)));
    let timeouts =
        ["timeout.http.requestTimeout", "timeout.http.streamIdleTimeout", "retry.perRetry.timeout"];
    let neutral = TrafficPolicySpec {
        timeouts: has(&timeouts).then(PolicyTimeouts::default),
        retry: has(&["retry"]).then(|| PolicyRetry { attempts: Some(0), ..PolicyRetry::default() }),
        request_body: has(&["requestBuffer"]).then_some(RequestBodyLimit { max: Quantity::Number(0) }),
        request_buffer: has(&["requestBuffer"])
            .then_some(RequestBuffer { size: Quantity::Number(0), only_without_length: None }),
        compression: has(&["compression", "compressor"])
            .then(|| CompressionSettings { encodings: Some(Vec::new()), ..CompressionSettings::default() }),
        error_responses: has(&["responseOverride"]).then(Vec::new),
        use_client_protocol: has(&["useClientProtocol"]).then_some(false),
        ..TrafficPolicySpec::default()
    };
    let neutral = serde_json::to_value(neutral).unwrap_or_default();
    for (name, value) in neutral.as_object().into_iter().flatten() {
        if spec.get(name).is_none() {
            set(spec, name, value.clone());
        }
    }
    if has(&["rateLimit"]) {
        let effect = "its targets also get `rateLimit` of that policy, because Postern's limits add up";
        fields.note_change("the policy above it", effect);
    }
}

/// Returns the higher policies that `policy` may override. If it targets a route that is not in the input, such as one from a
/// Helm chart, that route's Gateway is unknown, so the policies of all Gateways count.
fn above<'a>(context: &Context<'a>, policy: &Foreign) -> Vec<&'a Foreign> {
    let mut above = context.above(policy);
    let mut routes =
        context.index.targets(policy).into_iter().filter(|target| target.kind.as_route().is_some());
    if routes.any(|route| context.index.objects.get(route.kind, &route.key).is_none()) {
        above.extend(context.others(policy, |target| target.kind.as_route().is_none()));
    }
    above
}
