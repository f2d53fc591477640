//! `postern status` for single objects, for problems only, and while objects change.

use std::fs;
use std::sync::atomic::{AtomicUsize, Ordering};

use postern_support::folder::Folder;
use postern_support::run::{changed, postern};
use postern_support::server::{Server, eventually};
use postern_support::transcript::{run, words};
use serde_json::Value;

use super::{is_same, says};
use crate::cluster::Cluster;

fn watch(line: &str) -> Server {
    let mut command = postern();
    command.args(words(line));
    Server::start(command)
}

#[test]
fn objects_are_selected_by_name_namespace_and_kind() {
    let shown = |selectors: &str| {
        let output = run(&format!("status -f shop.yaml -f edge.yaml -o json {selectors}"), "");
        let list: Value = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
        let items = list["items"].as_array().expect("a list").iter();
        Vec::from_iter(items.filter_map(|item| item["metadata"]["name"].as_str())).join(" ")
    };
    for selectors in
        ["app", "shop/app", "httproute/app", "HTTPRoute/shop/app", "httproutes app", "-n shop app"]
    {
        assert_eq!(shown(selectors), "app", "{selectors}");
    }
    assert_eq!(shown("gateways"), "east west web");
    assert_eq!(shown("gateway/west site"), "west site");
    assert_eq!(shown("tcproutes"), "");
    says("status -f shop.yaml gateway/app", 2, "no Gateway, route or policy `gateway/app` in the input");
    says("status -f shop.yaml -n edge app", 2, "in namespace `edge`");
}

#[test]
fn exit_code_is_that_of_the_selected_objects() {
    let seen = says("status -f shop.yaml app", 0, "shop/app");
    assert!(!seen.contains("broken") && !seen.contains("GATEWAY"), "{seen}");
    says("status -f shop.yaml broken", 1, "BackendNotFound");
    let invalid = "{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: g}, spec: {listeners: 7}}";
    assert_eq!(run("status -f - g", invalid).status.code(), Some(1), "it is invalid, not missing");
}

#[test]
fn quiet_prints_only_problems() {
    let output = run("status -q -f shop.yaml", "");
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(text.starts_with("HTTPRoute shop/broken on shop/web: ResolvedRefs is False"), "{text}");
    assert_eq!((text.lines().count(), output.status.code()), (2, Some(1)));
    is_same("status --quiet -f shop.yaml broken elsewhere", "status -q -f shop.yaml");
    let output = run("status -q -f shop.yaml app", "");
    assert_eq!((output.stdout.len(), output.status.code()), (0, Some(0)));
}

#[test]
fn watch_follows_files_and_waits_for_a_missing_object() {
    let folder = Folder::with_shop("status-watch");
    let replace = |pairs: &[(&str, &str)]| {
        let new = folder.0.join("new");
        fs::write(&new, changed("shop.yaml", pairs))
            .and_then(|()| fs::rename(new, folder.file()))
            .expect("writable");
    };
    let mut all = watch(&format!("status -w -q -f {}", folder.0.display()));
    let mut one = watch(&format!("status -w -q -f {} renamed", folder.0.display()));
    let two_lines = |server: &mut Server| format!("{}\n{}", server.line(), server.line());
    assert!(two_lines(&mut all).starts_with("HTTPRoute shop/broken "));
    one.says("`renamed` in the input; still watching");
    replace(&[("name: broken", "name: renamed")]);
    assert_eq!([all.line(), one.line()], ["", ""]);
    assert!(two_lines(&mut all).contains("HTTPRoute shop/renamed "));
    assert!(one.line().starts_with("HTTPRoute shop/renamed "));
    fs::copy("../../docs/quickstart.yaml", folder.0.join("new")).expect("writable");
    fs::rename(folder.0.join("new"), folder.file()).expect("writable");
    assert_eq!([all.line(), all.line()], ["", "no problems"]);
}

#[test]
fn watch_reads_a_cluster_again_and_prints_only_changes() {
    static READINGS: AtomicUsize = AtomicUsize::new(0);
    // From the third reading on, the routes are out of sight.
    let cluster = Cluster::start("status-watch", &changed("cluster.yaml", &[]), |path| {
        !path.ends_with("/httproutes") || READINGS.fetch_add(1, Ordering::Relaxed) < 2
    });
    let mut status =
        watch(&format!("status -w --cluster shop/app --kubeconfig {}", cluster.kubeconfig.display()));
    assert!(status.line().starts_with("HTTPROUTE"));
    // Each pause gets its own time limit, since pauses grow on a slow machine.
    eventually("the second reading", || READINGS.load(Ordering::Relaxed), |readings| *readings >= 2);
    status.says("`shop/app` in the cluster; still watching");
    status.terminate();
    status.wait();
    assert!(!status.rest().contains("HTTPROUTE"), "the second reading had no change");
}

#[test]
fn certificate_that_listeners_share_is_only_a_warning() {
    let pair = rcgen::generate_simple_self_signed(["*.shop.test".to_owned()]).expect("a certificate");
    let manifests = format!(
        "apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {{name: web}}
spec:
  gatewayClassName: postern
  listeners:
  - {{name: a, hostname: a.shop.test, port: 443, protocol: HTTPS, tls: {{certificateRefs: [{{name: all}}]}}}}
  - {{name: b, hostname: b.shop.test, port: 443, protocol: HTTPS, tls: {{certificateRefs: [{{name: all}}]}}}}
---
{{apiVersion: v1, kind: Secret, metadata: {{name: all}}, stringData: {{tls.crt: {:?}, tls.key: {:?}}}}}",
        pair.cert.pem(),
        pair.signing_key.serialize_pem()
    );
    let output = run("status -f -", &manifests);
    let stdout = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success() && stdout.contains("`*.shop.test` overlaps"), "{output:?}");
}
