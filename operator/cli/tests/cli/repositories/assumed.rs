//! `--assume` and `--assume-secrets` stand in for whatever an object names.

use postern_support::folder::Folder;

use super::{GATEWAY, ROUTE, SERVICE, expect};

const INGRESS: &str = "\
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  annotations:
    nginx.ingress.kubernetes.io/auth-url: http://login.default.svc.cluster.local:4180/check
    nginx.ingress.kubernetes.io/default-backend: pages
    nginx.ingress.kubernetes.io/upstream-hash-by: $request_uri
spec:
  ingressClassName: nginx
  defaultBackend: {service: {name: rest, port: {number: 8080}}}
  rules:
  - host: shop.example.com
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
      - {path: /admin, pathType: Prefix, backend: {service: {name: web, port: {name: admin}}}}
";

#[test]
fn services_of_an_ingress_can_be_assumed() {
    let folder = Folder::with("assumed-ingress", &[("ingress.yaml", INGRESS)]);
    let options = "--ingress-drop-in -f ingress.yaml";
    expect(&folder, &format!("status {options}"), 1, &["Service `default/web`"]);

    let options = format!("{options} --assume service/*/* --show-ignored");
    let lines = ["login", "pages", "rest", "web"].map(|name| format!("Service default/{name} exists"));
    for command in ["from-ingress", "status", "lint"] {
        let seen = expect(&folder, &format!("{command} {options}"), 0, &lines.each_ref().map(String::as_str));
        for problem in ["does not exist", "has no port", "was not found"] {
            assert!(!seen.contains(problem), "{seen}");
        }
    }
}

#[test]
fn secret_with_the_cas_of_clients_can_be_assumed() {
    let tls = "tls: {certificateRefs: [{name: tls}], options: {postern.dev/client-ca-secret: partners}}";
    let gateway = GATEWAY.replace("80, protocol: HTTP", &format!("443, protocol: HTTPS, {tls}"));
    let folder = Folder::with("assumed-cas", &[("app.yaml", &[&gateway, ROUTE, SERVICE].join("---\n"))]);
    expect(&folder, "status -f . --assume-secrets --show-ignored", 0, &["Secret default/partners exists"]);
}
