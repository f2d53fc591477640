//! Keys that come from a provider on loopback: discovered, rotated, and out of reach.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use postern_dataplane::Settings;
use postern_dataplane_support::blocking::{Backend, Gateway, until};
use postern_dataplane_support::tls::key_and_chain;
use postern_dataplane_support::{CertificateAuthority, Origin, reserved_address};
use serde_json::{Value, json};
use tokio::net::TcpStream;

use super::{Key, SECRET, ask, claims, method, policy, protected, symmetric, with_mac};
use crate::guards::{KEY, api_key, send, with};

pub(super) const BACKEND: &str = "shop/provider:80";
/// An issuer whose host is never resolved.
pub(super) const BEHIND_BACKEND: &str = "https://login.invalid/realm";
const DISCOVERY: &str = "/.well-known/openid-configuration";

/// A provider that has a response for some paths, and never responds for the others.
pub(super) struct Mock {
    server: Backend,
    responses: Arc<Mutex<HashMap<String, String>>>,
}

impl Mock {
    pub(super) fn start() -> Self {
        let responses = Arc::<Mutex<HashMap<String, String>>>::default();
        let served = Arc::clone(&responses);
        let server = Backend::start(move |mut peer| {
            while let Some(request) = peer.request() {
                let path = request.line().split([' ', '?']).nth(1).expect("a path");
                let response = served.lock().expect("no panic").get(path).cloned();
                // The gateway may stop reading.
                let _ = std::io::Write::write_all(&mut peer.stream, response.unwrap_or_default().as_bytes());
            }
        });
        Self { server, responses }
    }

    fn respond(&self, path: &str, response: String) {
        self.responses.lock().expect("no panic").insert(path.into(), response);
    }

    pub(super) fn serve(&self, path: &str, status: u16, body: impl ToString) {
        let body = body.to_string();
        self.respond(path, format!("HTTP/1.1 {status} \r\ncontent-length: {}\r\n\r\n{body}", body.len()));
    }

    fn redirect(&self, path: &str, location: &str) {
        self.respond(path, format!("HTTP/1.1 302 \r\nlocation: {location}\r\ncontent-length: 0\r\n\r\n"));
    }

    fn publish(&self, keys: &[Value]) {
        self.serve("/keys", 200, json!({ "keys": keys }));
    }

    /// Serves the configuration of an issuer and its first key.
    fn become_issuer(&self, issuer: &str) {
        self.serve(DISCOVERY, 200, json!({ "issuer": issuer, "jwks_uri": format!("{issuer}/keys") }));
        self.publish(&[Key(1).public()]);
    }

    fn url(&self) -> String {
        format!("http://{}", self.server.address())
    }

    pub(super) fn backend(&self) -> Value {
        json!({ "endpoints": [self.server.address()] })
    }

    /// Returns a method whose keys are at `/keys` of [`BACKEND`].
    pub(super) fn through_backend() -> Value {
        let url = "https://login.invalid/keys?key=a";
        method(json!({ "issuer": BEHIND_BACKEND, "backend": BACKEND }), json!({ "url": url }))
    }
}

fn discovered(issuer: &str) -> Value {
    method(json!({ "issuer": issuer }), json!("discovered"))
}

/// Starts a gateway that also accepts an API key, and returns it with its backend.
fn start(method: Value, change: impl FnOnce(&mut Settings)) -> (Gateway, Backend) {
    let backend = Backend::echo();
    let config = protected(&backend, policy(&[method, api_key()["authentication"][0].clone()]));
    let change = |settings: &mut Settings| {
        settings.dns.servers = vec![reserved_address()];
        change(settings);
    };
    (Gateway::with(change, config), backend)
}

fn status(gateway: &Gateway, key: u8, issuer: &str) -> u16 {
    ask(gateway, &Key(key).sign(&claims(issuer))).status
}

fn fetches(gateway: &Gateway, issuer: &str, outcome: &str) -> u64 {
    gateway.counter(&format!("postern_key_set_fetches_total{{issuer=\"{issuer}\",outcome=\"{outcome}\"}}"))
}

fn assert_unavailable(gateway: &Gateway, issuer: &str, case: &str) {
    let answer = ask(gateway, &Key(1).sign(&claims(issuer)));
    assert_eq!((answer.status, answer.header("retry-after")), (503, Some("10")), "{case}");
    assert!(fetches(gateway, issuer, "failure") > 0, "{case}");
    assert_eq!(send(gateway, "GET /a", KEY).status, 200, "{case}");
    assert_eq!(status(gateway, 1, "another issuer"), 401, "{case}");
}

#[test]
fn rotated_key_is_fetched_once_and_revokes_cached_tokens() {
    let mock = Mock::start();
    let issuer = mock.url();
    mock.become_issuer(&issuer);
    let (gateway, _backend) = start(discovered(&issuer), |_| ());
    let old = Key(1).sign(&claims(&issuer));
    assert_eq!([ask(&gateway, &old).status, ask(&gateway, &old).status], [200, 200]);
    mock.publish(&[json!({ "kty": "unknown" }), symmetric(), Key(2).public()]);
    std::thread::scope(|scope| {
        for _ in 0..20 {
            scope.spawn(|| assert_eq!(status(&gateway, 2, &issuer), 200));
        }
    });
    assert_eq!(ask(&gateway, &old).status, 401);
    // Anybody can read a published secret.
    assert_eq!(ask(&gateway, &with_mac(SECRET, &json!({ "alg": "HS256" }), &claims(&issuer))).status, 401);
    (3..30).for_each(|key| assert_eq!(status(&gateway, key, &issuer), 401));
    assert_eq!((fetches(&gateway, &issuer, "success"), mock.server.received().len()), (2, 4));
}

#[test]
fn keys_from_a_backend_outlast_a_failure_and_new_configurations() {
    let (mock, backend) = (Mock::start(), Backend::echo());
    mock.publish(&[Key(1).public()]);
    let config = |method| {
        let mut config = protected(&backend, policy(&[method]));
        config["backends"][BACKEND] = mock.backend();
        config
    };
    let mut gateway = Gateway::with(|_| (), config(Mock::through_backend()));
    // No request has to come first.
    let request = mock.server.await_received(1).remove(0);
    assert_eq!((request.line(), request.header("host")), ("GET /keys?key=a HTTP/1.1", vec!["login.invalid"]));
    assert_eq!(status(&gateway, 1, BEHIND_BACKEND), 200);
    mock.serve("/keys", 500, "");
    assert_eq!([2, 1].map(|key| status(&gateway, key, BEHIND_BACKEND)), [401, 200]);
    assert!(fetches(&gateway, BEHIND_BACKEND, "failure") > 0);
    gateway.apply(config(with(Mock::through_backend(), "forwardsCredential", true)));
    assert_eq!(status(&gateway, 1, BEHIND_BACKEND), 200);
}

#[test]
fn provider_that_is_dead_slow_or_wrong_gives_503_and_other_methods_work() {
    let dead = format!("http://{}", reserved_address());
    assert_unavailable(&start(discovered(&dead), |_| ()).0, &dead, "dead");
    type Break = fn(&Mock);
    let cases: [(&str, Break); 9] = [
        ("slow", |it| it.respond("/keys", String::new())),
        ("no HTTP", |it| it.respond("/keys", "garbage\r\n\r\n".into())),
        ("no JSON", |it| it.serve("/keys", 200, "<html>")),
        ("error", |it| it.serve("/keys", 404, json!({ "keys": [Key(1).public()] }))),
        ("too large", |it| it.publish(&[Key(1).public(), json!("a".repeat(256 * 1024))])),
        ("too many", |it| it.publish(&vec![Key(1).public(); 101])),
        ("other issuer", |it| it.become_issuer(&format!("{}/other", it.url()))),
        ("other scheme", |it| it.redirect("/keys", &it.url().replace("http", "https"))),
        ("loop", |it| it.redirect("/keys", "/keys")),
    ];
    for (case, break_it) in cases {
        let mock = Mock::start();
        mock.become_issuer(&mock.url());
        break_it(&mock);
        let (gateway, backend) =
            start(discovered(&mock.url()), |it| it.limits.callout = Duration::from_secs(1));
        assert_unavailable(&gateway, &mock.url(), case);
        assert_eq!(backend.received().len(), 1, "{case}");
    }
}

#[test]
fn provider_that_comes_up_later_is_found_through_its_redirect() {
    let mock = Mock::start();
    mock.serve(DISCOVERY, 503, "");
    let (gateway, _backend) = start(discovered(&mock.url()), |_| ());
    assert_unavailable(&gateway, &mock.url(), "starting");
    mock.redirect("/keys", "/moved");
    mock.serve("/moved", 200, json!({ "keys": [Key(1).public()] }));
    mock.serve(DISCOVERY, 200, json!({ "issuer": mock.url(), "jwks_uri": mock.url() + "/keys" }));
    until("the keys", || status(&gateway, 1, &mock.url()) == 200);
}

#[test]
fn provider_on_loopback_gets_no_connection_where_that_is_not_allowed() {
    let mock = Mock::start();
    for issuer in [mock.url(), mock.url().replace("127.0.0.1", "localhost")] {
        mock.become_issuer(&issuer);
        let (gateway, _backend) = start(discovered(&issuer), |it| it.dns.allow_loopback = false);
        assert_unavailable(&gateway, &issuer, &issuer);
    }
    assert_eq!(mock.server.connections(), 0);
}

#[test]
fn provider_over_tls_needs_a_trusted_certificate_for_its_name_and_no_cleartext_endpoint() {
    let (mock, authority) = (Mock::start(), CertificateAuthority::new());
    let (key, chain) = key_and_chain(&authority.certificate(&["localhost"]));
    let config = rustls::ServerConfig::builder().with_no_client_auth().with_single_cert(chain, key);
    let (acceptor, inner) =
        (tokio_rustls::TlsAcceptor::from(Arc::new(config.expect("a key"))), mock.server.address());
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let front = runtime.block_on(Origin::start("provider", move |_, tcp| {
        let accepting = acceptor.accept(tcp);
        async move {
            // The gateway may refuse the certificate, and close at any time.
            let Ok(mut outer) = accepting.await else { return };
            let mut inner = TcpStream::connect(inner).await.expect("the provider");
            let _ = tokio::io::copy_bidirectional(&mut outer, &mut inner).await;
        }
    }));
    let status_with = |issuer: &str, authorities: Option<String>| {
        let method = method(json!({ "issuer": issuer, "authorities": authorities }), json!("discovered"));
        status(&start(method, |_| ()).0, 1, issuer)
    };
    let issuer = |host| format!("https://{host}:{}", front.address.port());
    for (host, authorities, expected) in [
        ("localhost", Some(authority.pem()), 200),
        ("localhost", None, 503),
        ("localhost", Some(CertificateAuthority::new().pem()), 503),
        ("localhost", Some("no PEM".into()), 500),
        ("other.localhost", Some(authority.pem()), 503),
        ("127.0.0.1", Some(authority.pem()), 503),
    ] {
        mock.become_issuer(&issuer(host));
        assert_eq!(status_with(&issuer(host), authorities), expected, "{host}");
    }
    mock.serve(DISCOVERY, 200, json!({ "issuer": issuer("localhost"), "jwks_uri": mock.url() + "/keys" }));
    assert_eq!(status_with(&issuer("localhost"), Some(authority.pem())), 503);
}

#[test]
fn host_of_a_provider_is_resolved_but_gets_no_cleartext() {
    let mock = Mock::start();
    let port = mock.server.address().port();
    let (cleartext, secure) =
        (format!("http://login.example:{port}"), format!("https://login.example:{port}"));
    mock.become_issuer(&cleartext);
    for (issuer, allow_loopback, is_reached) in
        [(&cleartext, true, false), (&secure, false, false), (&secure, true, true)]
    {
        let (gateway, _backend) = start(discovered(issuer), |it| {
            it.dns = postern_dataplane::Dns { allow_loopback, ..crate::endpoints::dns::to_loopback() };
            it.limits.callout = Duration::from_secs(1);
        });
        // The provider speaks no TLS.
        assert_unavailable(&gateway, issuer, issuer);
        assert_eq!(mock.server.connections() > 0, is_reached, "{issuer}");
    }
}

#[test]
fn hosts_file_can_name_a_provider() {
    let mock = Mock::start();
    let issuer = format!("https://login.example:{}", mock.server.address().port());
    let (gateway, _backend) = start(discovered(&issuer), |it| {
        it.dns.folder = crate::endpoints::dns::with_hosts("provider", "127.0.0.1 login.example");
        it.limits.callout = Duration::from_secs(1);
    });
    // The provider speaks no TLS.
    assert_unavailable(&gateway, &issuer, &issuer);
    assert!(mock.server.connections() > 0);
}

#[test]
fn token_for_the_provider_goes_only_where_the_policy_points() {
    let [own, other] = [(); 2].map(|()| Mock::start());
    let (issuer, elsewhere) = (own.url(), format!("{}/keys", other.url()));
    own.serve(DISCOVERY, 200, json!({ "issuer": issuer, "jwks_uri": elsewhere }));
    own.redirect("/moved", &elsewhere);
    other.publish(&[Key(1).public()]);
    for (keys, expected) in [
        (json!("discovered"), ""),
        (json!({ "url": format!("{issuer}/moved") }), ""),
        (json!({ "url": elsewhere }), "Bearer reader"),
    ] {
        let (gateway, _backend) = start(method(json!({ "issuer": issuer, "token": "reader" }), keys), |_| ());
        assert_eq!(status(&gateway, 1, &issuer), 200);
        assert_eq!(
            [&own, &other].map(|mock| super::last(&mock.server, "authorization")),
            ["Bearer reader", expected]
        );
    }
}
