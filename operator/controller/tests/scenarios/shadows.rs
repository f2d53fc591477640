//! The condition `postern.dev/Shadowed` and the Event `PathConflict`.

use std::time::Duration;

use postern_controller_support::Cluster;
use postern_translate::SHADOWED;
use serde_json::{Value, json};
use tokio::time::Instant;

use crate::{Running, SHOP, parents, start};

/// Returns the condition of the route `shop/app`.
fn shadowed(cluster: &Cluster) -> Option<Value> {
    parents(cluster).first()?["conditions"]
        .as_array()?
        .iter()
        .find(|condition| condition["type"] == SHADOWED)
        .cloned()
}

fn conflicts(cluster: &Cluster) -> Vec<Value> {
    cluster.all("events").into_iter().filter(|event| event["reason"] == "PathConflict").collect()
}

/// Returns a route of another namespace, which names the listener's host and so precedes `shop/app`.
fn rival(expression: &str) -> Value {
    let matches = json!([{ "path": { "type": "RegularExpression", "value": expression } }, { "path": { "value": "/secret" }, "method": "GET" }]);
    json!({
        "apiVersion": "gateway.networking.k8s.io/v1", "kind": "HTTPRoute", "metadata": { "name": "rival", "namespace": "other" },
        "spec": { "parentRefs": [{ "name": "web", "namespace": "shop" }], "hostnames": ["a.test"],
            "rules": [{ "matches": matches, "backendRefs": [{ "name": "app", "port": 80 }] }] },
    })
}

async fn within_two_seconds(running: &Running, is_shadowed: bool) {
    let began = Instant::now();
    running.until("the condition follows", |cluster| shadowed(cluster).is_some() == is_shadowed).await;
    assert!(began.elapsed() < Duration::from_secs(2), "{:?}", began.elapsed());
    running.at_rest().await;
}

async fn shadowed_shop() -> (Cluster, Running) {
    let cluster = Cluster::default();
    cluster.put(&SHOP.replace(
        "protocol: HTTP",
        "protocol: HTTP, hostname: a.test, allowedRoutes: {namespaces: {from: All}}",
    ));
    let running = start(&cluster);
    running.at_rest().await;
    cluster.put_object(rival("/.*"));
    within_two_seconds(&running, true).await;
    (cluster, running)
}

#[tokio::test(start_paused = true)]
async fn condition_and_event_say_nothing_of_the_winner_but_its_name() {
    let (cluster, running) = shadowed_shop().await;
    let message = "Rule 0 match 0 gets no requests: HTTPRoute `other/rival` takes `GET http://a.test/` (decided by: exact hostname)";
    let condition = shadowed(&cluster).expect("the condition");
    assert_eq!(
        [&condition["status"], &condition["reason"], &condition["message"]],
        ["True", "PathConflict", message]
    );
    let [event] = &conflicts(&cluster)[..] else { panic!("{:?}", conflicts(&cluster)) };
    assert_eq!([&event["type"], &event["regarding"]["name"], &event["note"]], ["Warning", "app", message]);
    assert!(!cluster.get("httproutes", "other", "rival")["status"].to_string().contains(SHADOWED));
    tokio::time::sleep(Duration::from_secs(20)).await;
    assert_eq!(running.at_rest().await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn another_winner_gets_an_event_with_its_own_message() {
    let (cluster, running) = shadowed_shop().await;
    let mut next = rival("/.*");
    next["metadata"]["name"] = "next".into();
    cluster.remove("httproutes", "other", "rival");
    cluster.put_object(next);
    let names_it = |event: &Value| event["note"].to_string().contains("`other/next`");
    running.until("an Event names the winner", |cluster| conflicts(cluster).iter().any(names_it)).await;
}

#[tokio::test(start_paused = true)]
async fn condition_follows_the_winner_and_the_listener() {
    let (cluster, running) = shadowed_shop().await;
    for (expression, is_shadowed) in [("/[a-z]*", false), ("/.*", true)] {
        cluster
            .change("httproutes", "other", "rival", |route| route["spec"] = rival(expression)["spec"].take());
        within_two_seconds(&running, is_shadowed).await;
    }
    for (hostname, is_shadowed) in [("*.test", false), ("a.test", true)] {
        cluster.change("gateways", "shop", "web", |gateway| {
            gateway["spec"]["listeners"][0]["hostname"] = hostname.into()
        });
        within_two_seconds(&running, is_shadowed).await;
    }
    cluster.remove("httproutes", "other", "rival");
    within_two_seconds(&running, false).await;
}

#[tokio::test(start_paused = true)]
async fn edit_of_a_shadowed_route_is_one_write_with_the_new_generation() {
    let (cluster, running) = shadowed_shop().await;
    cluster.change("httproutes", "shop", "app", |route| {
        route["spec"]["rules"][0]["backendRefs"][0]["weight"] = 7.into()
    });
    let written = running.at_rest().await;
    assert_eq!(written.len(), 1, "{written:?}");
    assert_eq!(shadowed(&cluster).expect("the condition")["observedGeneration"], 2);
}

#[tokio::test(start_paused = true)]
async fn new_leader_keeps_a_true_condition_and_removes_an_outdated_one() {
    let (cluster, first) = shadowed_shop().await;
    drop(first);
    let second = start(&cluster);
    let written = second.at_rest().await;
    assert!(!written.iter().any(|write| write.contains("httproutes")), "{written:?}");
    assert_eq!(conflicts(&cluster).len(), 1);

    second.leads.send_replace(false);
    cluster.remove("httproutes", "other", "rival");
    second.at_rest().await;
    assert!(shadowed(&cluster).is_some(), "only the leader writes");
    second.leads.send_replace(true);
    within_two_seconds(&second, false).await;
}
