//! What `diff`, `test` and `lint` make of policies.

use insta::assert_snapshot;
use serde_json::{Value, json};

use super::{edited, json, object, seen, target};

const DIFF: &str = "diff policies.yaml -";

/// Returns the name and the rules of each setting that changes, and asserts that routing stays as it is.
fn changed_settings(input: &str) -> Value {
    let gateways = json(DIFF, input);
    assert_eq!(gateways[0]["changes"], json!([]), "{gateways:#}");
    let settings = gateways[0]["settings"].as_array().into_iter().flatten();
    settings.map(|it| json!([it["name"], it["rules"]])).collect()
}

#[test]
fn diff_shows_one_change_for_all_rules_of_a_policy() {
    let input = edited(&[
        ("max: 1Mi", "max: 2Mi"),
        ("<h1>Sorry</h1>", "<h1>Oh no</h1>"),
        ("  requestBuffer: {size: 64Ki}\n", ""),
        ("connectTimeout: 2s", "connectTimeout: 500ms"),
    ]);
    assert_snapshot!("diff", seen(DIFF, &input));
    assert_snapshot!("diff-json", seen(&format!("{DIFF} -o json"), &edited(&[("max: 1Gi", "max: 5G")])));
}

#[test]
fn diff_finds_no_change_while_the_settings_in_force_stay() {
    let neutral =
        object("TrafficPolicy", "plain", &(target("HTTPRoute", "api") + ", compression: {encodings: []}"));
    for input in [
        edited(&[
            ("name: defaults", "name: renamed"),
            ("name: services", "name: all"),
            ("name: token", "name: key"),
        ]),
        edited(&[("max: 1Mi", "max: 1048576"), ("request: 30s", "request: 30000ms")]),
        // From the rule to a policy.
        edited(&[
            ("    timeouts: {request: 10m}\n", ""),
            ("  requestBody: {max: 1Gi}\n", "  requestBody: {max: 1Gi}\n  timeouts: {request: 10m}\n"),
        ]),
        // The Gateway enforces its own.
        edited(&[(
            "  requestBody: {max: 1Gi}\n",
            "  requestBody: {max: 1Gi}\n  responseHeaders: {remove: [a]}\n",
        )]),
        edited(&[]) + &neutral,
    ] {
        let seen = seen(DIFF, &input);
        assert!(seen.contains("exit code: 0") && seen.contains("no request changes"), "{seen}");
    }
}

#[test]
fn diff_finds_settings_that_change_without_an_edit_of_their_values() {
    let (cart, upload) = ("shop/app rule 0", "shop/app rule 1");
    for (edit, expected) in [
        (
            ("labels: {tier: front}", "labels: {}"),
            json!([["retry", [cart, upload]], ["compression", [cart, upload]]]),
        ),
        // The same requests go to a route of another name, which the policy does not target.
        (
            ("{name: app, namespace", "{name: store, namespace"),
            json!([
                ["requestBody", ["shop/store rule 1"]],
                ["requestBody", ["shop/store rule 1"]],
                ["requestBuffer", ["shop/store rule 1"]]
            ]),
        ),
        (("enforce: [responseHeaders]", "enforce: [responseHeaders, timeouts]"), json!(null)),
        (("timeouts: {request: 10m}", "timeouts: {request: 5m}"), json!([["timeouts", [upload]]])),
        (
            ("    timeouts: {request: 10m}\n", "    timeouts: {request: 10m}\n    retry: {attempts: 0}\n"),
            json!([["retry", [upload]]]),
        ),
    ] {
        match expected {
            Value::Null => assert_eq!(json(DIFF, &edited(&[edit])), json!([])),
            expected => assert_eq!(changed_settings(&edited(&[edit])), expected, "{edit:?}"),
        }
    }
}

#[test]
fn diff_names_the_listeners_on_which_a_setting_changes() {
    let gateways = json(DIFF, &edited(&[("requestBody: {max: 0}", "requestBody: {max: 5Mi}")]));
    let [change] = &gateways[0]["settings"].as_array().expect("a setting changes")[..] else {
        panic!("{gateways}")
    };
    assert_eq!((&change["listeners"], &change["rules"]), (&json!(["internal"]), &json!(["shop/app rule 0"])));
    assert_eq!(change["example"]["request"]["url"].as_str().map(|url| url.ends_with(":82/cart")), Some(true));
}

#[test]
fn test_judges_by_the_prediction_and_asserts_settings() {
    let tests = "
- request: PUT http://a.test/cart
  headers: {content-length: '2000000'}
  expect: {status: 503, route: shop/app rule 0}
- request: GET http://a.test/nothing
  expect: {status: 302, location: /cart}
- request: GET http://a.test:82/nothing
  expect: {status: 404, settings: {errorResponses: []}}
- request: PUT http://a.test/upload
  expect:
    settings:
      requestBody: {max: 1024Mi}
      timeouts: {request: 600s, idle: null}
      retry: {codes: [503]}
      errorResponses: [{statuses: [404]}, {statusCode: 503}]
      loadBalancing: {algorithm: RoundRobin}
      health: null
- request: GET http://a.test/cart
  expect:
    settings: {requestBody: {max: 1M}, requestBuffer: {}, compression: null, limits: {requests: 99}, retry: {atempts: 2}}
";
    assert_snapshot!("test", seen("test -f policies.yaml -", tests));
    let unknown =
        seen("test -f policies.yaml -", "[{request: GET http://a.test/, expect: {settings: {gzip: null}}}]");
    assert!(
        unknown.contains("exit code: 3") && unknown.contains("`gzip` is not a setting: use one of timeouts")
    );
}

#[test]
fn lint_finds_policies_that_do_less_than_they_seem_to() {
    // The fixture has one rule without a backend, for its error pages, and compresses the default types.
    let plain = seen("lint -f policies.yaml", "");
    assert!(plain.contains("exit code: 0") && plain.matches("warning: ").count() == 2, "{plain}");
    let parameters =
        "  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: web}}\n";
    let input = [
        edited(&[
            ("enforce: [responseHeaders]", "enforce: [responseHeaders, timeouts]"),
            ("  requestBody: {max: 1Gi}\n", "  requestBody: {max: 1Gi}\n  responseHeaders: {remove: [a]}\n"),
            ("  listeners:\n", &format!("{parameters}  listeners:\n")),
        ]),
        object("PosternParameters", "web", "backends: {sendTo: ClusterIP}"),
        object("TrafficPolicy", "nowhere", "targetSelectors: [{kind: GRPCRoute}], compression: {}"),
        object("TrafficPolicy", "beaten", &(target("HTTPRoute", "api") + ", timeouts: {request: 1s}")),
        object(
            "BackendPolicy",
            "unused",
            "targetSelectors: [{kind: Service, matchLabels: {a: b}}], limits: {requests: 1}",
        ),
        object("HTTPFilter", "unused", "type: DirectResponse, directResponse: {statusCode: 410}"),
    ];
    assert_snapshot!("lint", seen("lint -f -", &input.concat()));
}

#[test]
fn diff_reports_the_value_and_the_prefix_of_a_credential_without_showing_the_value() {
    for (edit, expected) in [
        (("aHVudGVyMg==", "aHVudGVyMw=="), "a new value in header authorization"),
        (("Bearer ", "Token "), "prefix of key token: \"Token \""),
    ] {
        let seen = seen(DIFF, &edited(&[edit]));
        assert!(
            seen.contains("exit code: 1") && seen.contains(expected) && !seen.contains("hunter"),
            "{seen}"
        );
    }
}

#[test]
fn lint_warns_of_side_effects_without_failing() {
    let warnings = |input: &str| seen("lint -f -", input);
    let plain = warnings(&edited(&[]));
    assert!(plain.contains("ETag") && !plain.contains("POST") && !plain.contains("MiB"), "{plain}");
    assert!(!warnings(&edited(&[("[br, gzip]", "[br], types: [text/html]")])).contains("ETag"));
    let retry = object("TrafficPolicy", "retry", &(target("Gateway", "web") + ", retry: {codes: [503]}"));
    let retried = warnings(&(edited(&[]) + &retry));
    assert!(retried.contains("after 503, also a POST") && retried.contains("exit code: 0"), "{retried}");

    let page =
        "{statuses: [500], bodies: [{contentType: text/html, configMapRef: {name: pages, key: sorry.html}}]}";
    let spec = format!("{}, errorResponses: [{}]", target("HTTPRoute", "api"), [page; 8].join(", "));
    let mut input = edited(&[("<h1>Sorry</h1>", &"a".repeat(64 * 1024))]);
    input.extend((0..32).map(|number| object("TrafficPolicy", &format!("pages-{number}"), &spec)));
    assert!(warnings(&input).contains("take 16 MiB in each pod, and namespace shop"));
}
