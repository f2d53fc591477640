//! A client cannot show one request to an authorization service, and another to a backend or a mirror.

use std::net::SocketAddr;

use postern_dataplane_support::blocking::{Backend, Gateway, config, filtered};
use serde_json::{Value, json};

use super::external_auth::{ALLOWED, guarded, service};
use super::external_auth_grpc::messages::check_response::HttpResponse;
use super::external_auth_grpc::messages::{CheckResponse, OkHttpResponse, QueryParameter, Status};
use super::external_auth_grpc::{header, service_with};
use super::places::{PLACES, filter, gateway};

const FORGED: &str = "GET /a?user=eve&token=1&b=2 HTTP/1.1\r\nHost: a\r\nX-User: eve\r\nX_User: eve\r\nX-Admin: 1\r\nX-Other: 1\r\n\r\n";

fn get(target: &str) -> String {
    format!("GET {target} HTTP/1.1\r\nHost: a\r\n\r\n")
}

/// Starts a gateway whose rule has a mirror, which is followed by the filter `ask` in the rule or in its backendRef.
fn mirrored(
    ask: Value,
    is_of_backend_ref: bool,
    auth: SocketAddr,
    backend: &Backend,
    mirror: &Backend,
) -> Gateway {
    let copy =
        json!({ "type": "requestMirror", "backend": "shop/copy:80", "numerator": 1, "denominator": 1 });
    let (of_rule, of_backend_ref) =
        if is_of_backend_ref { (json!([copy]), json!([ask])) } else { (json!([copy, ask]), json!([])) };
    let backends =
        [("shop/web:80", backend.address()), ("shop/auth:80", auth), ("shop/copy:80", mirror.address())];
    let mut config = config(&[filtered("/", "shop/web:80", of_rule)], &backends);
    config.pointer_mut(PLACES[2]).expect("a backendRef")["filters"] = of_backend_ref;
    Gateway::with(|_| (), config)
}

#[test]
fn earlier_mirror_gets_no_header_that_an_http_service_replaces() {
    let auth = service("HTTP/1.1 200 OK\r\nX-User: alice\r\nContent-Length: 0\r\n\r\n");
    for (listed, admin, is_of_backend_ref) in [
        (json!(["x-user", "x-admin"]), 0, false),
        (json!(["x-user", "x-admin"]), 0, true),
        (json!([]), 1, false),
    ] {
        let (backend, mirror) = (Backend::echo(), Backend::echo());
        let ask = filter(json!({ "responseHeaders": listed }));
        let gateway = mirrored(ask, is_of_backend_ref, auth.address(), &backend, &mirror);
        assert_eq!(gateway.ask(FORGED).status, 200);
        let copy = &mirror.await_received(1)[0];
        let counts = ["x-user", "x_user", "x-admin", "x-other"].map(|name| copy.header(name).len());
        assert_eq!(counts, [0, 0, admin, 1], "{listed}");
    }
}

#[test]
fn earlier_mirror_gets_no_header_or_parameter_that_a_grpc_service_replaces() {
    let (auth, _runtime) = service_with(|_| {
        let allowed = OkHttpResponse {
            headers: vec![header("x-user", "alice", false)],
            headers_to_remove: vec!["x-admin".into()],
            query_parameters_to_set: vec![QueryParameter { key: "user".into(), value: "alice".into() }],
            query_parameters_to_remove: vec!["token".into()],
            ..Default::default()
        };
        Some(CheckResponse {
            status: Some(Status::default()),
            http_response: Some(HttpResponse::OkResponse(allowed)),
        })
    });
    let (backend, mirror) = (Backend::echo(), Backend::echo());
    let ask = json!({ "type": "externalAuth", "backend": "shop/auth:80", "protocol": "h2c", "service": { "type": "grpc" } });
    let gateway = mirrored(ask, false, auth, &backend, &mirror);
    assert_eq!(gateway.ask(FORGED).status, 200);
    let copy = &mirror.await_received(1)[0];
    assert_eq!(copy.line(), "GET /a?b=2 HTTP/1.1");
    assert_eq!(["x-user", "x_user", "x-admin", "x-other"].map(|name| copy.header(name).len()), [0, 0, 0, 1]);
    assert_eq!(backend.received()[0].header("x-user"), ["alice"]);
}

#[test]
fn earlier_mirror_gets_no_other_spelling_of_a_header_that_the_service_checks() {
    let (auth, backend, mirror) = (service(ALLOWED), Backend::echo(), Backend::echo());
    let ask = filter(json!({ "requestHeaders": ["x-user"] }));
    let gateway = mirrored(ask, false, auth.address(), &backend, &mirror);
    assert_eq!(gateway.ask(FORGED).status, 200);
    let copy = &mirror.await_received(1)[0];
    assert_eq!((copy.header("x-user"), copy.header("x_user")), (vec!["eve"], vec![]));
}

#[test]
fn backend_gets_no_other_spelling_of_a_header_that_the_service_checks() {
    let auth = service(ALLOWED);
    let filters =
        [filter(json!({ "requestHeaders": ["x-tenant", "x_key", "x-both", "x_both", "x_forwarded_for"] }))];
    for place in PLACES {
        let backend = Backend::echo();
        let answer = gateway(place, &filters, &auth, &backend).ask(
            "GET / HTTP/1.1\r\nHost: a\r\nX-Tenant: own\r\nX_Tenant: other\r\nX.Tenant: other\r\nX-Key: 1\r\nX-Both: 1\r\n\
             X_Both: 1\r\nX_Own: 1\r\n\r\n",
        );
        assert_eq!(answer.status, 200);
        let received = &backend.received()[0];
        for name in ["x-tenant", "x-both", "x_both", "x_own", "x-forwarded-for"] {
            assert_eq!(received.header(name).len(), 1, "{name} at {place}");
        }
        for name in ["x_tenant", "x.tenant", "x-key"] {
            assert!(received.header(name).is_empty(), "{name} at {place}");
        }
    }
}

#[test]
fn path_with_repeated_slashes_has_to_be_allowed_with_and_without_them() {
    let auth = Backend::start(|mut peer| {
        while let Some(request) = peer.request() {
            let target = request.line().split(' ').nth(1).unwrap_or_default();
            let is_denied = target.starts_with("/a/private") || target == "//odd";
            let status = if is_denied { "403 Forbidden" } else { "200 OK" };
            peer.send(format!(
                "HTTP/1.1 {status}\r\nX-Seen: {target}\r\nSet-Cookie: a=b\r\nContent-Length: 0\r\n\r\n"
            ));
        }
    });
    for place in PLACES {
        let backend = Backend::echo();
        let gateway = gateway(place, &[filter(json!({ "responseHeaders": ["x-seen"] }))], &auth, &backend);
        for target in ["//a/private", "/a///private?b", "/a/.//private", "/a//private/http://b", "//odd"] {
            assert_eq!(gateway.ask(&get(target)).status, 403, "{target} at {place}");
        }
        assert!(backend.received().is_empty());
        for (target, calls) in [("/a//open?b=//", 2), ("/a/open?b=//", 1), ("/fetch/https://b/c", 1)] {
            let before = auth.received().len();
            assert_eq!(gateway.ask(&get(target)).headers("set-cookie"), ["a=b"], "{target} at {place}");
            assert_eq!(auth.received().len() - before, calls, "{target} at {place}");
            let received = backend.received().pop().expect("the request is allowed");
            assert_eq!(received.line(), format!("GET {target} HTTP/1.1"));
            assert_eq!(received.header("x-seen"), [target]);
        }
    }
}

#[test]
fn grpc_service_is_asked_about_the_merged_path_and_checks_all_spellings_of_its_headers() {
    let (auth, _runtime) = service_with(|check| {
        let http = check.attributes?.request?.http?;
        let code = if http.path == "/private" && http.headers[":path"] == "/private" { 7 } else { 0 };
        Some(CheckResponse { status: Some(Status { code, message: String::new() }), http_response: None })
    });
    let settings = json!({ "protocol": "h2c", "service": { "type": "grpc", "requestHeaders": ["x-user"] } });
    let (gateway, backend) = guarded(auth, settings);
    assert_eq!((gateway.ask(&get("//private")).status, gateway.ask(FORGED).status), (403, 200));
    let received = &backend.received()[0];
    assert_eq!((received.header("x-user"), received.header("x_user")), (vec!["eve"], vec![]));
}
