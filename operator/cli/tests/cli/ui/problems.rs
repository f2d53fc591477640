//! The page lists the problems that `lint` prints, each once and with its rules, and those that only traffic shows.

use std::net::TcpListener;

use postern_support::folder::Folder;
use postern_support::run::changed;
use postern_support::server::eventually;
use serde_json::{Value, json};

use super::answers::printed;
use super::{Page, items, rules};

const QUICKSTART: &str = "../../../../docs/quickstart.yaml";
const ORDERZ: (&str, &str) = ("{ name: orders, port", "{ name: orderz, port");

/// Returns a folder with one file, and the path of that file.
fn write(name: &str, text: &str) -> (Folder, String) {
    let folder = Folder::with(name, &[("all.yaml", text)]);
    let path = folder.0.join("all.yaml").display().to_string();
    (folder, path)
}

/// Returns the place of the first line that has a part.
fn place(path: &str, text: &str, part: &str) -> String {
    format!("{path}:{}", text.lines().position(|line| line.contains(part)).expect(part) + 1)
}

fn problems_of(page: &Page, object: &str) -> Vec<Value> {
    items(&page.get("lint")["problems"]).iter().filter(|it| it["object"] == object).cloned().collect()
}

#[test]
fn every_finding_of_lint_is_listed_once() {
    for fixture in ["lint.yaml", "shop.yaml"] {
        let (listed, findings) =
            (Page::start(&format!("-f {fixture}")).get("lint"), printed(&format!("lint -f {fixture}")));
        assert!(!items(&findings).is_empty(), "{fixture}");
        let parts = |it: &Value| ["object", "path", "fact", "hint"].map(|field| it[field].clone());
        for finding in items(&findings) {
            let same = items(&listed["problems"]).iter().filter(|it| parts(it) == parts(finding));
            assert_eq!(same.count(), 1, "{finding} in {listed}");
        }
    }
}

#[test]
fn misspelled_service_has_the_line_of_its_rule_and_a_hint() {
    let text = changed(
        QUICKSTART,
        &[
            ORDERZ,
            (
                "- matches:\n        - path: { type: PathPrefix, value: /api",
                "- name: own\n      matches:\n        - path: { type: PathPrefix, value: /api",
            ),
        ],
    );
    let (_folder, path) = write("ui-orderz", &text);
    let page = Page::serve(&format!("-f {path} --dev --bind 80=127.0.0.1:0"));
    let (problems, line) = (problems_of(&page, "HTTPRoute cafe/orders"), place(&path, &text, "- name: own"));
    let found = Vec::from_iter(problems.iter().map(|it| json!([it["origin"], it["rules"], it["hint"]])));
    let hint = "did you mean Service `orders`, which no route uses?";
    assert_eq!(found, [json!([line, [["HTTPRoute/cafe/orders", 0]], hint])]);
    let rule = rules(&page.get("topology")).into_iter().find(|it| it["object"] == "HTTPRoute cafe/orders");
    assert_eq!(page.ask("details", &rule.expect("it is served"))["origin"], line);
}

#[test]
fn rule_without_endpoints_stays_a_problem_beside_a_missing_service() {
    let slice = "---\n{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4, endpoints: [], \
                 ports: [{port: 8080}], \
                 metadata: {name: menu-v1, namespace: cafe, labels: {kubernetes.io/service-name: menu-v1}}}\n";
    let text =
        changed(QUICKSTART, &[("{ name: menu-v2, port: 8080 }", "{ name: gone, port: 8080 }")]) + slice;
    let (_folder, path) = write("ui-two-problems", &text);
    let problems = problems_of(&Page::start(&format!("-f {path}")), "HTTPRoute cafe/menu");
    assert_eq!(problems.len(), 2, "{problems:?}");
    for (problem, (fact, rule)) in
        problems.iter().zip([("`cafe/gone` does not exist", 1), ("503: no endpoint", 0)])
    {
        assert!(problem["fact"].to_string().contains(fact), "{problem}");
        assert_eq!(problem["rules"], json!([["HTTPRoute/cafe/menu", rule]]));
    }
}

#[test]
fn error_of_an_invalid_route_belongs_to_that_route() {
    let (_folder, path) = write("ui-matchs", &changed(QUICKSTART, &[("- matches:", "- matchs:")]));
    let problems = problems_of(&Page::start(&format!("-f {path}")), "HTTPRoute cafe/orders");
    assert_eq!(Vec::from_iter(problems.iter().map(|it| &it["hint"])), [&json!("did you mean `matches`?")]);
}

#[test]
fn missing_secret_and_service_of_an_ingress_are_listed_once() {
    let text = "{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: app, namespace: shop}, spec: {\
                ingressClassName: nginx, tls: [{hosts: [a.test], secretName: gone}], rules: [{host: a.test, http: {paths: [\
                {path: /, pathType: Prefix, backend: {service: {name: lost, port: {number: 80}}}}]}}]}}";
    let (_folder, path) = write("ui-ingress-secret", text);
    let problems = problems_of(&Page::start(&format!("-f {path} --ingress-drop-in")), "Ingress shop/app");
    let count = |name: &str| problems.iter().filter(|it| it["fact"].to_string().contains(name)).count();
    assert_eq!([count("shop/gone"), count("shop/lost")], [1, 1], "{problems:?}");
}

#[test]
fn endpoint_that_fails_its_health_checks_is_named_with_its_rules() {
    // It accepts connections, and never responds.
    let backend = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let address = backend.local_addr().expect("it is bound");
    let page = Page::serve(&format!(
        "-f ../page/fixtures/unhealthy.yaml --bind 80=127.0.0.1:0 --backend default/app=http://{address}"
    ));
    let ask = || page.ask("traffic", &json!({ "charts": {} }))["problems"][0].clone();
    let problem = eventually("the endpoint is down", ask, |it| it["down"] == json!([address.to_string()]));
    let found = json!([problem["severity"], problem["object"], problem["rules"]]);
    assert_eq!(found, json!(["error", "Service default/app", [["HTTPRoute/default/app", 0]]]));
}

#[test]
fn each_misspelled_service_of_a_route_has_its_own_rule_and_hint() {
    let text = "
{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: web},
 spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: books}, spec: {parentRefs: [{name: web}], rules: [
 {matches: [{path: {value: /a}}], backendRefs: [{name: lons, port: 80}]},
 {matches: [{path: {value: /b}}], backendRefs: [{name: serch, port: 80}]},
 {matches: [{path: {value: /c}}], backendRefs: [{name: lons, port: 80}]}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: loans}, spec: {ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: search}, spec: {ports: [{port: 80}]}}";
    let (_folder, path) = write("ui-two-typos", text);
    let problems = problems_of(&Page::start(&format!("-f {path}")), "HTTPRoute default/books");
    let found = Vec::from_iter(
        problems.iter().map(|it| json!([it["origin"], items(&it["rules"]).len(), it["hint"]])),
    );
    let expected = [("/a}", 2, "loans"), ("/b}", 1, "search")].map(|(rule, count, name)| {
        json!([
            place(&path, text, rule),
            count,
            format!("did you mean Service `{name}`, which no route uses?")
        ])
    });
    assert_eq!(found, expected);
}

#[test]
fn kustomization_that_serve_would_ignore_is_listed_once() {
    let files = [
        ("all.yaml", &*changed(QUICKSTART, &[])),
        ("kustomization.yaml", "namespace: prod\nresources: [all.yaml]"),
    ];
    let folder = Folder::with("ui-kustomization", &files);
    let listed = Page::start(&format!("-f {}", folder.0.display())).get("lint");
    assert_eq!(listed.to_string().matches("`serve -f` applies no kustomizations").count(), 1, "{listed}");
}
