//! The `external` check of an AccessPolicy: forward authentication, and the protocols of the ExternalAuth filter.

use std::net::SocketAddr;
use std::time::Duration;

use http::Request;
use postern_dataplane::ClientAddress;
use postern_dataplane_support::blocking::{Backend, Gateway, config, h2c, rule};
use postern_dataplane_support::http3::relay::scheme;
use serde_json::{Value, json};

use super::{KEY, api_key, with};
use crate::auth::external_auth::{ALLOWED, GET, service};
use crate::auth::external_auth_grpc::messages::{CheckResponse, Status};
use crate::auth::external_auth_grpc::service_with;

const UNAUTHORIZED: &str = "HTTP/1.1 401 Unauthorized\r\nSet-Cookie: state=1\r\nContent-Type: text/plain\r\nContent-Length: 2\r\n\r\nno";
const NAVIGATION: &str = "Sec-Fetch-Mode: navigate\r\n";

/// Returns a configuration in which a policy with this `external` check protects a backend.
fn protected(external: Value, auth: SocketAddr, backend: &Backend) -> Value {
    let mut rule = rule("/", "shop/web:80");
    rule["guards"] = json!({ "levels": [["shop/login"]] });
    let mut config = config(&[rule], &[("shop/web:80", backend.address()), ("shop/auth:80", auth)]);
    config["accessPolicies"] = json!({ "shop/login": { "external": external } });
    config
}

fn guarded(external: Value, auth: SocketAddr) -> (Gateway, Backend) {
    let backend = Backend::echo();
    (Gateway::with(|_| (), protected(external, auth, &backend)), backend)
}

fn forward_auth(mut settings: Value) -> Value {
    settings["backend"] = "shop/auth:80".into();
    settings["path"] = "/verify?group=staff".into();
    json!({ "forwardAuth": settings })
}

fn get(target: &str, headers: &str) -> String {
    format!("GET {target} HTTP/1.1\r\nHost: shop.example\r\n{headers}\r\n")
}

#[test]
fn service_gets_a_description_that_the_client_cannot_change() {
    let url = &*format!("{}://shop.example:81/a?b=c%20d", scheme());
    let described = [
        ("x-forwarded-method", "POST"),
        ("x-forwarded-proto", scheme()),
        ("x-forwarded-host", "shop.example:81"),
        ("x-forwarded-uri", "/a?b=c%20d"),
        ("x-forwarded-for", "127.0.0.1"),
        ("x-real-ip", "127.0.0.1"),
        ("x-original-method", "POST"),
        ("x-original-url", url),
        ("x-original-uri", "/a?b=c%20d"),
        ("x-auth-request-redirect", url),
    ];
    let spellings = described.iter().flat_map(|(name, _)| [name.to_uppercase(), name.replace('-', "_")]);
    let forged: String = spellings.map(|name| name + ": forged\r\n").collect();
    for listed in [json!([]), json!(["x-tenant", "x-original-method", "x_auth_request_redirect"])] {
        let auth = service(ALLOWED);
        let (gateway, backend) = guarded(forward_auth(json!({ "requestHeaders": listed })), auth.address());
        let answer = gateway.ask(&format!(
            "POST /x/../a?b=c%20d HTTP/1.1\r\nHost: Shop.Example.:81\r\n{forged}Authorization: Basic YTpi\r\nCookie: a=b\r\n\
             X-Tenant: 1\r\nX-Other: 1\r\nIf-None-Match: *\r\nContent-Type: text/plain\r\nContent-Length: 3\r\n\r\nabc"
        ));
        assert_eq!((answer.status, &*backend.received()[0].body), (200, &b"abc"[..]));
        let asked = &auth.received()[0];
        assert_eq!((asked.line(), &*asked.body), ("GET /verify?group=staff HTTP/1.1", &b""[..]));
        for (name, value) in described {
            assert_eq!(asked.header(name), [value], "{name}");
            assert!(asked.header(&name.replace('-', "_")).is_empty(), "{name}");
        }
        for (name, values) in [
            ("host", &["auth.shop.svc:80"][..]),
            ("authorization", &["Basic YTpi"]),
            ("cookie", &["a=b"]),
            ("x-tenant", &["1"]),
            ("x-other", if listed == json!([]) { &["1"] } else { &[] }),
            ("if-none-match", &[]),
            ("content-type", &[]),
        ] {
            assert_eq!(asked.header(name), values, "{name} with {listed}");
        }
    }
}

#[test]
fn trusted_proxy_names_scheme_and_client_but_not_host_or_path() {
    let (auth, backend) = (service(ALLOWED), Backend::echo());
    let gateway = Gateway::with(
        |settings| {
            settings.trusted_proxies = vec!["127.0.0.0/8".parse().expect("a network")];
            settings.client_address = ClientAddress::TrustedProxies;
        },
        protected(forward_auth(json!({})), auth.address(), &backend),
    );
    let headers = "X-Forwarded-Proto: https\r\nX-Forwarded-Host: open.example\r\nX-Forwarded-Uri: /open\r\n\
                   X-Original-URL: https://open.example/\r\nX-Forwarded-For: 10.0.0.1, 192.0.2.7\r\n";
    assert_eq!(gateway.ask(&get("/a", headers)).status, 200);
    for (name, value) in [
        ("x-original-url", "https://shop.example/a"),
        ("x-forwarded-host", "shop.example"),
        ("x-forwarded-uri", "/a"),
        ("x-forwarded-for", "192.0.2.7"),
    ] {
        assert_eq!(auth.received()[0].header(name), [value], "{name}");
    }
}

#[test]
fn cookies_that_http2_has_split_reach_the_service_as_one_header() {
    let auth = service(ALLOWED);
    let (gateway, _backend) = guarded(forward_auth(json!({})), auth.address());
    let request = Request::get("http://a/")
        .header("cookie", "a=1")
        .header("cookie", "b=2")
        .body("")
        .expect("a request");
    gateway.runtime().block_on(async {
        let sender = h2c::connect(gateway.address(80)).await;
        assert_eq!(h2c::ask(&sender, request).await.expect("a response").head.status, 200);
    });
    assert_eq!(auth.received()[0].header("cookie"), ["a=1; b=2"]);
}

#[test]
fn any_success_allows_with_the_listed_headers_and_the_cookies() {
    for status in [200, 202, 204] {
        let auth = service(&format!(
            "HTTP/1.1 {status} Yes\r\nX-User: ada\r\nX-Private: 1\r\nSet-Cookie: session=new\r\nContent-Length: 0\r\n\r\n"
        ));
        let settings = json!({ "responseHeaders": ["x-user", "x-admin"] });
        let (gateway, backend) = guarded(forward_auth(settings), auth.address());
        let answer =
            gateway.ask(&get("/", "Cookie: session=old\r\nX-User: eve\r\nX_User: eve\r\nX-Admin: eve\r\n"));
        assert_eq!((answer.status, answer.header("set-cookie")), (200, Some("session=new")));
        assert_eq!(answer.header("cache-control"), Some("private=\"set-cookie\""));
        for (name, values) in
            [("x-user", &["ada"][..]), ("x_user", &[]), ("x-admin", &[]), ("x-private", &[])]
        {
            assert_eq!(backend.received()[0].header(name), values, "{name} after {status}");
        }
    }
}

#[test]
fn denials_and_redirects_reach_the_client() {
    let sign_in = json!({ "signIn": { "url": "/start", "parameter": "rd" } });
    for (status, settings) in [(401, &json!({})), (403, &sign_in), (302, &sign_in), (307, &sign_in)] {
        let auth = service(&UNAUTHORIZED.replace("401", &status.to_string()));
        let (gateway, backend) = guarded(forward_auth(settings.clone()), auth.address());
        let answer = gateway.ask(&get("/", NAVIGATION));
        assert_eq!(
            (answer.status, &*answer.body, answer.header("set-cookie")),
            (status, "no", Some("state=1"))
        );
        assert!(backend.received().is_empty());
    }
}

#[test]
fn forward_auth_and_http_agree_on_what_a_denial_is() {
    let http = json!({ "service": { "backend": "shop/auth:80", "service": { "type": "http" } } });
    for (status, is_denial) in [(304, false), (400, true), (404, true), (429, true), (500, false)] {
        let auth = service(&format!("HTTP/1.1 {status} No\r\nRetry-After: 7\r\nContent-Length: 0\r\n\r\n"));
        for external in [forward_auth(json!({})), http.clone()] {
            let (gateway, backend) = guarded(external.clone(), auth.address());
            let answer = gateway.ask(GET);
            let expected = if is_denial { (status, Some("7")) } else { (503, None) };
            assert_eq!((answer.status, answer.header("retry-after")), expected, "{status} of {external}");
            assert!(backend.received().is_empty());
        }
    }
}

#[test]
fn only_navigations_are_sent_to_sign_in() {
    let auth =
        service(&UNAUTHORIZED.replace("Set-Cookie", "Location: https://portal.example/\r\nSet-Cookie"));
    let back = format!("{}%3A%2F%2Fshop.example%2Fa%2520b%3Fc%3Dd%2Be%26rd%3Df", scheme());
    let page = |url| json!({ "signIn": { "url": url, "parameter": "to" } });
    for (settings, location) in [
        (page("/start"), format!("/start?to={back}")),
        (page("https://login.example/?app=1#form"), format!("https://login.example/?app=1&to={back}#form")),
        (json!({}), "https://portal.example/".to_owned()),
    ] {
        let (gateway, backend) = guarded(forward_auth(settings), auth.address());
        for (headers, is_navigation) in [
            (NAVIGATION, true),
            ("Accept: application/xhtml+xml, Text/HTML;q=0.9\r\n", true),
            ("Sec-Fetch-Mode: cors\r\nAccept: text/html\r\n", false),
            // A service worker has passed it on.
            ("Sec-Fetch-Mode: same-origin\r\nAccept: text/html\r\nUpgrade-Insecure-Requests: 1\r\n", true),
            ("Sec-Fetch-Mode: same-origin\r\nAccept: text/html\r\n", false),
            ("Sec-Fetch-Mode: same-origin\r\nAccept: */*\r\nUpgrade-Insecure-Requests: 1\r\n", false),
            ("Sec-Fetch-Mode: cors\r\nAccept: text/html\r\nUpgrade-Insecure-Requests: 1\r\n", false),
            ("Accept: */*\r\n", false),
            ("", false),
        ] {
            let answer = gateway.ask(&get("/a%20b?c=d+e&rd=f", headers));
            assert_eq!(answer.header("set-cookie"), Some("state=1"));
            if is_navigation {
                assert_eq!((answer.status, answer.header("location")), (302, Some(&*location)), "{headers}");
                assert_eq!((&*answer.body, answer.header("cache-control")), ("", Some("no-store")));
            } else {
                assert_eq!((answer.status, &*answer.body), (401, "no"), "{headers}");
            }
        }
        assert!(backend.received().is_empty());
    }
}

#[test]
fn sign_in_page_that_is_not_exempt_does_not_redirect_to_itself() {
    let auth = service(UNAUTHORIZED);
    for url in ["/start", &*format!("{}://shop.example/start?app=1", scheme())] {
        let settings = json!({ "signIn": { "url": url, "parameter": "rd" } });
        let (gateway, _backend) = guarded(forward_auth(settings), auth.address());
        assert_eq!(gateway.ask(&get("/start?rd=x", NAVIGATION)).status, 401, "{url}");
        assert_eq!(gateway.ask(&get("/started", NAVIGATION)).status, 302, "{url}");
    }
}

#[test]
fn path_with_repeated_slashes_must_be_allowed_without_them_too() {
    let auth = Backend::start(|mut peer| {
        while let Some(request) = peer.request() {
            peer.send(if request.header("x-forwarded-uri") == ["/private"] { UNAUTHORIZED } else { ALLOWED });
        }
    });
    let (gateway, _backend) = guarded(forward_auth(json!({})), auth.address());
    assert_eq!(["//private", "//public"].map(|path| gateway.ask(&get(path, "")).status), [401, 200]);
}

#[test]
fn request_fails_without_a_decision() {
    let status = |status| service(&format!("HTTP/1.1 {status} No\r\nContent-Length: 0\r\n\r\n"));
    let services = [
        ("304", status(304)),
        ("500", status(500)),
        ("garbage", service("200 OK\r\n\r\n")),
        ("silent", service("")),
        ("slow body", service("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nok")),
        ("closing", Backend::start(drop)),
    ];
    // The port stays reserved, and nothing listens on it.
    let dead = tokio::net::TcpSocket::new_v4().expect("a socket");
    dead.bind(([127, 0, 0, 1], 0).into()).expect("a port");
    let addresses = services.iter().map(|(name, service)| (*name, service.address()));
    for (name, auth) in addresses.chain([("dead", dead.local_addr().expect("an address"))]) {
        let backend = Backend::echo();
        let gateway = Gateway::with(
            |settings| settings.limits.callout = Duration::from_millis(300),
            protected(forward_auth(json!({})), auth, &backend),
        );
        let answer = gateway.ask(GET);
        assert_eq!((answer.status, &*answer.body), (503, "the request could not be authorized\n"), "{name}");
        assert!(backend.received().is_empty(), "{name}");
    }
}

#[test]
fn http_service_of_a_policy_gets_the_request_with_its_body() {
    let auth = Backend::start(|mut peer| {
        while let Some(request) = peer.request() {
            let allowed = "HTTP/1.1 200 OK\r\nX-User: ada\r\nContent-Length: 0\r\n\r\n";
            peer.send(if request.body == b"yes" { allowed } else { UNAUTHORIZED });
        }
    });
    let http = json!({ "type": "http", "pathPrefix": "/check", "responseHeaders": ["x-user"] });
    let external = json!({ "service": { "backend": "shop/auth:80", "service": http, "maxBody": 3 } });
    let (gateway, backend) = guarded(external, auth.address());
    let put =
        |body: &str| format!("PUT /a HTTP/1.1\r\nHost: a\r\nContent-Length: {}\r\n\r\n{body}", body.len());
    assert_eq!(["yes", "no", "large"].map(|body| gateway.ask(&put(body)).status), [200, 401, 413]);
    assert_eq!(auth.received()[0].line(), "PUT /check/a HTTP/1.1");
    let [received] = &backend.received()[..] else { panic!("one request is allowed") };
    assert_eq!((received.header("x-user"), &*received.body), (vec!["ada"], &b"yes"[..]));
}

#[test]
fn grpc_service_of_a_policy_decides() {
    let (auth, _runtime) = service_with(|check| {
        let code = match &*check.attributes?.request?.http?.path {
            "/allow" => 0,
            "/deny" => 7,
            _ => return None,
        };
        Some(CheckResponse { status: Some(Status { code, message: String::new() }), http_response: None })
    });
    let external =
        json!({ "service": { "backend": "shop/auth:80", "protocol": "h2c", "service": { "type": "grpc" } } });
    let (gateway, backend) = guarded(external, auth);
    assert_eq!(["/allow", "/deny", "/fail"].map(|path| gateway.ask(&get(path, "")).status), [200, 403, 503]);
    assert_eq!(backend.received().len(), 1);
}

#[test]
fn service_gets_the_identity_that_its_policy_has_verified() {
    let http = json!({ "type": "http", "requestHeaders": ["x-user"] });
    for external in
        [forward_auth(json!({})), json!({ "service": { "backend": "shop/auth:80", "service": http } })]
    {
        let (auth, backend) = (service(ALLOWED), Backend::echo());
        let mut config = protected(json!(null), auth.address(), &backend);
        config["accessPolicies"]["shop/login"] = with(api_key(), "external", external);
        let answer =
            Gateway::with(|_| (), config).ask(&get("/", &format!("{KEY}X-User: eve\r\nX_User: eve\r\n")));
        assert_eq!(answer.status, 200);
        for got in [&auth.received()[0], &backend.received()[0]] {
            assert_eq!((got.header("x-user"), got.header("x_user")), (vec!["alice"], vec![]));
        }
    }
}

#[test]
fn own_prefix_of_a_service_that_is_down_does_not_fail_open() {
    let (auth, backend) = (service("HTTP/1.1 503 Down\r\nContent-Length: 0\r\n\r\n"), Backend::echo());
    let mut config = protected(forward_auth(json!({})), auth.address(), &backend);
    config["accessPolicies"]["shop/login"]["externalPrefix"] = "/oauth2".into();
    config["accessPolicies"]["shop/login"]["externalFailsOpen"] = true.into();
    let gateway = Gateway::with(|_| (), config);
    let answer = gateway
        .ask("POST /oauth2/callback?a=b HTTP/1.1\r\nHost: shop.example\r\nContent-Length: 4\r\n\r\ncode");
    assert_eq!((answer.status, backend.connections()), (503, 0));
    let [got] = &auth.received()[..] else { panic!("the service is not asked about its own pages") };
    assert_eq!((got.line(), &*got.body), ("POST /oauth2/callback?a=b HTTP/1.1", &b"code"[..]));
    assert_eq!(got.header("host"), ["shop.example"]);
    assert_eq!(gateway.ask(&get("/oauth2x", "")).status, 200);
}
