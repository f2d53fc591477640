//! `from-ingress --controller`: the values and verdicts, and how its objects serve.

use serde_json::Value;

use super::{assert_has, printed};

const INSTALLATION: &str = include_str!("../../fixtures/controller.yaml");
const COMMAND: &str = "from-ingress -f - --controller edge/controller";

#[test]
fn each_argument_and_port_has_a_verdict() {
    let result = printed(COMMAND, INSTALLATION);
    assert_eq!(result.code, Some(1));
    let all = result.out + &result.err;
    assert!(!all.contains("confidential"), "{all}");
    insta::assert_snapshot!(all);
}

#[test]
fn objects_serve_the_redirect_the_health_check_and_the_default_backend() {
    let result: Value =
        serde_json::from_str(&printed(&format!("{COMMAND} -o json"), INSTALLATION).out).expect("JSON");
    let objects = result["objects"].as_array().expect("a list").iter().map(Value::to_string);
    let manifests = Vec::from_iter(objects.chain([INSTALLATION.to_owned()])).join("\n---\n");
    let class =
        "--ingress-drop-in --ingress-class public,gateway=edge/public,default-backend=edge/pages:8080";
    for (url, expected) in [
        ("http://a.test:2443/x", "https://a.test/x"),
        ("http://a.test/healthz", "200"),
        ("http://a.test/", "edge/pages:8080"),
    ] {
        assert_has(&printed(&format!("route -f - {class} GET {url}"), &manifests).out, &[expected]);
    }
}

#[test]
fn unknown_or_repeated_controller_is_a_usage_error() {
    for (other, expected) in
        [("edge/pages", "use edge/controller"), ("edge/controller", "serve the class `public`")]
    {
        let result = printed(&format!("{COMMAND} --controller {other}"), INSTALLATION);
        assert_eq!((result.code, result.out.as_str()), (Some(2), ""));
        assert_has(&result.err, &[expected]);
    }
}

#[test]
fn mount_over_the_files_of_the_firewall_is_named() {
    let mount = "volumeMounts: [{name: rules, mountPath: /etc/nginx/modsecurity}]\n        env:";
    let result = printed(COMMAND, &INSTALLATION.replacen("env:", mount, 1));
    assert_has(&result.err, &["mount /etc/nginx/modsecurity", "ModSecurity block"]);
}

#[test]
fn own_prefix_for_annotations_gets_no_values() {
    for (prefix, has_values) in [("edge.test", false), ("nginx.ingress.kubernetes.io", true)] {
        let arguments = format!("- --annotations-prefix={prefix}\n        - --configmap");
        let installation = INSTALLATION.replacen("- --configmap", &arguments, 1);
        for format in ["text", "json"] {
            let result = printed(&format!("{COMMAND} -o {format}"), &installation);
            assert_eq!(
                (result.code, result.out.contains("extraObjects")),
                (Some(1), has_values),
                "{}",
                result.err
            );
        }
    }
}

#[test]
fn guard_with_an_own_prefix_closes_its_paths() {
    for (annotations, is_closed) in [
        ("edge.test/whitelist-source-range: 10.0.0.0/8", true),
        ("edge.test/backend-protocol: HTTPS", true),
        ("edge.test/backend-protocol: HTTP, edge.test/author: me", false),
        ("edge.test/limit-rps: '9', nginx.ingress.kubernetes.io/limit-rps: '9'", false),
    ] {
        let path = "{path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}";
        let manifests = format!(
            "apiVersion: v1\nkind: Service\nmetadata: {{name: app}}\nspec: {{ports: [{{port: 80}}]}}\n---\n\
             apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {{name: app, annotations: {{{annotations}}}}}\n\
             spec: {{ingressClassName: nginx, rules: [{{host: a.test, http: {{paths: [{path}]}}}}]}}\n"
        );
        let result = printed("route -f - --ingress-drop-in GET http://a.test/", &manifests);
        assert_eq!(result.out.contains("default/app:80"), !is_closed, "{annotations}: {}", result.out);
        assert!(!is_closed || result.out.contains("500"), "{}", result.out);
    }
}
