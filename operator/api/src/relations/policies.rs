//! Collects the objects that policies other than AccessPolicies target and refer to.

use super::{Need, Protection, Relations};
use crate::kinds::Kind;
use crate::types::{
    BackendPolicySpec, BackendTlsPolicySpec, BackendTrafficPolicySpec, CacheSettings, GuardMode,
    PolicyTargetReference, RateLimitPolicySpec, TargetSelector, TelemetryPolicySpec, TrafficPolicySpec,
};

/// Returns whether a policy limits or buffers bodies.
pub(crate) fn restricts_bodies(policy: &TrafficPolicySpec) -> bool {
    let limit = policy.request_body.iter().map(|limit| &limit.max);
    limit
        .chain(policy.request_buffer.iter().map(|buffer| &buffer.size))
        .any(|size| size.rounded_up() != Some(0))
}

/// Returns the protecting settings of a TrafficPolicy: its body limit, its `modelRouting` and its exemption from a cache. `None`
/// if it has none of them.
pub fn protecting_part(policy: &TrafficPolicySpec) -> Option<TrafficPolicySpec> {
    let request_body = policy.request_body.clone().filter(|limit| limit.max.rounded_up() != Some(0));
    let cache = policy.cache.clone().filter(is_off);
    let model_routing = policy.model_routing.clone();
    (request_body.is_some() || cache.is_some() || model_routing.is_some()).then(|| TrafficPolicySpec {
        request_body,
        cache,
        model_routing,
        ..TrafficPolicySpec::default()
    })
}

fn is_off(cache: &CacheSettings) -> bool {
    cache.max_object.as_ref().is_some_and(|size| size.rounded_up() == Some(0))
}

impl Relations {
    pub(super) fn backend_policy(&mut self, spec: &BackendPolicySpec) {
        let BackendPolicySpec {
            target_refs,
            target_selectors,
            tls,
            fallback,
            enforce: _,
            load_balancing: _,
            health: _,
            limits: _,
            connection: _,
            protocol: _,
            unknown: _,
        } = spec;
        self.policy_targets(target_refs, target_selectors);
        fallback.iter().for_each(|it| self.backend(&it.into()));
        self.protection = tls.is_some().then_some(Protection::BackendTls);
    }

    pub(super) fn backend_tls_policy(&mut self, spec: &BackendTlsPolicySpec) {
        let BackendTlsPolicySpec { target_refs, validation, options: _, unknown: _ } = spec;
        self.policy_targets(target_refs, &[]);
        self.authorities(&validation.ca_certificate_refs);
        // Only a BackendTLSPolicy can have its CAs in a Secret.
        for secret in validation.ca_certificate_refs.iter().filter(|it| it.kind == Kind::Secret) {
            self.add(Kind::Secret, secret.namespace.as_deref(), &secret.name, Need::Whole);
        }
        self.protection = Some(Protection::BackendTls);
    }

    pub(super) fn backend_traffic_policy(&mut self, spec: &BackendTrafficPolicySpec) {
        let BackendTrafficPolicySpec { target_refs, retry_constraint: _, session_persistence: _, unknown: _ } =
            spec;
        self.policy_targets(target_refs, &[]);
    }

    pub(super) fn rate_limit_policy(&mut self, spec: &RateLimitPolicySpec) {
        let RateLimitPolicySpec {
            target_refs,
            target_selectors,
            mode,
            service,
            limits: _,
            scope: _,
            headers: _,
            status_code: _,
            shared_counters: _,
            unknown: _,
        } = spec;
        self.policy_targets(target_refs, target_selectors);
        self.guard(*mode);
        service.iter().flat_map(|it| it.read()).for_each(|it| self.backend(&(&it.backend_ref).into()));
    }

    pub(super) fn telemetry_policy(&mut self, spec: &TelemetryPolicySpec) {
        let TelemetryPolicySpec { target_refs, tracing, unknown: _ } = spec;
        self.policy_targets(target_refs, &[]);
        tracing.iter().flat_map(|it| &it.provider).for_each(|it| self.backend(&it.backend_ref));
    }

    pub(super) fn traffic_policy(&mut self, spec: &TrafficPolicySpec) {
        let TrafficPolicySpec {
            target_refs,
            target_selectors,
            error_responses,
            cache: _,
            model_routing: _,
            request_body: _,
            request_buffer: _,
            enforce: _,
            timeouts: _,
            retry: _,
            compression: _,
            response_headers: _,
            balancing: _,
            use_client_protocol: _,
            unknown: _,
        } = spec;
        self.policy_targets(target_refs, target_selectors);
        for rule in error_responses.iter().flatten() {
            self.bodies(&rule.bodies);
            if let Some(pages) = &rule.backend_ref {
                self.add(Kind::Service, pages.namespace.as_deref(), &pages.name, Need::Port(pages.port));
            }
        }
        self.protection =
            (restricts_bodies(spec) || protecting_part(spec).is_some()).then_some(Protection::Restriction);
    }

    pub(super) fn guard(&mut self, mode: Option<GuardMode>) {
        let is_audit = mode == Some(GuardMode::Audit);
        self.protection = Some(if is_audit { Protection::Audit } else { Protection::Guard });
    }

    pub(super) fn policy_targets(&mut self, named: &[PolicyTargetReference], selectors: &[TargetSelector]) {
        for target in named {
            let need = target.section().map_or(Need::Whole, |name| Need::Section(name.into()));
            self.targets.extend(self.chosen(&target.kind, None, &target.name, need));
            self.labels
                .extend(target.exempt_namespaces.iter().flat_map(|it| it.match_labels.keys().cloned()));
        }
        for selector in selectors {
            self.selected_kinds.extend(Kind::find(&selector.kind));
            self.labels.extend(selector.match_labels.iter().flatten().map(|(key, _)| key.clone()));
            self.labels.extend(selector.match_expressions.iter().map(|it| it.key.clone()));
        }
    }
}
