//! Each part of the controller's pods and Service is copied or gets a verdict.

use serde_json::{Value, json};

use super::{Installation, Release, assert_has};

#[test]
fn labels_are_copied_and_a_policy_that_needs_a_lost_one_is_named() {
    let mut release = Release::new("nginx");
    let labels = &mut release.workload["spec"]["template"]["metadata"]["labels"];
    for name in
        ["hub.test/proxy", "app.kubernetes.io/part-of", "app.kubernetes.io/managed-by", "helm.sh/chart"]
    {
        labels[name] = json!("yes");
    }
    let policy = |name: &str, label: &str| {
        let peer = json!({ "namespaceSelector": {}, "podSelector": { "matchLabels": { label: "yes" } } });
        json!({ "apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": { "name": name, "namespace": "shop" },
            "spec": { "podSelector": {}, "ingress": [{ "from": [peer] }] } })
    };
    let policies = [
        policy("hub", "hub.test/proxy"),
        policy("part", "app.kubernetes.io/part-of"),
        policy("chart", "helm.sh/chart"),
    ];
    let installation = Installation::new([release], &policies);
    let parameters = installation.parameters();
    assert_eq!(parameters["pod"]["labels"], json!({ "hub.test/proxy": "yes" }));
    assert_eq!(parameters["existingService"]["selector"]["app.kubernetes.io/part-of"], "yes");
    let report = installation.run("").err;
    assert_has(&report, &["shop/chart: NetworkPolicy: not supported"]);
    assert!(!report.contains("shop/hub") && !report.contains("shop/part"), "{report}");
}

#[test]
fn settings_of_the_pods_are_copied_or_get_a_verdict() {
    let mut release = Release::new("nginx");
    let (aliases, resources) =
        (json!([{ "ip": "192.0.2.1", "hostnames": ["a.test"] }]), json!({ "limits": { "memory": "1Gi" } }));
    release.workload["spec"]["template"]["metadata"]["annotations"] = json!({ "logs.test/parser": "nginx", "k8s.v1.cni.cncf.io/networks": "lan", "linkerd.io/inject": "enabled" });
    release.pod()["hostAliases"] = aliases.clone();
    release.pod()["hostname"] = json!("edge");
    release.pod()["initContainers"] = json!([{ "name": "tuning" }]);
    release.pod()["securityContext"] = json!({ "sysctls": [{ "name": "net.core.somaxconn", "value": "9" }] });
    release.container()["resources"] = resources.clone();
    release.container()["env"] = json!([{ "name": "TOKEN", "value": "confidential" }]);
    release.container()["volumeMounts"] = json!([{ "name": "a", "mountPath": "/etc/nginx/template" }, { "name": "b", "mountPath": "/etc/nginx/lua/plugins" }]);
    let installation = Installation::new([release], &[]);
    let parameters = installation.parameters();
    assert_eq!(parameters["patches"]["deployment"]["spec"]["template"]["spec"]["hostAliases"], aliases);
    assert_eq!(parameters["pod"]["resources"], resources);
    assert_eq!(
        parameters["pod"]["annotations"],
        json!({ "logs.test/parser": "nginx", "k8s.v1.cni.cncf.io/networks": "lan" })
    );
    let result = installation.run("");
    for subject in
        ["hostname", "container tuning", "securityContext", "TOKEN", "lua/plugins", "/networks", "/inject"]
    {
        assert_has(&result.err, &[&format!("{subject}: changed")]);
    }
    assert_has(&result.err, &["mount /etc/nginx/template: not supported"]);
    assert!(!(result.out + &result.err).contains("confidential"));
}

#[test]
fn health_checks_of_the_load_balancer_get_a_verdict() {
    for (port, path, expected) in [
        ("10254", "/healthz", ["kept", "changed"]),
        ("traffic-port", "/healthz", ["kept", "kept"]),
        ("10254", "/up", ["unsupported", "changed"]),
        ("80", "/status", ["changed", "kept"]),
        ("8080", "/healthz", ["kept", "unsupported"]),
    ] {
        let mut release = Release::new("nginx");
        release.argument("--http-port=8080");
        release.container()["ports"][0]["containerPort"] = json!(8080);
        release.service["metadata"]["annotations"] =
            json!({ "lb.test/healthcheck-port": port, "lb.test/healthcheck-path": path });
        let result = Installation::new([release], &[]).result();
        let verdicts = result["verdicts"].as_array().expect("a list").iter();
        let checks = verdicts
            .filter(|it| it["subject"].as_str().is_some_and(|subject| subject.starts_with("lb.test/")));
        assert_eq!(Vec::from_iter(checks.map(|it| &it["verdict"])), expected, "{port}{path}");
    }
}

fn daemon_set() -> Release {
    let mut release = Release::new("nginx");
    release.workload["kind"] = json!("DaemonSet");
    release
}

#[test]
fn daemon_set_behind_a_service_opens_no_host_port_and_waits_for_a_label() {
    let parameters = Installation::new([daemon_set()], &[]).parameters();
    assert_eq!(parameters["daemonSet"], json!({ "namespaces": ["edge"] }));
    assert_eq!(
        parameters["pod"]["nodeSelector"],
        json!({ "kubernetes.io/os": "linux", "postern.dev/nginx": "postern" })
    );
    assert_eq!(parameters["existingService"]["name"], "nginx");
}

#[test]
fn host_ports_stay_on_the_same_nodes_with_the_same_labels_and_without_a_load_balancer() {
    let mut release = Release { service: Value::Null, ..daemon_set() };
    let rule = json!({ "key": "role", "operator": "Exists" });
    let affinity = |rules: Value| json!({ "nodeAffinity": { "requiredDuringSchedulingIgnoredDuringExecution": { "nodeSelectorTerms": [{ "matchExpressions": rules }] } } });
    release.pod()["affinity"] = affinity(json!([rule]));
    release.pod()["hostNetwork"] = json!(true);
    release.pod()["nodeSelector"] = json!({ "postern.dev/nginx": "ingress-nginx", "role": "edge" });
    release.argument("--tcp-services-configmap=edge/tcp");
    let tcp = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "tcp", "namespace": "edge" }, "data": { "2222": "shop/web:80" } });
    let result = Installation::new([release], &[tcp]).result();
    let (parameters, service) = (&result["objects"][0]["spec"], &result["objects"][3]);
    assert_eq!(parameters["daemonSet"]["ports"], json!([80, 443, 2222]));
    assert_eq!(parameters["pod"]["nodeSelector"], json!({ "role": "edge" }));
    assert_eq!(result["values"]["admissionPolicy"]["hostPorts"], json!([80, 443, 2222]));
    let held_back = json!({ "key": "postern.dev/nginx", "operator": "NotIn", "values": ["ingress-nginx"] });
    assert_eq!(parameters["pod"]["affinity"], affinity(json!([rule, held_back])));
    assert_eq!(parameters["existingService"]["selector"]["app.kubernetes.io/name"], "ingress-nginx");
    assert_eq!(
        (&parameters["existingService"]["name"], &service["spec"]["type"]),
        (&service["metadata"]["name"], &Value::Null)
    );
    assert_eq!(result["summary"]["unsupported"], 0, "{result}");
}

#[test]
fn host_port_that_postern_would_open_differently_stays_closed() {
    for changed in [
        json!({ "containerPort": 80, "hostPort": 8080 }),
        json!({ "containerPort": 80, "hostPort": 80, "hostIP": "192.0.2.1" }),
    ] {
        let mut release = daemon_set();
        release.container()["ports"][1]["hostPort"] = json!(443);
        release.container()["ports"][0] = changed;
        let installation = Installation::new([release], &[]);
        assert_eq!(installation.parameters()["daemonSet"]["ports"], json!([443]));
        assert_has(&installation.run("").err, &["80: not supported: it is not opened"]);
    }
}

#[test]
fn host_network_on_one_address_opens_no_port() {
    let mut release = daemon_set();
    release.pod()["hostNetwork"] = json!(true);
    release.settings["data"]["bind-address"] = json!("192.0.2.1");
    let installation = Installation::new([release], &[]);
    assert_eq!(installation.parameters()["daemonSet"]["ports"], Value::Null);
    assert_has(&installation.run("").err, &["host port 80: not supported"]);
}

#[test]
fn small_request_of_cpu_does_not_limit_the_workers() {
    for (resources, workers) in [
        (json!({ "requests": { "cpu": "100m" } }), json!(8)),
        (json!({ "limits": { "cpu": "1" } }), Value::Null),
    ] {
        let mut release = Release::new("nginx");
        release.container()["resources"] = resources;
        assert_eq!(Installation::new([release], &[]).parameters()["dataPlane"]["workers"], workers);
    }
}

#[test]
fn port_of_a_service_is_unsupported_only_if_it_reaches_the_controller() {
    for (is_declared, expected) in [(true, "not supported"), (false, "not needed")] {
        let mut release = Release::new("nginx");
        release.service["spec"]["ports"][1]["targetPort"] = json!("other");
        if is_declared {
            release.container()["ports"][1] = json!({ "name": "other", "containerPort": 9000 });
        }
        assert_has(
            &Installation::new([release], &[]).run("").err,
            &[&format!("Service port 443: {expected}")],
        );
    }
}

#[test]
fn drain_ends_with_the_grace_period_of_the_old_pods_and_stays_short_with_host_ports() {
    for (grace, written, host_port, expected) in [
        (json!(300), "", 0, Value::Null),
        (json!(90), "", 0, json!(90)),
        (Value::Null, "", 0, json!(30)),
        (json!(300), "10m", 0, json!(300)),
        (json!(300), "", 80, Value::Null),
        (json!(5), "", 80, json!(5)),
        (json!(90), "2m", 80, json!(90)),
    ] {
        let has_verdict = host_port > 0 && expected.is_null();
        let mut release = Release::new("nginx");
        release.pod()["terminationGracePeriodSeconds"] = grace;
        release.container()["ports"][0]["hostPort"] = json!(host_port);
        release.settings["data"]["worker-shutdown-timeout"] = json!(written);
        let installation = Installation::new([release], &[]);
        assert_eq!(installation.parameters()["dataPlane"]["drainSeconds"], expected);
        let report = installation.run("").err;
        assert_eq!(
            report.contains("drain: changed: open requests get 10 s instead of 240 s"),
            has_verdict,
            "{report}"
        );
    }
}
