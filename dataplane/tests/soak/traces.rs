//! What a collector of traces that takes nothing costs, once the queue of spans is full.

use postern_dataplane_support::blocking::collector::{Behavior, Collector};
use postern_dataplane_support::blocking::traces::{echo, traced};
use postern_dataplane_support::blocking::{config, rule};
use serde_json::json;

#[test]
fn hung_or_absent_collector_costs_no_request_and_no_memory() {
    let _alone = futures::executor::block_on(crate::alone());
    let hung = Collector::start(Behavior::Hang);
    let absent = Collector::start(Behavior::Take);
    for collector in [&hung, &absent] {
        let (mut gateway, backend) = echo(collector, json!({}));
        if std::ptr::eq(collector, &absent) {
            let config = config(&[rule("/", "shop/web:80")], &[("shop/web:80", backend.address())]);
            let mut config = traced(config, collector, json!({}));
            config["backends"]["telemetry/collector:4317"] = json!({ "endpoints": [] });
            gateway.apply(config);
        }
        let mut client = gateway.client();
        // The queue has an end, and what is beyond it is counted.
        for _ in 0..200 {
            for _ in 0..100 {
                client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
                assert_eq!(client.answer().status, 200);
            }
            if gateway.counter("postern_spans_lost_total") > 0 {
                break;
            }
        }
        assert!(gateway.counter("postern_spans_lost_total") > 0);
    }
}
