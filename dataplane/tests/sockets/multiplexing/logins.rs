//! Logins that authenticate a connection (NTLM, Negotiate) stay with the client that has made them.

use http::{Request, Response};
use postern_dataplane::{ClientAddress, Settings};
use postern_dataplane_support::Origin;
use postern_dataplane_support::blocking::{
    Backend, Client, Gateway, Peer, config, filtered, gateway_with, h2c, h2c_rule, rule,
};
use serde_json::json;

/// Serves a connection as IIS does. A login is `SCHEME hello`, then `SCHEME USER`, and nothing in between.
fn windows(mut peer: Peer) {
    let (mut user, mut is_challenged) = (None, false);
    while let Some(request) = peer.request() {
        let token = request
            .header("authorization")
            .last()
            .and_then(|it| it.split_once(' '))
            .map(|it| it.1.to_owned());
        let was_challenged = std::mem::replace(&mut is_challenged, token.as_deref() == Some("hello"));
        if token.is_some() {
            user = token.filter(|_| was_challenged && !is_challenged);
        }
        let (status, challenge) = match &user {
            Some(_) => ("200 OK", ""),
            None if is_challenged => ("401 Unauthorized", "www-authenticate: NTLM challenge\r\n"),
            None => (
                "401 Unauthorized",
                "www-authenticate: Bearer\r\nwww-authenticate: Basic realm=\"a\", nTLM\r\n",
            ),
        };
        let (body, number) = (user.as_deref().unwrap_or_default(), peer.number);
        let length = body.len();
        peer.send(format!(
            "HTTP/1.1 {status}\r\n{challenge}x-connection: {number}\r\ncontent-length: {length}\r\n\r\n{body}"
        ));
    }
}

fn get(client: &mut Client, headers: &str) -> (u16, String) {
    client.send(format!("GET / HTTP/1.1\r\nHost: a\r\n{headers}\r\n"));
    let answer = client.answer();
    (answer.status, answer.body)
}

/// Logs in, with `headers` in each request. Returns the last response.
fn log_in(client: &mut Client, scheme: &str, user: &str, headers: &str) -> (u16, String) {
    assert_eq!(get(client, &format!("{headers}Authorization: {scheme} hello\r\n")).0, 401);
    get(client, &format!("{headers}Authorization: {scheme} {user}\r\n"))
}

fn assert_strangers_are_refused(gateway: &Gateway) {
    for _ in 0..20 {
        assert_eq!(get(&mut gateway.client(), "").0, 401);
    }
}

#[test]
fn authenticated_connection_serves_only_its_client_and_closes_with_it() {
    for (scheme, before) in
        [("NTLM", ""), ("negotiate", ""), ("NEGOTIATE", "Authorization: Basic YTpi\r\n"), ("Kerberos", "")]
    {
        let (gateway, backend) = gateway_with(windows);
        let mut alice = gateway.client();
        assert_eq!(log_in(&mut alice, scheme, "alice", before), (200, "alice".into()), "{scheme}");
        assert_strangers_are_refused(&gateway);
        assert_eq!(get(&mut alice, ""), (200, "alice".into()), "{scheme}");
        drop(alice);
        backend.await_closed(backend.connections());
        assert_strangers_are_refused(&gateway);
    }
}

#[test]
fn challenge_keeps_its_connection_for_the_login_and_other_schemes_share_theirs() {
    let (gateway, backend) = gateway_with(windows);
    let mut clients = [gateway.client(), gateway.client()];
    for headers in ["", "Authorization: NTLM hello\r\n", "Authorization: NTLM user\r\n", ""] {
        for (client, number) in clients.iter_mut().zip(["1", "2"]) {
            client.send(format!("GET / HTTP/1.1\r\nHost: a\r\n{headers}\r\n"));
            assert_eq!(client.answer().header("x-connection"), Some(number), "{headers}");
        }
    }
    assert_eq!(backend.connections(), 2);

    let (gateway, backend) = gateway_with(|mut peer| {
        while peer.request().is_some() {
            peer.send("HTTP/1.1 401 Unauthorized\r\nwww-authenticate: Basic realm=\"ntlm\"\r\ncontent-length: 0\r\n\r\n");
        }
    });
    for headers in ["", "Authorization: Basic YTpi\r\n", "Authorization: Bearer ntlm\r\n", ""] {
        assert_eq!(get(&mut gateway.client(), headers).0, 401);
    }
    assert_eq!(backend.connections(), 1);
}

/// Browsers and Python's `requests` send the body with each step, and servers need not wait for it.
#[test]
fn challenge_that_overtakes_the_body_keeps_both_connections() {
    let (gateway, backend) = gateway_with(|mut peer| {
        peer.head();
        peer.send(
            "HTTP/1.1 401 Unauthorized\r\nwww-authenticate: NTLM challenge\r\ncontent-length: 0\r\n\r\n",
        );
        if peer.bytes(4).is_some() && peer.request().is_some() {
            peer.send("HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n");
        }
    });
    let hello = "POST / HTTP/1.1\r\nHost: a\r\nAuthorization: NTLM hello\r\nContent-Length: 4\r\n";
    let mut client = gateway.client();
    client.send(format!("{hello}\r\nab"));
    std::thread::sleep(std::time::Duration::from_millis(200));
    client.send("cd");
    assert_eq!(client.answer().status, 401);
    assert_eq!((get(&mut client, "Authorization: NTLM alice\r\n").0, backend.connections()), (200, 1));

    // A body that does not come keeps nobody from the response.
    for rest in ["Expect: 100-continue\r\n\r\n", "\r\nab"] {
        assert_eq!(gateway.ask(&format!("{hello}{rest}")).status, 401, "{rest}");
    }
}

#[test]
fn login_stays_on_one_backend_and_one_endpoint() {
    let backends = [(); 4].map(|()| Backend::start(windows));
    let mut rule = rule("/", "shop/a:80");
    rule["action"]["backends"] =
        json!(["shop/a:80", "shop/b:80"].map(|key| json!({ "target": { "backend": key }, "weight": 1 })));
    let mut config = config(&[rule], &[]);
    for (key, pair) in ["shop/a:80", "shop/b:80"].into_iter().zip(backends.chunks(2)) {
        let mut endpoints: Vec<_> = pair.iter().map(Backend::address).collect();
        endpoints.sort();
        config["backends"][key] = json!({ "endpoints": endpoints });
    }
    let gateway = Gateway::with(|_| (), config);
    for number in 0..20 {
        let (mut client, user) = (gateway.client(), format!("user{number}"));
        assert_eq!(log_in(&mut client, "NTLM", &user, ""), (200, user.clone()));
        for _ in 0..3 {
            assert_eq!(get(&mut client, ""), (200, user.clone()));
        }
    }
}

#[test]
fn login_of_an_http2_client_is_not_disturbed_by_its_other_streams() {
    let (gateway, _backend) = gateway_with(windows);
    let sender = gateway.runtime().block_on(h2c::connect(gateway.address(80)));
    let ask = |credentials: Option<&str>| {
        let request = credentials
            .into_iter()
            .fold(Request::get("http://a/"), |it, value| it.header("authorization", value));
        let reply = gateway.runtime().block_on(h2c::ask(&sender, request.body("").expect("a request")));
        reply.expect("a response").head.status.as_u16()
    };
    assert_eq!([Some("NTLM hello"), None, Some("NTLM alice"), None].map(ask), [401, 401, 200, 200]);
    assert_strangers_are_refused(&gateway);
}

#[test]
fn users_of_a_trusted_proxy_do_not_share_a_login_and_their_number_is_bounded() {
    let backend = Backend::start(windows);
    let gateway =
        Gateway::with(trust, config(&[rule("/", "shop/web:80")], &[("shop/web:80", backend.address())]));
    let (mut proxy, from) = (gateway.client(), |host: u8| format!("X-Forwarded-For: 192.0.2.{host}\r\n"));
    assert_eq!(log_in(&mut proxy, "NTLM", "alice", &from(0)), (200, "alice".into()));
    for host in 1..=50 {
        assert_eq!(get(&mut proxy, &from(host)).0, 401);
        assert_eq!(get(&mut proxy, &from(0)), (200, "alice".into()));
    }
    // 32 logins are kept.
    backend.await_closed(51 - 32);
}

fn trust(settings: &mut Settings) {
    settings.trusted_proxies = vec!["127.0.0.1/32".parse().expect("a network")];
}

#[test]
fn users_of_a_proxy_do_not_share_a_login_if_a_filter_hides_their_addresses() {
    let backend = Backend::start(windows);
    let hide = json!([{ "type": "requestHeaderModifier", "remove": ["x-forwarded-for", "forwarded"] }]);
    let rules = [filtered("/", "shop/web:80", hide)];
    let gateway = Gateway::with(trust, config(&rules, &[("shop/web:80", backend.address())]));
    let (mut proxy, alice) = (gateway.client(), "X-Forwarded-For: 192.0.2.1\r\n");
    assert_eq!(log_in(&mut proxy, "NTLM", "alice", alice), (200, "alice".into()));
    assert_eq!(get(&mut proxy, "X-Forwarded-For: 192.0.2.2\r\n").0, 401);
    assert_eq!(get(&mut proxy, alice), (200, "alice".into()));
}

#[test]
fn login_of_one_user_of_a_proxy_leaves_the_weights_to_the_others() {
    let (a, b) = (Backend::echo(), Backend::echo());
    let mut rule = rule("/", "shop/a:80");
    rule["action"]["backends"] =
        json!(["shop/a:80", "shop/b:80"].map(|key| json!({ "target": { "backend": key }, "weight": 1 })));
    let gateway =
        Gateway::with(trust, config(&[rule], &[("shop/a:80", a.address()), ("shop/b:80", b.address())]));
    let mut proxy = gateway.client();
    assert_eq!(get(&mut proxy, "X-Forwarded-For: 192.0.2.1\r\nAuthorization: Negotiate ticket\r\n").0, 200);
    for _ in 0..20 {
        assert_eq!(get(&mut proxy, "X-Forwarded-For: 192.0.2.2\r\n").0, 200);
    }
    assert!(a.connections() > 0 && b.connections() > 0);
}

#[test]
fn users_behind_counted_hops_do_not_share_a_login() {
    let backend = Backend::start(windows);
    let hops =
        |settings: &mut Settings| settings.client_address = ClientAddress::Hops(std::num::NonZeroU8::MIN);
    let gateway =
        Gateway::with(hops, config(&[rule("/", "shop/web:80")], &[("shop/web:80", backend.address())]));
    let (mut proxy, alice) = (gateway.client(), "X-Forwarded-For: 192.0.2.1\r\n");
    assert_eq!(log_in(&mut proxy, "NTLM", "alice", alice), (200, "alice".into()));
    assert_eq!(get(&mut proxy, "X-Forwarded-For: 192.0.2.2\r\n").0, 401);
    assert_eq!(get(&mut proxy, alice), (200, "alice".into()));
}

#[test]
fn login_at_an_authorization_service_admits_only_its_client() {
    let (auth, web) = (Backend::start(windows), Backend::echo());
    let filter = json!({ "type": "externalAuth", "backend": "shop/auth:80", "service": { "type": "http" } });
    let rules = [filtered("/", "shop/web:80", json!([filter]))];
    let backends = [("shop/web:80", web.address()), ("shop/auth:80", auth.address())];
    let gateway = Gateway::start(&rules, &backends);
    let mut alice = gateway.client();
    assert_eq!(log_in(&mut alice, "NTLM", "alice", "").0, 200);
    assert_strangers_are_refused(&gateway);
    assert_eq!(get(&mut alice, "").0, 200);

    // Behind a proxy, the connection to the service ends with the request.
    let auth = Backend::start(|mut peer| {
        let mut is_known = false;
        while let Some(request) = peer.request() {
            is_known |= !request.header("authorization").is_empty();
            peer.send(format!(
                "HTTP/1.1 {} X\r\ncontent-length: 0\r\n\r\n",
                if is_known { 200 } else { 401 }
            ));
        }
    });
    let gateway = Gateway::with(trust, config(&rules, &[backends[0], ("shop/auth:80", auth.address())]));
    let mut proxy = gateway.client();
    assert_eq!(get(&mut proxy, "Authorization: Negotiate ticket\r\n").0, 200);
    assert_eq!(get(&mut proxy, "").0, 401);
}

#[test]
fn login_that_a_mirror_gets_serves_no_other_client() {
    let (copy, web) = (Backend::start(windows), Backend::echo());
    let mirror =
        json!({ "type": "requestMirror", "backend": "shop/copy:80", "numerator": 1, "denominator": 1 });
    let rules = [filtered("/mirrored", "shop/web:80", json!([mirror])), rule("/", "shop/copy:80")];
    let gateway = Gateway::start(&rules, &[("shop/web:80", web.address()), ("shop/copy:80", copy.address())]);
    let mut alice = gateway.client();
    for (count, token) in [(1, "hello"), (2, "alice")] {
        alice.send(format!("GET /mirrored HTTP/1.1\r\nHost: a\r\nAuthorization: NTLM {token}\r\n\r\n"));
        assert_eq!(alice.answer().status, 200);
        copy.await_received(count);
        // Nothing shows when the gateway has read the mirror's response.
        std::thread::sleep(std::time::Duration::from_millis(100));
    }
    assert_strangers_are_refused(&gateway);
}

#[tokio::test(flavor = "multi_thread")]
async fn http2_connection_that_a_login_has_used_is_not_shared() {
    let origin = Origin::start("web", |_, tcp| async move {
        let Ok(mut connection) = h2::server::handshake(tcp).await else { return };
        let mut is_known = false;
        while let Some(Ok((request, mut respond))) = connection.accept().await {
            is_known |= request.headers().contains_key("authorization");
            let response = Response::builder().status(if is_known { 200 } else { 401 }).body(());
            let _ = respond.send_response(response.expect("a response"), true);
        }
    })
    .await;
    let address = origin.address;
    let checked = tokio::task::spawn_blocking(move || {
        let gateway = Gateway::start(&[h2c_rule("/", "shop/web:80")], &[("shop/web:80", address)]);
        let mut alice = gateway.client();
        assert_eq!(get(&mut alice, "").0, 401);
        assert_eq!(get(&mut alice, "Authorization: Negotiate ticket\r\n").0, 200);
        assert_strangers_are_refused(&gateway);
        assert_eq!(get(&mut alice, "").0, 200);
    });
    checked.await.expect("no panic");
}
