//! The keys of ingress-nginx's ConfigMap have upstream's names, and with the switch upstream's defaults.
#![expect(clippy::disallowed_methods, reason = "a test reads the sources")]

use std::collections::BTreeMap;
use std::fs;

use postern_translate::snapshot::{Infrastructure, NginxVersion};

use super::drop_in::replaced;
use super::*;

/// The keys whose default has another effect when it is written. The verdict `idle streams` reports that for all Ingresses.
const WITH_VERDICT: [&str; 2] = ["proxy-read-timeout", "proxy-send-timeout"];

fn upstream() -> BTreeMap<String, String> {
    serde_saphyr::from_str(include_str!("defaults.yaml")).expect("names with values")
}

/// Returns a cluster with this ConfigMap, whose Ingresses use the features that have defaults there.
fn installation(data: &Value) -> Snapshot {
    let objects = [
        ingress("a/plain", "plain.test/", "web", &[]),
        with_tls(
            ingress("a/secure", "x.test/", "web", &[("limit-rps", "5"), ("limit-connections", "5")]),
            "tls",
        ),
        ingress(
            "a/login",
            "login.test/",
            "web",
            &[("auth-url", "http://next.a.svc/"), ("auth-signin", "https://id.test/")],
        ),
        ingress("b/calls", "calls.test/", "web", &[("backend-protocol", "GRPC")]),
        ingress("b/snippet", "snippet.test/", "next", &[("configuration-snippet", "return 204;")]),
        certificate("a/tls"),
    ];
    let mut snapshot = replaced(data, &objects);
    snapshot.settings.infrastructure = Some(Infrastructure::default());
    let class = &mut snapshot.settings.annotations.as_mut().expect("they are on").common;
    (class.version, class.default_backend) = (Some(NginxVersion::new(1, 15)), Some((key("a/next"), 80)));
    snapshot
}

/// Returns the configuration and the workload after the ConfigMap of a cluster is replaced.
fn outcome(snapshot: &Snapshot, data: &Value) -> impl PartialEq + use<> {
    let mut snapshot = snapshot.clone();
    put(&mut snapshot, &config_map("nginx/settings", data));
    let translation = translate(&snapshot);
    let plan = &translation.plans[&key("infra/web")];
    (plan.config.clone(), plan.workload.clone().expect("pods"))
}

#[test]
fn missing_key_means_the_default_of_ingress_nginx() {
    let features = [
        json!({}),
        json!({ "use-gzip": "true", "use-forwarded-headers": "true" }),
        json!({ "enable-brotli": "true", "use-proxy-protocol": "true" }),
        json!({ "global-auth-url": "http://next.a.svc/", "global-auth-signin": "https://id.test/" }),
    ];
    let snapshot = installation(&json!({}));
    for chosen in features {
        let expected = outcome(&snapshot, &chosen);
        let differs = |written: &[(&String, &String)]| {
            let mut data = chosen.clone();
            for (name, value) in written.iter().filter(|(name, _)| chosen[name].is_null()) {
                data[name] = json!(value);
            }
            outcome(&snapshot, &data) != expected
        };
        let all = upstream();
        let (reported, same): (Vec<_>, Vec<_>) =
            all.iter().partition(|(name, _)| WITH_VERDICT.contains(&name.as_str()));
        assert!(
            !differs(&same),
            "with {chosen}: {:?}",
            Vec::from_iter(same.iter().filter(|it| differs(&[**it])))
        );
        assert!(reported.iter().all(|it| differs(&[*it])), "a verdict is outdated");
    }
}

/// Returns the pod of a Gateway with these parameters, which replaces ingress-nginx if there is the `data` of a ConfigMap.
fn pod_with(data: Option<&Value>, parameters: Value) -> Value {
    let mut snapshot = data.map_or_else(|| cluster(&[]), |data| replaced(data, &[]));
    snapshot.settings.infrastructure = Some(Infrastructure::default());
    let reference =
        json!({ "group": "postern.dev", "kind": "PosternParameters", "name": "all", "namespace": "infra" });
    let spec = json!({ "controllerName": snapshot.settings.controller_name, "parametersRef": reference });
    put(
        &mut snapshot,
        &json!({ "apiVersion": "gateway.networking.k8s.io/v1", "kind": "GatewayClass",
        "metadata": { "name": "postern" }, "spec": spec }),
    );
    put(
        &mut snapshot,
        &named("postern.dev/v1alpha1", "PosternParameters", "infra/all", json!({ "spec": parameters })),
    );
    pod(&snapshot)
}

fn variable(pod: &Value, name: &str) -> Option<i64> {
    let entry = pod["containers"][0]["env"].as_array()?.iter().find(|entry| entry["name"] == name)?;
    entry["value"].as_str()?.parse().ok()
}

/// Returns the drain of the pods and their grace period, without the delay and the spare time.
fn drain(data: Option<&Value>, parameters: Value) -> (Option<i64>, i64) {
    let pod = pod_with(data, parameters);
    let grace = pod["terminationGracePeriodSeconds"].as_i64().expect("seconds");
    (variable(&pod, "POSTERN_DRAIN"), grace - variable(&pod, "POSTERN_LEAVE").expect("a delay") - 2)
}

fn pod(snapshot: &Snapshot) -> Value {
    let workload = translate(snapshot).plans[&key("infra/web")].workload.clone().expect("pods");
    json!(workload.deployment)["spec"]["template"]["spec"].take()
}

#[test]
fn drain_is_long_unless_the_next_pod_has_to_wait() {
    let (empty, written) = (json!({}), json!({ "worker-shutdown-timeout": "100s" }));
    let existing =
        json!({ "namespace": "infra", "name": "nginx", "gateway": "web", "selector": { "app": "nginx" } });
    for (data, parameters, expected) in [
        (None, json!({}), (None, 60)),
        (None, json!({ "daemonSet": {} }), (Some(10), 10)),
        (None, json!({ "rollout": { "strategy": "Recreate" } }), (Some(10), 10)),
        (Some(&empty), json!({}), (Some(240), 240)),
        (Some(&empty), json!({ "daemonSet": {} }), (Some(10), 10)),
        (Some(&empty), json!({ "daemonSet": {}, "existingService": existing }), (Some(240), 240)),
        (
            Some(&empty),
            json!({ "daemonSet": { "ports": [80] }, "existingService": existing }),
            (Some(10), 10),
        ),
        (Some(&written), json!({ "daemonSet": {} }), (Some(100), 100)),
        (Some(&written), json!({ "dataPlane": { "drainSeconds": 5 } }), (Some(5), 5)),
    ] {
        assert_eq!(drain(data, parameters.clone()), expected, "{data:?} {parameters}");
    }
}

#[test]
fn replacement_without_pods_has_the_same_drain() {
    for (data, expected) in
        [(json!({}), Some("240")), (json!({ "worker-shutdown-timeout": "100s" }), Some("100"))]
    {
        let mut snapshot = replaced(&data, &[]);
        (snapshot.settings.infrastructure, snapshot.settings.all_parameters) = (None, true);
        let variables = translate(&snapshot).plans[&key("infra/web")].variables.clone();
        let drain = variables.iter().find(|(name, _)| *name == "POSTERN_DRAIN");
        assert_eq!(drain.map(|(_, seconds)| seconds.as_str()), expected);
    }
}

#[test]
fn pods_with_a_volume_for_uploads_know_their_limit_on_storage() {
    let limited = json!({ "pod": { "resources": { "limits": { "ephemeral-storage": "1Gi" } } } });
    let limit = |data, parameters| variable(&pod_with(data, parameters), "POSTERN_STORAGE_LIMIT");
    let empty = json!({});
    assert_eq!(limit(Some(&empty), limited.clone()), Some(1 << 30));
    assert_eq!([limit(Some(&empty), json!({})), limit(None, limited)], [None; 2]);
}

#[test]
fn only_the_pods_of_a_replacement_have_a_volume_for_uploads() {
    let replacing = pod(&installation(&json!({})));
    assert_eq!(replacing["volumes"][3], json!({ "name": "uploads", "emptyDir": { "sizeLimit": "17Gi" } }));
    assert_eq!(
        replacing["containers"][0]["volumeMounts"][3],
        json!({ "name": "uploads", "mountPath": "/tmp" })
    );
    let mut plain = cluster(&[]);
    plain.settings.infrastructure = Some(Infrastructure::default());
    assert_eq!(pod(&plain)["volumes"][3], Value::Null);
}

#[test]
fn keys_in_the_sources_are_those_of_ingress_nginx() {
    let annotations = ["allowlist-source-range", "auth-url", "enable-global-auth"];
    let folder = "../convert/src/ingress_nginx";
    let of_gateway =
        fs::read_dir(format!("{folder}/gateway")).expect("a folder").map(|it| it.expect("a file").path());
    let files =
        of_gateway.chain(["controller.rs", "options.rs"].map(|name| format!("{folder}/{name}").into()));
    let text = String::from_iter(files.map(|path| fs::read_to_string(path).expect("readable")));
    let is_of_key = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    let names = Vec::from_iter(
        text.split('"').filter(|it| it.contains('-') && !it.starts_with('-') && it.bytes().all(is_of_key)),
    );
    assert!(names.len() > 150, "only {} names", names.len());
    let known = upstream();
    // Some lists have the beginnings of keys.
    let is_known = |name: &str| known.keys().any(|key| key.starts_with(name)) || annotations.contains(&name);
    assert_eq!(Vec::from_iter(names.into_iter().filter(|name| !is_known(name))), ["postern-trusts-proxies"]);
}

#[test]
fn key_for_the_owasp_rules_has_the_verdict_of_modsecurity() {
    let crs = "enable-owasp-modsecurity-crs";
    let served = |is_drop_in: bool, data: Value| {
        let mut snapshot = replaced(&data, &[ingress("a/shop", "shop.test/", "web", &[])]);
        snapshot.settings.annotations.as_mut().expect("they are on").is_drop_in = is_drop_in;
        let annotations = snapshot.settings.annotations.as_ref().expect("they are on");
        let options = annotations.options(&annotations.common, serde_json::from_value(data).expect("texts"));
        let findings = postern_convert::ingress_nginx::config_map_findings(&key("nginx/settings"), &options);
        format!(
            "{:?}",
            findings.iter().find(|finding| finding.subject.ends_with(crs)).expect("a verdict").verdict
        )
    };
    let with_engine = json!({ crs: "true", "enable-modsecurity": "true" });
    assert!(served(true, with_engine.clone()).contains("attacks are no longer logged"));
    assert!(served(false, with_engine).starts_with("Unsupported"));
    assert!(served(false, json!({ crs: "true" })).starts_with("Unneeded"));
}

#[test]
fn external_name_with_a_final_dot_is_served_like_one_without() {
    let answers = ["printer", "printer.", "localhost."].map(|host| {
        let alias = named(
            "v1",
            "Service",
            "a/alias",
            json!({ "spec": { "type": "ExternalName", "externalName": host } }),
        );
        let snapshot = replaced(&json!({}), &[alias, ingress("a/app", "x.test/", "alias", &[])]);
        answer(&translate(&snapshot), 80, "x.test/")
    });
    assert!(answers[0].contains("printer"), "{answers:?}");
    assert_eq!(answers[1..], [answers[0].as_str(), "500"]);
}

#[test]
fn ca_in_a_secret_may_be_as_large_as_in_a_config_map() {
    let is_served = [100, 300].map(|kibibytes| {
        let mut secret = certificate("a/clients");
        pairs::fill(&mut secret);
        let one = secret["stringData"]["ca.crt"].as_str().expect("PEM").to_owned();
        secret["stringData"]["ca.crt"] = one.repeat(kibibytes * 1024 / one.len()).into();
        let app = with_tls(ingress("a/app", "x.test/", "web", &[("auth-tls-secret", "a/clients")]), "tls");
        problems(&translate(&replaced(&json!({}), &[secret, certificate("a/tls"), app])), "a/app").is_empty()
    });
    assert_eq!(is_served, [true, false]);
}
