//! The headers that backends and clients get, also behind a load balancer.

use std::io::Write;

use postern_dataplane_support::blocking::Backend;
use postern_support::client::{connect, exchange, get};

use super::super::{assert_has, ingress, printed};
use super::{ANNOTATIONS, DROP_IN, FLAGS, Site};

const TRUSTING: &str = "trustedProxies: [127.0.0.0/8]";

#[test]
fn switch_gives_ingresses_the_headers_of_nginx_and_leaves_routes_theirs() {
    let backend = Backend::start(|mut peer| {
        while peer.request().is_some() {
            peer.send("HTTP/1.1 200 OK\r\nServer: app\r\nX-Pad: a\r\nX-Accel-Expires: 1\r\nContent-Length: 0\r\n\r\n");
        }
    });
    let mut site = Site::new("", "");
    site.endpoint(backend.address());
    site.add(&ingress("app", &[]));
    site.route("route.test");
    let running = site.serve("exact", DROP_IN);
    let sent = [
        "SOAPAction: a",
        "X_Tenant: b",
        "CF-Connecting-IP: 192.0.2.1",
        "X-Forwarded-For: 192.0.2.2",
        "Forwarded: for=c",
    ];
    let response = get(running.http, "app.test", "/", &[&sent[..], &["X-Request-ID: own"]].concat());
    assert_eq!(
        ["server", "x-pad", "x-accel-expires", "x-request-id"].map(|name| response.header(name)),
        [""; 4]
    );
    assert_eq!(get(running.http, "route.test", "/", &sent).header("server"), "app");
    get(running.http, "app.test", "/", &[]);
    let received = backend.await_received(3);
    let mut lines = Vec::from_iter(received[0].head.trim_end().lines().skip(1));
    lines.sort_unstable();
    assert_eq!(
        lines.join("; "),
        "CF-Connecting-IP: 192.0.2.1; Forwarded: for=c; Host: app.test; SOAPAction: a; X-Forwarded-For: 127.0.0.1; \
         X-Forwarded-Host: app.test; X-Forwarded-Port: 80; X-Forwarded-Proto: http; X-Forwarded-Scheme: http; \
         X-Original-Forwarded-For: 192.0.2.2; X-Real-IP: 127.0.0.1; X-Request-ID: own; X-Scheme: http"
    );
    assert_has(&received[1].head, &["X_Tenant: b", "Via: 1.1 postern"]);
    assert!(!received[1].head.contains("192.0.2."), "{}", received[1].head);
    let id = received[2].header("X-Request-ID").concat();
    assert!(id.len() == 32 && id.bytes().all(|digit| digit.is_ascii_hexdigit()), "{}", received[2].head);
    assert_has(&get(running.http, "other.test", "/", &[]).body, &["<h1>404 Not Found</h1>"]);
    let line = format!("route -f - {DROP_IN} {FLAGS} -o json -H cf-connecting-ip:192.0.2.1 http://app.test/");
    let explained = printed(&line, &site.manifests).out;
    assert_has(&explained, &["<generated>", "192.0.2.1"]);
    assert!(!explained.contains("1.1 postern"), "{explained}");
}

#[test]
fn host_for_the_backend_is_that_of_a_proxy_or_of_the_annotation() {
    let mut site = Site::new("use-forwarded-headers: 'true'", TRUSTING);
    site.add(&ingress("app", &[("from-to-www-redirect", "true")]));
    for (name, host) in [("port", "localhost:8080"), ("address", "192.0.2.1"), ("own", "$host")] {
        site.add(&ingress(name, &[("upstream-vhost", host)]));
    }
    for (mode, location) in [(ANNOTATIONS, "https://app.test/x"), (DROP_IN, "https://app.test:443/x")] {
        let running = site.serve("host", mode);
        let send = |host, named| {
            get(
                running.http,
                host,
                "/x",
                &[&format!("x-forwarded-host: {named}"), "x-forwarded-proto: https"],
            )
        };
        let seen = |host, named| send(host, named).echo()["host"].clone();
        let hosts = ["app.test", "port.test", "address.test", "own.test:80"]
            .map(|host| seen(host, "shop.example, hop.example"));
        assert_eq!(hosts, ["shop.example", "localhost:8080", "192.0.2.1", "own.test"], "{mode}");
        assert_eq!(seen("app.test", "a b/c"), "app.test", "{mode}");
        assert_eq!(send("www.app.test", "www.app.test").header("location"), location);
    }
}

#[test]
fn port_443_in_the_proxy_protocol_means_https_for_ingresses() {
    for (mode, data_plane) in
        [(ANNOTATIONS, format!("{TRUSTING}, proxyProtocol: {{}}")), (DROP_IN, String::new())]
    {
        let mut site = Site::new("use-proxy-protocol: 'true'", &data_plane);
        site.add(&ingress("app", &[("force-ssl-redirect", "true")]));
        site.route("route.test");
        let running = site.serve("proxy-protocol", mode);
        let send = |host: &str, port: u16, headers: &[&str]| {
            let mut stream = connect(running.http).expect("a connection");
            write!(stream, "PROXY TCP4 203.0.113.7 192.0.2.1 5000 {port}\r\n").expect("a header");
            exchange(stream, host, "/", headers).expect("a response")
        };
        let echo = send("app.test", 443, &[]).echo();
        let told =
            ["x-forwarded-proto", "x-scheme", "x-forwarded-port"].map(|name| echo["headers"][name].clone());
        assert_eq!(told, ["https", "https", "443"], "{mode}");
        assert_eq!(send("app.test", 80, &["x-forwarded-proto: https"]).status, 308, "{mode}");
        assert_eq!(send("route.test", 443, &[]).echo()["headers"]["x-forwarded-proto"], "http", "{mode}");
        let forged = ["x-forwarded-for: forged", "x-real-ip: forged", "ssl-client-verify: forged"];
        let seen = send("route.test", 80, &forged).echo()["headers"].to_string();
        assert!(seen.contains("203.0.113.7") && !seen.contains("forged"), "{mode}: {seen}");
    }
}

#[test]
fn trust_in_all_peers_holds_for_routes_only_if_the_parameters_have_it() {
    for (networks, parameters, of_route) in [
        ("", "", "127.0.0.1 http"),
        ("proxy-real-ip-cidr: 0.0.0.0/0", "", "127.0.0.1 http"),
        ("forwarded-for-header: X-Visitor", "", "127.0.0.1 http"),
        ("proxy-real-ip-cidr: 127.0.0.0/8", "", "192.0.2.1 https"),
        ("", "trustedProxies: [0.0.0.0/0]", "192.0.2.1 https"),
    ] {
        let mut site = Site::new(&format!("use-forwarded-headers: 'true', {networks}"), parameters);
        site.add(&ingress("app", &[]));
        site.route("route.test");
        let running = site.serve("peers", DROP_IN);
        let told = |host| {
            let sent = ["X-Forwarded-For: 192.0.2.1", "X-Visitor: 192.0.2.1", "X-Forwarded-Proto: https"];
            let echo = get(running.http, host, "/", &sent).echo();
            ["x-real-ip", "x-forwarded-proto"]
                .map(|name| echo["headers"][name].as_str().unwrap_or("-").to_owned())
                .join(" ")
        };
        assert_eq!(
            ["app.test", "route.test"].map(told),
            ["192.0.2.1 https", of_route],
            "{networks} {parameters}"
        );
    }
}
