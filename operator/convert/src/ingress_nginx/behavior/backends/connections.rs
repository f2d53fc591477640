//! Converts how a location connects to its backends: the protocol, TLS, the address and the balancing.
//!
//! The first location that uses a Service port sets its protocol and TLS in policies, on which other routes may rely. A location
//! with other needs gets a filter on its backendRef. With `ingress.dropIn`, the policies have the strongest TLS of all locations.

use std::collections::BTreeMap;

use postern_api::kinds::Kind;
use postern_api::names::quoted;
use postern_api::types::{
    BackendFilterSettings, BackendFilterTls, BackendHttpVersion, BackendSecretReference,
};
use postern_config::ObjectKey;
use serde_json::{Map, Value};

use super::{add_backend_filter, services, to_value};
use crate::ingress_nginx::behavior::draft::Origin;
use crate::ingress_nginx::behavior::traffic::duration;
use crate::ingress_nginx::behavior::urls::Destination;
use crate::ingress_nginx::behavior::{Draft, Need, variables};
use crate::ingress_nginx::servers::{Location, Server};
use crate::ingress_nginx::source::Source;
use crate::ingress_nginx::{Cluster, Verdict};

/// The connection settings that a location uses for all of its backends.
pub(super) struct Connection {
    /// The protocol and TLS settings, which a filter on the backendRef can carry.
    pub(super) of_filter: BackendFilterSettings,
    /// The settings that only a BackendPolicy can have.
    of_policy: Map<String, Value>,
}

#[derive(Clone, Copy, Default, PartialEq)]
struct Protocol {
    is_grpc: bool,
    has_tls: bool,
}

impl Protocol {
    fn of(server: &Server<'_>, location: &Location<'_>) -> Self {
        let annotations = &location.source.annotations;
        let name = annotations.get("backend-protocol").unwrap_or_default().to_ascii_uppercase();
        let passes_through = server.passthrough_of.is_some_and(|source| source.key == location.source.key);
        Self { is_grpc: name.starts_with("GRPC"), has_tls: passes_through || annotations.wants_backend_tls() }
    }
}

/// Marks each Ingress that shares a Service port with an earlier Ingress whose protocol or TLS verification may differ.
pub(in crate::ingress_nginx) fn mark_shared_ports(
    servers: &[Server<'_>],
    cluster: &dyn Cluster,
    separates_backends: bool,
) {
    let locations = || {
        servers.iter().flat_map(|server| {
            server.locations.iter().map(move |location| (Protocol::of(server, location), location))
        })
    };
    if locations().all(|(protocol, _)| protocol == Protocol::default()) {
        return;
    }
    let mut users = BTreeMap::<_, Vec<(Protocol, &Source<'_>)>>::new();
    for (protocol, location) in locations() {
        let backends =
            location.backend.map(|backend| (location.source, backend)).into_iter().chain(location.canary);
        for port in backends.filter_map(|(source, backend)| services::follow(cluster, source, backend)) {
            users.entry(port).or_default().push((protocol, location.source));
        }
    }
    let verifies = |(_, location): (Protocol, &Location<'_>)| {
        location.source.annotations.get("proxy-ssl-verify") == Some("on")
    };
    let may_verify = separates_backends && locations().any(verifies);
    for all in users.values() {
        let is_uniform = all.iter().all(|(protocol, _)| *protocol == all[0].0);
        if is_uniform && !(may_verify && all[0].0.has_tls && all.len() > 1) {
            continue;
        }
        // With `ingress.dropIn`, a later Ingress can change the TLS in the port's policy. So even the first Ingress is marked,
        // and gets a backendRef filter with its own settings.
        let others = all.iter().filter(|(protocol, _)| separates_backends || *protocol != all[0].0);
        others.for_each(|(_, source)| source.shares_port.set(true));
    }
}

impl Connection {
    pub(super) fn new(draft: &mut Draft<'_>) -> Self {
        let name = draft.get("backend-protocol").unwrap_or("HTTP").to_ascii_uppercase();
        if !["HTTP", "HTTPS", "GRPC", "GRPCS"].contains(&name.as_str()) {
            draft.refuse("backend-protocol", "use HTTP, HTTPS, GRPC or GRPCS");
        }
        let Protocol { is_grpc, has_tls } = Protocol::of(draft.server, draft.location);
        if !is_grpc && draft.get("proxy-http-version") == Some("1.0") {
            draft.change("proxy-http-version", "backends get HTTP/1.1");
        }
        let of_filter = BackendFilterSettings {
            protocol: is_grpc.then_some(BackendHttpVersion::Http2),
            tls: has_tls.then(|| tls(draft)),
            ..BackendFilterSettings::default()
        };
        Self { of_filter, of_policy: policy_settings(draft) }
    }

    /// Returns the backendRef for a backend of `source`, and records in `draft` the policies that the backend needs.
    pub(super) fn reference(
        &self,
        draft: &mut Draft<'_>,
        source: &Source<'_>,
        Destination { mut reference, target, port }: Destination,
        has_sessions: bool,
    ) -> Value {
        const CLUSTER_IP: &str = "service-upstream";
        draft.judge_at(Origin { source, name: CLUSTER_IP }, Verdict::Kept);
        let uses_cluster_ip =
            port.is_some() && source.annotations.is_on(CLUSTER_IP, draft.options.is_on(CLUSTER_IP, false));
        let mut filter = BackendFilterSettings {
            use_cluster_ip: uses_cluster_ip.then_some(true),
            session_persistence: (!has_sessions).then_some(false),
            ..self.of_filter.clone()
        };
        // An Ingress that Postern serves directly must not create policies for the Services of other namespaces.
        let is_foreign =
            !draft.options.mode.configures_foreign_services && target.namespace != draft.namespace();
        let has_secret = filter.tls.as_ref().is_some_and(|tls| tls.secret_ref.is_some());
        // A Service that is reached through an ExternalName counts as shared with other Ingresses. They may be converted
        // separately, so it is not known here whether any use it.
        let is_indirect =
            draft.options.mode.replaces_nginx && port.is_some() && !source.names_backend(&target);
        let shares_port =
            draft.location.source.shares_port.get() || is_indirect && draft.location.backend.is_some();
        let has_filter = is_foreign || has_secret || shares_port;
        let reads_port = filter.protocol.is_none() && !draft.options.mode.replaces_nginx;
        let declared =
            port.filter(|_| reads_port).and_then(|port| declared_http2(draft.cluster, &target, port));
        let mut settings = self.of_policy.clone();
        if !is_foreign {
            settings.extend(filter.protocol.map(|version| ("protocol".to_owned(), to_value(&version))));
            settings.extend(filter.tls.as_ref().map(|tls| ("tls".to_owned(), unverified(tls))));
            let verification = filter.tls.as_ref().and_then(|tls| verification(draft, tls, &target, port?));
            draft.needs.push(Need::Backend { target, port, settings, verification, has_filter });
        } else if !settings.is_empty() {
            let what = format!(
                "Service {target} is in another namespace, so it does not get {}: give it a BackendPolicy",
                quoted(settings.keys())
            );
            draft.judge_part("backend", Verdict::Changed(what));
        }
        if let Some(name) = declared.filter(|_| !shares_port) {
            let what =
                format!("it gets HTTP/2 instead of HTTP/1.1, because its port has the appProtocol `{name}`");
            draft.judge_part("backend", Verdict::Changed(what));
        }
        if shares_port {
            filter.protocol.get_or_insert(BackendHttpVersion::Http1);
        } else if !has_filter {
            (filter.protocol, filter.tls) = (None, None);
        }
        add_backend_filter(draft, &mut reference, &filter);
        reference
    }
}

/// Returns the `appProtocol` of a port if that asks for HTTP/2.
fn declared_http2(cluster: &dyn Cluster, service: &ObjectKey, port: u16) -> Option<String> {
    let found = cluster.service(service)?.ports?.into_iter().find(|other| other.port == i32::from(port))?;
    found.app_protocol.filter(|name| ["grpc", "h2c", "kubernetes.io/h2c"].contains(&name.as_str()))
}

/// Returns the `tls` field of a BackendPolicy that encrypts connections without verifying the backend's certificate.
fn unverified(tls: &BackendFilterTls) -> Value {
    let hostname = tls.hostname.as_deref().map(|name| ("hostname", name));
    Value::from_iter([("verify", "None")].into_iter().chain(hostname))
}

/// Returns the `spec` of the BackendTLSPolicy that verifies a Service for all routes, if it can have one.
fn verification(draft: &Draft<'_>, tls: &BackendFilterTls, service: &ObjectKey, port: u16) -> Option<Value> {
    let secret = tls.secret_ref.as_ref().filter(|_| tls.verify)?;
    // An Ingress that Postern serves directly can also name an XBackend, as `GROUP/KIND/NAME`.
    if secret.namespace.is_some() || service.name.contains("/XBackend/") {
        return None;
    }
    let named =
        |kind: Kind, name: &str| Value::from_iter([("group", ""), ("kind", kind.as_str()), ("name", name)]);
    let (mut target, options) = (named(Kind::Service, &service.name), draft.options);
    if options.mode.separates_backends {
        let ports = draft.cluster.service(service)?.ports?;
        if let Some(name) = ports.into_iter().find(|other| other.port == i32::from(port))?.name {
            target["sectionName"] = name.into();
        }
    }
    let validation = Value::from_iter([
        ("hostname", Value::from(tls.hostname.as_deref()?)),
        ("caCertificateRefs", Value::from(vec![named(Kind::Secret, &secret.name)])),
    ]);
    Some(Value::from_iter([("targetRefs", Value::from(vec![target])), ("validation", validation)]))
}

fn policy_settings(draft: &mut Draft<'_>) -> Map<String, Value> {
    let mut settings = Map::new();
    // ingress-nginx's default of 5 s is also Postern's, so a ConfigMap that states it needs no policy for each Service.
    let is_own = draft.location.source.annotations.get("proxy-connect-timeout").is_some();
    let is_needed = |seconds: &u32| *seconds > 0 && (is_own || *seconds != 5);
    if let Some(seconds) = draft.number("proxy-connect-timeout").filter(is_needed) {
        settings.insert("connection".into(), Value::from_iter([("connectTimeout", duration(seconds))]));
    }
    if draft.peek("upstream-hash-by").is_none()
        && let Some(algorithm) = algorithm(draft)
    {
        settings.insert("loadBalancing".into(), Value::from_iter([("algorithm", algorithm)]));
    }
    // Session affinity takes precedence over `upstream-hash-by`.
    if draft.peek("affinity") != Some("cookie")
        && let Some(key) = draft.get("upstream-hash-by")
    {
        match variables::names(key).into_iter().map(variables::attribute).collect::<Option<Vec<_>>>() {
            Some(attributes) if !attributes.is_empty() => {
                let balancing =
                    [("algorithm", Value::from("ConsistentHash")), ("hashOn", Value::from(attributes))];
                let subset = subset_size(draft).map(|size| ("subsetSize", Value::from(size)));
                settings
                    .insert("loadBalancing".into(), Value::from_iter(balancing.into_iter().chain(subset)));
            }
            _ => draft.change(
                "upstream-hash-by",
                "requests are not hashed, because its variables are not converted",
            ),
        }
    }
    settings
}

fn algorithm(draft: &mut Draft<'_>) -> Option<&'static str> {
    let is_ewma = draft
        .parsed("load-balance", |name| ["round_robin", "ewma"].contains(&name).then_some(name == "ewma"))?;
    if !is_ewma {
        return Some("RoundRobin");
    }
    draft.change(
        "load-balance",
        "pods are preferred for having few requests in flight, not for their latency",
    );
    // `LeastRequest` is Postern's default algorithm, so it is written out only with `ingress.dropIn`.
    draft.options.mode.copies_details.then_some("LeastRequest")
}

fn subset_size(draft: &mut Draft<'_>) -> Option<u32> {
    const MAX_SUBSET: u32 = 16;
    if !draft.is_on("upstream-hash-by-subset", false) {
        return None;
    }
    let size = draft.number::<u32>("upstream-hash-by-subset-size").filter(|size| *size > 0).unwrap_or(3);
    if size > MAX_SUBSET {
        draft.change("upstream-hash-by-subset-size", format!("at most {MAX_SUBSET} pods share a key"));
    }
    Some(size.min(MAX_SUBSET))
}

/// Returns the Ingress whose `proxy-ssl-*` annotations apply. An Ingress without `proxy-ssl-secret` inherits them from its host.
fn tls_source<'a>(draft: &mut Draft<'a>) -> Option<&'a Source<'a>> {
    let (own, server) = (draft.location.source, draft.server);
    let has_secret = |source: &Source<'_>| source.annotations.get("proxy-ssl-secret").is_some();
    let verifies = |source: &Source<'_>| source.annotations.get("proxy-ssl-verify") == Some("on");
    if has_secret(own) {
        return Some(own);
    }
    let is_inherited = !draft.options.is_on("proxy-ssl-location-only", false);
    let others = || {
        server
            .locations
            .iter()
            .map(|location| location.source)
            .filter(|source| is_inherited && has_secret(source))
    };
    // A client certificate is an identity, so an Ingress must not inherit it from another namespace by sharing a host.
    let found = others()
        .filter(|source| source.key.namespace == own.key.namespace)
        .min_by_key(|source| !verifies(source));
    if !found.is_some_and(verifies) {
        if verifies(own) {
            draft.refuse("proxy-ssl-verify", "add proxy-ssl-secret with the CA");
        } else if others().any(verifies) {
            let fix =
                "another Ingress verifies the backends of the whole host: add its proxy-ssl annotations";
            draft.refuse("backend-protocol", fix);
        }
    }
    found
}

/// Converts `proxy-ssl-secret` and the related `proxy-ssl-*` annotations.
fn tls(draft: &mut Draft<'_>) -> BackendFilterTls {
    let Some(source) = tls_source(draft) else { return BackendFilterTls::default() };
    let origin = |name: &'static str| Origin { source, name };
    let names = [
        "proxy-ssl-secret",
        "proxy-ssl-verify",
        "proxy-ssl-name",
        "proxy-ssl-server-name",
        "proxy-ssl-protocols",
        "proxy-ssl-ciphers",
        "proxy-ssl-verify-depth",
    ];
    let [secret, verify, name, sends_name, protocols, ciphers, depth] = names.map(|name| {
        draft.judge_at(origin(name), Verdict::Kept);
        source.annotations.get(name)
    });
    let verify = verify == Some("on");
    let has_both = |list: &str| {
        list.split_whitespace().count() == 2 && list.contains("TLSv1.2") && list.contains("TLSv1.3")
    };
    let changes = [
        ("proxy-ssl-protocols", !protocols.is_none_or(has_both), "backends are offered TLS 1.2 and 1.3"),
        (
            "proxy-ssl-ciphers",
            ciphers.is_some(),
            "backends are offered only AEAD ciphers with forward secrecy",
        ),
        ("proxy-ssl-verify-depth", verify && depth.is_some(), "chains are not limited to this length"),
        ("proxy-ssl-server-name", sends_name == Some("off"), "a server name is always sent"),
    ];
    for (name, _, what) in changes.into_iter().filter(|(_, differs, _)| *differs) {
        draft.judge_at(origin(name), Verdict::Changed(what.into()));
    }
    if verify && name.is_none() {
        let fix = "add proxy-ssl-name with a name that the backend's certificate has";
        draft.judge_at(origin("proxy-ssl-verify"), Verdict::Unsupported(fix.into()));
    }
    let secret_ref = draft.secret(origin("proxy-ssl-secret"), secret.unwrap_or_default()).map(|key| {
        let namespace =
            draft.refer(Kind::OwnFilter, Kind::Secret, &key)["namespace"].as_str().map(String::from);
        BackendSecretReference { name: key.name.clone(), namespace }
    });
    let hostname = name.filter(|_| verify || sends_name == Some("on")).map(str::to_ascii_lowercase);
    BackendFilterTls { verify, hostname, secret_ref }
}
