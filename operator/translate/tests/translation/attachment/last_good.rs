//! The last content of a ConfigMap key stays in use for as long as something refers to it.

use postern_config::ErrorAction;
use postern_translate::kinds::Kind;
use postern_translate::snapshot::Snapshot;
use postern_translate::{LastGood, MAX_BODY, Translation, translate};
use serde_json::{Value, json};

use super::{add, assert_says, config, key, policy, shop};

fn pages(name: &str, data: Value) -> Value {
    json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": name, "namespace": "shop" }, "data": data })
}

fn referrer(name: &str, map: &str) -> Value {
    let body = json!({ "contentType": "text/html", "configMapRef": { "name": map, "key": "sorry" } });
    policy(name, &["Gateway/web"], json!({ "errorResponses": [{ "statuses": [503], "bodies": [body] }] }))
}

fn follow(last_good: &mut LastGood, snapshot: &mut Snapshot) -> Translation {
    snapshot.last_good = last_good.follow(&snapshot.objects);
    translate(snapshot)
}

fn page(translation: &Translation) -> Option<&str> {
    match &config(translation, "web").traffic_policies["shop/p"].error_responses.as_ref()?[0].action {
        ErrorAction::Bodies(bodies) => Some(&bodies[0].text),
        other => panic!("{other:?} is no page"),
    }
}

#[test]
fn page_outlives_its_key_and_its_config_map_but_not_its_last_reference() {
    let (mut snapshot, mut last_good) = (shop(), LastGood::default());
    add(&mut snapshot, referrer("p", "pages"));
    assert_eq!(page(&follow(&mut last_good, &mut snapshot)), None);
    for text in ["one", "two"] {
        add(&mut snapshot, pages("pages", json!({ "sorry": text, "other": "unused" })));
        let translation = follow(&mut last_good, &mut snapshot);
        assert_eq!((page(&translation), snapshot.last_good.len()), (Some(text), 1));
        assert_says(&translation, "p", "ResolvedRefs", "True/ResolvedRefs", &[]);
    }
    let too_long = json!({ "sorry": "x".repeat(MAX_BODY + 1) });
    for (data, why) in
        [(Some(json!({})), "has no key"), (Some(too_long), "more than 64 KiB"), (None, "does not exist")]
    {
        snapshot.objects.remove(Kind::ConfigMap, &key("pages"));
        data.into_iter().for_each(|data| add(&mut snapshot, pages("pages", data)));
        let translation = follow(&mut last_good, &mut snapshot);
        assert_eq!(page(&translation), Some("two"));
        assert_says(
            &translation,
            "p",
            "ResolvedRefs",
            "False/ReferenceUnresolved",
            &[why, "last content stays in use"],
        );
    }
    assert_eq!(page(&follow(&mut LastGood::default(), &mut snapshot.clone())), None, "a restart forgets it");

    snapshot.objects.remove(Kind::TrafficPolicy, &key("p"));
    follow(&mut last_good, &mut snapshot);
    assert!(snapshot.last_good.is_empty());
}

#[test]
fn what_is_remembered_of_a_namespace_is_bounded() {
    let (mut snapshot, mut last_good) = (shop(), LastGood::default());
    for name in (0..140).map(|number| format!("p{number}")) {
        add(&mut snapshot, referrer(&name, &name));
        add(&mut snapshot, pages(&name, json!({ "sorry": "x".repeat(MAX_BODY) })));
    }
    assert_eq!(last_good.follow(&snapshot.objects).len(), 140);
    snapshot.objects.clear(Kind::ConfigMap);
    assert_eq!(last_good.follow(&snapshot.objects).len(), 128);
}
