//! Requests through `postern serve` under the policies of a GatewayClass.

use std::net::SocketAddr;

use postern_dataplane_support::grammar::items;
use postern_dataplane_support::provider::{Provider, State, lenient_callback};
use postern_support::client::{Response, exchange, get};
use postern_support::folder::Folder;
use postern_support::server::{Server, eventually};
use postern_support::transcript::words;
use serde_json::Value;

use super::manifests;
use crate::tls;

const KEY: &str = "x-key: a-key-for-tests-with-32-bytes-or-more";

/// Serves the class with one part of `class_traffic.yaml`.
fn serve(part: &str, options: &str) -> (Folder, Server) {
    let file: Value = serde_saphyr::from_str(include_str!("class_traffic.yaml")).expect("YAML");
    let text = manifests(items(&file["class"]).iter().chain(items(&file[part])));
    let folder = Folder::with(&format!("class-{part}"), &[("all.yaml", &text)]);
    let server = Server::start_in(&folder.0, words(&format!("-f all.yaml --dev {options}")));
    (folder, server)
}

#[test]
fn nothing_below_the_class_lifts_its_login_or_its_headers() {
    let (_folder, mut server) = serve("keys", "--bind 80=127.0.0.1:0");
    let address = server.listener("shop/web http");
    // Each path has the Service that responds to a request with the key.
    let served = ["/plain", "/exempt", "/trusted", "/static", "/headers"].map(|path| (path, "app"));
    for (path, service) in served.into_iter().chain([("/broken", "pages"), ("/nothing", "pages")]) {
        let (refused, admitted) = (get(address, "a.test", path, &[]), get(address, "a.test", path, &[KEY]));
        assert_eq!((refused.status, refused.backend().as_str()), (401, ""), "{path}: {refused:?}");
        assert!(admitted.status == 200 && admitted.backend() == service, "{path}: {admitted:?}");
        for response in [refused, admitted] {
            assert_eq!(response.header("strict-transport-security"), "max-age=600", "{path}: {response:?}");
        }
    }
    // A broken policy of the team refuses before the class's login is checked, which must not lead to the team's pages either.
    for path in ["/empty", "/required"] {
        let failed = get(address, "a.test", path, &[]);
        assert!([401, 500].contains(&failed.status) && failed.backend().is_empty(), "{path}: {failed:?}");
    }
    assert_eq!(get(address, "a.test", "/static", &[]).body, "Ask for a key");
    assert_eq!(get(address, "a.test", "/headers", &[KEY]).header("x-team"), "shop");
}

fn navigate(address: SocketAddr, path: &str, cookies: &str) -> Response {
    let headers = ["sec-fetch-mode: navigate", "accept: text/html", &format!("cookie: {cookies}")];
    let stream = tls::connect(address, "a.test", None).expect("a connection");
    exchange(stream, "a.test", path, &headers).expect("a response")
}

/// Returns the cookies that a response sets, as a browser sends them back.
fn cookies(response: &Response) -> String {
    let set =
        response.headers.iter().filter(|(name, line)| name == "set-cookie" && !line.contains("Max-Age=0"));
    Vec::from_iter(set.filter_map(|(_, line)| line.split(';').next())).join("; ")
}

#[test]
fn session_of_one_gateway_is_refused_at_another() {
    let provider = Provider::with(State::lenient("https://login.invalid"));
    let backend = format!("--backend platform/provider=http://{}", provider.server.address());
    // With `--state`, the keys of both Gateways derive from one secret, as in a cluster.
    let binds = "--bind lab/lab:443=127.0.0.1:0 --bind shop/web:443=127.0.0.1:0";
    let (_folder, mut server) = serve("sessions", &format!("--state state {binds} {backend}"));
    let (lab, shop) = (server.listener("lab/lab https"), server.listener("shop/web https"));
    for (own, other) in [(lab, shop), (shop, lab)] {
        let asked = eventually(
            "the login begins",
            || navigate(own, "/", "a=b"),
            |it| !it.header("location").is_empty(),
        );
        let callback = format!("/oauth2/callback?{}", lenient_callback(asked.header("location")));
        let session = cookies(&navigate(own, &callback, &cookies(&asked)));
        let (admitted, refused) = (navigate(own, "/", &session), navigate(other, "/", &session));
        assert_eq!(admitted.status, 200, "{admitted:?}");
        assert!(refused.header("location").starts_with("https://login.invalid/"), "{refused:?}");
    }
}
