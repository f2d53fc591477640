//! Requests mean the same to the gateway, to its rules and to backends: headers that are not the client's to send, framing, loops
//! and paths that servers read in different ways.

use std::time::{Duration, Instant};

use http::{Request, Response};
use postern_dataplane::Settings;
use postern_dataplane_support::blocking::{Backend, Gateway, config, echo, filtered, h2c, rule};
use serde_json::json;

use super::http2::h2c_gateway;

/// Makes every client on this machine a trusted proxy, or none.
fn trusted(is_trusted: bool) -> impl FnOnce(&mut Settings) {
    let network = is_trusted.then(|| "127.0.0.0/8".parse().expect("a network"));
    move |settings| settings.trusted_proxies = network.into_iter().collect()
}

#[test]
fn forwarding_headers_of_untrusted_clients_match_no_rule() {
    let mut secure = rule("/", "shop/secure:80");
    secure["matches"][0]["headers"] =
        json!([{ "name": "x-forwarded-proto", "type": "Exact", "value": "https" }]);
    let request = "GET / HTTP/1.1\r\nHost: a\r\nX-Forwarded-Proto: https\r\n\r\n";
    for (is_trusted, expected) in [(false, [0, 1]), (true, [1, 0])] {
        let (matched, other) = (Backend::echo(), Backend::echo());
        let backends = [("shop/secure:80", matched.address()), ("shop/web:80", other.address())];
        let config = config(&[secure.clone(), rule("/", "shop/web:80")], &backends);
        let gateway = Gateway::with(trusted(is_trusted), config);
        assert_eq!(gateway.ask(request).status, 200);
        assert_eq!([matched.received().len(), other.received().len()], expected, "trusted: {is_trusted}");
    }
}

#[test]
fn listener_filters_see_no_forwarding_headers_of_untrusted_clients() {
    let (service, backend) = (Backend::echo(), Backend::echo());
    let backends = [("shop/auth:80", service.address()), ("shop/web:80", backend.address())];
    let mut config = config(&[rule("/", "shop/web:80")], &backends);
    config["listeners"]["http"]["filters"] = json!([{
        "type": "externalAuth", "backend": "shop/auth:80",
        "service": { "type": "http", "requestHeaders": ["x-forwarded-for", "x-real-ip", "x_forwarded_for"] },
    }]);
    let gateway = Gateway::with(|_| (), config);
    let claims = "X-Forwarded-For: 192.0.2.1\r\nX_Forwarded_For: 192.0.2.1\r\nX-Real-IP: 192.0.2.1";
    assert_eq!(gateway.ask(&format!("GET / HTTP/1.1\r\nHost: a\r\n{claims}\r\n\r\n")).status, 200);
    let asked = &service.received()[0];
    assert_eq!(asked.header("x-forwarded-for"), ["127.0.0.1"]);
    assert!(!asked.head.contains("192.0.2.1"), "{}", asked.head);
}

#[test]
fn headers_of_proxies_reach_backends_from_trusted_proxies_only() {
    let cases = [
        ("x-real-ip", false, true),
        ("x-forwarded-client-cert", false, true),
        ("x-forwarded-prefix", false, true),
        ("x-original-url", false, true),
        ("client-cert", false, true),
        ("true-client-ip", false, true),
        ("x_forwarded_for", false, false),
        ("x_forwarded-proto", false, false),
        ("x_real_ip", false, false),
        ("content_length", false, false),
        ("transfer_encoding", false, false),
        ("x_own", true, true),
        ("x-request-id", true, true),
    ];
    let lines: String = cases.iter().map(|(name, ..)| format!("{name}: 7\r\n")).collect();
    for is_trusted in [false, true] {
        let backend = Backend::echo();
        let config = config(&[rule("/", "shop/web:80")], &[("shop/web:80", backend.address())]);
        let gateway = Gateway::with(trusted(is_trusted), config);
        assert_eq!(gateway.ask(&format!("GET / HTTP/1.1\r\nHost: a\r\n{lines}\r\n")).status, 200);
        gateway.runtime().block_on(async {
            let sender = h2c::connect(gateway.address(80)).await;
            let request =
                cases.iter().fold(Request::get("http://a/"), |it, (name, ..)| it.header(*name, "7"));
            h2c::ask(&sender, request.body("").expect("a request")).await.expect("an answer");
        });
        for received in backend.received() {
            for (name, from_client, from_proxy) in cases {
                let passes = if is_trusted { from_proxy } else { from_client };
                assert_eq!(!received.header(name).is_empty(), passes, "{name}, trusted: {is_trusted}");
            }
        }
    }
}

#[test]
fn request_header_modifier_replaces_and_removes_all_spellings() {
    let backend = Backend::echo();
    let filters = json!([{
        "type": "requestHeaderModifier", "set": [{ "name": "x-user", "value": "alice" }], "remove": ["x-is-admin"],
    }]);
    let gateway =
        Gateway::start(&[filtered("/", "shop/web:80", filters)], &[("shop/web:80", backend.address())]);
    gateway
        .ask("GET / HTTP/1.1\r\nHost: a\r\nX-User: eve\r\nX_User: eve\r\nX.User: eve\r\nX_Is-Admin: 1\r\nX_Own: 1\r\n\r\n");
    let received = &backend.received()[0];
    assert_eq!((received.header("x-user"), received.header("x_own")), (vec!["alice"], vec!["1"]));
    assert!(["x_user", "x.user", "x_is-admin"].iter().all(|name| received.header(name).is_empty()));
}

#[test]
fn backend_gets_no_forged_host_for_an_http_1_0_request_without_one() {
    let (gateway, backend) = echo();
    gateway.ask("GET / HTTP/1.0\r\nX-Forwarded-Host: forged\r\nX.Forwarded.Host: forged\r\n\r\n");
    let head = &backend.received()[0].head;
    assert!(!head.contains("forged"), "{head}");
}

#[test]
fn backend_gets_one_content_length() {
    let (gateway, backend) = echo();
    gateway.runtime().block_on(async {
        let sender = h2c::connect(gateway.address(80)).await;
        let twice = Request::post("http://a/").header("content-length", "5").header("content-length", "05");
        for request in
            [twice.body("hello"), Request::post("http://a/").body(""), Request::get("http://a/").body("")]
        {
            let reply = h2c::ask(&sender, request.expect("a request")).await.expect("an answer");
            assert_eq!(reply.head.status, 200);
        }
    });
    let lengths =
        backend.received().iter().map(|it| it.header("content-length").join(" ")).collect::<Vec<_>>();
    assert_eq!(lengths, ["5", "0", ""]);

    let (gateway, _runtime) = h2c_gateway(|request, mut respond| async move {
        let (head, body) = request.into_parts();
        h2c::read(Response::new(body)).await.expect("a body");
        let lengths = head.headers.get_all("content-length").iter();
        let lengths: Vec<_> = lengths.map(|length| length.to_str().expect("a length")).collect();
        let response = Response::builder().header("x-lengths", lengths.join(" ")).body(());
        respond.send_response(response.expect("a response"), true).expect("a stream");
    });
    let answer = gateway.ask("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 005\r\n\r\nhello");
    assert_eq!(answer.header("x-lengths"), Some("5"));
}

#[test]
fn via_names_every_proxy_on_the_way() {
    let (gateway, backend) = echo();
    for version in ["1.0", "1.1"] {
        gateway.ask(&format!("GET / HTTP/{version}\r\nHost: a\r\nVia: 1.1 fred\r\n\r\n"));
    }
    gateway.runtime().block_on(async {
        let sender = h2c::connect(gateway.address(80)).await;
        h2c::ask(&sender, h2c::get("a", "/")).await.expect("an answer");
    });
    let received = backend.received();
    assert_eq!(received[0].header("via"), ["1.1 fred", "1.0 postern"]);
    assert_eq!(received[1].header("via"), ["1.1 fred", "1.1 postern"]);
    assert_eq!(received[2].header("via"), ["2.0 postern"]);

    let backend = Backend::echo();
    let filters = json!([{ "type": "requestHeaderModifier", "remove": ["Via"] }]);
    let gateway =
        Gateway::start(&[filtered("/", "shop/web:80", filters)], &[("shop/web:80", backend.address())]);
    gateway.ask("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
    assert!(backend.received()[0].header("via").is_empty());
}

#[test]
fn request_that_comes_back_to_the_gateway_ends_with_508() {
    let (mut gateway, backend) = echo();
    // Services that call each other through the gateway are no loop.
    for (passes, status) in [(9, 200), (10, 508)] {
        let via = ["1.1 postern"].repeat(passes).join(", ");
        assert_eq!(gateway.ask(&format!("GET / HTTP/1.1\r\nHost: a\r\nVia: {via}\r\n\r\n")).status, status);
    }
    assert_eq!(backend.received().len(), 1);
    let own_address = gateway.address(80);
    gateway.apply(config(&[rule("/", "shop/web:80")], &[("shop/web:80", own_address)]));
    assert_eq!(gateway.ask("GET / HTTP/1.1\r\nHost: a\r\n\r\n").status, 508);
    gateway.runtime().block_on(async {
        let sender = h2c::connect(own_address).await;
        let call = Request::post("http://a/").header("content-type", "application/grpc").body("\0\0\0\0\0");
        let reply = h2c::ask(&sender, call.expect("a request")).await.expect("an answer");
        assert_eq!(reply.head.headers["grpc-status"], "13");
    });
}

#[test]
fn authorization_service_behind_its_own_filter_is_no_endless_loop() {
    let (mut gateway, backend) = echo();
    let ask = json!([{ "type": "externalAuth", "backend": "shop/auth:80", "service": { "type": "http" } }]);
    let backends = [("shop/auth:80", gateway.address(80)), ("shop/web:80", backend.address())];
    gateway.apply(config(&[filtered("/", "shop/web:80", ask)], &backends));
    let began = Instant::now();
    assert_eq!(gateway.ask("GET / HTTP/1.1\r\nHost: a\r\n\r\n").status, 503);
    assert!(began.elapsed() < Duration::from_secs(3), "{:?}", began.elapsed());
    assert!(backend.received().is_empty());
}

#[test]
fn path_that_servers_could_read_as_that_of_another_rule_is_rejected() {
    let (open, guarded) = (Backend::echo(), Backend::echo());
    let rules = [rule("/", "shop/open:80"), rule("/admin", "shop/admin:80")];
    let gateway =
        Gateway::start(&rules, &[("shop/open:80", open.address()), ("shop/admin:80", guarded.address())]);
    for (path, status) in [
        ("/admin%2Fusers", 400),
        ("/admin%5cusers", 400),
        ("/admin;a=b/users", 400),
        ("/public/..;/admin", 400),
        ("/public/..%2Fadmin", 400),
        ("/public%2f%2e%2e%2fadmin", 400),
        ("/projects/group%2Fname", 200),
        ("/books;author=x/list", 200),
        ("/admin/a%2Fb", 200),
        ("/?path=/public/..%2Fadmin;x", 200),
    ] {
        assert_eq!(gateway.ask(&format!("GET {path} HTTP/1.1\r\nHost: a\r\n\r\n")).status, status, "{path}");
    }
    let lines: Vec<_> = open.received().iter().map(|received| received.line().to_owned()).collect();
    let path = |line: &str| format!("GET {line} HTTP/1.1");
    let served = ["/projects/group%2Fname", "/books;author=x/list", "/?path=/public/..%2Fadmin;x"];
    assert_eq!(lines, served.map(path));
    assert_eq!(guarded.received().len(), 1);
}
