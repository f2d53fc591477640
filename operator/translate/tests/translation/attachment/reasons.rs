//! The reasons in the statuses of policies. The first tests are named after those of Tyk Operator's definitions that they stand for.

use postern_config::ResourceKey;
use postern_translate::kinds::Kind;
use postern_translate::snapshot::{Absence, Observed, ObservedGateway};
use postern_translate::{Translation, translate};
use serde_json::{Value, json};

use super::{add, assert_says, config, gateway, key, policy, said, shop};

fn limit(max: &str) -> Value {
    json!({ "requestBody": { "max": max } })
}

fn with(policies: impl IntoIterator<Item = Value>) -> Translation {
    let mut snapshot = shop();
    policies.into_iter().for_each(|policy| add(&mut snapshot, policy));
    translate(&snapshot)
}

#[test]
fn attached_is_accepted() {
    let translation = with([policy("p", &["HTTPRoute/app"], limit("1Ki"))]);
    assert_says(&translation, "p", "Accepted", "True/Accepted", &[]);
    assert_eq!(config(&translation, "web").traffic_policies["shop/p"].request_body, Some(1024));
}

#[test]
fn not_attached_is_target_not_found() {
    let translation = with([policy("p", &["HTTPRoute/gone"], limit("1Ki"))]);
    assert_says(
        &translation,
        "p",
        "Accepted",
        "False/TargetNotFound",
        &["HTTPRoute `shop/gone` does not exist"],
    );
    assert!(config(&translation, "web").traffic_policies.is_empty());
}

#[test]
fn base_document_unresolved_is_reference_unresolved() {
    let body = json!({ "contentType": "text/html", "configMapRef": { "name": "pages", "key": "sorry" } });
    let spec = json!({ "errorResponses": [{ "statuses": [503], "bodies": [body] }] });
    let translation = with([policy("p", &["HTTPRoute/app"], spec)]);
    assert_says(
        &translation,
        "p",
        "ResolvedRefs",
        "False/ReferenceUnresolved",
        &["`shop/pages` does not exist"],
    );
}

#[test]
fn document_invalid_is_invalid() {
    let translation = with([policy("p", &["HTTPRoute/app"], limit("10m"))]);
    assert_says(
        &translation,
        "p",
        "Accepted",
        "False/Invalid",
        &["`requestBody.max` is `10m`", "10Mi", "413"],
    );
    assert_eq!(config(&translation, "web").traffic_policies["shop/p"].request_body, Some(1));
}

#[test]
fn attachment_conflict_is_conflicted() {
    let translation = with(["a", "b"].map(|name| policy(name, &["Gateway/web"], limit("1Ki"))));
    assert_says(&translation, "a", "Accepted", "True/Accepted", &[]);
    assert_says(&translation, "b", "Accepted", "False/Conflicted", &["`shop/a`", "`requestBody`"]);
}

#[test]
fn unsupported_target_is_invalid() {
    let translation = with([policy("p", &["TCPRoute/app"], limit("1Ki"))]);
    assert_says(&translation, "p", "Accepted", "False/Invalid", &["TCPRoute", "only Gateways"]);
}

/// The operator does not start without the kinds of the standard channel. ListenerSets are the target that a cluster can lack.
#[test]
fn gateway_api_unavailable_is_target_not_found() {
    let mut snapshot = shop();
    snapshot.absent_kinds.insert(Kind::ListenerSet, Absence::NotInstalled);
    add(&mut snapshot, policy("p", &["ListenerSet/extra"], limit("1Ki")));
    assert_says(
        &translate(&snapshot),
        "p",
        "Accepted",
        "False/TargetNotFound",
        &["ListenerSet `shop/extra`"],
    );
}

#[test]
fn policy_is_reconciling_until_data_planes_have_its_generation_and_accept_it() {
    let mut snapshot = shop();
    let mut edited = policy("p", &["Gateway/web"], limit("1Ki"));
    edited["metadata"]["generation"] = 2.into();
    add(&mut snapshot, edited);
    let mut observe = |generation: i64, refused: Option<&str>| {
        let observed = ObservedGateway {
            acknowledged_policies: Some([((Kind::TrafficPolicy, key("p")), generation)].into()),
            refused: refused
                .map(|why| (ResourceKey::TrafficPolicy("shop/p".into()), why.into()))
                .into_iter()
                .collect(),
            ..ObservedGateway::default()
        };
        snapshot.observed = Observed::Known([(key("web"), observed)].into());
        translate(&snapshot)
    };
    assert_says(&observe(1, None), "p", "Programmed", "False/Reconciling", &["Waiting"]);
    assert_says(
        &observe(2, Some("it is new")),
        "p",
        "Programmed",
        "False/Reconciling",
        &["release: it is new"],
    );
    assert_says(&observe(2, None), "p", "Programmed", "True/Programmed", &[]);
}

#[test]
fn sixteenth_entry_is_the_class_and_stands_for_all_further_gateways() {
    let mut snapshot = shop();
    let mut spec = limit("1Ki");
    spec["targetSelectors"] = json!([{ "kind": "Gateway" }]);
    add(&mut snapshot, policy("p", &[], spec));
    let kinds = |translation: &Translation| {
        let status = &translation.statuses.descendants[&(Kind::TrafficPolicy, key("p"))];
        Vec::from_iter(status.ancestors.iter().map(|it| it.ancestor_ref.kind.clone()))
    };
    (1..16).for_each(|number| add(&mut snapshot, gateway(&format!("g{number:02}"))));
    assert_eq!(kinds(&translate(&snapshot)), ["Gateway"; 16]);

    (16..40).for_each(|number| add(&mut snapshot, gateway(&format!("g{number:02}"))));
    let translation = translate(&snapshot);
    assert_eq!(kinds(&translation), [&["Gateway"; 15][..], &["GatewayClass"][..]].concat());
    assert_says(&translation, "p", "Programmed", "True/Programmed", &["25 further Gateways"]);
    assert_eq!(translation.plans.values().filter(|plan| plan.config.traffic_policies.len() == 1).count(), 40);

    let lagging = ObservedGateway { acknowledged_policies: Some([].into()), ..ObservedGateway::default() };
    snapshot.observed = Observed::Known([(key("g30"), lagging)].into());
    assert_says(&translate(&snapshot), "p", "Programmed", "False/Reconciling", &["such as `shop/g30`"]);
}

#[test]
fn bodies_are_bounded_for_each_policy_and_take_no_room_from_others() {
    let pages = |count: usize, size: usize| {
        let rule = json!({ "statuses": [503], "bodies": [{ "contentType": "text/html", "text": "x".repeat(size) }] });
        json!({ "errorResponses": vec![rule; count] })
    };
    let tenants = (0..8).map(|number| policy(&format!("a{number}"), &["HTTPRoute/app"], pages(8, 64 * 1024)));
    let translation = with(tenants.chain([
        policy("long", &["HTTPRoute/app"], pages(1, 64 * 1024 + 1)),
        policy("many", &["HTTPRoute/app"], pages(9, 64 * 1024)),
        policy("owner", &["Gateway/web"], pages(1, 64 * 1024)),
    ]));
    assert_says(&translation, "long", "Accepted", "False/Invalid", &["longer than 64 KiB"]);
    assert_says(&translation, "many", "Accepted", "False/Invalid", &["more than 512 KiB"]);
    for name in ["a0", "owner"] {
        assert!(said(&translation, name, "Accepted").starts_with("True"));
        assert!(
            config(&translation, "web").traffic_policies[&format!("shop/{name}")].error_responses.is_some()
        );
    }
}
