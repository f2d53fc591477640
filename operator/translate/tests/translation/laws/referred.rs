//! Translation reads no Secret or ConfigMap but those that [`Referred`] finds.
#![expect(clippy::disallowed_methods, reason = "a test reads its cases from files")]

use std::collections::BTreeSet;
use std::path::Path;

use postern_config::ObjectKey;
use postern_translate::kinds::{AnyObject, Kind, ObjectRef, ObjectSet};
use postern_translate::snapshot::{Infrastructure, Snapshot};
use postern_translate::{Referred, translate};
use postern_translate_support::graphs::graph;
use proptest::prelude::*;
use serde_json::{Value, json};

use super::snapshot;

/// Returns the Secrets and ConfigMaps of a set that nothing refers to.
fn unreferred(referred: &Referred, objects: &ObjectSet) -> BTreeSet<ObjectRef> {
    let names = objects.names().into_iter();
    names.filter(|it| it.0.is_content() && referred.referrers(it).next().is_none()).collect()
}

fn without_unreferred(snapshot: &Snapshot) -> Snapshot {
    let (mut referred, mut fewer) = (Referred::default(), snapshot.clone());
    referred.refresh(&snapshot.objects);
    unreferred(&referred, &snapshot.objects).iter().for_each(|(kind, key)| fewer.objects.remove(*kind, key));
    fewer
}

#[test]
fn golden_inputs_translate_the_same_without_what_nothing_refers_to() {
    let (mut kept, mut dropped) = (0, 0);
    for entry in Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/golden").read_dir().expect("a folder") {
        let path = entry.expect("a file").path();
        if !path.to_string_lossy().ends_with(".in.yaml") {
            continue;
        }
        let mut whole = Snapshot::default();
        (whole.settings.infrastructure, whole.settings.hosts.ingresses) =
            (Some(Infrastructure::default()), true);
        let text = std::fs::read_to_string(&path).expect("a file");
        for mut document in serde_saphyr::from_multiple::<Value>(&text).expect("YAML") {
            let Some(kind) = document["kind"].as_str().and_then(Kind::find) else { continue };
            postern_translate_support::pairs::fill(&mut document);
            if let Ok(object) = AnyObject::parse(kind, &document) {
                whole.objects.insert(object);
            }
        }
        let fewer = without_unreferred(&whole);
        assert_eq!(translate(&fewer), translate(&whole), "{}", path.display());
        kept += fewer.objects.secrets.len();
        dropped += whole.objects.secrets.len() - fewer.objects.secrets.len();
    }
    assert!(kept > 10 && dropped > 0, "{kept} and {dropped}");
}

#[test]
fn external_backend_that_turns_to_tls_adds_a_guard() {
    let with_mode = |mode: &str| {
        let kind = Kind::XBackend;
        let document = json!({
            "metadata": { "namespace": "shop", "name": "bank" },
            "spec": {
                "type": "ExternalHostname", "externalHostname": { "hostname": "bank.test" },
                "port": { "number": 443 }, "tls": { "mode": mode },
            },
        });
        let Ok(object) = AnyObject::parse(kind, &document) else { panic!("it is no XBackend") };
        let mut objects = ObjectSet::default();
        objects.insert(object);
        objects
    };
    let name = (Kind::XBackend, ObjectKey::new("shop", "bank"));
    let (cleartext, tls) = (with_mode("None"), with_mode("ServerOnly"));
    assert!(Referred::adds_guard(&cleartext, &tls, &name));
    assert!(!Referred::adds_guard(&tls, &tls, &name));
    assert!(!Referred::adds_guard(&tls, &cleartext, &name));
    assert!(!Referred::adds_guard(&ObjectSet::default(), &tls, &name));
}

#[test]
fn listener_that_begins_to_check_clients_or_revocation_lists_adds_a_guard() {
    let (lists, secret) = ("postern.dev/client-crl", "postern.dev/client-ca-secret");
    let changes =
        [[json!({ lists: "false" }), json!({ lists: "true" })], [json!({}), json!({ secret: "partners" })]];
    for (kind, options) in
        [Kind::Gateway, Kind::ListenerSet].into_iter().flat_map(|kind| changes.clone().map(|it| (kind, it)))
    {
        let [unchecked, checked] = options.map(|options| {
            let tls = json!({ "options": options });
            let mut spec =
                json!({ "listeners": [{ "name": "a", "port": 443, "protocol": "HTTPS", "tls": tls }] });
            match kind {
                Kind::Gateway => spec["gatewayClassName"] = json!("postern"),
                _ => spec["parentRef"] = json!({ "name": "web" }),
            }
            let document = json!({ "metadata": { "name": "web", "namespace": "shop" }, "spec": spec });
            let Ok(object) = AnyObject::parse(kind, &document) else { panic!("it is no {kind}") };
            let mut objects = ObjectSet::default();
            objects.insert(object);
            objects
        });
        let adds =
            |before, after| Referred::adds_guard(before, after, &(kind, ObjectKey::new("shop", "web")));
        assert!(
            adds(&unchecked, &checked) && !adds(&checked, &checked) && !adds(&checked, &unchecked),
            "{kind}"
        );
    }
}

proptest! {
    #![proptest_config(postern_translate_support::cases(64))]

    #[test]
    fn objects_that_nothing_refers_to_change_nothing(objects in graph()) {
        let mut whole = snapshot(&objects);
        whole.settings.hosts.ingresses = true;
        prop_assert_eq!(translate(&without_unreferred(&whole)), translate(&whole));
    }

    #[test]
    fn references_do_not_depend_on_earlier_objects(one in graph(), other in graph()) {
        let (mut earlier, objects) = (snapshot(&one).objects, snapshot(&other).objects);
        let (mut followed, mut fresh) = (Referred::default(), Referred::default());
        followed.refresh(&earlier);
        // Nothing but the grants changes in the last step.
        earlier = ObjectSet { reference_grants: earlier.reference_grants, ..objects.clone() };
        followed.refresh(&earlier);
        followed.refresh(&objects);
        fresh.refresh(&objects);
        prop_assert_eq!(unreferred(&followed, &objects), unreferred(&fresh, &objects));
    }
}
