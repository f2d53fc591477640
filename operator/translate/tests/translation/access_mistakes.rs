//! Valid AccessPolicies whose mistakes, such as a renamed rule or a field that the API server has dropped, must not open anything.

use postern_api::manifest::{self, Source};
use postern_translate::snapshot::{Claim, Snapshot};
use postern_translate::translate;

const ROUTES: &str = r"
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web}
spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: shop}
spec:
  parentRefs: [{name: web}]
  rules: [{name: public}, {name: admin, matches: [{path: {value: /admin}}]}]
";

fn policy(name: &str, target: &str, checks: &str) -> String {
    format!(
        "---\napiVersion: postern.dev/v1alpha1\nkind: AccessPolicy\nmetadata: {{name: {name}}}\n\
         spec: {{targetRefs: [{{group: gateway.networking.k8s.io, {target}}}], {checks}}}\n"
    )
}

fn on_gateway(checks: &str) -> String {
    policy("login", "kind: Gateway, name: web", checks)
}

/// Returns the policies in force for each of the two rules. One that refuses everything ends with `!`.
fn in_force(objects: &str) -> Vec<String> {
    let loaded = manifest::load(&[Source { name: "all.yaml".into(), text: format!("{ROUTES}{objects}") }]);
    assert_eq!(loaded.errors.len(), 0, "{:?}", loaded.errors);
    let mut snapshot = Snapshot { objects: loaded.objects, ..Snapshot::default() };
    snapshot.settings.claim = Claim::OurAndMissingClasses;
    let translation = translate(&snapshot);
    let config = &translation.plans.values().next().expect("the Gateway").config;
    let listener = &config.listeners.values().next().expect("the listener").guards;
    let rules = config.routes.values().flat_map(|route| &route.rules).map(|rule| {
        let guards = config.guards(listener, &rule.guards).expect("no policy is missing");
        let names = guards.iter().filter(|it| it.replaced_by.is_none()).map(|it| {
            format!(
                "{}{}",
                it.name.trim_start_matches("default/"),
                if it.policy.fault.is_some() { "!" } else { "" }
            )
        });
        Vec::from_iter(names).join(" ")
    });
    rules.collect()
}

#[test]
fn policy_for_a_missing_rule_replaces_no_other_policy() {
    let login = on_gateway("replaceable: true, addresses: {allow: [10.0.0.0/8]}");
    let open =
        |rule: &str| policy("open", &format!("kind: HTTPRoute, name: shop, sectionName: {rule}"), "csrf: {}");
    assert_eq!(in_force(&(open("public") + &login)), ["open", "login"]);
    assert_eq!(in_force(&(open("renamed") + &login)), ["login open", "login open"]);
}

#[test]
fn check_that_has_lost_its_conditions_is_invalid() {
    for checks in ["addresses: {}", "authorization: {}", "authorization: {allow: [{}]}"] {
        assert_eq!(in_force(&on_gateway(checks)), ["login!", "login!"], "{checks}");
    }
}

#[test]
fn password_file_may_have_thousands_of_users() {
    let hash = format!("{{SHA}}{}=", "A".repeat(27));
    let file = String::from_iter((0..5000).map(|user| format!("user{user}:{hash}\\n")));
    let secret = format!(
        "---\napiVersion: v1\nkind: Secret\nmetadata: {{name: staff}}\nstringData: {{auth: \"{file}\"}}\n"
    );
    let login = on_gateway("authentication: {anyOf: [{basic: {secretRef: {name: staff}}}]}");
    assert_eq!(in_force(&(secret + &login)), ["login", "login"]);
}
