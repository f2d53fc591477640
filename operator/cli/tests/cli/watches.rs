//! `postern check` reports replicas of the operator that have stopped learning of changes.

use postern_support::run::fixtures;
use postern_support::transcript::run;
use serde_json::{Value, json};

use crate::cluster::Cluster;

/// Returns the check `watches` of a cluster whose operator has a replica for each of these ages of its watch of EndpointSlices.
fn check(name: &str, ages: &[u32], permits: fn(&str) -> bool) -> Value {
    check_named("watches", name, ages, permits)
}

/// Returns any check of that cluster. In each replica, a change has waited for as long as the watch is old.
fn check_named(wanted: &str, name: &str, ages: &[u32], permits: fn(&str) -> bool) -> Value {
    let mut manifests =
        std::fs::read_to_string(fixtures().join("cluster.yaml")).expect("the fixture is there");
    for (number, age) in ages.iter().enumerate() {
        let metrics = format!(
            "postern_watch_age_seconds{{kind=\"EndpointSlice\"}} {age}\npostern_watch_age_seconds{{kind=\"Gateway\"}} 7\n\
             postern_waiting_change_age_seconds {age}\n"
        );
        let pod = json!({
            "apiVersion": "v1", "kind": "Pod",
            "metadata": { "name": format!("postern-{number}"), "namespace": "postern-system", "annotations": { "metrics": metrics } },
            "spec": { "containers": [{ "name": "operator", "ports": [{ "name": "admin", "containerPort": 15021 }] }] },
            "status": { "phase": "Running" },
        });
        manifests += &format!("\n---\n{pod}\n");
    }
    let cluster = Cluster::start(name, &manifests, permits);
    let output = run(&format!("check --cluster -o json --kubeconfig {}", cluster.kubeconfig.display()), "");
    let checks: Vec<Value> = serde_json::from_slice(&output.stdout).expect("a list of checks");
    checks.into_iter().find(|check| check["name"] == wanted).expect("the check is made")
}

#[test]
fn check_names_the_replica_and_the_kinds_whose_watches_are_stale() {
    assert_eq!(check("watches-current", &[3, 30], |_| true)["result"], "passed");
    let stale = check("watches-stale", &[3, 289], |_| true);
    assert_eq!(stale["result"], "failed");
    let message = "it has received no updates of EndpointSlice from the API server for up to 289 s, and serves their last known state: \
                   see `kubectl logs --namespace postern-system postern-1`";
    assert_eq!(stale["problems"], json!([{ "subject": "Pod postern-system/postern-1", "message": message }]));
}

#[test]
fn check_of_watches_is_skipped_where_metrics_may_not_be_read() {
    let skipped = check("watches-forbidden", &[289], |path| !path.contains("/proxy/"));
    assert_eq!(skipped["result"], "skipped");
    assert_eq!(skipped["seen"], "you lack permission to get `pods/proxy` in namespace postern-system");
}

#[test]
fn check_shows_the_oldest_waiting_change_and_fails_for_an_overdue_one() {
    let check = |name, ages| check_named("waiting changes", name, ages, |_| true);
    assert_eq!(check("waiting-none", &[0, 0])["seen"], "no change is waiting");
    let slow = check("waiting-slow", &[0, 95]);
    assert_eq!([&slow["result"], &slow["seen"]], ["passed", "the oldest has waited for 95 s"]);
    let stuck = check("waiting-stuck", &[8, 289]);
    assert_eq!(
        [&stuck["result"], &stuck["problems"][0]["subject"]],
        ["failed", "Pod postern-system/postern-1"]
    );
}
