//! Ways around a policy that clients and tenants could find by accident.

use postern_dataplane_support::blocking::{Backend, Gateway, config, rule};
use serde_json::{Value, json};

use super::{KEY, WEB, api_key, closed, send, with};
use crate::auth::external_auth::{ALLOWED, service};

fn guarded(path: &str, levels: Value) -> Value {
    with(rule(path, WEB), "guards", json!({ "levels": levels }))
}

#[test]
fn escaped_delimiter_does_not_avoid_a_protected_rule() {
    let backend = Backend::echo();
    let rules = [guarded("/users:purge", json!([["shop/p"]])), rule("/users:list", WEB), rule("/", WEB)];
    let config = with(config(&rules, &[(WEB, backend.address())]), "accessPolicies", json!({ "shop/p": closed() }));
    let gateway = Gateway::with(|_| (), config);
    let paths = ["/users:purge", "/users%3Apurge", "/users%3apurge/x", "/users%3Alist", "/a%3Ab%20c"];
    assert_eq!(paths.map(|path| send(&gateway, &format!("GET {path}"), "").status), [403, 400, 400, 200, 200]);
}

#[test]
fn repeated_query_parameter_is_not_exempt() {
    let backend = Backend::echo();
    let exempt = json!([{ "query": [{ "name": "action", "type": "Exact", "value": "health" }] }]);
    let config = config(&[guarded("/", json!([["shop/p"]]))], &[(WEB, backend.address())]);
    let policies = json!({ "shop/p": with(closed(), "exempt", exempt) });
    let gateway = Gateway::with(|_| (), with(config, "accessPolicies", policies));
    let queries = ["action=health&a=1&a=2", "action=health&action=delete", "action=health&%61ction=delete"];
    assert_eq!(queries.map(|query| send(&gateway, &format!("GET /?{query}"), "").status), [200, 403, 403]);
}

#[test]
fn service_of_a_lower_policy_does_not_get_the_key_of_a_higher_one() {
    for audits in [false, true] {
        let (backend, auth) = (Backend::echo(), service(ALLOWED));
        let rules = [guarded("/", json!([["shop/keys"], ["shop/tenant"]]))];
        let config = config(&rules, &[(WEB, backend.address()), ("shop/auth:80", auth.address())]);
        let external = json!({ "forwardAuth": { "backend": "shop/auth:80", "path": "/" } });
        let policies = json!({ "shop/keys": api_key(), "shop/tenant": { "audits": audits, "external": external } });
        let gateway = Gateway::with(|_| (), with(config, "accessPolicies", policies));
        assert_eq!(send(&gateway, "GET /", &format!("{KEY}X-Other: 1\r\n")).status, 200);
        let asked = &auth.received()[0];
        assert_eq!((asked.header("x-api-key").len(), asked.header("x-other").len()), (0, 1));
    }
}
