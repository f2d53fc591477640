//! Resources that data planes refuse: one Event on the object that they come from, and a condition on listener or route.

use std::collections::BTreeMap;

use postern_config::ResourceKey;
use postern_controller::Acknowledged;
use postern_controller_support::Cluster;
use serde_json::Value;

use super::status::{EXTRA, listener_set_is};
use super::{condition, gateway_is, shop};

/// Returns the kind and the note of each Event about a refusal.
fn refusals(cluster: &Cluster) -> Vec<(String, String)> {
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let events = cluster.all("events").into_iter();
    let refusals = events.filter(|event| event["reason"] == "RefusedByDataPlane");
    refusals.map(|event| (text(&event["regarding"]["kind"]), text(&event["note"]))).collect()
}

#[tokio::test]
async fn refused_resource_gives_one_event_and_a_condition_on_its_route_or_gateway() {
    let (cluster, running) = shop().await;
    let acknowledge = |refused: &[(&str, &str)], listener: Option<&str>| {
        let refused = refused.iter().map(|(key, why)| (key.parse().expect("a key"), (*why).to_owned()));
        let why = listener.map(|why| ("http".to_owned(), why.to_owned()));
        let (refused, refused_listeners): (BTreeMap<_, _>, _) =
            (refused.collect(), why.into_iter().collect());
        let routes = refused.iter().filter_map(|(key, why): (&ResourceKey, &String)| match key {
            ResourceKey::Route(name) | ResourceKey::Layer4Route(name) => Some((name.clone(), why.clone())),
            _ => None,
        });
        let refused_routes = routes.collect();
        let acknowledged = Acknowledged {
            generation: Some(1),
            refused,
            refused_listeners,
            refused_routes,
            ..Acknowledged::default()
        };
        running.acknowledged.send_replace([("shop/web".parse().expect("a key"), acknowledged)].into());
    };
    acknowledge(&[("route/HTTPRoute/shop/app", "it is of a newer version")], None);
    running.until("the route has an Event", |it| refusals(it).len() == 1).await;
    let route = |it: &Cluster| {
        condition(&it.get("httproutes", "shop", "app")["status"]["parents"][0]["conditions"], "Programmed")
    };
    running.until("the route is not programmed", |it| route(it) == "False/RefusedByDataPlane").await;
    acknowledge(
        &[("route/HTTPRoute/shop/app", "it is of a newer version"), ("listener/http", "it is odd")],
        Some("it is odd"),
    );
    running.until("the Gateway has an Event", |it| refusals(it).len() == 2).await;
    let programmed = |it: &Cluster| {
        condition(&it.get("gateways", "shop", "web")["status"]["listeners"][0]["conditions"], "Programmed")
    };
    running.until("the listener is not programmed", |it| programmed(it) == "False/RefusedByDataPlane").await;
    assert!(gateway_is(&cluster, "Accepted", "True/Accepted"));
    running.at_rest().await;
    let kinds: Vec<String> = refusals(&cluster).into_iter().map(|(kind, _)| kind).collect();
    assert!(
        kinds.len() == 2
            && kinds.iter().any(|it| it == "HTTPRoute")
            && kinds.iter().any(|it| it == "Gateway")
    );
    assert!(refusals(&cluster).iter().all(|(_, note)| note.contains("rejected")));

    acknowledge(&[], None);
    running
        .until("the listener is no longer refused", |it| programmed(it) != "False/RefusedByDataPlane")
        .await;
}

#[tokio::test]
async fn refused_listener_of_a_listener_set_gives_an_event_on_it() {
    let (cluster, running) = shop().await;
    cluster.put(EXTRA);
    running.until("it is known", |it| listener_set_is(it, "Accepted", "False/NotAllowed")).await;
    let refused = [("listener/shop/extra/http".parse().expect("a key"), "unknown field `next`".to_owned())];
    let acknowledged =
        Acknowledged { generation: Some(1), refused: refused.into(), ..Acknowledged::default() };
    running.acknowledged.send_replace([("shop/web".parse().expect("a key"), acknowledged)].into());
    let is_about_it = |(kind, note): &(String, String)| kind == "ListenerSet" && note.contains("`next`");
    running.until("an Event tells it", |it| refusals(it).iter().any(is_about_it)).await;
}
