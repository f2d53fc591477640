//! AccessPolicies: what their changes send, and what their statuses wait for. The golden pair `accesspolicy-attachment` has the levels.

use postern_config::{ResourceKey, RouteKind, RouteName, RuleAction};
use postern_translate::kinds::Kind;
use postern_translate::snapshot::{Observed, ObservedGateway};
use postern_translate::{Translator, translate};
use postern_translate_support::access_policies::required;
use serde_json::{Value, json};

use super::changes::sent;
use super::{add, assert_says, config, key, line, policy, route, shop};

fn allowing(network: &str, targets: &[&str]) -> Value {
    let mut policy = policy("p", targets, json!({ "addresses": { "allow": [network] } }));
    policy["kind"] = "AccessPolicy".into();
    policy
}

#[test]
fn edit_of_an_access_policy_sends_only_the_policy() {
    let (mut snapshot, mut translator) = (shop(), Translator::default());
    add(&mut snapshot, route("other"));
    let open = translator.translate(&snapshot);
    let targets = ["Gateway/web", "HTTPRoute/app"];
    add(&mut snapshot, allowing("192.0.2.0/24", &targets));
    let before = translator.translate(&snapshot);
    let mut attached = sent(&open, &before);
    attached.sort();
    assert_eq!(attached, ["access-policy/shop/p", "listener/http", "route/HTTPRoute/shop/app"]);
    add(&mut snapshot, allowing("198.51.100.0/24", &targets));
    let after = translator.translate(&snapshot);
    assert_eq!(sent(&before, &after), ["access-policy/shop/p"]);
    assert!(config(&before, "web").routes.is_identical(&config(&after, "web").routes));
    snapshot.objects.remove(Kind::AccessPolicy, &key("p"));
    assert_eq!(translator.translate(&snapshot), open);
}

#[test]
fn rule_fails_once_the_access_policy_that_it_requires_is_deleted() {
    let (mut snapshot, mut translator) = (shop(), Translator::default());
    let mut app = route("app");
    app["spec"]["rules"] = json!([{ "filters": [required("p")] }]);
    add(&mut snapshot, app);
    add(&mut snapshot, allowing("192.0.2.0/24", &["Gateway/web"]));
    let name = RouteName { key: key("app"), kind: RouteKind::Http };
    let before = translator.translate(&snapshot);
    let rule = &config(&before, "web").routes[&name].rules[0];
    assert_eq!(rule.guards.required, ["shop/p"]);
    assert!(matches!(&rule.action, RuleAction::Forward { filters, .. } if filters.is_empty()));
    snapshot.objects.remove(Kind::AccessPolicy, &key("p"));
    let after = translator.translate(&snapshot);
    assert!(matches!(config(&after, "web").routes[&name].rules[0].action, RuleAction::Fail(_)));
    let said = line(&after.statuses.routes[&name].parents[0].conditions, "ResolvedRefs");
    assert!(said.starts_with("False/") && said.contains("AccessPolicy `shop/p` does not exist"), "{said}");
}

#[test]
fn access_policy_is_reconciling_while_data_planes_refuse_what_carries_it() {
    let mut snapshot = shop();
    add(&mut snapshot, allowing("192.0.2.0/24", &["Gateway/web", "HTTPRoute/app"]));
    let route = |name| ResourceKey::Route(RouteName { key: key(name), kind: RouteKind::Http });
    for (refused, wanted) in [
        (ResourceKey::AccessPolicy("shop/p".into()), "False/Reconciling"),
        (ResourceKey::Listener("http".into()), "False/Reconciling"),
        (route("app"), "False/Reconciling"),
        (route("other"), "True/Programmed"),
    ] {
        let observed = ObservedGateway {
            acknowledged_policies: Some([((Kind::AccessPolicy, key("p")), 1)].into()),
            refused: [(refused, "it is new".to_owned())].into_iter().collect(),
            ..ObservedGateway::default()
        };
        snapshot.observed = Observed::Known([(key("web"), observed)].into());
        assert_says(&translate(&snapshot), "p", "Programmed", wanted, &[]);
    }
}
