//! The lines of Envoy Gateway, which have the host and the path after a rewrite.

use postern_support::folder::Folder;

use super::{TO_API, TO_NEXT, expect, route, shop};

const AGAINST: &str = "replay log -f new.yaml --against old.yaml";
const STRIP: &str = "path: {type: ReplacePrefixMatch, replacePrefixMatch: /}";

fn rewriting(rewrite: &str) -> String {
    route("a", "", &format!("{TO_API}, filters: [{{type: URLRewrite, urlRewrite: {{{rewrite}}}}}]"))
}

fn line(host: &str, path: &str) -> String {
    let route = r#""route_name":"httproute/shop/a/rule/0/match/0/shop_test""#;
    let ends = r#""downstream_local_address":"10.0.0.9:10080","upstream_host":"10.1.0.7:8080""#;
    format!(
        r#"{{":authority":"{host}","method":"GET","x-envoy-origin-path":"{path}","response_code":200,{route},{ends}}}"#
    ) + "\n"
}

fn unchanged(name: &str, rewrite: &str, log: &str) -> Folder {
    let manifests = shop(&[rewriting(rewrite)]);
    Folder::with(name, &[("old.yaml", &manifests), ("new.yaml", &manifests), ("log", log)])
}

#[test]
fn old_manifests_restore_a_prefix() {
    let log = ["/items", "/a/items", "/"].map(|path| line("shop.test", path)).concat();
    let folder = unchanged("replay-prefix", STRIP, &log);
    expect(&folder, AGAINST, 0, &["3 same"]);
    expect(&folder, "replay log -f new.yaml", 3, &["3 undecided", "lacks the original URL"]);
    // The second request was for `/a/items` or for `/a/a/items`.
    folder.write("new.yaml", shop(&[rewriting(STRIP), route("b", "", TO_NEXT).replace("/b}", "/a/items}")]));
    expect(&folder, AGAINST, 1, &["1 same, 1 different, 1 undecided", "shop.test/a/items  log:1"]);
    folder.write("new.yaml", shop(&[route("a", "", TO_API)]));
    expect(&folder, AGAINST, 1, &["3 different", "with another path"]);
}

#[test]
fn replaced_path_is_undecided_and_counts_for_its_rule() {
    let log = ["/index", "/a/items"].map(|path| line("shop.test", path));
    let folder = unchanged(
        "replay-full-path",
        "path: {type: ReplaceFullPath, replaceFullPath: /index}",
        &log.concat(),
    );
    expect(&folder, AGAINST, 0, &["1 same, 0 different, 1 undecided", "lacks the original URL"]);
    let seen = expect(&folder, &format!("{AGAINST} -o json"), 0, &[]);
    assert_eq!(seen.matches(r#""undecided": 1"#).count(), 2, "{seen}");
}

#[test]
fn name_of_the_route_restores_the_host() {
    let exact = line("inner.test", "/a");
    let log = [exact.replace("shop_test", "*"), exact.replace("route_name", "other"), exact].concat();
    let folder = unchanged("replay-host", "hostname: inner.test", &log);
    expect(&folder, AGAINST, 3, &["1 same, 0 different, 2 undecided", "lacks the original URL"]);
}

/// Returns a route that sends all paths to `shop/api`, whose endpoint is the logged one.
fn rest() -> String {
    let slice = "---\n{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4, ports: [{port: 8080}], \
        metadata: {name: api, namespace: shop, labels: {kubernetes.io/service-name: api}}, endpoints: [{addresses: [10.1.0.7]}]}\n";
    route("rest", "", TO_API).replace("/rest}", "/}") + slice
}

#[test]
fn line_whose_rule_is_unknown_is_not_taken_for_the_request() {
    let named = line("shop.test", "/items");
    let changes =
        [("route_name", "other"), ("shop/a/", "shop/earlier/"), ("shop/a/rule/0", "shop/rest/rule/1")];
    let log = changes.map(|(from, to)| named.replace(from, to)).concat();
    let new = shop(&[rewriting(STRIP).replace(TO_API, TO_NEXT), rest()]);
    let folder = Folder::with("replay-unknown-rule", &[("new.yaml", &new), ("log", &log)]);
    let undecided = ["3 undecided", "lacks the original URL"];
    for hostnames in ["[shop.test]", "['*.test']", "[]"] {
        folder.write("old.yaml", shop(&[rewriting(STRIP).replace("[shop.test]", hostnames), rest()]));
        expect(&folder, AGAINST, 3, &undecided);
    }
    expect(&folder, "replay log -f new.yaml", 3, &undecided);
    // No rule of the host rewrites, but two lines are of other manifests.
    folder.write("old.yaml", shop(&[rewriting(STRIP).replace("shop.test", "other.test"), rest()]));
    expect(&folder, AGAINST, 3, &["1 same, 0 different, 2 undecided"]);
}

#[test]
fn new_manifests_do_not_show_that_nothing_was_rewritten() {
    let new = shop(&[route("a", "", TO_NEXT), rest()]);
    let folder =
        Folder::with("replay-lost-rewrite", &[("new.yaml", &new), ("log", &line("shop.test", "/items"))]);
    expect(&folder, "replay log -f new.yaml", 3, &["1 undecided", "lacks the original URL", "--against"]);
    folder.write("log", line("shop.test", "/a"));
    expect(&folder, "replay log -f new.yaml", 1, &["1 different"]);
}

#[test]
fn prefix_without_its_slash_is_tried() {
    let exact = route("b", "", TO_NEXT).replace("/b}", "/a, type: Exact}");
    let folder = unchanged("replay-bare-prefix", STRIP, "");
    for (prefix, written) in [("/a/}", "/"), ("/a/}", "/v2"), ("/a/}", "/v2/"), ("/a}", "/v2/")] {
        let old = rewriting(&STRIP.replace('/', written)).replace("/a}", prefix);
        folder.write("log", line("shop.test", written));
        folder.write("old.yaml", shop(std::slice::from_ref(&old)));
        folder.write("new.yaml", shop(&[old, exact.clone()]));
        expect(&folder, AGAINST, 3, &["1 undecided", "lacks the original URL"]);
    }
}

#[test]
fn rewrite_in_one_version_differs_although_the_log_names_the_backend() {
    let plain = shop(&[route("a", "", TO_API)]);
    let folder =
        Folder::with("replay-one-rewrite", &[("plain.yaml", &plain), ("log", &super::line("/a/items"))]);
    for hostnames in ["[shop.test]", "['*.test']", "[]"] {
        folder.write("strip.yaml", shop(&[rewriting(STRIP).replace("[shop.test]", hostnames)]));
        for versions in ["plain.yaml --against strip.yaml", "strip.yaml --against plain.yaml"] {
            expect(
                &folder,
                &format!("replay log FORMAT -f {versions}"),
                1,
                &["1 different", "with another path"],
            );
        }
    }
}
