//! Runs the recipes of the guides to access control and rate limits, from the YAML on those pages, against the Gateway of the quickstart.

use std::net::SocketAddr;

use postern_dataplane_support::blocking::Backend;
use postern_support::client::{connect, send};
use postern_support::pages::recipe_of;

use super::recipes::Cafe;

fn recipe(heading: &str) -> String {
    recipe_of("../../docs/guides/access.md", heading)
}

/// Starts a service that responds like oauth2-proxy: `/oauth2/auth` with 202 for a session and 401 without, and other paths with 200.
fn login_service() -> SocketAddr {
    let service = Backend::responding("127.0.0.1:0", |head| {
        let status = match (head.starts_with("GET /oauth2/auth "), head.contains("session=ada")) {
            (true, true) => "202 Accepted\r\nx-auth-request-user: ada",
            (true, false) => "401 Unauthorized",
            (false, _) => "200 OK",
        };
        status.to_owned()
    });
    service.address()
}

/// Returns the status of a DELETE of an order with this API key.
fn delete(cafe: &Cafe, key: &str) -> u16 {
    let stream = connect(cafe.address).expect("the listener is open");
    let key = format!("x-api-key: {key}");
    send(stream, "DELETE", "cafe.localhost", "/api/orders/7", &[key.as_str()], "").expect("a response").status
}

#[test]
fn login_before_a_gateway() {
    let backend = format!("--backend=cafe/oauth2-proxy=http://{}", login_service());
    let manifests = recipe("Put a login before a Gateway, except its health check");
    let cafe = Cafe::start("recipe-login", &manifests, &["--dev", &backend]);
    let statuses =
        ["/menu", "/api/orders", "/menu/healthz", "/oauth2/start"].map(|path| cafe.get(path, &[]).status);
    assert_eq!(statuses, [401, 401, 200, 200]);

    let browser = cafe.get("/menu?day=2", &["sec-fetch-mode: navigate"]);
    let location = browser.header("location");
    assert_eq!(browser.status, 302);
    assert!(location.contains("/oauth2/start?rd=") && location.ends_with("%2Fmenu%3Fday%3D2"), "{location}");

    let seen = cafe.get("/menu", &["cookie: session=ada", "x-auth-request-user: forged"]).body;
    assert!(seen.contains("x-auth-request-user") && !seen.contains("forged"), "{seen}");
    assert!(!cafe.get("/menu/healthz", &["x-auth-request-user: forged"]).body.contains("forged"));
}

#[test]
fn api_key_for_each_partner() {
    let cafe = Cafe::start("recipe-keys", &recipe("Give each partner an API key"), &["--dev"]);
    let [acme, globex] = ["replace-with-a-random-key-1", "replace-with-a-random-key-2"];
    assert_eq!([cafe.get("/api/orders", &[]).status, cafe.get("/menu", &[]).status], [401, 200]);
    let seen = cafe.get("/api/orders", &[&format!("x-api-key: {globex}")]).body;
    assert!(seen.contains("globex") && !seen.contains(globex), "{seen}");
    assert_eq!([acme, globex, "guessed"].map(|key| delete(&cafe, key)), [200, 403, 401]);

    // One request of the burst is used, and a further one is admitted every six seconds.
    let order = |key: &str| cafe.get("/api/orders", &[&format!("x-api-key: {key}")]);
    let mut responses = (0..40).map(|_| order(globex)).enumerate();
    let (admitted, refusal) = responses.find(|(_, it)| it.status != 200).expect("the limit is reached");
    assert!(admitted >= 19 && refusal.status == 429, "{} after {admitted} requests", refusal.status);
    assert!(refusal.header("retry-after").parse().is_ok_and(|seconds: u32| seconds <= 6));
    assert_eq!(order(acme).status, 200, "each partner has its own counter");
}

#[test]
fn admin_path_for_the_office() {
    let manifests = recipe("Restrict a path with an IP allowlist");
    let outside = Cafe::start("recipe-outside", &manifests, &["--dev"]);
    assert_eq!(
        ["/menu", "/menu/admin", "/menu/%61dmin/x"].map(|path| outside.get(path, &[]).status),
        [200, 403, 403]
    );
    assert_eq!(outside.get("/menu/admin", &["x-forwarded-for: 192.0.2.7"]).status, 403);

    let inside = Cafe::start("recipe-inside", &manifests.replace("192.0.2.0/24", "127.0.0.0/8"), &["--dev"]);
    assert_eq!(inside.get("/menu/admin", &[]).status, 200);
}

#[test]
fn limit_for_each_client() {
    let manifests = recipe_of("../../docs/guides/rate-limits.md", "Limit each client");
    let cafe = Cafe::start("recipe-limit", &manifests, &["--dev"]);
    assert_eq!(cafe.get("/menu", &[]).header("ratelimit-policy"), "\"per-client\";q=600;w=60");
    let refused = (1..5000).find(|_| cafe.get("/menu", &[]).status == 429);
    assert!(refused.is_some_and(|admitted| admitted >= 100), "{refused:?}");
}
