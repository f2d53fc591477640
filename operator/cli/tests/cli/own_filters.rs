//! What the commands that explain routing show of HTTPFilters.

use postern_support::run::changed;
use postern_support::transcript::{run, transcript};

fn check(name: &str, line: &str, input: &str) {
    insta::assert_snapshot!(name, transcript(line, &run(line, input)));
}

#[test]
fn table_route_and_diff_show_the_filters_and_their_effects() {
    check("table", "table -f own-filters.yaml", "");
    check("route", "route -f own-filters.yaml GET http://shop.test/de/api/orders?page=2", "");
    let new = changed("own-filters.yaml", &[(r"'/\2'", r"'/v2/\2'"), ("statusCode: 503", "statusCode: 410")]);
    check("diff", "diff own-filters.yaml -", &new);
}

#[test]
fn test_checks_the_results_of_the_filters() {
    let tests = "
- {request: 'GET http://shop.test/en/api/a?b', expect: {route: shop/app rule 0, path: '/a?lang=en&b'}}
- {request: 'GET http://shop.test/blog/12/title', expect: {status: 302, location: 'https://news.example/posts/12'}}
- {request: 'GET http://shop.test/blog/about', expect: {status: 500}}
- {request: 'GET http://shop.test/closed', expect: {status: 503}}
- {request: 'TRACE http://shop.test/api', expect: {status: 405}}
";
    let line = "test -f own-filters.yaml -";
    let output = run(line, tests);
    assert!(output.status.success(), "{}", transcript(line, &output));
}

#[test]
fn no_command_shows_the_credential() {
    let new =
        changed("own-filters.yaml", &[("canary", "canary-2"), ("'Bearer '", "'Token ', header: x-key")]);
    for line in [
        "table -f own-filters.yaml -o json",
        "route -f own-filters.yaml GET http://shop.test/api -o json",
        "diff own-filters.yaml - -o json",
    ] {
        let text = transcript(line, &run(line, &new));
        assert!(text.contains("key token of Secret shop/api") && !text.contains("canary"), "{text}");
    }
}

#[test]
fn route_and_diff_show_what_templates_yield() {
    let host = r"/app}, headers: [{name: Host, type: RegularExpression, value: '[^.]+\.test'}]";
    let one_label = changed("templates.yaml", &[("/app}", host)]);
    check("template_route", "route -f - GET http://Shop.test/app", &one_label);
    check("template_redirect", "route -f - GET http://a.shop.test/app/", &one_label);
    let new = changed("templates.yaml", &[("200-299", "200"), ("HTTP2", "HTTP1"), ("trimSlash: true, ", "")]);
    check("template_diff", "diff templates.yaml -", &new);
}
