//! What Gateway API v1.7.1 asks of ExternalAuth, in each place where the filter can be: a listener, a rule and a backendRef.

use postern_dataplane_support::blocking::{Backend, Gateway, config, rule};
use serde_json::{Value, json};

use super::external_auth::{ALLOWED, GET, service};

/// The JSON pointers of the objects in a configuration that can have `filters`.
pub const PLACES: [&str; 3] = [
    "/listeners/http",
    "/routes/HTTPRoute~1shop~1web/rules/0/action",
    "/routes/HTTPRoute~1shop~1web/rules/0/action/backends/0",
];

/// Returns an ExternalAuth that asks `shop/auth:80` over HTTP, with these settings of the service.
pub fn filter(mut settings: Value) -> Value {
    settings["type"] = "http".into();
    json!({ "type": "externalAuth", "backend": "shop/auth:80", "service": settings })
}

/// Starts a gateway that has these filters in one of [`PLACES`].
pub fn gateway(place: &str, filters: &[Value], auth: &Backend, backend: &Backend) -> Gateway {
    let backends = [("shop/web:80", backend.address()), ("shop/auth:80", auth.address())];
    let mut config = config(&[rule("/", "shop/web:80")], &backends);
    config.pointer_mut(place).expect("the configuration has this place")["filters"] = filters.into();
    Gateway::with(|_| (), config)
}

#[test]
fn without_a_list_no_header_is_copied_and_the_client_cannot_forge_one() {
    let auth = service(
        "HTTP/1.1 200 OK\r\nX-User: alice\r\nServer: auth\r\nX-Forwarded-Host: b\r\nContent-Type: text/plain\r\n\
         Date: Sat, 01 Jan 2000 00:00:00 GMT\r\nContent_Length: 9\r\nContent-Length: 0\r\n\r\n",
    );
    for place in PLACES {
        let backend = Backend::echo();
        let answer = gateway(place, &[filter(json!({}))], &auth, &backend).ask(
            "POST / HTTP/1.1\r\nHost: a\r\nX-User: eve\r\nX_User: eve\r\nX-Other: 1\r\nContent-Type: text/html\r\n\
             Date: Sun, 02 Jan 2000 00:00:00 GMT\r\nContent-Length: 2\r\n\r\nab",
        );
        assert_eq!(answer.status, 200, "{place}");
        let received = &backend.received()[0];
        for (name, values) in [
            ("x-user", &[][..]),
            ("x_user", &[]),
            ("server", &[]),
            ("x-other", &["1"]),
            ("x-forwarded-host", &["a"]),
            ("content-type", &["text/html"]),
            ("date", &["Sun, 02 Jan 2000 00:00:00 GMT"]),
        ] {
            assert_eq!(received.header(name), values, "{name} at {place}");
        }
        assert_eq!(received.body, b"ab", "{place}");
    }
}

#[test]
fn header_that_the_services_connection_header_names_is_not_copied() {
    let auth = service(
        "HTTP/1.1 200 OK\r\nConnection: keep-alive, X-USER\r\nConnection: not a name, set-cookie\r\nX-User: alice\r\n\
         X-Group: a\r\nSet-Cookie: a=b\r\nContent-Length: 0\r\n\r\n",
    );
    for place in PLACES {
        let backend = Backend::echo();
        let filters = [filter(json!({ "responseHeaders": ["x-group", "x-user"] }))];
        let answer =
            gateway(place, &filters, &auth, &backend).ask("GET / HTTP/1.1\r\nHost: a\r\nX-User: eve\r\n\r\n");
        assert_eq!((answer.status, answer.header("set-cookie")), (200, None), "{place}");
        let received = &backend.received()[0];
        assert_eq!((received.header("x-user"), received.header("x-group")), (vec![], vec!["a"]), "{place}");
    }
}

#[test]
fn service_gets_a_body_of_the_maximum_size_and_a_larger_one_is_413() {
    let mut filter = filter(json!({}));
    filter["maxBody"] = 4.into();
    for place in PLACES {
        let (auth, backend) = (service(ALLOWED), Backend::echo());
        let gateway = gateway(place, std::slice::from_ref(&filter), &auth, &backend);
        for (rest, status) in [
            ("Content-Length: 4\r\n\r\nabcd", 200),
            ("Content-Length: 5\r\n\r\nabcde", 413),
            ("Transfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n2\r\nde\r\n0\r\n\r\n", 413),
        ] {
            assert_eq!(
                gateway.ask(&format!("POST / HTTP/1.1\r\nHost: a\r\n{rest}")).status,
                status,
                "{place}"
            );
        }
        for received in [auth.received(), backend.received()] {
            assert_eq!(Vec::from_iter(received.iter().map(|it| &it.body[..])), [b"abcd"], "{place}");
        }
    }
}

#[test]
fn denial_ends_the_request_in_each_place() {
    let (auth, backend) = (service("HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n"), Backend::echo());
    for place in PLACES {
        assert_eq!(gateway(place, &[filter(json!({}))], &auth, &backend).ask(GET).status, 403, "{place}");
    }
    assert!(backend.received().is_empty());
}
