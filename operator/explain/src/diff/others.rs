//! Compares, field by field, the parts of a translated Gateway that no other module compares.
//!
//! Plans and configurations are taken apart without `..`, so that a new part does not compile until it is compared or exempted.

use std::collections::BTreeSet;

use postern_config::{Backend, BackendKey, Config, ObjectKey, RouteRule};
use postern_translate::Plan;
use postern_translate::kinds::Kind;

use super::fields::{self, Fields};
use super::trust::TrustChange;
use super::{is_placeholder, is_unread};
use crate::certificates::leaf;
use crate::describe::destination::Destination;
use crate::input::Input;

/// The PosternParameters fields that change no response: the number of pods, the pace of rollouts, and who may set what.
const EXEMPT_PARAMETERS: [&str; 5] = ["autoscaling", "disruption", "locked", "replicas", "rollout"];
/// The path prefixes of the PosternParameters fields that are compared elsewhere: as part of the translated configuration, or by
/// the module `trust`.
const COMPARED_PARAMETERS: [&str; 6] = [
    "dataPlane.clientAddress",
    "dataPlane.forwardClientCertificate",
    "dataPlane.proxyProtocol",
    "dataPlane.trustedProxies",
    "service.loadBalancerSourceRanges",
    "telemetry",
];
/// The path prefixes of the PosternParameters fields that decide who can connect, or what and how much a client may send.
const EXPOSING_PARAMETERS: [&str; 7] = [
    "daemonSet",
    "dataPlane.connectionsPerClient",
    "dataPlane.ingressHeaders",
    "dataPlane.maxHeadBytes",
    "existingService",
    "patches",
    "service",
];

/// One version of a Gateway.
#[derive(Clone, Copy)]
struct Version<'i> {
    input: &'i Input,
    gateway: &'i ObjectKey,
    plan: &'i Plan,
}

/// Returns the changes of a Gateway that both versions have.
pub fn compare(inputs: [&Input; 2], gateway: &ObjectKey, plans: [&Plan; 2]) -> Vec<TrustChange> {
    let versions = [0, 1].map(|side| Version { input: inputs[side], gateway, plan: plans[side] });
    let mut changes = Vec::new();
    let mut add = |subject: &str, summary: &str, fields: [Fields; 2], may_weaken: bool| {
        changes.extend(
            TrustChange::new(subject.into(), summary.into(), fields)
                .map(|change| TrustChange { may_weaken, ..change }),
        );
    };
    let parameters = versions.map(Version::parameters);
    let exposes = parameters[0]
        .symmetric_difference(&parameters[1])
        .any(|field| begins_with(field, &EXPOSING_PARAMETERS));
    add("parameters", "other settings", parameters, exposes);
    add(
        "addresses and infrastructure",
        "other clients may reach it",
        versions.map(Version::infrastructure),
        true,
    );
    add("data plane", "other settings", versions.map(Version::rest_of_config), false);

    let [before, after] = versions.map(|version| &*version.plan.config);
    for key in before.certificates.changed_keys(&after.certificates) {
        if let [Some(old), Some(new)] = versions.map(|version| version.hosts_of_certificate(key)) {
            add(&format!("certificate {key}"), "other hosts", [old, new], false);
        }
    }
    let of_rules = after.routes.values().flat_map(|route| &route.rules).flat_map(RouteRule::backends);
    let routed =
        BTreeSet::from_iter(of_rules.chain(after.layer4_routes.values().flat_map(|route| route.backends())));
    for key in after.backends.keys().filter(|key| before.backends.contains_key(*key)) {
        let subject = format!("backend {key}");
        // Another destination may weaken protection: a route without checks may now lead to a protected application, or an
        // authorization check may go to another service.
        add(&subject, "another destination", destinations(versions, key), true);

        if let [Some(old), Some(new)] = versions.map(|version| version.protocol_of_health_check(key)) {
            add(&subject, "another health check", [old, new], false);
        }
        if !routed.contains(key) {
            add(&subject, "other settings", versions.map(|version| version.rest_of_backend(key)), false);
        }
    }
    changes
}

/// Returns where a backend leads in the old and the new version. Hand-written endpoints are compared only if both versions have
/// some, because a version without them may just not have been given its EndpointSlices. Nothing is compared for a placeholder
/// Service.
fn destinations(versions: [Version<'_>; 2], key: &BackendKey) -> [Fields; 2] {
    if versions.iter().any(|version| is_placeholder(version.input, key)) {
        return Default::default();
    }
    let both = versions.map(|version| Destination::new(version.input, &version.plan.config, key));
    let are_known = both.iter().all(|destination| !destination.written_endpoints().is_empty());
    both.map(|destination| {
        let mut all = fields::of(&destination, "");
        if are_known {
            all.extend(
                destination.written_endpoints().iter().map(|endpoint| format!("endpoint: {endpoint}")),
            );
        }
        all
    })
}

fn begins_with(field: &str, beginnings: &[&str]) -> bool {
    beginnings.iter().any(|beginning| field.starts_with(beginning))
}

impl Version<'_> {
    fn parameters(self) -> Fields {
        // The workload, its address and the variables follow from the parameters and from `infrastructure`.
        let Plan {
            parameters,
            config: _,
            client_trust: _,
            hidden_clients: _,
            workload: _,
            has_lasting_address: _,
            variables: _,
            pod_variables: _,
        } = self.plan;
        let mut fields = fields::except(&**parameters, &EXEMPT_PARAMETERS);
        fields.retain(|field| !begins_with(field, &COMPARED_PARAMETERS));
        // Unlike `daemonSet: {}`, these empty sections turn nothing on.
        for section in ["backends", "dataPlane", "pod", "service"] {
            fields.remove(&format!("{section}: {{}}"));
        }
        fields
    }

    fn infrastructure(self) -> Fields {
        let Some(gateway) = self.input.snapshot.objects.gateways.get(self.gateway) else {
            return Fields::new();
        };
        let mut fields = Fields::from_iter(
            gateway.spec.addresses.iter().flat_map(|address| fields::of(address, "addresses")),
        );
        if let Some(infrastructure) = &gateway.spec.infrastructure {
            for (name, entries) in
                [("labels", &infrastructure.labels), ("annotations", &infrastructure.annotations)]
            {
                fields.extend(
                    entries.iter().map(|(key, value)| format!("infrastructure.{name}.{key}: {value:?}")),
                );
            }
        }
        fields
    }

    fn rest_of_config(self) -> Fields {
        let Config {
            // Other modules of `diff` compare the following fields, by their effect on requests.
            listeners: _,
            routes: _,
            layer4_routes: _,
            backends: _,
            backend_settings: _,
            traffic_policies: _,
            listener_policies: _,
            route_policies: _,
            access_policies: _,
            hidden_clients: _,
            rate_limit_policies: _,
            listener_limits: _,
            route_limits: _,
            certificates: _,
            authorities: _,
            // The next three fields follow from the PosternParameters, and from where pods run.
            http3: _,
            balancing: _,
            zones: _,
            // Only the running operator fills in the next three fields.
            listener_groups: _,
            session_keys: _,
            ticket_keys: _,
            // `route_origins` has only the names that logs and metrics show, so it is not compared.
            route_origins: _,
            wildcard_certificates,
            domain_logins,
            identity_headers,
            tracing,
            log_level,
            access_log,
            metrics,
            ingress_metrics,
        } = &*self.plan.config;
        let mut all = Fields::new();
        all.extend(
            wildcard_certificates
                .iter()
                .flat_map(|(host, keys)| fields::of(keys, &format!("certificates of {host}"))),
        );
        all.extend(
            domain_logins
                .values()
                .map(|login| format!("login cookies for {}, shared: {}", login.domain, login.is_shared)),
        );
        for (route, entries) in identity_headers {
            let names = entries.iter().flat_map(|entry| entry.names.iter().map(|name| (entry.rule, name)));
            all.extend(names.map(|(rule, name)| format!("{route} rule {rule} removes the client's {name}")));
        }
        all.extend(tracing.values().flat_map(|settings| fields::of(settings, "tracing")));
        all.extend(log_level.values().flat_map(|level| fields::of(level, "logLevel")));
        all.extend(access_log.values().flat_map(|settings| fields::of(settings, "accessLog")));
        all.extend(metrics.values().flat_map(|settings| fields::of(settings, "metrics")));
        all.extend(ingress_metrics.values().flat_map(|settings| fields::of(settings, "ingressMetrics")));
        all
    }

    /// Returns only the hosts of a certificate, so that a renewal is no change. Returns `None` for a placeholder: the Secrets of
    /// a cluster are not read.
    fn hosts_of_certificate(self, key: &ObjectKey) -> Option<Fields> {
        if is_unread(self.input, Kind::Secret, key) {
            return None;
        }
        let names = leaf(self.plan.config.certificates.get(key)?.chain.as_bytes()).ok()?.names();
        Some(names.iter().map(|name| name.escape_debug().to_string()).collect())
    }

    /// Returns the protocol of a backend's health check. It follows from the Service, so the BackendPolicy's settings lack it.
    fn protocol_of_health_check(self, key: &BackendKey) -> Option<Fields> {
        let health = self.plan.config.backend_settings.get(key)?.health.as_ref()?;
        Some(fields::of(&health.active.as_ref()?.http.as_ref()?.protocol, "protocol"))
    }

    /// Returns the settings of a backend that no rule forwards to, such as an authorization service. The settings that the
    /// modules `trust` and `settings` compare are left out.
    fn rest_of_backend(self, key: &BackendKey) -> Fields {
        let config = &self.plan.config;
        let Some(backend) = config.backends.get(key) else { return Fields::new() };
        let mut all = fields::except(
            &Backend { endpoints: Vec::new(), ..Backend::clone(backend) },
            &["externalHostname", "fault", "tls"],
        );
        let fallback = config.backend_settings.get(key).and_then(|settings| settings.fallback.as_ref());
        all.extend(fallback.iter().flat_map(|fallback| fields::of(fallback, "fallback")));
        all
    }
}
