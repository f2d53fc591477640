//! Cookies that an HTTP authorization service sets when it allows a request.

use postern_dataplane_support::blocking::Backend;
use serde_json::json;

use super::external_auth::{GET, service};
use super::places::{PLACES, filter, gateway};

const REFRESHED: &str = "HTTP/1.1 200 OK\r\nSet-Cookie: session=new; HttpOnly\r\nSet-Cookie: other=1\r\nContent-Length: 0\r\n\r\n";
const WITH_SESSION: &str = "GET / HTTP/1.1\r\nHost: a\r\nCookie: a=b; session=old\r\n\r\n";
const RULE: &str = PLACES[1];

#[test]
fn cookies_of_the_service_reach_the_client_before_those_of_the_backend() {
    let auth = service(REFRESHED);
    let backend = service("HTTP/1.1 200 OK\r\nSet-Cookie: session=; Max-Age=0\r\nContent-Length: 0\r\n\r\n");
    let filters = [filter(json!({ "requestHeaders": ["cookie"], "responseHeaders": ["x-user"] }))];
    for place in PLACES {
        let answer = gateway(place, &filters, &auth, &backend).ask(WITH_SESSION);
        let expected = ["session=new; HttpOnly", "other=1", "session=; Max-Age=0"];
        assert_eq!(answer.headers("set-cookie"), expected, "{place}");
    }
    assert!(backend.received().iter().all(|request| request.header("set-cookie").is_empty()));
}

#[test]
fn service_that_does_not_get_cookies_replaces_none() {
    let (auth, backend) = (service(REFRESHED), Backend::echo());
    let gateway = gateway(RULE, &[filter(json!({}))], &auth, &backend);
    assert_eq!(gateway.ask(WITH_SESSION).headers("set-cookie"), ["other=1"]);
    assert_eq!(gateway.ask(GET).headers("set-cookie"), ["session=new; HttpOnly", "other=1"]);
}

#[test]
fn cookies_of_the_service_come_with_a_fault_and_with_an_upgrade() {
    let auth = service(REFRESHED);
    let upgrade = "GET / HTTP/1.1\r\nHost: a\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n";
    for (request, response, status) in [
        (GET, "SSH-2.0-OpenSSH_9.2\r\n\r\n", 502),
        (
            upgrade,
            "HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n",
            101,
        ),
    ] {
        let backend = service(response);
        let gateway = gateway(RULE, &[filter(json!({}))], &auth, &backend);
        let mut client = gateway.client();
        client.send(request);
        let answer = client.head();
        assert_eq!((answer.status, answer.headers("set-cookie").len()), (status, 2));
    }
}

#[test]
fn shared_caches_may_not_store_cookies_of_the_service() {
    let set = |value: &str| json!({ "type": "responseHeaderModifier", "set": [{ "name": "cache-control", "value": value }] });
    let without_cookies = json!({ "type": "responseHeaderModifier", "remove": ["set-cookie"] });
    let private = "private=\"set-cookie\"";
    let backend = service("HTTP/1.1 200 OK\r\nCache-Control: public\r\nContent-Length: 0\r\n\r\n");
    for (allowed, modifier, expected) in [
        (REFRESHED, None, &["public", private][..]),
        (REFRESHED, Some(set("max-age=60")), &["max-age=60", private]),
        (REFRESHED, Some(set("max-age=0, No-Store")), &["max-age=0, No-Store"]),
        (REFRESHED, Some(without_cookies), &["public"]),
        (super::external_auth::ALLOWED, None, &["public"]),
    ] {
        let auth = service(allowed);
        let filters = Vec::from_iter([filter(json!({}))].into_iter().chain(modifier));
        assert_eq!(gateway(RULE, &filters, &auth, &backend).ask(GET).headers("cache-control"), expected);
    }
}

#[test]
fn caches_with_a_header_of_their_own_may_not_store_cookies_of_the_service() {
    let names = ["cdn-cache-control", "cloudflare-cdn-cache-control", "surrogate-control"];
    let lines: String = names.iter().map(|name| format!("{name}: max-age=60\r\n")).collect();
    let backend =
        service(&format!("HTTP/1.1 200 OK\r\nCache-Control: private\r\n{lines}Content-Length: 0\r\n\r\n"));
    for (allowed, expected) in [(REFRESHED, "no-store"), (super::external_auth::ALLOWED, "max-age=60")] {
        let auth = service(allowed);
        let answer = gateway(RULE, &[filter(json!({}))], &auth, &backend).ask(GET);
        for name in names {
            assert_eq!(answer.headers(name), [expected], "{name}");
        }
    }
}

#[test]
fn modifier_removes_cookies_of_the_service_from_a_fault_but_not_from_a_denial() {
    let backend = service("SSH-2.0-OpenSSH_9.2\r\n\r\n");
    let filters = [filter(json!({})), json!({ "type": "responseHeaderModifier", "remove": ["set-cookie"] })];
    let login = "HTTP/1.1 302 Found\r\nSet-Cookie: csrf=1\r\nContent-Length: 0\r\n\r\n";
    for (response, expected) in [(REFRESHED, (502, vec![])), (login, (302, vec!["csrf=1"]))] {
        let auth = service(response);
        let answer = gateway(RULE, &filters, &auth, &backend).ask(GET);
        assert_eq!((answer.status, answer.headers("set-cookie")), expected);
    }
}
