//! Who may read the page, and what it never contains.

use std::path::{Path, PathBuf};

use postern_support::client::{get, post};
use postern_support::folder::Folder;
use postern_support::run::changed;
use serde_json::json;

use super::{Page, rules};

const ENDPOINTS: [&str; 7] = ["state", "topology", "lint", "diff", "route", "details", "traffic"];

#[test]
fn foreign_host_foreign_origin_and_missing_token_are_refused() {
    for page in [Page::start("-f shop.yaml"), Page::serve("-f shop.yaml --dev --bind 80=127.0.0.1:0")] {
        assert_eq!(page.address.ip().to_string(), "127.0.0.1");
        let (own, token) = (&*page.address.to_string(), &*page.authorization);
        let own_origin = format!("origin: http://{own}");
        assert_eq!(get(page.address, own, "/api/topology", &[token, &own_origin]).status, 200);
        for path in ENDPOINTS.map(|name| format!("/api/{name}")) {
            let refusals: [(&str, &[&str], u16); 11] = [
                (own, &[], 401),
                (own, &["authorization: Bearer "], 401),
                (own, &[&token[..token.len() - 1]], 401),
                ("rebound.example", &[token], 403),
                ("localhost.example", &[token], 403),
                ("rebound.example@localhost", &[token], 403),
                (own, &[token, "host: rebound.example"], 403),
                (own, &[token, "origin: http://site.example"], 403),
                (own, &[token, "origin: http://127.0.0.1:1"], 403),
                (own, &[token, "origin: null"], 403),
                (own, &[token, &own_origin, "origin: http://site.example"], 403),
            ];
            for (host, headers, status) in refusals {
                for response in
                    [get(page.address, host, &path, headers), post(page.address, host, &path, headers, "{}")]
                {
                    assert_eq!(response.status, status, "{path} as {host} with {headers:?}");
                    assert!(!response.body.contains("shop"), "{}", response.body);
                    assert!(response.headers.iter().all(|(name, _)| !name.starts_with("access-control-")));
                }
            }
        }
        assert_eq!(get(page.address, "rebound.example", "/", &[]).status, 403);
    }
}

#[test]
fn each_start_has_its_own_token() {
    let [one, other] = [(); 2].map(|()| Page::start("-f shop.yaml"));
    assert_eq!(get(one.address, "localhost", "/api/topology", &[&other.authorization]).status, 401);
}

/// Returns the files below a folder.
fn files(folder: &Path) -> Vec<PathBuf> {
    let paths = std::fs::read_dir(folder).expect("a folder").map(|entry| entry.expect("an entry").path());
    paths.flat_map(|path| if path.is_dir() { files(&path) } else { vec![path] }).collect()
}

#[test]
fn exactly_the_files_of_the_page_are_served_each_with_the_policy() {
    let page = Page::start("-f shop.yaml");
    let all = files(Path::new("../page"));
    assert!(all.len() > 30, "{all:?}");
    for file in all {
        let path = format!("/{}", file.strip_prefix("../page").expect("it is below").display());
        let response = get(page.address, "localhost", &path, &[&page.authorization]);
        if [".html", ".css", ".js", ".mjs", ".svg"].iter().any(|end| path.ends_with(end)) {
            assert_eq!(response.status, 200, "add {path} to src/cmd/ui/server/assets.rs");
            // The server adds links to the modules at this comment.
            for part in std::fs::read_to_string(&file).expect("readable").split("<!-- modules -->") {
                assert!(response.body.contains(part), "{path}");
            }
        } else {
            assert_eq!(response.status, 404, "{path}");
        }
        let policy = response.header("content-security-policy");
        assert!(policy.starts_with("default-src 'none';") && !policy.contains("unsafe"), "{policy}");
        assert!(
            policy.contains("frame-ancestors 'none'") && policy.contains("trusted-types 'none'"),
            "{policy}"
        );
    }
    for path in ["/shop.yaml", "/../../Cargo.toml", "/lib/../main.js"] {
        assert_eq!(get(page.address, "localhost", path, &[&page.authorization]).status, 404, "{path}");
    }
}

#[test]
fn bad_questions_get_errors_and_the_server_goes_on() {
    let page = Page::start("-f shop.yaml");
    let status =
        |path, body: &str| post(page.address, "localhost", path, &[&page.authorization], body).status;
    assert_eq!(status("/api/route", "{"), 400);
    assert_eq!(status("/api/route", r#"{"url": 7}"#), 422);
    assert_eq!(status("/api/details", r#"{"object": "", "route": "nonsense"}"#), 422);
    assert_eq!(status("/api/route", &json!({ "url": "a".repeat(256 << 10) }).to_string()), 413);
    assert_eq!(status("/", "{}"), 405);
    for (field, value, fact) in [
        ("client", "10.0.0", "`10.0.0` is not an IP address"),
        ("headers", "a: b\nc", "header 2: use the form 'NAME: VALUE'"),
        ("claims", "plan", "claim 1: use the form NAME=VALUE"),
        ("method", "G T", "`G T` is not an HTTP method"),
        ("gateway", "shop/none", "no Gateway `shop/none` in the input"),
    ] {
        let answer = page.ask("route", &json!({ "url": "http://app.shop.test/", field: value }));
        assert_eq!(answer["now"]["error"]["fact"], fact);
    }
    let gone = json!({ "object": "X", "gateway": "shop/web", "listener": "http", "route": "HTTPRoute/shop/app", "rule": 999 });
    assert_eq!(page.ask("details", &gone)["backends"], json!([]));
}

#[test]
fn no_response_has_the_content_of_a_secret() {
    let invalid = "\n---\n{apiVersion: v1, kind: Secret, metadata: {name: bad, namespace: shop}, data: {key: canary!}}\n";
    for fixture in ["access.yaml", "own-filters.yaml", "tokens.yaml"] {
        let text = changed(fixture, &[]);
        assert!(text.contains("canary"), "{fixture} has no marked Secret");
        let older = text.replace("canary", "Canary").replace("kind: HTTPRoute\n", "kind: Other\n");
        let folder = Folder::with("ui-secrets", &[("new.yaml", &(text + invalid)), ("old.yaml", &older)]);
        let page = Page::start(&format!("-f {0}/new.yaml --against {0}/old.yaml", folder.0.display()));
        let mut responses = Vec::from(["topology", "lint", "diff"].map(|name| page.get(name)));
        let secrets =
            ["bad", "users", "clients", "api"].map(|name| json!({ "object": format!("Secret shop/{name}") }));
        for selection in rules(&responses[0]).iter().chain(&secrets) {
            let details = page.ask("details", selection);
            if let Some(url) = details["example"]["url"].as_str() {
                responses.push(page.ask("route", &json!({ "url": url, "user": "ann" })));
            }
            responses.push(details);
        }
        let all = json!(responses).to_string();
        assert!(all.contains("backendRequest") && all.contains("Secret shop/bad"), "{all}");
        assert!(!all.to_lowercase().contains("canary"), "{all}");
    }
}
