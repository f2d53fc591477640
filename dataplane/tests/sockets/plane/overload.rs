//! Memory that runs out: a data plane takes on less and less, and more again once there is enough.

use postern_dataplane::Settings;
use postern_dataplane_support::{
    ConfigBuilder, Connection, ControlGroup, Http1, Http2, Origin, await_metric, rule, serve, settings,
    within,
};
use tokio::net::TcpStream;

#[tokio::test]
async fn keep_alive_requests_and_connections_are_refused_as_memory_runs_out() {
    let (origin, group) = (Origin::http1("web").await, ControlGroup::new(1_000_000));
    group.set_memory(300_000, 690_000);
    let config = ConfigBuilder::new()
        .http("web", 80)
        .route("r", &["web"], [rule("/", "web")])
        .backend("web", [origin.address])
        .build();
    let settings = Settings { cgroups: vec![group.path().to_owned()], ..settings([80]) };
    let (plane, applied) = serve(settings, config).await;
    let address = applied.open[&80.into()];
    let connect = || async { Http1::connect(address).await.expect("the kernel takes it") };
    // Without an open connection, there is nobody to refuse.
    let idle = connect().await;
    let mut busy = connect().await;
    for _ in 0..3 {
        assert_eq!(within("a response", busy.get("x", "/")).await.expect("served").status, 200);
        assert!(!busy.closing, "the cache counts as used");
        tokio::time::sleep(std::time::Duration::from_millis(200)).await;
    }
    let mut http2 = {
        let tcp = TcpStream::connect(address).await.expect("open");
        Connection::Http2(within("a handshake", Http2::over(tcp)).await.expect("open"))
    };

    group.set_memory(850_000, 0);
    await_metric(&plane, "postern_overload_step 1\n").await;
    assert_eq!(within("a response", busy.get("x", "/")).await.expect("served").status, 200);
    assert!(busy.closing, "the connection is kept");
    within("GOAWAY", async {
        while let Some(answer) = http2.get("http://x/", &[]).await.expect("served") {
            assert_eq!(answer.status, 200);
        }
    })
    .await;

    group.set_memory(920_000, 0);
    await_metric(&plane, "postern_overload_step 2\n").await;
    assert_eq!(within("a response", connect().await.get("x", "/")).await.expect("served").status, 503);
    await_metric(&plane, "error_type=\"overload\"").await;

    group.set_memory(970_000, 0);
    await_metric(&plane, "postern_overload_step 3\n").await;
    assert!(within("the close", connect().await.is_closed()).await);
    await_metric(&plane, "postern_connections_refused_total{reason=\"overload\"} 1").await;

    group.set_memory(300_000, 0);
    await_metric(&plane, "postern_overload_step 0\n").await;
    let mut after = connect().await;
    assert_eq!(within("a response", after.get("x", "/")).await.expect("served").status, 200);
    assert!(!after.closing);
    drop(idle);
}
