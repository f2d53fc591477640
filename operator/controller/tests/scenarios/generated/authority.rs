//! The channel's CA: its way into the ConfigMaps of Gateways, and leaders whose clocks are wrong.

use std::time::{Duration, SystemTime};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use postern_controller::DataPlanes;
use postern_controller::channel::Authority;
use postern_controller_support::Cluster;
use postern_translate::snapshot::Hosts;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::time::sleep;

use super::shop_with;
use crate::{Running, gateway_is, start_adjusted};

const NAME: &str = "postern.test";
const DAY: Duration = Duration::from_secs(86_400);
const MINUTE: Duration = Duration::from_secs(60);

fn created_at(time: SystemTime) -> Value {
    json!(Authority::new(&[NAME.into()], time).expect("certificates"))
}

/// Returns an authority whose signing CA is so many days old, and has had a successor for a day.
fn in_rotation(days: u32) -> Value {
    let [mut old, new] = [days, 1].map(|age| created_at(SystemTime::now() - DAY * age));
    old["cas"] = json!([old["cas"][0], new["cas"][0]]);
    old
}

async fn start_with_authority(cluster: &Cluster, authority: &Value) -> Running {
    cluster.put_object(json!({
        "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "authority", "namespace": "infra" },
        "stringData": { "authority.json": authority.to_string() },
    }));
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let served = DataPlanes::Served {
        listener,
        names: vec![NAME.into()],
        namespace: "infra".into(),
        secret: "authority".into(),
    };
    start_adjusted(cluster, cluster.client(), "example.com/postern:1", Hosts::default(), |options| {
        options.data_planes = served;
    })
}

fn stored(cluster: &Cluster) -> Value {
    let entry = cluster.get("secrets", "infra", "authority")["data"]["authority.json"].take();
    serde_json::from_slice(&STANDARD.decode(entry.as_str().expect("an entry")).expect("Base64"))
        .expect("JSON")
}

fn successor_signs(cluster: &Cluster) -> bool {
    let authority = stored(cluster);
    let pem = authority["leaf"]["certificate"].as_str().expect("a certificate");
    let der = STANDARD
        .decode(String::from_iter(pem.lines().filter(|line| !line.starts_with('-'))))
        .expect("Base64");
    String::from_utf8_lossy(&der).contains(&format!("Postern channel {}", authority["cas"][1]["since"]))
}

#[tokio::test(start_paused = true)]
async fn next_ca_signs_an_hour_after_even_a_gateway_with_invalid_parameters_has_it() {
    let cluster = shop_with(json!({})).await.0;
    let map = || cluster.get("configmaps", "shop", "web-postern");
    let before = map();
    cluster.remove("posternparameters", "infra", "postern");
    cluster.deny(Some("configmaps"));
    let _running = start_with_authority(&cluster, &in_rotation(250)).await;
    sleep(MINUTE * 10).await;
    assert!(gateway_is(&cluster, "Accepted", "False/InvalidParameters"));
    cluster.deny(None);
    sleep(MINUTE * 58).await;
    assert_eq!(map()["data"].to_string().matches("BEGIN CERTIFICATE").count(), 2);
    for field in ["labels", "ownerReferences"] {
        assert_eq!(map()["metadata"][field], before["metadata"][field]);
    }
    assert!(!successor_signs(&cluster));
    sleep(MINUTE * 5).await;
    assert!(successor_signs(&cluster));
}

#[tokio::test(start_paused = true)]
async fn bundle_that_cannot_be_written_does_not_keep_a_ca_until_it_expires() {
    let cluster = shop_with(json!({})).await.0;
    cluster.deny(Some("configmaps"));
    let running = start_with_authority(&cluster, &in_rotation(340)).await;
    running.until("the successor signs", successor_signs).await;
}

#[tokio::test(start_paused = true)]
async fn only_the_leader_rotates_the_ca() {
    let (cluster, due) = (Cluster::default(), created_at(SystemTime::now() - DAY * 250));
    let running = start_with_authority(&cluster, &due).await;
    // No task of the operator has run yet, so the replica is a follower from its start.
    running.leads.send_replace(false);
    sleep(MINUTE * 2).await;
    assert!(stored(&cluster) == due, "a follower has changed the Secret");
    running.leads.send_replace(true);
    sleep(MINUTE * 2).await;
    assert_eq!(stored(&cluster)["cas"].as_array().map(Vec::len), Some(2));
}

#[tokio::test(start_paused = true)]
async fn certificate_from_the_future_is_replaced_by_one_that_suits_both_clocks() {
    for days in [21, 400] {
        let (cluster, ahead) = (Cluster::default(), created_at(SystemTime::now() + DAY * days));
        let running = start_with_authority(&cluster, &ahead).await;
        running.until("it is replaced", |cluster| stored(cluster) != ahead).await;
        let (replaced, now) = (stored(&cluster), SystemTime::UNIX_EPOCH.elapsed().expect("it is after 1970"));
        assert!(replaced["leaf"]["since"].as_u64().is_some_and(|since| since <= now.as_secs()));
        assert_eq!((&replaced["leaf"]["until"], &replaced["cas"]), (&ahead["leaf"]["until"], &ahead["cas"]));
        sleep(MINUTE * 2).await;
        assert_eq!(stored(&cluster), replaced);
    }
}
