//! Each Gateway gets exactly the Ingresses that its controller selects.

use serde_json::{Value, json};

use super::{Installation, Release, assert_has, ingress};

fn with_class(name: &str, field: Option<&str>, annotation: Option<&str>) -> Value {
    let mut ingress =
        ingress(name, annotation.map(|value| ("kubernetes.io/ingress.class", value)).as_slice());
    ingress["spec"]["ingressClassName"] = json!(field);
    ingress
}

#[test]
fn field_needs_an_ingress_class_and_annotation_needs_the_argument() {
    let ingresses = [
        with_class("field", Some("external"), None),
        with_class("annotation", None, Some("nginx")),
        with_class("dormant", Some("nginx"), None),
        with_class("misannotated", None, Some("external")),
        with_class("both", Some("other"), Some("nginx")),
        with_class("neither", None, None),
    ];
    let installation = Installation::new([Release::new("external")], &ingresses);
    let hosts = ["field", "annotation", "dormant", "misannotated", "both", "neither"];
    assert_eq!(
        hosts.map(|host| installation.serves("external", host)),
        [true, true, false, false, false, false]
    );
    assert_eq!(
        installation.result()["ingresses"]["summary"]["skipped"],
        json!({ "": 1, "external": 1, "nginx": 1, "other": 1 })
    );
}

#[test]
fn controller_without_an_ingress_class_gets_only_annotated_ingresses() {
    let mut release = Release::new("old");
    release.class["spec"]["controller"] = json!("example.com/other");
    let ingresses =
        [with_class("annotation", None, Some("nginx")), with_class("dormant", Some("nginx"), None)];
    let installation = Installation::new([release], &ingresses);
    assert_eq!(["annotation", "dormant"].map(|host| installation.serves("nginx", host)), [true, false]);
}

#[test]
fn controller_before_version_1_selects_by_name_and_has_the_ingresses_without_a_class() {
    let mut release = Release::new("old");
    release.container()["image"] = json!("registry.test/controller:v0.49.3");
    release.container()["args"] = json!(["/nginx-ingress-controller"]);
    let ingresses = [
        with_class("named", Some("nginx"), None),
        with_class("none", None, None),
        with_class("other", Some("old"), None),
    ];
    let installation = Installation::new([release], &ingresses);
    assert_eq!(
        ["named", "none", "other"].map(|host| installation.serves("nginx", host)),
        [true, true, false]
    );
}

#[test]
fn files_without_any_ingress_class_get_a_verdict_about_the_assumed_one() {
    let release = Release { class: Value::Null, ..Release::new("nginx") };
    let installation = Installation::new([release], &[with_class("a", Some("nginx"), None)]);
    assert!(installation.serves("nginx", "a"));
    assert_has(&installation.run("").err, &["class nginx: changed: the input has no IngressClass"]);
}

#[test]
fn two_controllers_overlap_only_where_an_ingress_is_in_both() {
    let both = || ["internal", "external"].map(Release::new);
    let mut ingresses =
        vec![with_class("in", Some("internal"), None), with_class("out", Some("external"), None)];
    let installation = Installation::new(both(), &ingresses);
    assert_eq!(installation.run("").code, Some(0));
    for (gateway, expected) in [("internal", [true, false]), ("external", [false, true])] {
        assert_eq!(["in", "out"].map(|host| installation.serves(gateway, host)), expected);
    }
    ingresses.push(with_class("shared", None, Some("nginx")));
    let installation = Installation::new(both(), &ingresses);
    assert_has(
        &installation.run("").err,
        &["shop/shared: class nginx: not supported: edge/external serves it today"],
    );
    assert_eq!(["internal", "external"].map(|gateway| installation.serves(gateway, "shared")), [true, false]);
}

#[test]
fn class_of_two_controllers_stays_with_its_release() {
    let releases = ["external", "internal"].map(|name| {
        let mut release = Release::new(name);
        release.argument("--controller-class=k8s.io/ingress-nginx");
        release.class["spec"]["controller"] = json!("k8s.io/ingress-nginx");
        release
    });
    let installation = Installation::new(releases, &[with_class("in", Some("internal"), None)]);
    assert_eq!(["internal", "external"].map(|gateway| installation.serves(gateway, "in")), [true, false]);
    assert_has(
        &installation.run("").err,
        &["shop/in: class internal: not supported: edge/external serves it today"],
    );
}

#[test]
fn controller_that_is_not_named_is_a_finding() {
    let result = Installation::new([Release::new("external")], &Release::new("internal").objects()).run("");
    assert_eq!(result.code, Some(1));
    assert_has(&result.err, &["edge/internal: controller: changed: it is not named"]);
}

#[test]
fn entry_that_older_values_leave_behind_stops_no_other_class() {
    let mut installation =
        Installation::new([Release::new("public")], &[with_class("a", Some("public"), None)]);
    installation.earlier = "--ingress-class=nginx,config-map=edge/public,gateway=edge/public,publish-service=edge/public,\
                            risk-level=High,ssl-passthrough=false,without-class=false";
    assert!(installation.serves("public", "a"));
}
