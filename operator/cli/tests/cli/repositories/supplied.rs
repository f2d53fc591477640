//! The mistakes in classes that must not move an Ingress to another Gateway.

use postern_support::folder::Folder;

use super::{GATEWAY, ROUTE, SERVICE, expect};

pub(super) const CLASS: &str = "\
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: inner}
spec:
  controller: postern.dev/ingress-controller
  parameters: {apiGroup: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: shop, scope: Namespace}
";

pub(super) const INGRESS: &str = "\
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: blog}
spec:
  ingressClassName: inner
  rules: [{host: blog.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}]}}]
";

#[test]
fn the_gateway_of_an_ingress_class_is_not_supplied_if_the_class_may_have_meant_another() {
    let folder =
        Folder::with("repository-supplied-gateway", &[("class.yaml", CLASS), ("blog.yaml", INGRESS)]);
    let (renamed, invalid) = (GATEWAY.replace("web", "public"), GATEWAY.replace("80", "0"));
    // The Gateways of `--assume-gateways` have this class.
    let lookalike = GATEWAY.replace("other", "assumed");
    for (objects, flags, code, is_supplied) in [
        (&[SERVICE][..], "", 0, true),
        (&[SERVICE, ROUTE], " --assume-gateways", 0, true),
        (&[SERVICE, GATEWAY], " --ingress-gateway shop/web", 0, true),
        (&[SERVICE, GATEWAY], " --ingress-drop-in --ingress-class inner,gateway=shop/web", 0, true),
        (&[SERVICE, GATEWAY], "", 0, false),
        (&[SERVICE, GATEWAY, ROUTE], "", 0, false),
        (&[SERVICE, GATEWAY, ROUTE], " --ingress-drop-in", 0, false),
        (&[SERVICE, &renamed], "", 0, false),
        (&[SERVICE, &renamed, ROUTE], " --assume-gateways", 0, false),
        (&[SERVICE, &lookalike], "", 0, false),
        (&[SERVICE, &lookalike, ROUTE], " --assume-gateways", 0, false),
        (&[SERVICE, &invalid], "", 1, false),
    ] {
        folder.write("app.yaml", objects.join("---\n"));
        let seen = expect(&folder, &format!("table -f . --ingress{flags}"), code, &[]);
        assert_eq!(seen.contains("blog.test"), is_supplied, "{objects:?}: {seen}");
        assert_eq!(seen.contains("shop/web of IngressClass inner is not supplied"), !is_supplied, "{seen}");
    }
}

#[test]
fn a_damaged_class_gives_no_other_gateway_to_the_ingresses_that_use_its_own() {
    let folder = Folder::with("repository-damaged-class", &[("web.yaml", GATEWAY), ("app.yaml", SERVICE)]);
    let class = CLASS.replace("shop", "default");
    for (name, flags) in [
        ("inner", "--ingress"),
        ("nginx", "--ingress"),
        ("absent", "--ingress"),
        ("nginx", "--ingress-drop-in"),
        ("inner", "--ingress-drop-in --ingress-class inner"),
        ("absent", "--ingress-drop-in --ingress-class absent"),
    ] {
        let line = format!("table -f . {flags}");
        folder.write("blog.yaml", INGRESS.replace("inner", name));
        folder.write("class.yaml", &class);
        expect(&folder, &line, 0, &["blog.test"]);
        for (right, wrong) in [
            ("namespace: default, ", ""),
            ("name: web", "name: wbe"),
            ("kind: Gateway", "kind: Gatway"),
            ("apiGroup: gateway.", "apiGroup: "),
            ("ingress-controller", "ingres-controller"),
            ("ingress-controller", "gateway-controller"),
            ("  controller: postern.dev/ingress-controller\n", ""),
        ] {
            folder.write("class.yaml", class.replace(right, wrong));
            let seen = expect(&folder, &line, 0, &["IngressClass inner"]);
            assert!(!seen.contains("blog.test"), "{name}, {right}: {seen}");
        }
    }
}

#[test]
fn a_missing_class_is_supplied_with_a_hint_if_it_has_nearly_the_name_of_another() {
    let classes = [CLASS.replace("inner", "first").replace("web", "public"), CLASS.into()].join("---\n");
    let folder =
        Folder::with("repository-misspelled-class", &[("classes.yaml", &classes), ("app.yaml", SERVICE)]);
    for (name, has_hint) in [("inner", false), ("absent", false), ("innr", true), ("inenr", true)] {
        folder.write("blog.yaml", INGRESS.replace("inner", name));
        for flag in ["--ingress", "--ingress-drop-in"] {
            let seen = expect(&folder, &format!("table -f . {flag}"), 0, &["blog.test"]);
            assert_eq!(seen.contains("did you mean `inner`?"), has_hint, "{name}: {seen}");
        }
    }
}

#[test]
fn a_misspelled_way_to_choose_a_class_gets_a_hint() {
    let first = CLASS.replace("inner", "first").replace("web", "public");
    let folder = Folder::with("repository-chosen-class", &[("first.yaml", &first), ("app.yaml", SERVICE)]);
    let classless = INGRESS.replace("  ingressClassName: inner\n", "");
    for (of_class, of_ingress, part) in [
        ("", "", "shop/public"),
        ("ingressclass.kubernetes.io/is-default-class: 'false'", "", "shop/public"),
        ("ingressclass.kubernetes.io/is-default-class: 'true'", "", "shop/web"),
        ("ingressclass.kubernetes.io/is-default-class: treu", "", "without a class"),
        ("ingressclass.kubernets.io/is-default-class: 'true'", "", "without a class"),
        ("", "kubernetes.io/ingress.class: inner", "shop/web"),
        ("", "kubernetes.io/ingress.class: innr", "did you mean `inner`?"),
        ("", "kubernetes.io/ingress.clas: inner", "did you mean `kubernetes.io/ingress.class`?"),
    ] {
        let annotated = |object: &str, entry| {
            object.replace("metadata: {", &format!("metadata: {{annotations: {{{entry}}}, "))
        };
        folder.write("class.yaml", annotated(CLASS, of_class));
        folder.write("blog.yaml", annotated(&classless, of_ingress));
        folder.write("wiki.yaml", INGRESS.replace("blog", "wiki").replace("inner", "first"));
        expect(&folder, "status -f . --ingress", 0, &[part]);
    }
}

#[test]
fn an_unknown_field_of_a_class_is_an_error_that_prevents_the_start() {
    let ingress = INGRESS.replace("inner", "nginx");
    let folder = Folder::with("repository-class-fields", &[("blog.yaml", &ingress), ("app.yaml", SERVICE)]);
    for (right, wrong) in [
        ("spec:", "spc:"),
        ("controller:", "contrller:"),
        ("parameters:", "paramters:"),
        ("  parameters:", "parameters:"),
        ("namespace:", "namspace:"),
        ("name: inner", "name: inner, annottions: {a: b}"),
    ] {
        folder.write("class.yaml", CLASS.replace(right, wrong));
        expect(
            &folder,
            "route -f . --ingress GET http://blog.test/",
            1,
            &["unknown field", "`serve` does not start"],
        );
    }
}
