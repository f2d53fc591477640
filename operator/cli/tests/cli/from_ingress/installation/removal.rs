//! What outlasts the releases of ingress-nginx and of Postern.

use serde_json::{Value, json};

use super::{Installation, Release};

#[test]
fn generated_objects_outlast_the_release() {
    let result = Installation::new([Release::new("nginx")], &[]).result();
    let objects = result["values"]["extraObjects"].as_array().expect("a list");
    let policies = objects.iter().map(|object| &object["metadata"]["annotations"]["helm.sh/resource-policy"]);
    assert_eq!(Vec::from_iter(policies), ["keep"; 3]);
}

#[test]
fn keep_prints_what_postern_needs_of_this_release_without_the_marks_of_its_owner() {
    let mut release = Release::new("nginx");
    release.argument("--default-backend-service=edge/pages");
    release.argument("--validating-webhook=:8443");
    release.settings["data"] = json!({ "add-headers": "edge/headers", "proxy-set-headers": "edge/foreign" });
    release.service["metadata"]["annotations"] =
        json!({ "meta.helm.sh/release-name": "nginx", "lb.test/pool": "public" });
    for object in [&mut release.workload, &mut release.service] {
        object["metadata"]["labels"]["app.kubernetes.io/instance"] = json!("application-of-argo-cd");
    }
    release.service["metadata"]["uid"] = json!("7");
    release.service["spec"]["ports"][0]["nodePort"] = json!(30080);
    let object = |kind: &str, name: &str, spec: Value| {
        let version = if kind == "Deployment" { "apps/v1" } else { "v1" };
        let mut object =
            json!({ "apiVersion": version, "kind": kind, "metadata": { "name": name, "namespace": "edge" } });
        if !spec.is_null() {
            object["spec"] = spec;
        }
        object
    };
    let labels = json!({ "app": "pages" });
    let pod = json!({ "metadata": { "labels": labels }, "spec": { "serviceAccountName": "pages", "containers": [{ "name": "pages" }] } });
    let mut foreign = object("ConfigMap", "foreign", Value::Null);
    foreign["metadata"]["labels"] = json!({ "app.kubernetes.io/instance": "other" });
    let others = [
        foreign,
        object("ConfigMap", "headers", Value::Null),
        object("ConfigMap", "unrelated", Value::Null),
        object(
            "Service",
            "webhook",
            json!({ "selector": release.service["spec"]["selector"], "ports": [{ "port": 443, "targetPort": 8443 }] }),
        ),
        object("Service", "pages", json!({ "selector": labels, "ports": [{ "port": 80 }] })),
        object("Deployment", "pages", json!({ "selector": { "matchLabels": labels }, "template": pod })),
        object("ServiceAccount", "pages", Value::Null),
        object("ServiceAccount", "nginx", Value::Null),
    ];
    let result = Installation::new([release], &others).run("--keep");
    assert_eq!(result.code, Some(0), "{}", result.err);
    let kept: Vec<Value> = serde_saphyr::from_multiple(&result.out).expect("YAML");
    let names = kept
        .iter()
        .map(|object| format!("{}/{}", object["kind"], object["metadata"]["name"]).replace('"', ""));
    let expected = "IngressClass/nginx ConfigMap/headers ConfigMap/nginx Service/nginx Service/pages ServiceAccount/pages Deployment/pages";
    assert_eq!(Vec::from_iter(names).join(" "), expected);
    let service = &kept[3];
    assert_eq!(service["metadata"]["annotations"], json!({ "lb.test/pool": "public" }));
    assert_eq!(
        (&service["metadata"]["uid"], &service["spec"]["ports"][0]["nodePort"]),
        (&Value::Null, &json!(30080))
    );
}
