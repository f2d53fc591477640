//! The bound on the cache's memory, and how namespaces share it.

use postern_dataplane::Settings;
use postern_dataplane_support::ControlGroup;
use postern_dataplane_support::blocking::{Backend, Gateway, config, rule};
use serde_json::json;

use super::{FRESH, HIT, STORED, caching, outcome, start};
use crate::traffic::{WEB, answering, get, response, until};

const SIZE: usize = 200_000;

fn origin() -> Backend {
    answering(response(200, FRESH, &"x".repeat(10_000)))
}

fn bytes(gateway: &Gateway, namespace: &str) -> usize {
    gateway.counter(&format!("postern_cache_bytes{{route_namespace=\"{namespace}\"}}")) as usize
}

#[test]
fn flood_evicts_neither_used_responses_nor_the_part_of_another_namespace() {
    let backend = origin();
    let mut all = caching(&backend);
    all["routes"]["HTTPRoute/blog/web"] =
        config(&[rule("/blog", WEB)], &[])["routes"]["HTTPRoute/shop/web"].take();
    let gateway = Gateway::with(|settings: &mut Settings| settings.limits.cache_memory = Some(SIZE), all);
    let flood = |prefix: &str| {
        for number in 0..40 {
            assert_eq!(outcome(&gateway, &format!("{prefix}/{number}"), ""), STORED);
            assert_eq!(outcome(&gateway, "/popular", ""), HIT);
        }
        let parts = [bytes(&gateway, "shop"), bytes(&gateway, "blog")];
        assert!(parts[0] + parts[1] <= SIZE, "{parts:?}");
        parts
    };
    assert_eq!(["/popular", "/blog"].map(|path| outcome(&gateway, path, "")), [STORED; 2]);
    assert!(flood("/shop")[0] > SIZE * 2 / 3);
    assert_eq!(outcome(&gateway, "/blog", ""), HIT);
    assert!(flood("/blog").iter().all(|part| *part > SIZE / 3));
    assert!(gateway.counter("postern_cache_evictions_total") > 60);
}

#[test]
fn response_that_does_not_fit_is_passed_on() {
    let backend = origin();
    let gateway = Gateway::with(
        |settings: &mut Settings| settings.limits.cache_memory = Some(15_000),
        caching(&backend),
    );
    let answer = gateway.ask(&get("/", ""));
    assert_eq!((super::status(&answer), answer.body.len()), ("fwd=miss; detail=no_room", 10_000));
}

#[test]
fn cache_shrinks_before_any_load_is_shed_and_grows_again() {
    let (backend, group) = (origin(), ControlGroup::new(100_000_000));
    group.set_memory(0, 0);
    let gateway = Gateway::with(
        |settings: &mut Settings| settings.cgroups = vec![group.path().to_owned()],
        caching(&backend),
    );
    assert_eq!(gateway.counter("postern_cache_limit_bytes"), 12_500_000);
    assert_eq!(outcome(&gateway, "/", ""), STORED);
    group.set_memory(77_000_000, 0);
    until("an empty cache", || bytes(&gateway, "shop") == 0);
    let answer = gateway.ask(&get("/", ""));
    assert_eq!((answer.status, answer.header("connection")), (200, None));
    group.set_memory(0, 0);
    until("a hit", || outcome(&gateway, "/", "") == HIT);
}

#[test]
fn edit_of_the_policy_frees_its_responses() {
    let backend = origin();
    let mut config = caching(&backend);
    let mut gateway = start(config.clone());
    assert_eq!(outcome(&gateway, "/", ""), STORED);
    config["trafficPolicies"]["blog/other"] = json!({ "cache": { "maxObject": 1 } });
    gateway.apply(config.clone());
    assert_eq!(outcome(&gateway, "/", ""), HIT);
    config["trafficPolicies"]["shop/gateway"]["cache"]["maxObject"] = json!(50_000);
    gateway.apply(config);
    let is_used = |line: &str| line.starts_with("postern_cache_bytes") && !line.ends_with(" 0");
    until("an empty cache", || !gateway.metrics().lines().any(is_used));
    assert_eq!(outcome(&gateway, "/", ""), STORED);
}
