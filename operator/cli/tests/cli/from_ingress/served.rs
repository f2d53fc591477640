//! The output of `from-ingress`, served by `serve`.

use std::net::SocketAddr;

use postern_dataplane_support::blocking::Backend;
use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::server::Server;
use postern_support::transcript::words;
use serde_json::{Value, json};

use super::{Printed, SERVICE, WITH_HTTPS, assert_has, convert, ingress};
use crate::tls;

/// A running `serve`, with the addresses of its listeners.
struct Served {
    /// The listener with TLS, if there is one, is the last.
    addresses: Vec<SocketAddr>,
    _server: Server,
    _folder: Folder,
}

/// Serves the manifests of one host with echo backends.
fn serve(name: &str, manifests: &str, flags: &str) -> Served {
    let folder =
        Folder::with(&format!("from-ingress-{name}"), &[("all.yaml", &format!("{manifests}{SERVICE}"))]);
    let ports: &[u16] = if manifests.contains("protocol: HTTPS") { &[80, 443] } else { &[80] };
    let binds = Vec::from_iter(ports.iter().map(|port| format!("--bind {port}=127.0.0.1:0"))).join(" ");
    let mut server = Server::start_in(&folder.0, words(&format!("-f all.yaml --dev {binds} {flags}")));
    let addresses = ports.iter().map(|_| server.listener("shop/nginx")).collect();
    Served { addresses, _server: server, _folder: folder }
}

/// Returns the manifests for an Ingress that is converted whole.
#[track_caller]
fn whole(flags: &str, ingress: Value) -> String {
    let Printed { code, out, err } = convert(flags, &[ingress]);
    assert_eq!(code, Some(0), "{err}");
    out
}

/// Starts a service that responds as oauth2-proxy does: with 202 for a session at `/oauth2/auth`, and otherwise with 401.
fn oauth2_proxy() -> SocketAddr {
    let service = Backend::responding("127.0.0.1:0", |head| {
        let is_known = head.starts_with("GET /oauth2/auth ") && head.contains("session=ada");
        let status = if is_known { "202 Accepted\r\nx-auth-request-user: ada" } else { "401 Unauthorized" };
        status.to_owned()
    });
    service.address()
}

#[test]
fn auth_url_of_oauth2_proxy_admits_a_session_and_sends_others_to_sign_in() {
    let annotations = [
        ("auth-url", "http://login.shop.svc.cluster.local/oauth2/auth"),
        ("auth-signin", "https://login.test/oauth2/start"),
        ("auth-response-headers", "X-Auth-Request-User"),
    ];
    let manifests = whole(WITH_HTTPS, ingress("app", &annotations)) + &SERVICE.replace("web", "login");
    let served = serve("login", &manifests, &format!("--backend shop/login=http://{}", oauth2_proxy()));
    let known = get(served.addresses[0], "app.test", "/cart", &["cookie: session=ada"]);
    assert_eq!(known.echo()["headers"]["x-auth-request-user"], "ada");
    let other = get(served.addresses[0], "app.test", "/cart", &["x-auth-request-user: ada"]);
    let sign_in = "https://login.test/oauth2/start?rd=http://app.test%2Fcart";
    assert_eq!((other.status, other.header("location")), (302, sign_in));
}

#[test]
fn https_backend_needs_no_authority_and_no_name() {
    let backend = "
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: nginx, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: self-signed}]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web, namespace: shop}
spec: {parentRefs: [{name: nginx, sectionName: https}], rules: [{backendRefs: [{name: web, port: 80}]}]}
";
    let backend = serve("tls-backend", backend, "");
    let slice = json!({
        "apiVersion": "discovery.k8s.io/v1",
        "kind": "EndpointSlice",
        "metadata": { "name": "web", "namespace": "shop", "labels": { "kubernetes.io/service-name": "web" } },
        "addressType": "IPv4",
        "ports": [{ "port": backend.addresses[1].port() }],
        "endpoints": [{ "addresses": ["127.0.0.1"] }],
    });
    let manifests = whole(WITH_HTTPS, ingress("app", &[("backend-protocol", "HTTPS")]));
    let served = serve("to-tls", &format!("{manifests}---\n{slice}\n"), "");
    assert_eq!(get(served.addresses[0], "app.test", "/cart", &[]).echo()["path"], "/cart");
}

#[test]
fn host_without_a_secret_gets_the_default_certificate() {
    let mut app = ingress("app", &[("force-ssl-redirect", "true")]);
    app["spec"]["tls"] = json!([{ "hosts": ["app.test"] }]);
    let without = convert("", std::slice::from_ref(&app));
    assert_has(&without.err, &["force-ssl-redirect: changed", "--default-certificate"]);
    assert_eq!(without.code, Some(1));

    let served = serve("default-certificate", &whole("--default-certificate edge/default", app), "");
    let plain = get(served.addresses[0], "app.test", "/cart", &[]);
    assert_eq!((plain.status, plain.header("location")), (308, "https://app.test/cart"));
    let (_, secure) = tls::get(served.addresses[1], "app.test", "/cart", None).expect("a response");
    assert_eq!(secure.echo()["path"], "/cart");
}

#[test]
fn rewrite_target_that_is_a_url_has_one_verdict_and_redirects() {
    let mut app = ingress("app", &[("rewrite-target", "https://new.test/$1")]);
    app["spec"]["rules"][0]["http"]["paths"][0]["path"] = "/(.*)".into();
    let printed = convert(WITH_HTTPS, &[app]);
    let verdicts = Vec::from_iter(printed.err.lines().filter(|line| line.starts_with("shop/app")));
    assert_eq!(verdicts, ["shop/app: nginx.ingress.kubernetes.io/rewrite-target: kept"]);
    let served = serve("rewrite-to-url", &printed.out, "");
    let response = get(served.addresses[0], "app.test", "/a/b?c=d", &[]);
    assert_eq!((response.status, response.header("location")), (302, "https://new.test/a/b?c=d"));
}

/// ingress-nginx compares `no-tls-redirect-locations` with the path of the Ingress, not with that of the request.
#[test]
fn acme_challenge_is_not_redirected_to_https() {
    let mut app = ingress("app", &[]);
    app["spec"]["tls"] = json!([{ "hosts": ["app.test"], "secretName": "app" }]);
    let paths = app["spec"]["rules"][0]["http"]["paths"].as_array_mut().expect("a list");
    paths.push(paths[0].clone());
    paths[1]["path"] = "/.well-known/acme-challenge".into();
    let served = serve("acme", &whole("", app), "");
    let path = "/.well-known/acme-challenge/x";
    assert_eq!(get(served.addresses[0], "app.test", path, &[]).echo()["path"], path);
    assert_eq!(get(served.addresses[0], "app.test", "/cart", &[]).status, 308);
}
