//! The server gives the answers of the other commands, and follows the files.

use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::run::changed;
use postern_support::server::eventually;
use postern_support::transcript::{run, transcript};
use serde_json::{Value, json};

use super::{Page, items, rules};

pub fn printed(line: &str) -> Value {
    serde_json::from_slice(&run(&format!("{line} -o json"), "").stdout).expect(line)
}

#[test]
fn rules_are_those_of_table_and_their_details_those_of_policy() {
    for fixture in ["policies.yaml", "access.yaml", "limits.yaml"] {
        let page = Page::start(&format!("-f {fixture}"));
        let (rules, entries) = (rules(&page.get("topology")), printed(&format!("policy -f {fixture}")));
        let place = |it: &Value| ["route", "rule", "match", "hostname"].map(|field| it[field].clone());
        for table in items(&printed(&format!("table -f {fixture}"))) {
            let own = rules.iter().filter(|rule| rule["listener"] == table["listener"]);
            let expected = items(&table["entries"]).iter().chain(items(&table["connections"]));
            assert_eq!(Vec::from_iter(own.map(place)), Vec::from_iter(expected.map(place)));
        }
        assert!(!rules.is_empty());
        for rule in &rules {
            let is_its = |it: &&Value| {
                (&it["route"], &it["rule"]) == (&rule["route"], &rule["rule"])
                    && items(&it["listeners"]).contains(&rule["listener"])
            };
            let (details, entry) =
                (page.ask("details", rule), items(&entries).iter().find(is_its).expect("an entry"));
            for field in ["settings", "backends", "filters", "access", "limits"] {
                assert_eq!(details["policy"][field], entry[field], "{field} of {rule}");
            }
            assert!(details["origin"].as_str().is_some_and(|it| it.starts_with(fixture)), "{details}");
        }
    }
}

#[test]
fn changes_are_undecided_if_an_encrypted_file_differs() {
    let shop = changed("shop.yaml", &[]);
    let files = [("old/shop.yaml", &*shop), ("new/shop.yaml", &*shop), ("new/more.yaml", "kind: ENC[a]")];
    let folder = Folder::with("ui-undecided", &files);
    let changes = Page::start(&format!("-f {0}/new --against {0}/old", folder.0.display())).get("diff");
    assert!(changes["undecided"][0]["fact"].to_string().contains("more.yaml` is encrypted"), "{changes}");
}

#[test]
fn changes_are_those_of_diff_after_edits_of_either_version() {
    let original = changed("shop.yaml", &[]);
    let folder = Folder::with("ui-diff", &[("old.yaml", &original), ("new.yaml", &original)]);
    let [old, new] = ["old.yaml", "new.yaml"].map(|name| folder.0.join(name).display().to_string());
    let page = Page::start(&format!("-f {new} --against {old}"));
    assert_eq!(page.get("diff"), json!({ "gateways": [], "abandoned": [] }));
    for (file, replaced) in [("new.yaml", ("/canary", "/trial")), ("old.yaml", ("/broken", "/mended"))] {
        folder.write(file, changed("shop.yaml", &[replaced]));
        let expected = printed(&format!("diff {old} {new}"));
        assert!(expected.to_string().contains(replaced.1), "{expected}");
        eventually(
            "the page has the edit",
            || page.get("diff")["gateways"].take(),
            |found| *found == expected,
        );
    }
}

#[test]
fn routes_that_are_not_attached_have_a_reason() {
    let route = |name: &str, spec: &str| {
        let head = "apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute";
        format!("\n---\n{{{head}, metadata: {{name: {name}, namespace: shop}}, spec: {{{spec}}}}}\n")
    };
    let routes = [
        route("invalid", "hostnames: 7"),
        route("misspelled", "parentRefs: [{name: wbe}]"),
        route("orphan", ""),
        route("section", "parentRefs: [{name: web, sectionName: none}]"),
    ];
    let folder =
        Folder::with("ui-unattached", &[("all.yaml", &(changed("shop.yaml", &[]) + &routes.concat()))]);
    let topology = Page::start(&format!("-f {}", folder.0.display())).get("topology");
    let found =
        Vec::from_iter(items(&topology["unattached"]).iter().map(|it| json!([it["object"], it["reason"]])));
    let expected = [
        ["HTTPRoute shop/invalid", "Invalid"],
        ["HTTPRoute shop/elsewhere", "NoMatchingListenerHostname"],
        ["HTTPRoute shop/misspelled", "ParentNotFound"],
        ["HTTPRoute shop/orphan", "NoParent"],
        ["HTTPRoute shop/section", "NoMatchingParent"],
    ];
    assert_eq!(json!(found), json!(expected));
}

#[test]
fn serve_still_prints_its_access_log_and_the_page_has_the_same_request() {
    let mut page = Page::serve("-f shop.yaml --dev --access-log --bind 80=127.0.0.1:0");
    let listener = page.server.listener("shop/web http");
    assert_eq!(get(listener, "app.shop.test", "/canary?secret=1", &[]).status, 200);
    let logged: Value = serde_json::from_str(&page.server.line()).expect("a line of JSON");
    let selected = json!({ "gateway": "shop/web", "route": logged["route"], "rule": logged["rule"] });
    let request = page.ask("traffic", &json!({ "charts": {}, "selected": selected }))["requests"][0].take();
    assert_eq!((&request["time"], &request["path"]), (&logged["time"], &json!("/canary")));
}

#[test]
fn mistakes_on_the_command_line_name_their_fix() {
    let lines = [
        "ui",
        "ui -f missing.yaml",
        "ui -f shop.yaml --against missing.yaml",
        "ui -f - --against -",
        "ui --cluster --against shop.yaml",
        "ui -f shop.yaml --context other",
        "serve -f shop.yaml --ui-port 1",
    ];
    insta::assert_snapshot!("usage", lines.map(|line| transcript(line, &run(line, ""))).join("\n"));
    let first = Page::start("-f shop.yaml");
    let output = run(&format!("ui -f shop.yaml --port {}", first.address.port()), "");
    assert_eq!(output.status.code(), Some(1));
    assert!(
        String::from_utf8_lossy(&output.stderr).contains("choose another port with --port"),
        "{output:?}"
    );
}

#[test]
fn page_of_serve_explains_a_url_with_the_bound_port() {
    let mut page = Page::serve("-f ../../../../docs/quickstart.yaml --dev --bind 80=0");
    let origin = format!("http://cafe.localhost:{}", page.server.listener("cafe/web http").port());
    let answers = page.ask("route", &json!({ "url": format!("{origin}/carte") }));
    assert_eq!(answers["now"]["explained"]["location"], format!("{origin}/menu"), "{answers}");
}

#[test]
fn details_of_a_rule_have_the_policies_of_its_class() {
    let page = Page::start("-f ../cli/teams/class_cluster.yaml");
    let details = page.ask("details", &rules(&page.get("topology"))[0]);
    assert!(details["policy"]["access"].to_string().contains("platform/company"), "{details}");
}
