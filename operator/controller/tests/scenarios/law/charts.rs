//! The charts of the platform and of tenants. A release raises some of a chart's values, which renames, moves or edits objects.

use std::collections::BTreeMap;

use fastrand::Rng;

use super::objects::{
    INTERNAL, LIMITS, MEMBERS, NO_OUTSIDERS, Object, PARENT, backend_refs, certificate, class, class_policy,
    edge, extension, filter, gateway, listeners, policy, route, rule, service, slice,
};
use super::probes::STREAM_PORT;

/// Changes that releases make more often than others, because only protected routes can be opened.
const FREQUENT: [&[&str]; 5] =
    [&["admin", "guard"], &["has reports"], &["has company"], &["is exempt"], &["company", "exemption"]];

/// Renders the objects of one owner.
pub struct Chart {
    /// The owner's namespace. That of the platform is `edge`.
    pub home: &'static str,
    /// The protocol of the listener for streams, if there is one.
    stream: Option<&'static str>,
    rng: Rng,
    features: BTreeMap<&'static str, bool>,
    values: BTreeMap<&'static str, usize>,
    /// The values that the last rendering has read.
    used: Vec<&'static str>,
    objects: Vec<Object>,
}

impl Chart {
    pub fn new(home: &'static str, stream: Option<&'static str>, rng: Rng) -> Self {
        Self {
            home,
            stream,
            rng,
            features: BTreeMap::new(),
            values: BTreeMap::new(),
            used: vec![],
            objects: vec![],
        }
    }

    /// Raises a few values, and returns their names. Values that are read together often change together.
    pub fn change(&mut self) -> Vec<&'static str> {
        let mut chosen = FREQUENT.get(self.rng.usize(..6)).copied().unwrap_or_default().to_vec();
        chosen.retain(|name| self.used.contains(name));
        for _ in 0..self.rng.usize(1..=3) {
            chosen
                .extend(self.used.iter().skip(self.rng.usize(..self.used.len())).take(self.rng.usize(1..=2)));
        }
        chosen.sort_unstable();
        chosen.dedup();
        chosen.iter().for_each(|name| *self.values.entry(*name).or_default() += 1);
        chosen
    }

    pub fn render(&mut self) -> Vec<Object> {
        self.used.clear();
        if self.home == "edge" {
            self.platform()
        } else {
            self.tenant()
        }
        std::mem::take(&mut self.objects)
    }

    /// Returns whether the chart has a part that one in so many charts has. That never changes.
    fn has(&mut self, feature: &'static str, one_in: u8) -> bool {
        *self.features.entry(feature).or_insert_with(|| self.rng.u8(..one_in) == 0)
    }

    fn value(&mut self, name: &'static str) -> usize {
        self.used.push(name);
        *self.values.entry(name).or_insert_with(|| self.rng.usize(1..=12))
    }

    /// Returns the option that a value selects. A release moves on to the next one.
    fn pick<T: Copy, const N: usize>(&mut self, name: &'static str, options: [T; N]) -> T {
        options[self.value(name) % N]
    }

    /// Returns the name of an object that releases rename.
    fn name(&mut self, stem: &'static str) -> String {
        let number = self.value(stem);
        format!("{}-{stem}{number}", self.home)
    }

    fn add(&mut self, object: Object) -> Object {
        if !self.objects.contains(&object) {
            self.objects.push(object.clone());
        }
        object
    }

    fn add_spec(&mut self, kind: &str, namespace: &str, stem: &'static str, spec: &str) -> Object {
        let name = self.name(stem);
        self.add(Object::with_spec(kind, namespace, &name, spec))
    }

    fn add_policy(&mut self, kind: &str, stem: &'static str, target: &Object, settings: &str) {
        let name = self.name(stem);
        self.add(policy(kind, &name, &[target], settings));
    }

    fn add_certificate(&mut self) -> Object {
        let secret = certificate(self.home, &self.name("certificate"), self.value("renewal"));
        self.add(secret)
    }

    /// Adds a Service with endpoints that no release changes.
    fn add_service(&mut self, namespace: &str, stem: &str, port: &str) -> Object {
        let service = self.add(service(namespace, &format!("{}-{stem}", self.home), port));
        self.add(slice(&service, 0, &[port], 1));
        service
    }

    fn platform(&mut self) {
        let place = self.pick("internal", ["class", "gateway", "parameters", "gateway"]);
        let internal = |here| if place == here { INTERNAL } else { "" };
        let spec = format!("replicas: {}, service: {{{}}}", self.pick("replicas", [2, 3]), internal("class"));
        let defaults = self.add_spec("PosternParameters", "system", "defaults", &spec);
        self.add(class("postern", &defaults));
        let spec = format!("service: {{{}}}", internal("parameters"));
        let parameters = self.add_spec("PosternParameters", "edge", "parameters", &spec);
        let from = if self.has("selector", 4) { self.selected_namespaces() } else { "from: All".into() };
        let mut listeners = listeners(&self.add_certificate(), &from);
        if let Some(protocol) = self.stream {
            let tls = if protocol == "TLS" { "tls: {mode: Passthrough}" } else { "" };
            listeners += &format!(
                ", {{name: {}, port: {STREAM_PORT}, protocol: {protocol}, allowedRoutes: {{namespaces: {{{from}}}}}, {tls}}}",
                self.name("listener")
            );
        }
        let infrastructure =
            format!("parametersRef: {{{}}}, {}", parameters.reference(), internal("gateway"));
        let web = self.add(gateway(&listeners, &infrastructure));
        if self.has("ban", 3) && self.pick("has ban", [true, true, false]) {
            self.add_policy("AccessPolicy", "ban", &web, "addresses: {deny: [192.0.2.66/32]}");
        }
        if self.has("telemetry", 5) {
            self.add_policy("XTelemetryPolicy", "telemetry", &web, "tracing: {mode: Disabled}");
        }
        if self.has("second Gateway", 6) {
            let name = self.name("class");
            self.add(class(&name, &defaults));
            let spec =
                format!("gatewayClassName: {name}, listeners: [{{name: http, port: 80, protocol: HTTP}}]");
            // A Gateway that changed its class would keep the names of its generated objects, which no single state determines.
            let inner = format!("{name}-inner{}", self.value("inner"));
            self.add(Object::with_spec("Gateway", "edge", &inner, &spec));
        }
        if self.has("class policies", 2) {
            self.class_policies();
        }
    }

    /// Adds policies for the class of the shared Gateway, and the labels that can exempt the Gateway's namespace.
    fn class_policies(&mut self) {
        let mut exempt = None;
        if !self.has("no exemption", 4) {
            // The namespace keeps the previous label, so that a release can rename the label without a refusal.
            let number = self.value("exemption");
            let labels = [number - 1, number].map(|it| format!("open{it}"));
            let is_exempt = self.pick("is exempt", [false, true]);
            self.add(if is_exempt {
                edge(&labels.each_ref().map(String::as_str))
            } else {
                edge(&["closed"])
            });
            exempt = Some(format!("open{number}"));
        }
        if self.pick("has company", [true, true, false]) {
            let name = self.name("company");
            self.add(class_policy("AccessPolicy", &name, exempt.as_deref(), NO_OUTSIDERS));
        }
        // A limit would close the listener for streams.
        if self.stream.is_none() && self.has("fairness", 3) && self.pick("has fairness", [true, true, false])
        {
            let name = self.name("fairness");
            self.add(class_policy("RateLimitPolicy", &name, None, LIMITS));
        }
        if self.has("patience", 3) {
            let name = self.name("patience");
            self.add(class_policy("TrafficPolicy", &name, exempt.as_deref(), "timeouts: {request: 60s}"));
        }
    }

    /// Adds namespaces that have the selected label and the one before it. Returns the selector.
    fn selected_namespaces(&mut self) -> String {
        let tier = self.value("tier");
        for name in ["a", "b", "spare", &self.name("preview")] {
            let labels = format!("labels: {{tier{}: member, tier{tier}: member}}", tier - 1);
            self.add(Object::new("Namespace", "", name, "").with_metadata(&labels));
        }
        format!("from: Selector, selector: {{matchLabels: {{tier{tier}: member}}}}")
    }

    fn tenant(&mut self) {
        let (home, backend) = (self.home, self.backend());
        let mut rules = vec![rule("/", &backend)];
        if self.has("filter", 5) {
            let name = self.name("filter");
            rules[0] += &format!(", {}", extension(&self.add(filter(home, &name))));
        }
        let name = self.name("main");
        if !self.has("no protection", 5) {
            rules.extend(self.protected_routes(&name, &backend));
        }
        let main = self.add(route(home, &name, &format!("{home}.test"), &rules));
        if self.has("limits", 5) && self.pick("has limits", [true, true, false]) {
            self.add_policy("RateLimitPolicy", "limits", &main, LIMITS);
        }
        if self.has("timeouts", 8) {
            self.add_policy("TrafficPolicy", "timeouts", &main, "timeouts: {request: 30s}");
        }
        if self.has("listeners", 5) {
            self.own_listener(&backend);
        }
        if self.has("side", 3) {
            self.side_route();
        }
        if let Some(protocol) = self.stream {
            self.stream_route(protocol);
        }
    }

    /// Adds the tenant's application, with its endpoints, grant and policies.
    fn backend(&mut self) -> Object {
        let home = self.home;
        let namespace = if self.has("grant", 3) {
            self.pick("app namespace", ["backends", "backends", home])
        } else {
            home
        };
        let kind = if self.has("imports", 4) {
            self.pick("app kind", ["Service", "ServiceImport", "XBackend", "InferencePool"])
        } else {
            "Service"
        };
        if kind == "InferencePool" {
            return self.add_spec(
                kind,
                home,
                "models",
                "selector: {matchLabels: {app: models}}, targetPorts: [{number: 80}]",
            );
        }
        if kind == "XBackend" {
            let spec =
                "type: ExternalHostname, externalHostname: {hostname: app.example.com}, port: {number: 80}";
            return self.add_spec(kind, home, "external", spec);
        }
        let number = self.value("port");
        let port = format!("name: port{number}");
        let (stem, more) = if kind == "Service" { ("app", "") } else { ("import", "type: ClusterSetIP") };
        let backend = self.add_spec(kind, namespace, stem, &format!("ports: [{{{port}, port: 80}}], {more}"));
        let pod = self.value("pod");
        self.add(slice(&backend, number, &[&port], pod));
        if namespace != home && self.pick("has grant", [true, true, true, false]) {
            let from = format!("group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: {home}");
            let spec =
                format!("from: [{{{from}}}], to: [{{group: '{}', kind: {kind}}}]", backend.kind.group());
            self.add_spec("ReferenceGrant", namespace, "grant", &spec);
        }
        if self.has("backend TLS", 4) {
            let authority = if self.pick("has bundle", [false, true]) {
                self.add_spec("ClusterTrustBundle", "", "ca", "trustBundle: '@certificate ca.test'")
            } else {
                let name = self.name("ca");
                self.add(Object::new("ConfigMap", namespace, &name, "data: {ca.crt: '@certificate ca.test'}"))
            };
            let settings = format!(
                "validation: {{hostname: app.test, caCertificateRefs: [{{{}}}]}}",
                authority.reference()
            );
            // With a policy for each backend, a renamed backend is never without one.
            let name = format!("{}-tls{}", backend.key.name, self.value("tls"));
            self.add(policy("BackendTLSPolicy", &name, &[&backend], &settings));
        }
        if self.has("tuning", 8) {
            self.add_policy("BackendPolicy", "pool", &backend, "limits: {connections: 100}");
            self.add_policy("XBackendTrafficPolicy", "retries", &backend, "retryConstraint: {}");
        }
        backend
    }

    /// Adds `/admin`, a host for reports, and their policy. Returns the rule for `/admin` if that is a part of the main route.
    fn protected_routes(&mut self, main: &str, backend: &Object) -> Option<String> {
        const LABELS: &str = "labels: {protected: 'true'}";
        let (home, host) = (self.home, format!("{}.test", self.home));
        let place = if self.has("moves", 2) {
            self.pick("admin place", ["route", "rule", "route", "spare"])
        } else {
            "route"
        };
        let mut targets = Vec::new();
        if self.pick("has reports", [true, false]) {
            let reports =
                route(home, &self.name("reports"), &format!("reports.{host}"), &[rule("/", backend)]);
            targets.push(self.add(reports.with_metadata(LABELS)).reference());
        }
        if place == "rule" {
            targets.push(format!(
                "group: gateway.networking.k8s.io, kind: HTTPRoute, name: {main}, sectionName: admin"
            ));
        } else if place == "route" {
            let admin = route(home, &self.name("admin"), &host, &[rule("/admin", backend)]);
            targets.push(self.add(admin.with_metadata(LABELS)).reference());
        } else {
            let backend = self.add_service("spare", "tools", "name: web");
            let admin = route("spare", &self.name("admin"), &host, &[rule("/admin", &backend)]);
            self.add_policy("AccessPolicy", "guard", &admin, MEMBERS);
            self.add(admin);
        }
        if !targets.is_empty() {
            let name = self.name("guard");
            let targets = if place != "rule" && self.has("labels", 4) {
                "targetSelectors: [{kind: HTTPRoute, matchLabels: {protected: 'true'}}]".into()
            } else {
                format!("targetRefs: [{{{}}}]", targets.join("}, {"))
            };
            let checks = if self.has("keys", 3) { self.api_keys() } else { MEMBERS.into() };
            self.add(Object::with_spec("AccessPolicy", home, &name, &format!("{targets}, {checks}")));
        }
        (place == "rule").then(|| format!("name: admin, {}", rule("/admin", backend)))
    }

    /// Adds a Secret with API keys, and returns the check that reads it.
    fn api_keys(&mut self) -> String {
        let (name, guest) =
            (self.name("keys"), self.pick("has guest", ["", "guest: the-key-of-the-guest-in-a-test"]));
        let data = format!("stringData: {{member: the-key-of-the-member-in-a-test, {guest}}}");
        self.add(Object::new("Secret", self.home, &name, &data));
        format!("authentication: {{anyOf: [{{apiKey: {{secretRefs: [{{name: {name}}}]}}}}]}}")
    }

    fn own_listener(&mut self, backend: &Object) {
        let (home, secret) = (self.home, self.add_certificate().key.name.clone());
        let spec = format!(
            "parentRef: {{name: web, namespace: edge}}, listeners: [{{name: own, port: 443, protocol: HTTPS, \
             hostname: own.{home}.test, tls: {{certificateRefs: [{{name: {secret}}}]}}}}]"
        );
        let set = self.add_spec("ListenerSet", home, "listeners", &spec);
        let spec = format!("parentRefs: [{{{}}}], rules: [{{{}}}]", set.reference(), backend_refs(backend));
        self.add(Object::with_spec("HTTPRoute", home, &format!("{}-route", set.key.name), &spec));
    }

    /// Adds a host that moves between kinds and namespaces.
    fn side_route(&mut self) {
        let (host, namespace) =
            (format!("side.{}.test", self.home), self.pick("side namespace", [self.home, "spare"]));
        let backend = self.add_service(namespace, "tools", "name: web");
        let is_protected = self.has("protected side", 2);
        let kind = self.pick("side kind", ["Ingress", "HTTPRoute", "GRPCRoute"]);
        if kind != "Ingress" {
            let spec = format!("hostnames: [{host}], rules: [{{{}}}], {PARENT}", backend_refs(&backend));
            let side = self.add_spec(kind, namespace, "side", &spec);
            if is_protected {
                self.add_policy("AccessPolicy", "side-guard", &side, MEMBERS);
            }
            return;
        }
        let spec = "controller: postern.dev/ingress-controller, \
            parameters: {apiGroup: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: edge, scope: Namespace}";
        let class = self.add_spec("IngressClass", "", "class", spec).key.name.clone();
        let spec = format!(
            "ingressClassName: {class}, rules: [{{host: {host}, http: {{paths: [{{path: /, pathType: Prefix, \
             backend: {{service: {{name: {}, port: {{number: 80}}}}}}}}]}}}}]",
            backend.key.name
        );
        let guard = "annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: 192.0.2.0/24}";
        let ingress = Object::with_spec(kind, namespace, &self.name("side"), &spec);
        self.add(ingress.with_metadata(if is_protected { guard } else { "" }));
    }

    fn stream_route(&mut self, protocol: &str) {
        let port = if protocol == "UDP" { "name: db, protocol: UDP" } else { "name: db" };
        let stem = format!("db{}", self.value("db"));
        let backend = self.add_service(self.home, &stem, port);
        let hosts = if protocol == "TLS" { "hostnames: [stream.test]" } else { "" };
        let spec = format!("rules: [{{{}}}], {PARENT}, {hosts}", backend_refs(&backend));
        let stream = self.add_spec(&format!("{protocol}Route"), self.home, "stream", &spec);
        if self.has("protected stream", 2) {
            self.add_policy("AccessPolicy", "stream-guard", &stream, MEMBERS);
        }
    }
}
