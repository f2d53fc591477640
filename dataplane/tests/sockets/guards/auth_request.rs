//! Forward authentication as in ingress-nginx: what the service is asked, and what clients and backends get of its response.

use postern_dataplane_support::blocking::guards::on_listener;
use postern_dataplane_support::blocking::{Backend, Gateway, config, rule};
use postern_dataplane_support::http3::relay::scheme;
use serde_json::{Value, json};

use super::{WEB, send, with};
use crate::auth::external_auth::{ALLOWED, service};

fn guarded(settings: Value, auth: &Backend, backend: &Backend) -> Gateway {
    let path = settings.get("path").cloned().unwrap_or_else(|| "/verify".into());
    let settings = with(with(settings, "backend", "shop/auth:80"), "path", path);
    let config = config(&[rule("/", WEB)], &[(WEB, backend.address()), ("shop/auth:80", auth.address())]);
    Gateway::with(
        |_| (),
        on_listener(config, "shop/login", json!({ "external": { "authRequest": settings } })),
    )
}

fn responding(status: u16, lines: &str) -> Backend {
    service(&format!("HTTP/1.1 {status} Status\r\n{lines}Content-Length: 6\r\n\r\nsecret"))
}

#[test]
fn service_gets_the_headers_of_ingress_nginx_and_no_forged_ones() {
    let url = format!("{}://shop.example:81/a?b=c%20d", scheme());
    let expected: [(&str, &[&str]); 12] = [
        ("x-original-url", &[url.as_str()]),
        ("x-original-method", &["POST"]),
        ("x-sent-from", &["nginx-ingress-controller"]),
        ("x-real-ip", &["127.0.0.1"]),
        ("x-forwarded-for", &["127.0.0.1"]),
        ("x-auth-request-redirect", &["/a?b=c%20d"]),
        ("x-forwarded-proto", &[]),
        ("x-forwarded-host", &[]),
        ("x-forwarded-uri", &[]),
        ("x-forwarded-method", &[]),
        ("x-original-uri", &[]),
        ("x-scheme", &[]),
    ];
    let spellings = expected.iter().flat_map(|(name, _)| [name.to_uppercase(), name.replace('-', "_")]);
    let forged: String = spellings.map(|name| name + ": forged\r\n").collect();
    let (auth, backend) = (service(ALLOWED), Backend::echo());
    let answer = guarded(json!({}), &auth, &backend).ask(&format!(
        "POST /public/../a?b=c%20d HTTP/1.1\r\nHost: shop.example:81\r\n{forged}Cookie: a=b\r\nContent-Type: text/plain\r\n\
         Content-Length: 3\r\n\r\nabc"
    ));
    assert_eq!((answer.status, &*backend.received()[0].body), (200, &b"abc"[..]));
    let asked = &auth.received()[0];
    assert_eq!((asked.line(), &*asked.body), ("GET /verify HTTP/1.1", &b""[..]));
    for (name, values) in expected {
        assert_eq!(asked.header(name), values, "{name}");
        assert!(asked.header(&name.replace('-', "_")).is_empty(), "{name}");
    }
    for (name, value) in [("host", "auth.shop.svc:80"), ("cookie", "a=b"), ("content-type", "text/plain")] {
        assert_eq!(asked.header(name), [value], "{name}");
    }
}

#[test]
fn templates_fill_path_host_and_headers() {
    let (auth, backend) = (service(ALLOWED), Backend::echo());
    let settings = json!({
        "path": "/%{http.request.header.x-realm}?to=%{url.target|escape}",
        "host": "%{http.request.header.x-site}",
        "method": "POST",
        "headers": { "x-forwarded-host": "%{server.address}", "x-sent-from": "", "x-role": "%{url.query.role}" },
    });
    let gateway = guarded(settings, &auth, &backend);
    assert_eq!(
        send(&gateway, "GET /b/../a?b", "X-Realm: a b#c\r\nX-Site: login.example\r\nX-Role: root\r\n").status,
        200
    );
    let asked = &auth.received()[0];
    assert_eq!(asked.line(), "POST /a%20b%23c?to=%2Fa%3Fb HTTP/1.1");
    let expected: [(&str, &[&str]); 6] = [
        ("host", &["login.example"]),
        ("x-forwarded-host", &["a"]),
        ("x-original-uri", &["/a?b"]),
        ("x-scheme", &[scheme()]),
        ("x-sent-from", &[]),
        ("x-role", &[]),
    ];
    for (name, values) in expected {
        assert_eq!(asked.header(name), values, "{name}");
    }
    assert_eq!(send(&gateway, "GET /a", "X-Site: a b\r\n").status, 500);
    assert_eq!(send(&gateway, "GET /a", "").status, 200);
    assert_eq!(auth.received()[1].header("host"), ["auth.shop.svc:80"]);
}

#[test]
fn response_to_head_has_no_body_to_wait_for() {
    let (auth, backend) = (service("HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\n"), Backend::echo());
    assert_eq!(send(&guarded(json!({ "method": "HEAD" }), &auth, &backend), "GET /a", "").status, 200);
}

#[test]
fn only_401_and_403_reach_the_client_and_without_the_body() {
    let lines = "WWW-Authenticate: Bearer\r\nLocation: /login\r\nSet-Cookie: a=1\r\n";
    for always in [false, true] {
        for (given, status) in [(202, 200), (401, 401), (403, 403), (302, 500), (404, 500), (503, 500)] {
            let (auth, backend) = (responding(given, lines), Backend::echo());
            let gateway = guarded(json!({ "alwaysSetsCookies": always }), &auth, &backend);
            let answer = send(&gateway, "GET /a", "Sec-Fetch-Mode: navigate\r\n");
            assert_eq!((answer.status, backend.received().len()), (status, usize::from(status == 200)));
            assert_eq!(answer.header("www-authenticate"), (status == 401).then_some("Bearer"));
            assert_eq!(answer.header("set-cookie"), (always || status == 200).then_some("a=1"), "{given}");
            assert!(answer.header("location").is_none() && !answer.body.contains("secret"), "{answer:?}");
        }
    }
}

#[test]
fn service_that_does_not_respond_gives_500() {
    let (auth, backend) = (Backend::start(drop), Backend::echo());
    assert_eq!(send(&guarded(json!({}), &auth, &backend), "GET /a", "").status, 500);
    assert!(backend.received().is_empty());
}

#[test]
fn every_401_becomes_a_redirect_to_the_sign_in_page() {
    let settings =
        json!({ "signIn": "https://login.example/?rd=%{url.target|escape}&as=%{http.request.header.x-as}" });
    let (auth, backend) = (responding(401, "Set-Cookie: state=1\r\n"), Backend::echo());
    let answer = send(&guarded(settings.clone(), &auth, &backend), "DELETE /a?b=c", "X-As: a b\\\r\n");
    assert_eq!(
        (answer.status, answer.header("location"), answer.header("set-cookie")),
        (302, Some("https://login.example/?rd=%2Fa%3Fb%3Dc&as=a%20b%5C"), Some("state=1"))
    );
    assert_eq!(send(&guarded(settings, &responding(403, ""), &backend), "GET /a", "").status, 403);
}

#[test]
fn cookies_follow_those_of_the_backend_and_need_a_success_unless_they_are_always_set() {
    let auth = responding(200, "Set-Cookie: a=1\r\nSet-Cookie: b=2\r\n");
    for (status, always, count) in
        [(200, false, 3), (302, false, 3), (202, false, 1), (404, false, 1), (404, true, 3)]
    {
        let backend = responding(status, "Set-Cookie: own=0\r\n");
        let answer = send(&guarded(json!({ "alwaysSetsCookies": always }), &auth, &backend), "GET /a", "");
        assert_eq!(answer.headers("set-cookie"), ["own=0", "a=1", "b=2"][..count], "{status}");
    }
}

#[test]
fn backend_gets_the_listed_headers_that_have_a_value() {
    let (auth, backend) = (responding(200, "X-User: ada\r\nX-Groups:\r\nX-Private: 1\r\n"), Backend::echo());
    let gateway = guarded(json!({ "responseHeaders": ["x-user", "x-groups", "x-email"] }), &auth, &backend);
    assert_eq!(send(&gateway, "GET /a", "X-User: root\r\nX-Groups: admins\r\nX_Email: root\r\n").status, 200);
    let request = &backend.received()[0];
    assert_eq!(request.header("x-user"), ["ada"]);
    for name in ["x-groups", "x-private", "x_email"] {
        assert!(request.header(name).is_empty(), "{name}");
    }
}

#[test]
fn client_cannot_leave_the_path_of_the_service() {
    let (auth, backend) = (service(ALLOWED), Backend::echo());
    let gateway = guarded(
        json!({ "path": "/realms/%{http.request.header.x-realm|escape}/verify?a=/../" }),
        &auth,
        &backend,
    );
    for (realm, status) in [("..", 500), (".", 500), ("../healthz", 500), ("a..b", 200)] {
        assert_eq!(send(&gateway, "GET /a", &format!("X-Realm: {realm}\r\n")).status, status, "{realm}");
    }
    assert_eq!((auth.received().len(), backend.received().len()), (1, 1));
}

#[test]
fn client_cannot_change_the_host_of_the_sign_in_page() {
    for (page, target, location) in [
        ("/%{url.query.to}", "/?to=/other.test", Some("/other.test")),
        ("%{url.path}/login", "//other.test", Some("/other.test/login")),
        ("https://login.test%{url.query.to}", "/?to=.other.test", None),
        ("https://login.test%{url.query.to}", "/?to=@other.test", None),
        ("https://login.test%{url.query.to}", "/?to=/start", Some("https://login.test/start")),
        ("https://%{url.query.to}.login.test/", "/?to=other.test/", None),
        ("https://%{url.query.to}.login.test%{url.target}", "/?to=eu", Some("https://eu.login.test/?to=eu")),
        (
            "%{url.scheme}://%{server.address}:%{url.query.to}/",
            "/?to=81",
            Some(&*format!("{}://a:81/", scheme())),
        ),
    ] {
        let (auth, backend) = (responding(401, ""), Backend::echo());
        let answer = send(&guarded(json!({ "signIn": page }), &auth, &backend), &format!("GET {target}"), "");
        assert_eq!(
            (answer.status, answer.header("location")),
            (location.map_or(500, |_| 302), location),
            "{page}"
        );
    }
}

#[test]
fn sign_in_page_gets_the_scheme_that_a_trusted_proxy_reports() {
    for (trusted, location) in [(vec![], "/login?http"), (vec!["127.0.0.0/8"], "/login?https")] {
        let auth = responding(401, "");
        let settings = json!({ "backend": "shop/auth:80", "path": "/", "signIn": "/login?%{url.scheme}" });
        let config = config(&[rule("/", WEB)], &[("shop/auth:80", auth.address())]);
        let config = on_listener(config, "shop/login", json!({ "external": { "authRequest": settings } }));
        let gateway = Gateway::with(
            |it| it.trusted_proxies = trusted.iter().map(|it| it.parse().unwrap()).collect(),
            config,
        );
        assert_eq!(
            send(&gateway, "GET /", "X-Forwarded-Proto: https\r\n").header("location"),
            Some(location)
        );
    }
}

#[test]
fn computed_headers_never_reveal_a_header_that_the_service_replaces() {
    let (auth, backend) = (service(ALLOWED), Backend::echo());
    let settings = json!({ "backend": "shop/auth:80", "path": "/", "responseHeaders": ["authorization"] });
    let config = config(&[rule("/", WEB)], &[(WEB, backend.address()), ("shop/auth:80", auth.address())]);
    let mut config = on_listener(config, "shop/login", json!({ "external": { "authRequest": settings } }));
    let computed = json!([{ "name": "x-seen", "value": "<%{http.request.header.authorization}>" }]);
    config["trafficPolicies"] = json!({ "shop/t": { "responseHeaders": {}, "computedHeaders": computed } });
    config["listenerPolicies"] = json!({ "http": [["shop/t"]] });
    let answer = send(&Gateway::with(|_| (), config), "GET /", "Authorization: Bearer secret\r\n");
    assert_eq!((answer.status, answer.header("x-seen")), (200, Some("<>")));
}
