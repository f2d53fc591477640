//! Routes in the versions that older bundles of the Gateway API serve, each with its own schema.

use postern_translate::translate;
use postern_translate_support::given;

use super::{errors, loaded};

const RULE: &str = "{backendRefs: [{name: db, port: 5432}]}";

fn route(kind: &str, version: &str, spec: &str) -> String {
    format!(
        "apiVersion: gateway.networking.k8s.io/{version}\nkind: {kind}\nmetadata: {{name: db}}\nspec: {{{spec}}}\n"
    )
}

#[test]
fn older_versions_of_routes_load() {
    for (kind, version, hostnames) in [
        ("TCPRoute", "v1alpha2", ""),
        ("UDPRoute", "v1alpha2", ""),
        ("TLSRoute", "v1alpha2", "hostnames: [db.example], "),
        ("TLSRoute", "v1alpha3", "hostnames: [db.example], "),
    ] {
        let loaded = loaded(&route(kind, version, &format!("{hostnames}rules: [{RULE}]")));
        assert_eq!(loaded.errors, [], "{kind} {version}");
        assert_eq!(Vec::from_iter(loaded.objects.routes().map(|it| it.kind.as_str())), [kind]);
    }
}

#[test]
fn only_v1alpha2_admits_several_rules_and_no_hostnames() {
    let (one, two) = (format!("rules: [{RULE}]"), format!("rules: [{RULE}, {RULE}]"));
    for (kind, spec, field) in [
        ("TCPRoute", &two, "spec.rules"),
        ("UDPRoute", &two, "spec.rules"),
        ("TLSRoute", &one, "spec.hostnames"),
    ] {
        assert_eq!(errors(&route(kind, "v1alpha2", spec)), [""; 0], "{kind}");
        assert!(errors(&route(kind, "v1", spec)).concat().contains(field), "{kind}");
    }
    assert!(errors(&route("TLSRoute", "v1alpha3", &one)).concat().contains("spec.hostnames"));
}

/// Clusters show such a route with all of its rules in `v1`, too.
#[test]
fn backends_of_all_rules_are_served() {
    let translation = translate(&given::snapshot(include_str!("../../golden/routes-of-v1alpha2.in.yaml")));
    let config = &translation.plans.values().next().expect("the Gateway").config;
    let backends = Vec::from_iter(config.backends.keys().map(ToString::to_string));
    assert_eq!(backends, ["shop/db:5432", "shop/db:5433"]);
}
