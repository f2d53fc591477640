//! No spelling of a path gets past a snippet that would stop it in nginx, which decodes the path.

use postern_support::client::get;

use super::super::{SERVICE, assert_has, convert, ingress, printed};
use super::{ANNOTATIONS, DROP_IN, Site};

/// Snippets, each with paths and their statuses.
const CASES: [(&str, &[(&str, u16)]); 7] = [
    (
        "rewrite ^/shop/(.*) /login redirect;",
        &[("/shop/a%2Fb", 302), ("/shop%2Fx", 400), ("/%2Fshop/x", 400), ("/other%2Fx", 200)],
    ),
    (
        "rewrite ^/a:.$ /login redirect;",
        &[("/a%3Ab", 400), ("/a:%FF", 400), ("/a:b%0A", 400), ("/a:%C3%A9", 200)],
    ),
    ("rewrite ^/private/ /public break;", &[("/private/x", 200), ("/private%2Fx", 400)]),
    (
        "if ($uri ~ ^/a.b) { return 403; }",
        &[("/a-b", 403), ("/a%FFb", 400), ("/a%20b", 400), ("/a%C3%A9b", 200)],
    ),
    (
        "if ($uri ~ ^/a.b) { return 302 /login; }",
        &[("/a-b%FF", 302), ("/a%20b%0A", 400), ("/a%FFb", 400), ("/a%20b", 400)],
    ),
    ("if ($uri !~ ^/a...b) { return 403; }", &[("/a123b%FF", 200), ("/a%FFb", 400)]),
    ("if ($request_uri ~ ^/old) { return 302 /new; }", &[("/x/../old", 302), ("/%6Fld", 302)]),
];

#[test]
fn escapes_evade_neither_rewrites_nor_conditions() {
    let mut site = Site::new("allow-snippet-annotations: 'true'", "");
    for (index, (snippet, _)) in CASES.into_iter().enumerate() {
        site.add(&ingress(&format!("case{index}"), &[("configuration-snippet", snippet)]));
    }
    for mode in [ANNOTATIONS, DROP_IN] {
        let running = site.serve("escapes", mode);
        for (index, (snippet, paths)) in CASES.into_iter().enumerate() {
            for (path, status) in paths {
                let response = get(running.http, &format!("case{index}.test"), path, &[]);
                assert_eq!(response.status, *status, "{path} after `{snippet}` with {mode}");
            }
        }
        // nginx serves `/x` too, and the backend learns nothing else.
        let echo = get(running.http, "case6.test", "/old/../x", &[]).echo();
        assert!(echo["path"] == "/x" && !echo.to_string().contains("/old"), "{echo}");
    }
}

#[test]
fn converted_routes_refuse_the_same_escapes() {
    for (snippet, paths) in CASES {
        let routes = convert("", &[ingress("app", &[("configuration-snippet", snippet)])]).out + SERVICE;
        for (path, _) in paths.iter().filter(|(_, status)| *status == 400) {
            assert_has(&printed(&format!("route -f - http://app.test{path}"), &routes).out, &["answer: 400"]);
        }
    }
}
