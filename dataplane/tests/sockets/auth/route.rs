//! A service learns the matched route, and no client can name another.

use std::sync::mpsc::channel;

use postern_dataplane_support::blocking::guards::on_listener;
use postern_dataplane_support::blocking::{Backend, Gateway, config, filtered, rule};
use serde_json::{Value, json};

use super::external_auth::{ALLOWED, service};
use super::external_auth_grpc::messages::{CheckResponse, Status};
use super::external_auth_grpc::service_with;
use super::outages::{AUTH, checks};

const HEADER: &str = "x-postern-matched-route";
const ROUTES: [(&str, &str); 2] = [("/web", "HTTPRoute/shop/web"), ("/old", "Ingress/shop/old")];

/// Returns a configuration with a route for `/web`, one of an Ingress for `/old`, and a policy on the listener.
fn with_two_routes(policy: Value, auth: std::net::SocketAddr, backend: &Backend) -> Value {
    let backends = [("shop/web:80", backend.address()), (AUTH, auth)];
    let [mut all, old] = ["/web", "/old"].map(|path| config(&[rule(path, "shop/web:80")], &backends));
    all["routes"]["HTTPRoute/shop/ingress:old:a"] = old["routes"]["HTTPRoute/shop/web"].clone();
    on_listener(all, "shop/guard", policy)
}

/// Sends a request that names a route in two spellings, and returns the status.
fn forge(gateway: &Gateway, path: &str) -> u16 {
    let lines = "X-Postern-Matched-Route: forged\r\nX_Postern_Matched_Route: forged\r\n";
    gateway.ask(&format!("GET {path} HTTP/1.1\r\nHost: a\r\n{lines}\r\n")).status
}

/// Returns the route that each request to a server has named, in any spelling.
fn told(server: &Backend) -> Vec<String> {
    let all = server.received();
    all.iter()
        .map(|it| [it.header(HEADER), it.header(&HEADER.replace('-', "_"))].concat().join(","))
        .collect()
}

#[test]
fn http_service_gets_the_route_and_never_that_of_the_client() {
    let [listed, forward, as_nginx] = checks();
    let all =
        json!({ "service": { "backend": AUTH, "service": { "type": "http", "requestHeaders": ["*"] } } });
    for (external, is_told) in [(listed, true), (all, true), (forward, true), (as_nginx, false)] {
        let (auth, backend) = (service(ALLOWED), Backend::echo());
        let gateway =
            Gateway::with(|_| (), with_two_routes(json!({ "external": external }), auth.address(), &backend));
        assert_eq!(
            ["/web", "/old", "/web//twice", "/none"].map(|path| forge(&gateway, path)),
            [200, 200, 200, 404]
        );
        let [web, old] = ROUTES.map(|(_, name)| if is_told { name } else { "" });
        assert_eq!(told(&auth), [web, old, web, web, ""], "{external}");
        assert_eq!(told(&backend), ["", "", ""]);
    }
}

#[test]
fn service_with_all_headers_gets_the_address_that_the_gateway_believes() {
    let all =
        json!({ "service": { "backend": AUTH, "service": { "type": "http", "requestHeaders": ["*"] } } });
    let (auth, backend) = (service(ALLOWED), Backend::echo());
    let gateway = Gateway::with(
        |settings| settings.trusted_proxies = vec!["0.0.0.0/0".parse().expect("a network")],
        with_two_routes(json!({ "external": all }), auth.address(), &backend),
    );
    assert_eq!(gateway.ask("GET /web HTTP/1.1\r\nHost: a\r\nX-Real-IP: 10.1.1.1\r\n\r\n").status, 200);
    assert_eq!(auth.received()[0].header("x-real-ip"), ["127.0.0.1"]);
}

#[test]
fn service_of_a_filter_gets_the_route() {
    let (auth, backend) = (service(ALLOWED), Backend::echo());
    let filters = json!([{ "type": "externalAuth", "backend": AUTH, "service": { "type": "http", "requestHeaders": [HEADER] } }]);
    let backends = [("shop/web:80", backend.address()), (AUTH, auth.address())];
    let gateway = Gateway::with(|_| (), config(&[filtered("/", "shop/web:80", filters)], &backends));
    assert_eq!(forge(&gateway, "/"), 200);
    assert_eq!(told(&auth), ["HTTPRoute/shop/web"]);
}

#[test]
fn grpc_service_gets_the_route_in_its_context_too() {
    let (sender, asked) = channel();
    let (address, _runtime) = service_with(move |check| {
        sender.send(check.attributes?).ok()?;
        Some(CheckResponse { status: Some(Status::default()), http_response: None })
    });
    let external =
        json!({ "service": { "backend": AUTH, "protocol": "h2c", "service": { "type": "grpc" } } });
    let backend = Backend::echo();
    let gateway = Gateway::with(|_| (), with_two_routes(json!({ "external": external }), address, &backend));
    for (path, route) in ROUTES.map(|(path, name)| (path, Some(name))).into_iter().chain([("/none", None)]) {
        forge(&gateway, path);
        let attributes = asked.try_recv().expect("the service was asked");
        let headers = attributes.request.and_then(|it| it.http).expect("a request").headers;
        assert_eq!(attributes.context_extensions.get("route").map(String::as_str), route);
        assert_eq!(headers.get(HEADER).map(String::as_str), route);
        assert!(headers.values().all(|value| value != "forged"), "{headers:?}");
    }
}

#[test]
fn admission_is_not_reused_for_another_route() {
    let (auth, backend) = (service(ALLOWED), Backend::echo());
    let policy =
        json!({ "external": checks()[0], "externalCache": { "ttl": 3_600_000, "ignoresPath": true } });
    let gateway = Gateway::with(|_| (), with_two_routes(policy, auth.address(), &backend));
    assert_eq!(["/web/a", "/web/b", "/old/a", "/old/b"].map(|path| forge(&gateway, path)), [200; 4]);
    assert_eq!(told(&auth), ROUTES.map(|(_, name)| name));
}
