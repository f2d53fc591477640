//! Limits on open files. They apply to a process, so these tests run their own binary again as a child.

use std::time::{Duration, Instant};

use postern_dataplane::{Limits, Settings};
use postern_dataplane_support::child::{self, Child};
use postern_dataplane_support::{ConfigBuilder, Http1, Origin, rule, serve, settings, within};

/// The test that is the child process of the others.
const CHILD: &str = "plane::file_descriptors::serve_in_a_child";

#[tokio::test]
async fn file_descriptor_exhaustion_recovers() {
    let origin = Origin::http1("web").await;
    let server = Child::start(CHILD, "ulimit -n 64", &origin).await;
    let mut first = Http1::connect(server.addresses[0]).await.expect("open");
    assert_eq!(within("a response", first.get("x", "/")).await.expect("served").text(), "web /");
    let mut open = Vec::new();
    for _ in 0..200 {
        open.push(Http1::connect(server.addresses[0]).await.expect("the kernel takes it"));
    }
    tokio::time::sleep(Duration::from_millis(300)).await;
    assert_eq!(within("a response", first.get("x", "/")).await.expect("still served").text(), "web /");
    drop(open);
    let began = Instant::now();
    within("a response", async {
        loop {
            let mut again = Http1::connect(server.addresses[0]).await.expect("the kernel takes it");
            match again.get("x", "/").await {
                Ok(answer) if answer.status == 200 => break,
                Ok(_) | Err(_) => tokio::time::sleep(Duration::from_millis(20)).await,
            }
        }
    })
    .await;
    assert!(began.elapsed() < Duration::from_secs(10), "{:?}", began.elapsed());
    server.stop().await;
}

/// The soft limit is often 1024, for the sake of programs that use select(2).
#[tokio::test]
async fn soft_limit_on_open_files_is_raised_to_the_hard_one() {
    let origin = Origin::http1("web").await;
    let server = Child::start(CHILD, "ulimit -S -n 64 && ulimit -H -n 1000", &origin).await;
    let mut open = Vec::new();
    for _ in 0..200 {
        let mut client = Http1::connect(server.addresses[0]).await.expect("open");
        assert_eq!(within("a response", client.get("x", "/")).await.expect("served").text(), "web /");
        open.push(client);
    }
    server.stop().await;
}

/// The child process of the tests above.
#[tokio::test]
#[ignore = "runs inside another test"]
async fn serve_in_a_child() {
    let builder = ConfigBuilder::new()
        .http("web", 80)
        .route("r", &["web"], [rule("/", "web")])
        .backend("web", [child::origin()]);
    let limits = Limits::default();
    // With very few files, they have to run out before the limit on connections applies.
    let connections = limits.connections.max(300);
    let limits = Limits { connections, connections_per_client: connections, ..limits };
    let (plane, applied) = serve(Settings { limits, ..settings([80]) }, builder.build()).await;
    child::serve(plane, &[applied.open[&80.into()]]).await;
}
