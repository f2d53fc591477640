//! Our own kind: what files may say of it is what its CRD lets through, and the CRD refuses what would not work.

use postern_translate::kinds::Kind;
use postern_translate::manifest::{self, openapi};
use serde_json::{Value, json};

use crate::mutate;
use crate::sample::Sampler;
use crate::schema::keywords;
use crate::server::Server;
use crate::tally::Tally;

const KIND: &str = "PosternParameters";

#[test]
fn the_schema_for_files_says_what_the_crd_says() {
    let server = Server::own();
    let (_, version) = server.versions().next().expect("one version");
    let (crd, mut ours) =
        (&version.whole["properties"]["spec"], keywords(&openapi(Kind::Parameters).expect("a kind of ours")));
    // A pattern is all that the CRD has for networks; that each is one is found when the parameters are read.
    ours.retain(|place, _| !place.ends_with("rule must be a network such as 10.0.0.0/8"));
    assert_eq!(ours, keywords(crd));
}

#[test]
fn our_verdict_on_mutations_is_the_crds() {
    const MUTATIONS: usize = 4_000;
    let server = Server::own();
    let mut sampler = Sampler::new(1);
    let seed = parameters(everything());
    assert_eq!(server.refusals(&seed), Vec::<String>::new(), "everything that can be said");
    assert_eq!(manifest::validate(&seed), [], "everything that can be said");
    let schema = &server.version(&seed).expect("served").schema;
    let mut tally = Tally::default();
    for _ in 0..MUTATIONS {
        if let Some(mutation) = mutate::mutate(&seed, schema, &mut sampler) {
            tally.compare(&server, &mutation.object, &format!("{} at {}", mutation.change, mutation.place));
        }
    }
    tally.finish();
}

#[test]
fn what_cannot_work_is_refused() {
    let server = Server::own();
    let refused = [
        (json!({ "replicas": 0 }), "spec.replicas"),
        (json!({ "replica": 2 }), "spec.replica"),
        (json!({ "replicas": 2, "autoscaling": {} }), "spec"),
        (json!({ "autoscaling": { "minReplicas": 3, "maxReplicas": 2 } }), "spec.autoscaling"),
        (json!({ "disruption": { "maxUnavailable": 0 } }), "spec.disruption.maxUnavailable"),
        (json!({ "rollout": { "maxSurge": "101%" } }), "spec.rollout.maxSurge"),
        (json!({ "rollout": { "minReadySeconds": 601 } }), "spec.rollout.minReadySeconds"),
        (json!({ "locked": ["service type"] }), "spec.locked[0]"),
        (json!({ "pod": { "securityContext": {} } }), "spec.pod.securityContext"),
        (json!({ "pod": { "hostNetwork": true } }), "spec.pod.hostNetwork"),
        (
            json!({ "pod": { "annotations": { "container.apparmor.security.beta.kubernetes.io/postern": "unconfined" } } }),
            "spec.pod.annotations",
        ),
        (json!({ "pod": { "labels": { "no key": "a" } } }), "spec.pod.labels"),
        (json!({ "pod": { "resources": { "limits": { "cpu": "much" } } } }), "spec.pod.resources.limits.cpu"),
        (json!({ "pod": { "resources": { "limits": { "cpu": -1 } } } }), "spec.pod.resources.limits.cpu"),
        (
            json!({ "pod": { "tolerations": [{ "operator": "Exists", "value": "a" }] } }),
            "spec.pod.tolerations[0]",
        ),
        (json!({ "pod": { "tolerations": [{ "value": "a" }] } }), "spec.pod.tolerations[0]"),
        (json!({ "pod": { "topologySpreadConstraints": [{}] } }), "spec.pod.topologySpreadConstraints[0]"),
        (json!({ "pod": { "affinity": [] } }), "spec.pod.affinity"),
        (json!({ "service": { "type": "ExternalName" } }), "spec.service.type"),
        (json!({ "service": { "type": "ClusterIP", "externalTrafficPolicy": "Local" } }), "spec.service"),
        (json!({ "service": { "type": "NodePort", "loadBalancerClass": "a" } }), "spec.service"),
        (
            json!({ "service": { "loadBalancerSourceRanges": ["10.0.0.1"] } }),
            "spec.service.loadBalancerSourceRanges[0]",
        ),
        (json!({ "service": { "type": "ClusterIP", "nodePorts": [] } }), "spec.service"),
        (json!({ "service": { "nodePorts": [{ "port": 80 }] } }), "spec.service.nodePorts[0]"),
        (json!({ "service": { "externalIPs": ["10.0.0.0/8"] } }), "spec.service.externalIPs[0]"),
        (json!({ "listenerSets": { "protocols": ["SCTP"] } }), "spec.listenerSets.protocols[0]"),
        (json!({ "service": { "ipFamilies": ["IPv5"] } }), "spec.service.ipFamilies[0]"),
        (json!({ "dataPlane": { "workers": 0 } }), "spec.dataPlane.workers"),
        (json!({ "dataPlane": { "accessLog": false } }), "spec.dataPlane.accessLog"),
        (json!({ "dataPlane": { "drainSeconds": 3601 } }), "spec.dataPlane.drainSeconds"),
        (json!({ "dataPlane": { "trustedProxies": ["everyone"] } }), "spec.dataPlane.trustedProxies[0]"),
        (json!({ "dataPlane": { "timeouts": { "connect": "0m0s" } } }), "spec.dataPlane.timeouts.connect"),
        (
            json!({ "dataPlane": { "timeouts": { "backendIdle": "1.5s" } } }),
            "spec.dataPlane.timeouts.backendIdle",
        ),
        (json!({ "dataPlane": { "clientAddress": { "from": "Hops" } } }), "spec.dataPlane.clientAddress"),
        (json!({ "dataPlane": { "clientAddress": { "from": "Header" } } }), "spec.dataPlane.clientAddress"),
        (
            json!({ "dataPlane": { "clientAddress": { "from": "Connection", "hops": 1 } } }),
            "spec.dataPlane.clientAddress",
        ),
        (
            json!({ "dataPlane": { "requestId": { "header": "request id" } } }),
            "spec.dataPlane.requestId.header",
        ),
        (json!({ "dataPlane": { "streamsPerConnection": 0 } }), "spec.dataPlane.streamsPerConnection"),
        (json!({ "dataPlane": { "backendConnections": 0 } }), "spec.dataPlane.backendConnections"),
        (json!({ "dataPlane": { "concurrentLookups": 0 } }), "spec.dataPlane.concurrentLookups"),
        (json!({ "dataPlane": { "mirrorsPerWorker": 0 } }), "spec.dataPlane.mirrorsPerWorker"),
        (json!({ "dataPlane": { "concurrentHealthChecks": 0 } }), "spec.dataPlane.concurrentHealthChecks"),
        (json!({ "dataPlane": { "connectionAge": "5" } }), "spec.dataPlane.connectionAge"),
        (json!({ "dataPlane": { "http3": { "advertisedPort": 0 } } }), "spec.dataPlane.http3.advertisedPort"),
        (json!({ "dataPlane": { "maxHeadBytes": 64 } }), "spec.dataPlane.maxHeadBytes"),
        (json!({ "dataPlane": { "proxyProtocol": true } }), "spec.dataPlane.proxyProtocol"),
        (
            json!({ "dataPlane": { "proxyProtocol": { "ports": [0] } } }),
            "spec.dataPlane.proxyProtocol.ports[0]",
        ),
        (
            tracing(json!({ "provider": { "url": "http://collector" } })),
            "spec.telemetry.tracing.provider.url",
        ),
        (
            tracing(json!({ "provider": { "backendRef": { "name": "collector" } } })),
            "spec.telemetry.tracing.provider.backendRef",
        ),
        (tracing(json!({ "samplingRate": { "numerator": 101 } })), "spec.telemetry.tracing.samplingRate"),
        (tracing(json!({ "propagation": [] })), "spec.telemetry.tracing.propagation"),
        (tracing(json!({ "propagation": ["Zipkin"] })), "spec.telemetry.tracing.propagation[0]"),
    ];
    for (spec, place) in refused {
        let object = parameters(spec);
        let ours = manifest::validate(&object);
        assert!(ours.iter().any(|error| error.path.starts_with(place)), "{place}: {ours:?}");
        assert!(!server.refusals(&object).is_empty(), "{place}: the CRD takes it");
    }
}

fn tracing(settings: Value) -> Value {
    json!({ "telemetry": { "tracing": settings } })
}

fn parameters(spec: Value) -> Value {
    json!({
        "apiVersion": "postern.dev/v1alpha1", "kind": KIND,
        "metadata": { "name": "a", "namespace": "b" }, "spec": spec,
    })
}

/// Every field.
fn everything() -> Value {
    json!({
        "autoscaling": { "minReplicas": 2, "maxReplicas": 20, "cpu": "800m" },
        "disruption": { "maxUnavailable": 2 },
        "rollout": { "strategy": "RollingUpdate", "maxSurge": "50%", "maxUnavailable": 1, "minReadySeconds": 60 },
        "locked": ["replicas", "service.type"],
        "pod": {
            "labels": { "team": "a", "example.com/team": "" },
            "annotations": { "example.com/note": "A note." },
            "resources": { "requests": { "cpu": 1, "memory": "64Mi" }, "limits": { "cpu": "1.5", "memory": "1e9" } },
            "nodeSelector": { "kubernetes.io/os": "linux" },
            "tolerations": [
                { "key": "edge", "operator": "Equal", "value": "yes", "effect": "NoExecute", "tolerationSeconds": 60 },
                { "operator": "Exists" },
            ],
            "affinity": { "podAntiAffinity": { "preferredDuringSchedulingIgnoredDuringExecution": [] } },
            "topologySpreadConstraints": [
                { "topologyKey": "topology.kubernetes.io/zone", "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule" },
            ],
            "priorityClassName": "edge",
        },
        "service": {
            "type": "LoadBalancer",
            "annotations": { "example.com/pool": "public" },
            "externalTrafficPolicy": "Local",
            "loadBalancerClass": "example.com/public",
            "loadBalancerSourceRanges": ["203.0.113.0/24", "2001:db8::/32"],
            "ipFamilyPolicy": "PreferDualStack",
            "ipFamilies": ["IPv6", "IPv4"],
            "nodePorts": [{ "port": 53, "protocol": "UDP", "nodePort": 30_053 }],
            "externalIPs": ["203.0.113.7", "2001:db8::7"],
            "allocateLoadBalancerNodePorts": false,
            "omitLoadBalancerIP": true,
        },
        "listenerSets": { "protocols": ["HTTP", "HTTPS"], "ports": [80, 443] },
        "dataPlane": {
            "workers": 2,
            "accessLog": "None",
            "logLevel": "Warn",
            "shutdownDelaySeconds": 120,
            "drainSeconds": 30,
            "connections": 1000,
            "connectionsPerClient": 100,
            "trustedProxies": ["10.0.0.0/8"],
            "proxyProtocol": { "ports": [80, 443], "optional": true },
            "clientAddress": { "from": "Hops", "hops": 2 },
            "requestId": { "header": "X-Correlation-ID" },
            "forwardClientCertificate": "Chain",
            "preserveHeaderCase": true,
            "ingressHeaders": { "httpPort": 8080, "useForwardedHeaders": true, "generateRequestId": false, "enableUnderscores": true, "ignoreInvalid": false },
            "grpcWeb": true,
            "timeouts": {
                "keepAlive": "10m20s", "clientIdle": "30s", "backendIdle": "0s", "tunnelIdle": "24h",
                "connect": "500ms", "callout": "2s", "udpSession": "5m",
            },
            "streamsPerConnection": 1000,
            "maxHeadBytes": 262_144, "http3": { "advertisedPort": 443 },
            "backendConnections": 4000, "concurrentLookups": 64, "mirrorsPerWorker": 500,
            "cache": "1Gi", "compressionMemory": "256Mi", "concurrentHealthChecks": 2000, "connectionAge": "5m",
            "bufferedBodies": { "perConnection": "8Mi", "total": 100_000_000 },
        },
        "telemetry": { "logLevel": "Debug", "tracing": {
            "mode": "Enabled",
            "provider": { "backendRef": { "name": "collector", "namespace": "telemetry", "port": 4317 } },
            "samplingRate": { "numerator": 1, "denominator": 1000 },
            "parentBasedSampling": { "mode": "Disabled" },
            "propagation": ["W3C", "B3", "B3Multi", "Jaeger"],
            "routes": [{ "route": "HTTPRoute/shop/health", "samplingRate": { "numerator": 0 } }],
        }, "accessLog": {
            "format": "Text",
            "fields": ["time", "route"],
            "requestHeaders": ["x-tenant"],
            "filter": { "statuses": ["404", "5xx"], "minMilliseconds": 20, "routes": ["HTTPRoute/shop/menu"] },
            "samplingRate": { "numerator": 10 },
            "provider": { "backendRef": { "name": "collector", "port": 4318 }, "protocol": "HTTP", "headersSecretName": "token" },
        }, "metrics": { "nativeHistograms": true, "exemplars": true, "maxSeries": 500 } },
    })
}
