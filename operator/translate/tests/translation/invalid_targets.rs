//! A reference to an object that was left out as invalid says so, and says where the error is.

use postern_api::manifest::{self, Source};
use postern_translate::snapshot::{Claim, Snapshot};
use postern_translate::{Translator, translate};
use postern_translate_support::render;

/// Valid objects that refer to an object `it` of every kind.
const REFERRERS: &str = include_str!("invalid_targets.yaml");

/// The apiVersion and kind of each target, and the start of each message about it.
const TARGETS: &[(&str, &str, &[&str])] = &[
    (
        "postern.dev/v1alpha1",
        "PosternParameters",
        &[
            "is not accepted: PosternParameters `default/it`",
            "InvalidParameters: PosternParameters `default/it`",
        ],
    ),
    ("v1", "Secret", &["Secret `default/it`", "Requests are not traced: Secret `default/it`"]),
    ("v1", "ConfigMap", &["ConfigMap `default/it`"]),
    ("v1", "Service", &["Rule 0: Service `default/it`", "the target Service `default/it`"]),
    ("certificates.k8s.io/v1beta1", "ClusterTrustBundle", &["ClusterTrustBundle `it`"]),
    ("multicluster.x-k8s.io/v1beta1", "ServiceImport", &["ServiceImport `default/it`"]),
    ("gateway.networking.x-k8s.io/v1alpha1", "XBackend", &["XBackend `default/it`"]),
    ("gateway.networking.k8s.io/v1", "GatewayClass", &["GatewayClass `it`"]),
    (
        "gateway.networking.k8s.io/v1",
        "Gateway",
        &["Gateway `default/it` in a parentRef", "Gateway `default/it` in its parentRef"],
    ),
    ("gateway.networking.k8s.io/v1", "ListenerSet", &["ListenerSet `default/it` in a parentRef"]),
];

/// Loads the referrers, and a file `target.yaml` with this text.
fn snapshot(target: &str) -> Snapshot {
    let source = |name: &str, text: &str| Source { name: name.into(), text: text.into() };
    let loaded = manifest::load(&[source("referrers.yaml", REFERRERS), source("target.yaml", target)]);
    assert!(loaded.errors.iter().all(|error| error.source == "target.yaml"), "{:#?}", loaded.errors);
    let mut snapshot = Snapshot { objects: loaded.objects, ..Snapshot::default() };
    snapshot.settings.claim = Claim::OurClasses;
    snapshot
}

/// Returns an object `it` that has an error.
fn invalid(api_version: &str, kind: &str) -> String {
    format!("apiVersion: {api_version}\nkind: {kind}\nmetadata:\n  name: it\n  labels: 7\nspec: {{}}\n")
}

/// Returns statuses and notes, with single spaces between all words.
fn messages(snapshot: &Snapshot) -> String {
    render::yaml(&translate(snapshot)).split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn reference_to_an_invalid_object_says_that_it_is_invalid() {
    let without = messages(&snapshot(""));
    for (api_version, kind, subjects) in TARGETS {
        let with = messages(&snapshot(&invalid(api_version, kind)));
        for subject in *subjects {
            let missing = format!("{subject} does not exist");
            assert!(without.contains(&missing), "no `{missing}` in {without}");
            assert!(!with.contains(&missing), "`{missing}` in {with}");
            assert!(with.contains(&format!("{subject} is invalid")), "{subject} is not invalid in {with}");
        }
        assert_eq!(
            with.matches("is invalid").count(),
            with.matches("the error at target.yaml:").count(),
            "{with}"
        );
    }
}

#[test]
fn object_of_an_unsupported_version_is_invalid() {
    let with =
        messages(&snapshot("\napiVersion: postern.dev/v7\nkind: PosternParameters\nmetadata: {name: it}"));
    assert!(with.contains("`default/it` is invalid: correct the error at target.yaml:2"), "{with}");
}

#[test]
fn invalid_object_changes_no_message_about_another_namespace_or_name() {
    for metadata in ["name: it\n  namespace: other", "name: other"] {
        let other = invalid("v1", "Service").replace("name: it", metadata);
        assert_eq!(messages(&snapshot(&other)), messages(&snapshot("")));
    }
}

#[test]
fn messages_follow_when_an_invalid_object_comes_moves_and_goes() {
    let mut translator = Translator::default();
    for (api_version, kind, _) in TARGETS {
        let text = invalid(api_version, kind);
        for target in ["", &text, &format!("\n{text}"), ""] {
            let snapshot = snapshot(target);
            assert_eq!(
                render::yaml(&translator.translate(&snapshot)),
                render::yaml(&translate(&snapshot)),
                "{target}"
            );
        }
    }
}
