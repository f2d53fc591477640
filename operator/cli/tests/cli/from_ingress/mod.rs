//! `from-ingress`: what it prints, and how its output responds to requests.

mod backends;
mod behind_proxy;
mod controller;
mod drop_in;
mod firewall;
mod hosts;
mod installation;
mod report;
mod served;

use std::process::Output;

use postern_support::transcript::run;
use serde_json::{Map, Value, json};

const PREFIX: &str = "nginx.ingress.kubernetes.io/";

/// Without it, a host without a Secret loses HTTPS, which counts as a change.
const WITH_HTTPS: &str = "--default-certificate shop/default";

/// The Service of all Ingresses in the namespace `shop`.
const SERVICE: &str = "---\n{apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {ports: [{port: 80}]}}\n";

/// Returns an Ingress for `/` of `NAME.test`. Annotations without a domain are those of ingress-nginx.
fn ingress(name: &str, annotations: &[(&str, &str)]) -> Value {
    let whole = |name: &str| if name.contains('/') { name.to_owned() } else { format!("{PREFIX}{name}") };
    let annotations: Map<_, _> =
        annotations.iter().map(|(name, value)| (whole(name), json!(value))).collect();
    let backend = json!({ "service": { "name": "web", "port": { "number": 80 } } });
    let paths = json!([{ "path": "/", "pathType": "ImplementationSpecific", "backend": backend }]);
    json!({
        "apiVersion": "networking.k8s.io/v1",
        "kind": "Ingress",
        "metadata": { "name": name, "namespace": "shop", "annotations": annotations },
        "spec": { "ingressClassName": "nginx", "rules": [{ "host": format!("{name}.test"), "http": { "paths": paths } }] },
    })
}

/// What a command printed.
#[derive(Debug)]
struct Printed {
    code: Option<i32>,
    out: String,
    err: String,
}

fn printed(line: &str, input: &str) -> Printed {
    let Output { status, stdout, stderr } = run(line, input);
    let text = |bytes| String::from_utf8(bytes).expect("UTF-8");
    Printed { code: status.code(), out: text(stdout), err: text(stderr) }
}

fn convert(flags: &str, ingresses: &[Value]) -> Printed {
    let input = Vec::from_iter(ingresses.iter().map(|it| format!("---\n{it}\n")));
    printed(&format!("from-ingress -f - {flags}"), &input.concat())
}

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    parts.iter().for_each(|part| assert!(text.contains(part), "`{part}` is not in:\n{text}"));
}
