//! Overrides the endpoints of backends, for `--backend` and the echo backends of `--dev`.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::str::FromStr;
use std::sync::Arc;

use k8s_openapi::api::core::v1::ServicePort;
use k8s_openapi::api::discovery::v1::{Endpoint, EndpointConditions, EndpointPort, EndpointSlice};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_config::{Backend, BackendKind, ObjectKey, SharedMap};
use postern_explain::authority;
use postern_input::slices::{self, SliceIndex};
use postern_translate::Plan;
use postern_translate::api::{PolicyTargetReference, PoolProtocol, XBackendProtocol};
use postern_translate::kinds::{Kind, ObjectSet};
use postern_translate::snapshot::CONTROLLER_NAME;
use postern_translate::workload::{pod_selector_name, selecting_backends, sliced_service};

/// A `--backend NAMESPACE/NAME[:PORT]=URL` argument: send requests for a Service there instead of to its
/// EndpointSlices. `XBackend/NAMESPACE/NAME` and `InferencePool/NAMESPACE/NAME` stand for the Service that finds their pods,
/// and `ServiceImport/NAMESPACE/NAME` names a ServiceImport.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct BackendOverride {
    /// The kind of the backend: `Service` or `ServiceImport`.
    kind: BackendKind,
    /// The Service.
    pub service: ObjectKey,
    /// One port of the Service; all when `None`.
    pub port: Option<u16>,
    h2c: bool,
    /// The host of the URL.
    pub host: String,
    /// The port of the URL.
    pub host_port: u16,
}

/// A Service and the addresses that replace its endpoints.
#[derive(Clone, Debug)]
pub struct ServiceEndpoints {
    /// The kind of the backend: `Service` or `ServiceImport`.
    pub kind: BackendKind,
    /// The Service.
    pub service: ObjectKey,
    /// One port of the Service; all when `None`.
    pub port: Option<u16>,
    /// Whether to speak HTTP/2 with prior knowledge, whatever the Service says.
    pub h2c: bool,
    /// The addresses, all ready.
    pub addresses: Vec<SocketAddr>,
}

impl FromStr for BackendOverride {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let form = "use NAMESPACE/NAME[:PORT]=URL, for example shop/blue=http://127.0.0.1:9001";
        let (service, url) = text.split_once('=').ok_or(form)?;
        let (service, port) = match service.split_once(':') {
            Some((service, port)) => {
                (service, Some(port.parse().map_err(|_| format!("`{port}` is not a port"))?))
            }
            None => (service, None),
        };
        let (kind, name) = BackendKind::split(service);
        let name: ObjectKey = name.parse().map_err(|_| form)?;
        let (kind, service) = sliced_service(CONTROLLER_NAME, kind, &name);
        let (scheme, rest) = url.split_once("://").ok_or("the URL must start with http:// or h2c://")?;
        let h2c = match scheme {
            "http" => false,
            "h2c" => true,
            "https" => return Err("--backend has no TLS support: use http:// or h2c://".into()),
            _ => return Err("the URL must start with http:// or h2c://".into()),
        };
        let authority = rest.strip_suffix('/').unwrap_or(rest);
        let is_authority = authority.parse::<http::uri::Authority>().is_ok() && !authority.contains('@');
        if !is_authority {
            return Err(format!(
                "`{authority}` is not HOST or HOST:PORT: use a URL with no path and no user name"
            ));
        }
        let (host, host_port) = authority::parse(authority)?;
        Ok(Self { kind, service, port, h2c, host: host.into(), host_port: host_port.unwrap_or(80) })
    }
}

impl BackendOverride {
    /// Returns the endpoints of this `--backend` argument, given the addresses that the host of its URL resolves to.
    pub fn at(&self, addresses: Vec<SocketAddr>) -> ServiceEndpoints {
        let Self { kind, service, port, h2c, .. } = self.clone();
        ServiceEndpoints { kind, service, port, h2c, addresses }
    }
}

impl ServiceEndpoints {
    /// Adds these endpoints to a list. The addresses of arguments for the same Service and port add up.
    pub fn add_to(self, all: &mut Vec<Self>) {
        match all
            .iter_mut()
            .find(|it| (it.kind, &it.service, it.port) == (self.kind, &self.service, self.port))
        {
            Some(earlier) => {
                earlier.h2c |= self.h2c;
                earlier.addresses.extend(self.addresses);
            }
            None => all.push(self),
        }
    }

    /// Replaces the endpoints of the Service in `objects`. Returns `false` if there is no such Service or
    /// port: neither is created, so that routes to them fail as they would in a cluster.
    pub fn apply_to(&self, objects: &mut ObjectSet, slices: &mut SliceIndex) -> bool {
        let Some(all) = self.ports(objects) else { return false };
        if !all.iter().any(|port| self.replaces(port)) {
            return false;
        }
        for port in all.iter_mut().filter(|port| self.replaces(port)) {
            match port.app_protocol.as_deref() {
                _ if self.h2c => port.app_protocol = Some("kubernetes.io/h2c".into()),
                Some(name) if postern_translate::requires_tls(name) => port.app_protocol = None,
                Some("postern.dev/proxy-v1" | "postern.dev/proxy-v2") => port.app_protocol = None,
                _ => {}
            }
        }
        let others = all.iter().filter(|port| !self.replaces(port));
        let others: Vec<String> = others.map(|port| port.name.clone().unwrap_or_default()).collect();
        self.remove_tls(objects, &others);
        self.replace_slices(objects, slices);
        true
    }

    /// Replaces only the endpoints, so that the protocol and the policies of the Service still apply.
    pub fn replace_slices(&self, objects: &mut ObjectSet, slices: &mut SliceIndex) {
        let Some(all) = self.ports(objects) else { return };
        let ports = Vec::from_iter(all.iter().filter(|port| self.replaces(port)).cloned());
        self.remove_cluster_ips(objects);
        let own = slices.entry((self.kind, self.service.clone())).or_default();
        for key in own.iter() {
            let slice = &mut objects.endpoint_slices[key];
            let is_replaced = |port: &EndpointPort| ports.iter().any(|p| same_name(&p.name, &port.name));
            Arc::make_mut(slice).ports.iter_mut().for_each(|ports| ports.retain(|port| !is_replaced(port)));
        }
        // If there is no address, an empty slice is added. Without any slice, `--dev` would start an echo backend for the
        // Service, which would respond in place of the user's backend.
        for index in 0..self.addresses.len().max(1) {
            let (key, slice) = self.slice(index, self.addresses.get(index).copied(), &ports);
            own.insert(key.clone());
            objects.endpoint_slices.insert(key, Arc::new(slice));
        }
    }

    /// Turns off TLS for the Service ports whose endpoints are overridden, as by `--backend`, since the new addresses speak
    /// cleartext. `others` names the Service's remaining ports: a TLS policy for the Service is changed to target only those.
    fn remove_tls(&self, objects: &mut ObjectSet, others: &[String]) {
        let of_pods = selecting_backends(objects)
            .find(|(kind, key)| pod_selector_name(CONTROLLER_NAME, *kind, key) == self.service)
            .map(|(kind, key)| (kind, key.clone()));
        let of_kind = |wanted: Kind| of_pods.as_ref().filter(|(kind, _)| *kind == wanted).map(|(_, key)| key);
        if let Some(x_backend) = of_kind(Kind::XBackend).and_then(|key| objects.x_backends.get_mut(key)) {
            let spec = &mut Arc::make_mut(x_backend).spec;
            spec.tls = None;
            spec.protocol = if self.h2c { Some(XBackendProtocol::H2c) } else { spec.protocol.take() };
        }
        if let Some(pool) = of_kind(Kind::InferencePool).and_then(|key| objects.inference_pools.get_mut(key))
            && self.h2c
        {
            Arc::make_mut(pool).spec.app_protocol = Some(PoolProtocol::H2c);
        }
        let (namespace, name) = self.service.parts();
        let remaining = |target: &PolicyTargetReference| match target.section() {
            section if target.service() == Some((self.kind.into(), name)) => {
                let kept = others.iter().filter(|port| section.is_none_or(|section| section == *port));
                let of_port = |port: &String| PolicyTargetReference {
                    section_name: Some(port.clone()),
                    ..target.clone()
                };
                kept.map(of_port).collect()
            }
            _ if of_pods
                .as_ref()
                .is_some_and(|(kind, key)| target.kind == *kind && key.name == target.name) =>
            {
                Vec::new()
            }
            _ => vec![target.clone()],
        };
        for key in objects.backend_tls_policies.clone().keys().filter(|key| key.namespace == *namespace) {
            let targets = &mut Arc::make_mut(&mut objects.backend_tls_policies[key]).spec.target_refs;
            *targets = targets.iter().flat_map(remaining).collect();
        }
        // A BackendPolicy must lose only its `tls` on the overridden ports, and keep its other settings there. So `tls` moves
        // into a copy of the policy that has only the remaining targets.
        for (key, policy) in
            objects.backend_policies.clone().iter().filter(|(key, _)| key.namespace == *namespace)
        {
            let targets = Vec::from_iter(policy.spec.target_refs.iter().flat_map(remaining));
            if policy.spec.tls.is_none() || targets == policy.spec.target_refs {
                continue;
            }
            Arc::make_mut(&mut objects.backend_policies[key]).spec.tls = None;
            if !targets.is_empty() || !policy.spec.target_selectors.is_empty() {
                let (mut rest, name) =
                    (Arc::unwrap_or_clone(Arc::clone(policy)), format!("{}.tls", key.name));
                let spec = &mut rest.spec;
                (spec.load_balancing, spec.health, spec.limits, spec.connection) = (None, None, None, None);
                spec.target_refs = targets;
                rest.metadata.name = Some(name.clone());
                objects.backend_policies.insert(ObjectKey::new(namespace, name), Arc::new(rest));
            }
        }
    }

    /// Removes the cluster IPs of the Service, so that a Gateway with `backends.sendTo: ClusterIP` sends to the addresses, too.
    fn remove_cluster_ips(&self, objects: &mut ObjectSet) {
        if self.kind == BackendKind::ServiceImport {
            objects
                .service_imports
                .get_mut(&self.service)
                .into_iter()
                .for_each(|it| Arc::make_mut(it).spec.ips.clear());
        } else if let Some(spec) =
            objects.services.get_mut(&self.service).and_then(|it| Arc::make_mut(it).spec.as_mut())
        {
            (spec.cluster_ip, spec.cluster_ips) = (None, None);
            // `localhost` has both families, and many programs listen on one. The other is tried after a refusal.
            spec.ip_families.get_or_insert_with(|| vec!["IPv4".into()]);
        }
    }

    /// Returns all ports of the Service; `None` if it does not exist.
    fn ports<'a>(&self, objects: &'a mut ObjectSet) -> Option<&'a mut Vec<ServicePort>> {
        if self.kind == BackendKind::ServiceImport {
            return Some(&mut Arc::make_mut(objects.service_imports.get_mut(&self.service)?).spec.ports);
        }
        Arc::make_mut(objects.services.get_mut(&self.service)?).spec.as_mut()?.ports.as_mut()
    }

    fn replaces(&self, port: &ServicePort) -> bool {
        self.port.is_none_or(|replaced| i32::from(replaced) == port.port)
    }

    fn slice(
        &self,
        index: usize,
        address: Option<SocketAddr>,
        ports: &[ServicePort],
    ) -> (ObjectKey, EndpointSlice) {
        // The name of a Service has no dots, so no slice in the files has this name.
        let suffix = self.port.map(|port| format!(".{port}")).unwrap_or_default();
        let import = if self.kind == BackendKind::ServiceImport { ".import" } else { "" };
        let name = format!("{}{import}.postern{suffix}.{index}", self.service.name);
        let key = ObjectKey::new(&self.service.namespace, name);
        let port = |service: &ServicePort| EndpointPort {
            name: service.name.clone(),
            port: address.map(|address| address.port().into()),
            ..EndpointPort::default()
        };
        let slice = EndpointSlice {
            address_type: if address.is_none_or(|address| address.is_ipv4()) { "IPv4" } else { "IPv6" }
                .into(),
            endpoints: Vec::from_iter(address.map(|address| Endpoint {
                addresses: vec![address.ip().to_string()],
                conditions: Some(EndpointConditions { ready: Some(true), ..EndpointConditions::default() }),
                ..Endpoint::default()
            })),
            metadata: ObjectMeta {
                namespace: Some(key.namespace.clone()),
                name: Some(key.name.clone()),
                labels: Some(BTreeMap::from([(slices::label(self.kind).into(), self.service.name.clone())])),
                ..ObjectMeta::default()
            },
            ports: Some(ports.iter().map(port).collect()),
        };
        (key, slice)
    }
}

/// Removes the TLS that BackendPolicies set, and that of pickers, from the backends at these addresses, which speak cleartext. This
/// edits the translated configurations instead of the objects, because a BackendPolicy has other settings too, and may select its
/// targets by labels.
pub fn remove_policy_tls(plans: &mut SharedMap<ObjectKey, Plan>, addresses: &[SocketAddr]) {
    plans.for_each_mut(|_, plan| {
        let of_policies =
            plan.config.backend_settings.iter().filter(|(_, settings)| settings.origins.contains_key("tls"));
        let pickers = plan.config.backends.keys().filter(|key| key.is_picker());
        for key in &Vec::from_iter(of_policies.map(|(key, _)| key).chain(pickers).cloned()) {
            let backend = Arc::make_mut(&mut plan.config).backends.get_mut(key);
            if let Some(backend) = backend.filter(|it| it.endpoints.iter().any(|it| addresses.contains(it))) {
                Arc::make_mut(backend).tls = None;
            }
        }
    });
}

/// Removes the pickers that are echo backends of `--dev`. An echo cannot pick, so every request of its pools would fail.
pub fn remove_echoing_pickers(plans: &mut SharedMap<ObjectKey, Plan>, echoes: &[SocketAddr]) {
    plans.for_each_mut(|_, plan| {
        let is_echo = |key| {
            plan.config.backends.get(key).is_some_and(|it| it.endpoints.iter().any(|it| echoes.contains(it)))
        };
        let pools = plan
            .config
            .backends
            .iter()
            .filter(|(_, it)| it.picker.as_ref().is_some_and(|it| is_echo(&it.backend)));
        for (key, pool) in Vec::from_iter(pools.map(|(key, pool)| (key.clone(), Backend::clone(pool)))) {
            Arc::make_mut(&mut plan.config).backends.insert(key, Arc::new(Backend { picker: None, ..pool }));
        }
    });
}

/// Compares port names; no name is the same as an empty one.
fn same_name(a: &Option<String>, b: &Option<String>) -> bool {
    a.as_deref().unwrap_or_default() == b.as_deref().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use postern_translate::manifest::{self, Source};

    use super::*;

    fn wrong(text: &str) -> String {
        text.parse::<BackendOverride>().expect_err(text)
    }

    #[test]
    fn backend_override_takes_a_service_and_a_url() {
        let backend: BackendOverride = "shop/blue:8080=h2c://localhost:9001/".parse().expect("valid");
        assert_eq!(backend.service, ObjectKey::new("shop", "blue"));
        assert_eq!((backend.port, backend.h2c), (Some(8080), true));
        assert_eq!((backend.host.as_str(), backend.host_port), ("localhost", 9001));
        assert!("shop/blue=http://[::1]:9001".parse::<BackendOverride>().is_ok());
    }

    #[test]
    fn backend_override_takes_its_port_out_of_backend_tls_policies() {
        const SHOP: &str = r#"
apiVersion: v1
kind: Service
metadata: {name: blue, namespace: shop}
spec: {ports: [{name: http, port: 80}, {name: https, port: 443, appProtocol: kubernetes.io/wss}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: blue, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: blue}, {group: "", kind: Service, name: green}]
  validation: {hostname: blue.test, wellKnownCACertificates: System}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: blue, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: blue}, {group: "", kind: Service, name: green}]
  tls: {verify: None}
"#;
        let targets = |text: &str| -> Vec<String> {
            let source = Source { name: "shop".into(), text: SHOP.into() };
            let mut objects = manifest::load(&[source]).objects;
            let endpoints = text.parse::<BackendOverride>().expect("valid").at(Vec::new());
            let mut slices = slices::by_service(&objects);
            assert!(endpoints.apply_to(&mut objects, &mut slices));
            let policy = objects.backend_tls_policies.values().next().expect("the policy");
            let with_tls = objects.backend_policies.values().filter(|it| it.spec.tls.is_some());
            assert!(with_tls.map(|it| &it.spec.target_refs).eq([&policy.spec.target_refs]));
            let name = |it: &PolicyTargetReference| format!("{}:{}", it.name, it.section().unwrap_or("*"));
            policy.spec.target_refs.iter().map(name).collect()
        };
        assert_eq!(targets("shop/blue=http://127.0.0.1:1"), ["green:*"]);
        assert_eq!(targets("shop/blue:443=http://127.0.0.1:1"), ["blue:http", "green:*"]);
    }

    #[test]
    fn backend_override_gets_no_proxy_protocol_header() {
        const MAIL: &str = "{apiVersion: v1, kind: Service, metadata: {name: mail, namespace: shop}, \
                            spec: {ports: [{port: 25, appProtocol: postern.dev/proxy-v2}]}}";
        let mut objects = manifest::load(&[Source { name: "mail".into(), text: MAIL.into() }]).objects;
        let backend: BackendOverride = "shop/mail=http://127.0.0.1:1".parse().expect("valid");
        let mut slices = slices::by_service(&objects);
        assert!(backend.at(Vec::new()).apply_to(&mut objects, &mut slices));
        let spec = objects.services.values().next().and_then(|service| service.spec.as_ref());
        let port = spec.and_then(|spec| spec.ports.as_ref()?.first()).expect("the port");
        assert_eq!(port.app_protocol, None);
    }

    #[test]
    fn invalid_backend_overrides_are_usage_errors() {
        assert!(wrong("blue=http://127.0.0.1:1").contains("NAMESPACE/NAME"));
        assert!(wrong("shop/blue").contains("NAMESPACE/NAME"));
        assert!(wrong("shop/blue=127.0.0.1:1").contains("http://"));
        assert!(wrong("shop/blue=https://127.0.0.1:1").contains("no TLS"));
        assert!(wrong("shop/blue=http://127.0.0.1:1/path").contains("no path"));
        assert!(wrong("shop/blue=http://127.0.0.1:99999").contains("`99999` is not a port"));
        assert!(wrong("shop/blue:x=http://127.0.0.1:1").contains("not a port"));
    }
}
