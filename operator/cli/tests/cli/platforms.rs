//! What `postern check --cluster` says on each platform. Each fixture has mistakes, and an object named `fine` that has none.

use std::fmt::Write;
use std::fs;

use postern_support::run::{changed, fixtures};
use postern_support::transcript::run;
use serde_json::Value;

use crate::cluster::Cluster;

/// Returns all checks of the usual cluster with the objects of a platform, which take precedence over those of the same name.
fn checks(name: &str, platform: &str, permits: fn(&str) -> bool, options: &str) -> Vec<Value> {
    let manifests =
        changed(&format!("platforms/{platform}.yaml"), &[]) + "---\n" + &changed("cluster.yaml", &[]);
    let cluster = Cluster::start(&format!("platform-{name}"), &manifests, permits);
    let output =
        run(&format!("check --cluster -o json{options} --kubeconfig {}", cluster.kubeconfig.display()), "");
    serde_json::from_slice(&output.stdout).unwrap_or_else(|error| panic!("{error}: {output:?}"))
}

fn platform(checks: &[Value]) -> &Value {
    checks.iter().find(|check| check["name"] == "platform").expect("the platform is checked")
}

fn with_warnings(checks: &[Value]) -> Vec<&Value> {
    checks
        .iter()
        .filter(|check| check["name"] == "platform" || check["name"] == "platform warnings")
        .collect()
}

#[test]
fn each_platform_is_recognized_with_its_mistakes() {
    let mut text = String::new();
    for name in ["eks", "gke", "aks", "openshift", "k3s", "kind", "metallb", "host-ports"] {
        let checks = checks(name, name, |_| true, "");
        let found = serde_saphyr::to_string(&with_warnings(&checks)).expect("JSON is YAML");
        assert!(found.contains(&format!("platforms/{name}.md")) && !found.contains("/fine\n"), "{found}");
        assert!(
            fs::exists(fixtures().join(format!("../../../../docs/platforms/{name}.md"))).is_ok_and(|it| it)
        );
        writeln!(text, "# {name}\n{found}").expect("a string takes everything");
    }
    insta::assert_snapshot!("mistakes", text);
}

#[test]
fn who_may_not_list_nodes_gets_all_other_checks() {
    let permits: fn(&str) -> bool = |path| !path.ends_with("/nodes");
    let (all, few) = (checks("all", "k3s", |_| true, ""), checks("no-nodes", "k3s", permits, ""));
    assert_eq!(
        platform(&few)["seen"],
        "k3s (see platforms/k3s.md in Postern's documentation), you lack permission to list Nodes"
    );
    let findings = |checks: &[Value]| {
        Vec::from_iter(checks.iter().map(|it| (it["result"].clone(), it["problems"].clone())))
    };
    assert_eq!(findings(&few), findings(&all));
    // Only its Nodes tell AKS from others.
    assert_eq!(platform(&checks("unknown", "aks", permits, ""))["result"], "skipped");
}

#[test]
fn settings_of_metallb_that_may_not_be_read_are_not_taken_for_missing() {
    let checks = checks("no-pools", "metallb", |path| !path.contains("metallb.io"), "");
    let found = format!("{:?}", with_warnings(&checks));
    assert!(
        found.contains("loadBalancerIPs") && !found.contains("IPAddressPool") && !found.contains("L2"),
        "{found}"
    );
}

#[test]
fn mistakes_in_other_namespaces_are_left_out() {
    assert_eq!(platform(&checks("namespace", "gke", |_| true, " -n other"))["result"], "passed");
}
