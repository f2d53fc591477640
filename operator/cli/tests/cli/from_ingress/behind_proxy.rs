//! Ingresses behind a load balancer: what backends learn about the client, and which keys of the ConfigMap are not applied.

use postern_support::client::{Response, get};
use postern_support::folder::Folder;
use postern_support::server::Server;
use postern_support::transcript::words;
use serde_json::{Value, json};

use super::{SERVICE, assert_has, convert, ingress, printed};

const FLAGS: &str =
    "--ingress --ingress-annotations --ingress-config-map shop/settings --ingress-gateway shop/edge";

/// What a load balancer passes on of a client at 203.0.113.7.
const SENT: [&str; 11] = [
    "x-forwarded-for: 192.0.2.66, 203.0.113.7",
    "x-forwarded-host: forged.test",
    "x-forwarded-port: 1",
    "x-forwarded-proto: https",
    "x-forwarded-scheme: forged",
    "x-scheme: forged",
    "x-real-ip: 192.0.2.66",
    "x-original-forwarded-for: 192.0.2.66",
    "x-original-forwarded-host: forged.test",
    "forwarded: for=192.0.2.66",
    "proxy: forged.test",
];

const TRUSTING: &str = "{trustedProxies: [127.0.0.0/8], clientAddress: {from: TrustedProxies}}";

fn manifests(data_plane: &str, settings: &Value, annotations: &[(&str, &str)]) -> String {
    let app = ingress("app", annotations);
    format!(
        "apiVersion: v1
kind: ConfigMap
metadata: {{name: settings, namespace: shop}}
data: {settings}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {{name: edge, namespace: shop}}
spec:
  gatewayClassName: postern
  listeners: [{{name: http, port: 80, protocol: HTTP}}]
  infrastructure: {{parametersRef: {{group: postern.dev, kind: PosternParameters, name: edge}}}}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {{name: edge, namespace: shop}}
spec: {{dataPlane: {data_plane}}}
---
{app}
{SERVICE}"
    )
}

/// Serves manifests, and returns the responses to three requests.
fn responses(name: &str, manifests: &str) -> [Response; 3] {
    let folder = Folder::with(&format!("behind-proxy-{name}"), &[("all.yaml", manifests)]);
    let line = format!("-f all.yaml --dev --all-parameters --bind 80=127.0.0.1:0 {FLAGS}");
    let mut server = Server::start_in(&folder.0, words(&line));
    let address = server.listener("shop/edge");
    [(); 3].map(|()| get(address, "app.test", "/", &SENT))
}

#[test]
fn backend_gets_only_the_forwarding_headers_that_ingress_nginx_would_believe() {
    let full = json!({ "use-forwarded-headers": "true", "compute-full-forwarded-for": "true" });
    for (settings, expected) in [
        (json!({ "enable-real-ip": "true" }), "203.0.113.7 app.test 80 http http http"),
        (json!({ "use-forwarded-headers": "true" }), "203.0.113.7 forged.test 1 https https https"),
        (full, "192.0.2.66, 203.0.113.7, 127.0.0.1 forged.test 1 https https https"),
    ] {
        let echo = responses("headers", &manifests(TRUSTING, &settings, &[]))[0].echo();
        let value = |line: &str| echo["headers"][line.split_once(':')?.0].as_str();
        let values = SENT.map(|line| value(line).unwrap_or("-"));
        assert_eq!(values.join(" "), format!("{expected} 203.0.113.7 - - - -"), "{settings}");
    }
}

#[test]
fn claims_about_a_client_certificate_reach_neither_the_backend_nor_the_login() {
    let app = [ingress("app", &[("auth-tls-secret", "shop/ca"), ("auth-url", "http://login.shop.svc/")])];
    for flags in ["", "--no-defaults"] {
        let output = convert(&format!("-o json --default-certificate shop/tls {flags}"), &app).out;
        let output: Value = serde_json::from_str(&output).expect("JSON");
        for list in ["/spec/setHeaders/request", "/spec/external/forwardAuth/authRequest/headers"] {
            let mut objects = output["objects"].as_array().into_iter().flatten();
            let entries = objects.find_map(|object| object.pointer(list)?.as_array()).expect(list);
            for (name, value) in [
                ("cert", ""),
                ("issuer-dn", "%{tls.client.issuer}"),
                ("subject-dn", "%{tls.client.subject}"),
                ("verify", "%{tls.client.verify}"),
            ] {
                assert!(
                    entries.contains(&json!({ "name": format!("ssl-client-{name}"), "value": value })),
                    "{name} in {list}"
                );
            }
        }
    }
}

#[test]
fn exemption_from_a_limit_applies_only_once_the_address_of_the_client_is_known() {
    let limit =
        [("limit-rpm", "1"), ("limit-burst-multiplier", "1"), ("limit-whitelist", "127.0.0.0/8,203.0.113.7")];
    for (data_plane, confirmed, last) in [("{}", "false", 503), (TRUSTING, "true", 200)] {
        let settings = json!({ "use-forwarded-headers": "true", "postern-trusts-proxies": confirmed });
        let responses = responses("limit", &manifests(data_plane, &settings, &limit));
        assert_eq!(responses.map(|response| response.status), [200, 200, last]);
    }
}

#[test]
fn status_and_lint_name_the_keys_that_are_not_applied() {
    let input = manifests("{}", &json!({ "ssl-protocols": "TLSv1.3", "use-forwarded-headers": "true" }), &[]);
    assert_has(
        &printed(&format!("status -f - {FLAGS}"), &input).out,
        &["not applied", "`ssl-protocols`, `use-forwarded-headers`"],
    );
    let lint = printed(&format!("lint -f - {FLAGS}"), &input);
    assert_has(&lint.out, &["ConfigMap shop/settings: data.ssl-protocols", "dataPlane.trustedProxies"]);
    assert_eq!(lint.code, Some(1));
}
