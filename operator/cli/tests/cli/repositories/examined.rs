//! No command reports that all is well when it has examined nothing.

use postern_support::folder::Folder;
use postern_support::server::Server;

use super::{GATEWAY, OTHER_CLASS, ROUTE, SERVICE, app, expect};

#[test]
fn gateways_of_another_controller_are_examined_only_when_their_class_is_adopted() {
    let folder = app("class", &[("class.yaml", OTHER_CLASS)]);
    let new = [OTHER_CLASS, GATEWAY, &ROUTE.replace("app.test", "new.test")].join("---\n");
    folder.write(".new.yaml", new);
    let parts =
        ["nothing was examined: the Gateways belong to another controller", "add --adopt-class other"];
    for command in
        ["lint -f .", "lint -f . --open", "status -f .", "table -f .", "policy -f .", "diff . .new.yaml"]
    {
        let seen = expect(&folder, command, 3, &parts);
        assert!(
            seen.contains("----- stdout -----\n----- stderr") || command.starts_with(['s', 'p']),
            "{seen}"
        );
    }
    expect(&folder, "lint -f . -o json", 3, &["[]"]);
    expect(
        &folder,
        "lint -f . --adopt-class other",
        0,
        &["nothing found", "without the settings in Proxy `settings`"],
    );
    expect(&folder, "diff . .new.yaml --adopt-class other", 1, &["new.test"]);
    expect(&folder, "lint -f . --adopt-class ohter", 3, &["did you mean `other`?"]);
    expect(&folder, "lint --cluster --adopt-class other", 2, &["applies to files"]);
    Server::start_in(&folder.0, ["-f", ".", "--adopt-class", "other", "--bind", "80=127.0.0.1:0"])
        .listener("default/web");
}

#[test]
fn empty_input_and_a_misspelled_namespace_exit_with_3() {
    let folder = app("empty", &[("empty.yaml", "# nothing\n"), ("none.tests", "[]\n"), ("blank.tests", "")]);
    for command in ["lint", "status", "table", "policy", "check"] {
        expect(
            &folder,
            &format!("{command} -f empty.yaml"),
            3,
            &["nothing was examined: the input has no Gateway"],
        );
        expect(&folder, &format!("{command} -f app.yaml -n defautl"), 3, &["did you mean `default`?"]);
        expect(&folder, &format!("{command} -f app.yaml -n default"), 0, &[]);
    }
    expect(&folder, "diff empty.yaml empty.yaml", 3, &["nothing was examined"]);
    expect(&folder, "diff app.yaml app.yaml -n defautl", 3, &["nothing was examined"]);
    expect(&folder, "diff app.yaml empty.yaml", 1, &["app.test"]);
    expect(&folder, "test -f app.yaml none.tests", 3, &["there is no test"]);
    expect(&folder, "test -f app.yaml blank.tests", 3, &[]);
}

#[test]
fn routes_without_their_gateway_are_validated_but_not_linted() {
    let folder = Folder::with("repository-routes", &[("route.yaml", ROUTE)]);
    expect(&folder, "status -f route.yaml --quiet", 0, &[]);
    assert!(!expect(&folder, "lint -f route.yaml", 0, &["were only validated"]).contains("nothing found"));
    for command in ["lint --open -f route.yaml", "table -f route.yaml", "diff route.yaml route.yaml"] {
        expect(&folder, command, 3, &["the input has no Gateway", "--assume-gateways"]);
    }
    expect(&folder, "lint -f route.yaml -n defautl", 3, &["nothing was examined"]);
    folder.write("route.yaml", ROUTE.replace("app.test", "App"));
    assert!(!expect(&folder, "lint -f route.yaml", 1, &["spec.hostnames[0]"]).contains("nothing found"));
}

#[test]
fn a_grant_is_not_called_unused_while_its_user_may_be_out_of_sight() {
    let grant = "apiVersion: gateway.networking.k8s.io/v1\nkind: ReferenceGrant\nmetadata: {name: all, namespace: data}\n\
                 spec:\n  from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: shop}]\n  \
                 to: [{group: '', kind: Service}]\n";
    let gateway = GATEWAY.replace("{name: web}", "{name: web, namespace: shop}");
    let in_shop = ROUTE.replace("{name: app}", "{name: app, namespace: shop}");
    let folder = Folder::with("repository-grant", &[("grant.yaml", grant), ("gateway.yaml", &gateway)]);
    let unused = "needs this ReferenceGrant";
    expect(&folder, "lint -f .", 1, &[unused]);
    for unseen in [
        &in_shop.replace("app.test", "app.${DOMAIN}"),
        &in_shop.replace("{name: web}", "{name: elsewhere}"),
        "route:\n  parentRefs: [{name: web}]\n",
    ] {
        folder.write("route.yaml", unseen);
        let seen = super::seen(&folder, "lint -f .");
        assert!(seen.contains("nothing found"), "{seen}");
    }
    folder.write("values/kustomization.yaml", "helmCharts: [{name: shop, valuesFile: values.yaml}]\n");
    folder.write("values/values.yaml", "route:\n  parentRefs: [{name: web}]\n");
    folder.write("route.yaml", "");
    expect(&folder, "lint -f .", 0, &["1 file with routes in Helm values"]);
    folder.write("values/values.yaml", "");
    // `kubectl apply -n shop` would put these into the namespace of the grant's users.
    folder.write("gateway.yaml", GATEWAY);
    folder.write("route.yaml", ROUTE);
    expect(&folder, "lint -f .", 0, &["nothing found"]);
}

#[test]
fn annotations_for_github_have_the_file_and_line_and_keep_text_on_one_line() {
    let hidden = ROUTE.replace("{name: app}", "{name: later}");
    let invalid = ROUTE.replace("{name: app}", "{name: wrong}") + "  \"100%\\n::error::x\": 1\n";
    let folder = app("github", &[("a,b.yaml", &hidden), ("wrong.yaml", &invalid)]);
    insta::assert_snapshot!("github", expect(&folder, "lint -f . -o github", 1, &[]));
    expect(&folder, "lint -f app.yaml -o github", 0, &["----- stdout -----\n----- stderr"]);
}

#[test]
fn a_gateway_that_the_input_lacks_can_be_assumed_for_analysis() {
    let secure = ROUTE.replace("{name: web}", "{name: web, sectionName: websecure}");
    let plain = ROUTE.replace("{name: web}", "{name: web, port: 8080}").replace("name: app}", "name: plain}");
    let old = [&*secure, &*plain, SERVICE].join("---\n");
    let folder = Folder::with("repository-assumed-gateway", &[("old.yaml", &old)]);
    folder.write("new.yaml", old.replace("app.test", "new.test"));
    let parts = ["assumed that Gateway default/web exists", "websecure", "443", "8080", "default/app:80"];
    expect(&folder, "table -f old.yaml --assume-gateways", 0, &parts);
    expect(&folder, "status -f old.yaml --assume-gateways", 0, &[]);
    expect(&folder, "lint -f old.yaml --assume-gateways", 0, &["nothing found"]);
    expect(&folder, "diff old.yaml new.yaml --assume-gateways", 1, &["new.test"]);
    expect(&folder, "serve -f old.yaml --assume-gateways", 2, &["cannot be served"]);
    // An invalid Gateway is not hidden.
    for (right, wrong) in [("80", "0"), ("{name: web}", "{nmae: web}"), ("{name: web}", "{name: web")] {
        folder.write("gateway.yaml", GATEWAY.replace(right, wrong));
        let seen = expect(&folder, "table -f old.yaml -f gateway.yaml --assume-gateways", 1, &[]);
        assert!(!seen.contains("assumed"), "{seen}");
    }
}

#[test]
fn a_gateway_with_the_parameters_of_another_controller_gets_the_advice_to_adopt_its_class() {
    let gateway = format!(
        "{GATEWAY}  infrastructure: {{parametersRef: {{group: '', kind: ConfigMap, name: proxy}}}}\n"
    );
    let folder = app("parameters", &[("gateway.yaml", &gateway)]);
    expect(&folder, "status -f .", 1, &["add `--adopt-class other`"]);
    assert!(!expect(&folder, "table -f . --adopt-class other", 0, &["app.test"]).contains("add `--adopt"));
}
