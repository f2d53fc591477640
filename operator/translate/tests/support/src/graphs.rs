//! Small graphs of objects, generated: few names, so that they refer to each other, by right and by mistake.

use std::collections::BTreeSet;

use proptest::prelude::*;
use proptest::sample::select;
use serde_json::{Value, json};

use crate::{class_policies, own_filters, pairs};

const GROUP: &str = "gateway.networking.k8s.io/v1";
const NAMESPACES: &[&str] = &["a", "b"];
const CLASSES: &[&str] = &["postern", "other"];
const HOSTS: &[&str] = &["", "x.test", "*.test", "*.x.test", "y.x.test", "other.example"];

/// Objects of every kind that we read.
pub fn graph() -> impl Strategy<Value = Vec<Value>> {
    let gateways = prop::collection::vec((select(NAMESPACES), gateway()), 1..4);
    let sets = prop::collection::vec((select(NAMESPACES), listener_set()), 0..5);
    let routes = prop::collection::vec((select(NAMESPACES), route()), 1..6);
    let services = prop::collection::vec((select(NAMESPACES), service()), 0..4);
    let grants = prop::collection::vec((select(NAMESPACES), grant()), 0..3);
    let parameters = prop::collection::vec((select(NAMESPACES), parameters()), 0..3);
    let policies = prop_oneof![
        2 => tls_policy().boxed(),
        2 => traffic_policy().boxed(),
        4 => backend_policy().boxed(),
        4 => crate::traffic_policies::policy(crate::traffic_policies::OF_GRAPHS).boxed(),
        4 => crate::access_policies::policy(crate::traffic_policies::OF_GRAPHS).boxed(),
        3 => crate::rate_limit_policies::policy(crate::traffic_policies::OF_GRAPHS, &[64, 1024]).boxed(),
        1 => x_backend().boxed(),
        3 => inference_pool().boxed(),
        1 => telemetry_policy().boxed(),
    ];
    let policies = prop::collection::vec((select(NAMESPACES), policies), 0..6);
    let platform = prop::option::weighted(0.4, class_policies::platform("postern", ["a", "b"]));
    let classes = (platform, prop::collection::vec(class(), 0..3))
        .prop_map(|(platform, classes)| [platform.unwrap_or_default(), classes].concat())
        .boxed();
    let others = prop::collection::vec(prop_oneof![3 => other().boxed(), 1 => ingress().boxed()], 0..6);
    (
        gateways,
        sets,
        routes,
        services,
        grants,
        parameters,
        policies,
        (classes, others, own_filters::objects()),
    )
        .prop_map(
            |(gateways, sets, routes, services, grants, parameters, policies, (classes, others, filters))| {
                let mut objects = named("w", gateways);
                objects.extend(named("l", sets));
                objects.extend(named("t", policies));
                objects.extend(named("r", routes));
                let services = named("s", services);
                objects.extend(services.iter().map(slice));
                objects.extend(services);
                objects.extend(named("g", grants));
                objects.extend(named("p", parameters));
                let mut names = BTreeSet::new();
                let clustered = classes.into_iter().chain(others).chain(filters);
                objects.extend(clustered.filter(|object| {
                    let metadata = &object["metadata"];
                    names.insert(
                        [&object["kind"], &metadata["namespace"], &metadata["name"]].map(Value::to_string),
                    )
                }));
                objects.iter_mut().for_each(pairs::fill);
                objects
            },
        )
}

/// Statuses, which nothing follows from.
fn status() -> impl Strategy<Value = Value> {
    select(vec![json!({}), json!({ "parents": [], "addresses": [{ "value": "10.0.0.1" }] })])
}

/// Names objects by their place.
fn named(prefix: &str, objects: Vec<(&'static str, Value)>) -> Vec<Value> {
    let objects = objects.into_iter().enumerate().map(|(index, (namespace, mut object))| {
        let given =
            std::mem::replace(&mut object["metadata"], metadata(&format!("{prefix}{index}"), namespace));
        for (field, value) in given.as_object().into_iter().flatten() {
            object["metadata"][field] = value.clone();
        }
        object
    });
    objects.collect()
}

fn metadata(name: &str, namespace: &str) -> Value {
    json!({ "name": name, "namespace": namespace, "generation": 1 })
}

fn class() -> impl Strategy<Value = Value> {
    let controller = select(&["postern.dev/gateway-controller", "x.test/other"][..]);
    let parameters = prop::option::of((0..3_usize, select(NAMESPACES)));
    (select(CLASSES), controller, parameters).prop_map(|(name, controller, parameters)| {
        let mut spec = json!({ "controllerName": controller });
        if let Some((number, namespace)) = parameters {
            spec["parametersRef"] = parameters_ref(number);
            spec["parametersRef"]["namespace"] = namespace.into();
        }
        json!({ "apiVersion": GROUP, "kind": "GatewayClass", "metadata": { "name": name, "generation": 1 }, "spec": spec })
    })
}

fn parameters_ref(number: usize) -> Value {
    json!({ "group": "postern.dev", "kind": "PosternParameters", "name": format!("p{number}") })
}

fn parameters() -> impl Strategy<Value = Value> {
    let specs = vec![
        json!({ "replicas": 2 }),
        json!({ "autoscaling": { "minReplicas": 20 }, "disruption": {}, "locked": ["replicas", "service.type"] }),
        json!({ "service": { "type": "ClusterIP" }, "pod": { "labels": { "a": "b" } } }),
        json!({ "service": { "loadBalancerSourceRanges": ["everywhere"] } }),
        json!({ "dataPlane": { "http3": { "advertisedPort": 8443 } } }),
        json!({ "backends": { "sendTo": "ClusterIP" } }),
        json!({ "backends": { "zones": "FollowHints" } }),
        json!({ "surprise": 1 }),
    ];
    select(specs).prop_map(
        |spec| json!({ "apiVersion": "postern.dev/v1alpha1", "kind": "PosternParameters", "spec": spec }),
    )
}

/// Namespaces, Secrets, ConfigMaps and ClusterTrustBundles.
fn other() -> impl Strategy<Value = Value> {
    let namespace = (select(NAMESPACES), select(&["red", "blue"][..])).prop_map(|(name, team)| {
        json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": name, "labels": { "team": team } } })
    });
    let secret = (select(&["x.test", "y.test"][..]), any::<bool>()).prop_map(|(host, is_pair)| {
        let key = if is_pair { format!("@key {host}") } else { "none".into() };
        json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata("cert", "a"),
            "stringData": { "tls.crt": format!("@certificate {host}"), "tls.key": key } })
    });
    let authorities = select(&["@certificate x.test", "@certificate y.test", "none"][..]);
    let bundle = authorities.clone().prop_map(|authority| {
        json!({ "apiVersion": "certificates.k8s.io/v1", "kind": "ClusterTrustBundle", "metadata": { "name": "ca" },
            "spec": { "trustBundle": authority } })
    });
    let config_map = (select(NAMESPACES), authorities).prop_map(|(namespace, authority)| {
        json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata("ca", namespace),
            "data": { "ca.crt": authority } })
    });
    prop_oneof![2 => namespace, 2 => secret, 2 => config_map, 1 => bundle]
}

/// Ingresses and their classes. Without a class, they are of the default one.
fn ingress() -> impl Strategy<Value = Value> {
    const GROUP: &str = "networking.k8s.io/v1";
    let created = select(&["2024-01-01T00:00:00Z", "2025-01-01T00:00:00Z"][..]);
    let class = (0..4_usize, select(NAMESPACES), any::<bool>()).prop_map(|(gateway, namespace, is_default)| {
        let parameters = json!({ "apiGroup": "gateway.networking.k8s.io", "kind": "Gateway", "scope": "Namespace",
            "name": format!("w{gateway}"), "namespace": namespace });
        let annotations = json!({ "ingressclass.kubernetes.io/is-default-class": is_default.to_string() });
        json!({ "apiVersion": GROUP, "kind": "IngressClass", "metadata": { "name": "postern", "annotations": annotations },
            "spec": { "controller": "postern.dev/ingress-controller", "parameters": parameters } })
    });
    let class_name = prop::option::of(select(CLASSES));
    let backend = (0..4_usize, select(vec![json!({ "number": 80 }), json!({ "name": "http" })]));
    let backend = backend
        .prop_map(|(number, port)| json!({ "service": { "name": format!("s{number}"), "port": port } }));
    let rules = prop::collection::vec((select(HOSTS), select(&["/", "/one"][..]), backend.clone()), 0..3);
    let ingress = (0..4_usize, select(NAMESPACES), created, class_name, rules, prop::option::of(backend));
    let ingress = ingress.prop_map(|(number, namespace, created, class, rules, default)| {
        let mut metadata = metadata(&format!("i{number}"), namespace);
        metadata["creationTimestamp"] = created.into();
        let rules = rules.into_iter().map(|(host, path, backend)| {
            let path = json!({ "path": path, "pathType": "Prefix", "backend": backend });
            json!({ "host": host, "http": { "paths": [path] } })
        });
        let rules: Vec<Value> = rules.collect();
        json!({ "apiVersion": GROUP, "kind": "Ingress", "metadata": metadata, "spec": { "ingressClassName": class,
            "defaultBackend": default, "rules": rules, "tls": [{ "hosts": ["x.test"], "secretName": "cert" }] } })
    });
    prop_oneof![1 => class, 3 => ingress]
}

fn gateway() -> impl Strategy<Value = Value> {
    let listeners = prop::collection::vec(listener(), 1..4);
    let parameters = prop::option::weighted(0.3, 0..3_usize);
    let allowed = select(&["All", "All", "All", "Same", "Selector", "None"][..]);
    (select(CLASSES), listeners, allowed, parameters, gateway_tls(), status()).prop_map(
        |(class, listeners, allowed, parameters, tls, status)| {
            let mut allowed = json!({ "from": allowed });
            if allowed["from"] == "Selector" {
                allowed["selector"] = json!({ "matchLabels": { "team": "red" } });
            }
            let mut spec = json!({ "gatewayClassName": class, "listeners": numbered(listeners),
                "allowedListeners": { "namespaces": allowed }, "tls": tls });
            if let Some(number) = parameters {
                spec["infrastructure"] = json!({ "parametersRef": parameters_ref(number) });
            }
            json!({ "apiVersion": GROUP, "kind": "Gateway", "spec": spec, "status": status })
        },
    )
}

fn numbered(mut listeners: Vec<Value>) -> Vec<Value> {
    for (index, listener) in listeners.iter_mut().enumerate() {
        listener["name"] = format!("l{index}").into();
    }
    listeners
}

fn listener_set() -> impl Strategy<Value = Value> {
    let listeners = prop::collection::vec(listener(), 1..4);
    let parent = (0..4_usize, prop::option::weighted(0.7, select(NAMESPACES)));
    let created = prop::option::of(select(&["2024-01-01T00:00:00Z", "2025-01-01T00:00:00Z"][..]));
    (parent, listeners, created, status()).prop_map(|((gateway, namespace), listeners, created, status)| {
        let mut parent = json!({ "name": format!("w{gateway}") });
        if let Some(namespace) = namespace {
            parent["namespace"] = namespace.into();
        }
        let spec = json!({ "parentRef": parent, "listeners": numbered(listeners) });
        let metadata = created.map_or(json!({}), |created| json!({ "creationTimestamp": created }));
        json!({ "apiVersion": GROUP, "kind": "ListenerSet", "metadata": metadata, "spec": spec, "status": status })
    })
}

/// A reference to the ClusterTrustBundle of the graph.
fn trust_bundle() -> Value {
    json!({ "group": "certificates.k8s.io", "kind": "ClusterTrustBundle", "name": "ca" })
}

/// Certificates for backends, and validation of clients.
fn gateway_tls() -> impl Strategy<Value = Value> {
    let authorities = |namespace| json!([{ "group": "", "kind": "ConfigMap", "name": "ca", "namespace": namespace }, trust_bundle()]);
    let certificate = json!({ "clientCertificateRef": { "name": "cert", "namespace": "a" } });
    let clients = json!({ "default": { "validation": { "caCertificateRefs": authorities("a") } },
        "perPort": [{ "port": 80, "tls": { "validation": { "caCertificateRefs": authorities("b"), "mode": "AllowInsecureFallback" } } }] });
    select(vec![Value::Null, Value::Null, json!({ "backend": certificate }), json!({ "frontend": clients })])
}

/// Traces for a Gateway, or none.
fn telemetry_policy() -> impl Strategy<Value = Value> {
    let enabled = json!({ "mode": "Enabled", "provider": { "backendRef": { "name": "s0", "port": 80 } } });
    (0..2_usize, select(vec![enabled, json!({ "mode": "Disabled" }), json!({ "surprise": 1 })])).prop_map(|(gateway, tracing)| {
        let target = json!({ "group": "gateway.networking.k8s.io", "kind": "Gateway", "name": format!("w{gateway}") });
        json!({ "apiVersion": "gateway.networking.x-k8s.io/v1alpha1", "kind": "XTelemetryPolicy",
            "spec": { "targetRefs": [target], "tracing": tracing } })
    })
}

/// A limit on the retries of a Service.
fn traffic_policy() -> impl Strategy<Value = Value> {
    let constraint = select(vec![json!({}), json!({ "budget": { "percent": 5 } }), json!({ "surprise": 1 })]);
    (0..4_usize, constraint).prop_map(|(service, constraint)| {
        let target = json!({ "group": "", "kind": "Service", "name": format!("s{service}") });
        json!({ "apiVersion": "gateway.networking.x-k8s.io/v1alpha1", "kind": "XBackendTrafficPolicy",
            "spec": { "targetRefs": [target], "retryConstraint": constraint } })
    })
}

/// A policy for a Service or one of its ports, which has no name.
fn tls_policy() -> impl Strategy<Value = Value> {
    let validation = select(vec![
        json!({ "hostname": "x.test", "wellKnownCACertificates": "System" }),
        json!({ "hostname": "x.test", "caCertificateRefs": [{ "group": "", "kind": "ConfigMap", "name": "ca" }] }),
        json!({ "hostname": "x.test", "caCertificateRefs": [trust_bundle()] }),
        json!({ "hostname": "x.test", "surprise": 1 }),
    ]);
    (0..4_usize, select(&["", "", "other"][..]), validation).prop_map(|(service, section, validation)| {
        let target = json!({ "group": "", "kind": "Service", "name": format!("s{service}"), "sectionName": section });
        json!({ "apiVersion": GROUP, "kind": "BackendTLSPolicy", "spec": { "targetRefs": [target], "validation": validation } })
    })
}

/// Valid and invalid settings for a backend, or for a port that it does not have.
fn backend_policy() -> impl Strategy<Value = Value> {
    let target = select(
        &[
            ("", "Service", "s"),
            ("multicluster.x-k8s.io", "ServiceImport", "s"),
            ("gateway.networking.x-k8s.io", "XBackend", "t"),
            ("inference.networking.k8s.io", "InferencePool", "t"),
        ][..],
    );
    let settings = select(vec![
        json!({ "loadBalancing": { "algorithm": "RoundRobin" }, "limits": { "requests": 10 } }),
        json!({ "loadBalancing": { "algorithm": "ConsistentHash" }, "connection": { "maxAge": "1m" } }),
        json!({ "health": { "active": { "http": {} } }, "limits": { "connections": 0 } }),
        json!({ "limits": { "requests": 5 }, "enforce": ["limits"], "surprise": 1 }),
        json!({ "loadBalancing": { "algorithm": "Prefix", "slowStart": "10s" } }),
        json!({ "tls": { "verify": "None" } }),
        json!({ "fallback": { "name": "s1", "port": 80 }, "health": { "active": { "grpc": {} } } }),
        json!({ "fallback": { "name": "s2", "port": 80 } }),
        json!({ "fallback": { "group": "gateway.networking.x-k8s.io", "kind": "XBackend", "name": "t0" } }),
        json!({ "tls": { "verify": "Pinned", "fingerprints": ["ab".repeat(32)] } }),
    ]);
    (target, 0..3_usize, select(&["", "", "", "other"][..]), settings).prop_map(|((group, kind, prefix), number, section, mut spec)| {
        spec["targetRefs"] = json!([{ "group": group, "kind": kind, "name": format!("{prefix}{number}"), "sectionName": section },
            { "group": "", "kind": "Service", "name": "s0" }]);
        json!({ "apiVersion": "postern.dev/v1alpha1", "kind": "BackendPolicy", "spec": spec })
    })
}

/// A host outside of the cluster, or pods.
fn x_backend() -> impl Strategy<Value = Value> {
    let ca = json!([{ "group": "", "kind": "ConfigMap", "name": "ca" }]);
    let tls =
        json!({ "mode": "ServerOnly", "validation": { "hostname": "x.test", "caCertificateRefs": ca } });
    let tls = select(vec![json!({ "mode": "None" }), tls]);
    (select(&["x.test", "localhost", ""][..]), tls).prop_map(|(hostname, tls)| {
        let mut spec = json!({ "type": "ExternalHostname", "externalHostname": { "hostname": hostname },
            "port": { "number": 443 }, "tls": tls });
        if hostname.is_empty() {
            spec = json!({ "type": "EndpointSelector", "endpointSelector": { "matchLabels": { "a": "b" } },
                "port": { "number": 443 }, "tls": tls });
        }
        json!({ "apiVersion": "gateway.networking.x-k8s.io/v1alpha1", "kind": "XBackend", "spec": spec })
    })
}

/// Model servers, with or without a picker.
fn inference_pool() -> impl Strategy<Value = Value> {
    let picker = (0..3_usize, select(&["FailOpen", "FailClose"][..])).prop_map(|(service, mode)| {
        json!({ "name": format!("s{service}"), "port": { "number": 80 }, "failureMode": mode })
    });
    prop::option::weighted(0.8, picker).prop_map(|picker| {
        let spec = json!({ "selector": { "matchLabels": { "a": "b" } }, "endpointPickerRef": picker,
            "targetPorts": [{ "number": 8000 }, { "number": 8001 }] });
        json!({ "apiVersion": "inference.networking.k8s.io/v1", "kind": "InferencePool", "spec": spec })
    })
}

fn listener() -> impl Strategy<Value = Value> {
    let protocol = select(&["HTTP", "HTTP", "HTTP", "HTTPS", "TLS", "TCP", "ODD"][..]);
    let from = select(&["All", "Same", "None", "Selector"][..]);
    let filter =
        prop::option::weighted(0.3, prop_oneof![2 => filter_with_backend(), 1 => own_filters::reference()]);
    (select(&[80, 81, 443][..]), protocol, select(HOSTS), from, filter).prop_map(
        |(port, protocol, hostname, from, filter)| {
            let mut listener = json!({ "port": port, "protocol": protocol, "hostname": hostname,
                "filters": { "requests": Vec::from_iter(filter) } });
            listener["allowedRoutes"] = json!({ "namespaces": { "from": from } });
            if from == "Selector" {
                let label = if port == 80 { ("team", "red") } else { ("kubernetes.io/metadata.name", "b") };
                listener["allowedRoutes"]["namespaces"]["selector"] =
                    json!({ "matchLabels": { label.0: label.1 } });
            }
            if protocol == "HTTPS" || protocol == "TLS" {
                let mode = if protocol == "TLS" && port == 81 { "Passthrough" } else { "Terminate" };
                listener["tls"] =
                    json!({ "mode": mode, "certificateRefs": [{ "name": "cert", "namespace": "a" }] });
            }
            listener
        },
    )
}

fn route() -> impl Strategy<Value = Value> {
    let kind = select(&["Gateway", "Gateway", "ListenerSet"][..]);
    let parent = (kind, 0..4_usize, select(NAMESPACES), prop::option::of(0..3_usize));
    let parents = prop::collection::vec(parent, 1..4);
    let hostnames = prop::collection::vec(select(&HOSTS[1..]), 0..3);
    let rules = prop::collection::vec(rule(), 1..4);
    let kinds = ["HTTPRoute", "HTTPRoute", "GRPCRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute"];
    let kind = select(kinds.to_vec());
    (kind, parents, hostnames, rules, status()).prop_map(|(kind, parents, hostnames, rules, status)| {
        let parents: Vec<Value> = parents
            .into_iter()
            .map(|(kind, number, namespace, section)| {
                let prefix = if kind == "Gateway" { "w" } else { "l" };
                let mut parent =
                    json!({ "kind": kind, "name": format!("{prefix}{number}"), "namespace": namespace });
                if let Some(section) = section {
                    parent["sectionName"] = format!("l{section}").into();
                }
                parent
            })
            .collect();
        let rules: Vec<Value> = rules
            .into_iter()
            .map(|(path, backends, filter)| {
                let matches = match kind {
                    "HTTPRoute" => json!([{ "path": { "value": path } }]),
                    "GRPCRoute" => json!([{ "method": { "service": path.trim_start_matches('/') } }]),
                    _ => return json!({ "backendRefs": backends }),
                };
                json!({ "matches": matches, "backendRefs": backends, "filters": Vec::from_iter(filter) })
            })
            .collect();
        let spec = json!({ "parentRefs": parents, "hostnames": hostnames, "rules": rules });
        json!({ "apiVersion": GROUP, "kind": kind, "spec": spec, "status": status })
    })
}

fn rule() -> impl Strategy<Value = (&'static str, Vec<Value>, Option<Value>)> {
    let service = (0..5_usize, select(NAMESPACES), 0..3_u32).prop_map(|(service, namespace, weight)| {
        json!({ "name": format!("s{service}"), "namespace": namespace, "port": 80, "weight": weight })
    });
    let external = (0..4_usize).prop_map(|number| {
        json!({ "group": "gateway.networking.x-k8s.io", "kind": "XBackend", "name": format!("t{number}") })
    });
    let imported = (0..4_usize).prop_map(|number| {
        json!({ "group": "multicluster.x-k8s.io", "kind": "ServiceImport", "name": format!("s{number}"), "port": 80 })
    });
    let pool = (0..3_usize).prop_map(|number| {
        json!({ "group": "inference.networking.k8s.io", "kind": "InferencePool", "name": format!("t{number}") })
    });
    let backend = prop_oneof![4 => service, 1 => external, 1 => imported, 2 => pool];
    let filter = prop::option::weighted(
        0.5,
        prop_oneof![3 => filter_with_backend(), 2 => own_filters::reference(), 1 => Just(crate::access_policies::required("t0"))],
    );
    (select(&["/one", "/two", "/three"][..]), prop::collection::vec(backend, 0..3), filter)
}

/// A filter that sends requests to a backend of its own.
fn filter_with_backend() -> impl Strategy<Value = Value> {
    (any::<bool>(), 0..5_usize, select(NAMESPACES)).prop_map(|(mirrors, service, namespace)| {
        let backend = json!({ "name": format!("s{service}"), "namespace": namespace, "port": 80 });
        if mirrors {
            json!({ "type": "RequestMirror", "requestMirror": { "backendRef": backend } })
        } else {
            json!({ "type": "ExternalAuth", "externalAuth": { "protocol": "HTTP", "backendRef": backend } })
        }
    })
}

fn service() -> impl Strategy<Value = Value> {
    let app_protocol = select(&["", "kubernetes.io/h2c", "kubernetes.io/wss", "x.test/y"][..]);
    let is_imported = prop::bool::weighted(0.2);
    (app_protocol, select(&["TCP", "TCP", "TCP", "UDP"][..]), is_imported).prop_map(|(app_protocol, protocol, is_imported)| {
        let ports = json!([{ "port": 80, "appProtocol": app_protocol, "protocol": protocol }]);
        match is_imported {
            true => json!({ "apiVersion": "multicluster.x-k8s.io/v1beta1", "kind": "ServiceImport",
                "spec": { "type": "ClusterSetIP", "ips": ["10.97.0.1"], "ports": ports } }),
            false => json!({ "apiVersion": "v1", "kind": "Service", "spec": { "clusterIP": "10.96.0.1", "ports": ports } }),
        }
    })
}

/// The EndpointSlice of a Service or a ServiceImport.
fn slice(service: &Value) -> Value {
    let mut metadata = service["metadata"].clone();
    let domain = if service["kind"] == "Service" { "kubernetes.io" } else { "multicluster.kubernetes.io" };
    metadata["labels"] = json!({ format!("{domain}/service-name"): metadata["name"] });
    json!({ "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "metadata": metadata, "addressType": "IPv4",
        "ports": [{ "port": 8080, "protocol": service["spec"]["ports"][0]["protocol"] }],
        "endpoints": [{ "addresses": ["10.0.0.1"], "hints": { "forZones": [{ "name": "a" }] } }] })
}

fn grant() -> impl Strategy<Value = Value> {
    (select(NAMESPACES), any::<bool>()).prop_map(|(from, all)| {
        let kinds = ["HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute", "Gateway", "ListenerSet"];
        let from: Vec<Value> = kinds
            .iter()
            .map(|kind| json!({ "group": "gateway.networking.k8s.io", "kind": kind, "namespace": from }))
            .collect();
        let mut service = json!({ "group": "", "kind": "Service" });
        if !all {
            service["name"] = "s0".into();
        }
        json!({ "apiVersion": GROUP, "kind": "ReferenceGrant",
            "spec": { "from": from, "to": [service, { "group": "", "kind": "Secret" }, { "group": "", "kind": "ConfigMap" }] } })
    })
}

/// Ways to spoil a rule.
pub fn rule_mistakes() -> impl Strategy<Value = (&'static str, Value)> {
    select(vec![
        ("filters", json!([{ "type": "Sparkle" }])),
        (
            "filters",
            json!([{ "type": "ExtensionRef", "extensionRef": { "group": "x.test", "kind": "X", "name": "x" } }]),
        ),
        (
            "filters",
            json!([{ "type": "RequestHeaderModifier", "requestHeaderModifier": { "remove": ["Host"] } }]),
        ),
        ("sessionPersistence", json!({ "type": "Stamp" })),
        ("surprise", json!(1)),
        ("matches", json!([{ "surprise": 1 }])),
        ("matches", json!([{ "headers": [{ "name": "x", "type": "RegularExpression", "value": "(" }] }])),
        ("backendRefs", json!([{ "kind": "Bucket", "group": "x.test", "name": "s0" }])),
        ("backendRefs", json!([{ "name": "nowhere", "port": 80 }])),
    ])
}

/// Ways to spoil a Gateway: a field of its spec.
pub fn gateway_mistakes() -> impl Strategy<Value = (&'static str, Value)> {
    select(vec![
        ("infrastructure", json!({ "parametersRef": { "group": "x.test", "kind": "X", "name": "x" } })),
        ("addresses", json!([{ "type": "x.test/odd", "value": "x" }])),
        ("tls", json!({ "surprise": 1 })),
        ("listeners", json!([])),
        ("listeners", json!([{ "name": "l0", "port": 80, "protocol": "ODD" }])),
        (
            "listeners",
            json!([{ "name": "l0", "port": 80, "protocol": "HTTP", "filters": { "surprise": 1 } }]),
        ),
        (
            "listeners",
            json!([{ "name": "l0", "port": 80, "protocol": "HTTP" }, { "name": "l1", "port": 80, "protocol": "HTTPS" }]),
        ),
    ])
}
