//! The RBAC rules of the chart follow from the table of kinds: what the operator watches, and whose status it writes.
#![expect(clippy::disallowed_methods, reason = "a test reads the chart from its folder")]

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::path::Path;

use postern_convert::foreign::kinds::WATCHED;
use postern_translate::api::{OWN_GROUP, crds};
use postern_translate::kinds::Kind;

/// `UPDATE=1` writes the chart's file anew.
#[test]
fn rbac_reader_role_has_every_kind_that_is_watched() {
    // Objects of these kinds are read one by one, too: before their status is written again after a conflict, and before a workload
    // takes a name that may be somebody else's.
    let is_got = |kind: Kind| kind.has_status() || [Kind::ConfigMap, Kind::Service].contains(&kind);
    let verbs = |kind: Kind| if is_got(kind) { "get, list, watch" } else { "list, watch" };
    for (file, is_of_ingresses) in [("kinds.yaml", false), ("ingress-kinds.yaml", true)] {
        let watched = Kind::all().filter(|kind| kind.is_of_ingresses() == is_of_ingresses);
        // Secrets have roles of their own, by `rbac.secrets`.
        let watched = watched.filter(|kind| *kind != Kind::Secret);
        let foreign = WATCHED
            .iter()
            .filter(|_| !is_of_ingresses)
            .map(|it| (it.group(), "list, watch", it.plural().into()));
        compare(file, &rules(watched.map(|kind| (kind.group(), verbs(kind), kind.plural())).chain(foreign)));
    }
}

/// `UPDATE=1` writes the chart's file anew.
#[test]
fn rbac_status_role_has_every_kind_with_a_status() {
    for (file, is_of_ingresses) in [("statuses.yaml", false), ("ingress-statuses.yaml", true)] {
        let written =
            Kind::all().filter(|kind| kind.has_status() && kind.is_of_ingresses() == is_of_ingresses);
        let statuses = written.map(|kind| (kind.group(), "patch", format!("{}/status", kind.plural())));
        compare(file, &rules(statuses));
    }
}

/// `UPDATE=1` writes the chart's file anew.
#[test]
fn rbac_reader_role_has_the_crd_of_every_kind_that_has_one() {
    let kinds = Kind::all().filter(|kind| kind.has_crd());
    let mut names: BTreeSet<String> =
        kinds.map(|kind| format!("{}.{}", kind.plural(), kind.group())).collect();
    names.extend(WATCHED.iter().map(|foreign| foreign.crd.into()));
    let names = Vec::from_iter(names).join(", ");
    compare(
        "crds.yaml",
        &format!(
            "- apiGroups: [apiextensions.k8s.io]\n  resources: [customresourcedefinitions]\n  resourceNames: [{names}]\n  verbs: [get]\n"
        ),
    );
}

fn compare(file: &str, rules: &str) {
    let path = Path::new("../../charts/postern/files").join(file);
    if std::env::var_os("UPDATE").is_some() {
        std::fs::write(&path, rules).expect("the chart's file can be written");
    }
    let found = std::fs::read_to_string(&path).unwrap_or_default();
    let path = path.display();
    assert_eq!(found, rules, "{path} is not what the table of kinds says: run with UPDATE=1");
}

/// A rule for each group and its verbs.
fn rules(resources: impl Iterator<Item = (&'static str, &'static str, String)>) -> String {
    let mut groups: BTreeMap<(&str, &str), BTreeSet<String>> = BTreeMap::new();
    for (group, verbs, resource) in resources {
        groups.entry((group, verbs)).or_default().insert(resource);
    }
    let mut text = String::new();
    for ((group, verbs), resources) in groups {
        let group = if group.is_empty() { r#""""# } else { group };
        let resources = Vec::from_iter(resources).join(", ");
        writeln!(text, "- apiGroups: [{group}]\n  resources: [{resources}]\n  verbs: [{verbs}]")
            .expect("a string takes all");
    }
    text
}

#[test]
fn plurals_of_our_own_kinds_are_those_of_their_crds() {
    let crds = crds();
    for kind in Kind::all().filter(|kind| kind.group() == OWN_GROUP) {
        let crd = crds.iter().find(|crd| crd["spec"]["names"]["kind"] == kind);
        let spec = &crd.unwrap_or_else(|| panic!("{} has no CRD", kind))["spec"];
        assert_eq!(spec["names"]["plural"], kind.plural());
        assert_eq!(spec["versions"][0]["subresources"]["status"].is_object(), kind.has_status(), "{}", kind);
    }
}
