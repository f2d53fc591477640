//! Loss, and streams that share the windows of a connection.

use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};

use bytes::Bytes;
use futures::FutureExt as _;
use futures::future::join_all;
use http::Request;
use postern_dataplane_support::{await_metric, report, settings, stops, within};

use super::link::Link;
use super::{LARGE, World, download, finish, status, until};

const UNCLAIMED: &str = "postern_receive_buffer_bytes{peer=\"client\"} 0\n";

async fn download_at_five_percent_loss(size: usize) {
    let world = World::new().await;
    let link = Link::to(world.address(), 5).await;
    let client = world.connect_to(link.address, "a.test").await.expect("a handshake");
    assert_eq!(finish(download(&client, size).await).await, size);
    let lost = link.state.lost.load(SeqCst);
    report(format!("{lost} datagrams were lost"));
    assert!(lost > size / 1500 / 40);
}

#[tokio::test]
async fn download_ends_whole_despite_loss() {
    download_at_five_percent_loss(LARGE).await;
}

#[tokio::test]
#[ignore = "takes a minute"]
async fn download_of_100_mib_ends_whole_despite_loss() {
    download_at_five_percent_loss(100 << 20).await;
}

#[tokio::test]
async fn unread_and_cancelled_downloads_do_not_hold_up_others() {
    let world = World::new().await;
    let client = world.connect("a.test").await.expect("a handshake");
    let _unread = download(&client, LARGE).await;
    // More than the streams that may be open, and small enough to be written before they are cancelled.
    for _ in 0..110 {
        drop(download(&client, 20_000).await);
    }
    let together = (0..4).map(async |_| finish(download(&client, 500_000).await).await);
    assert_eq!(join_all(together).await, [500_000; 4]);
}

#[tokio::test]
async fn stalled_uploads_leave_room_for_other_requests() {
    let world = World::new().await;
    let client = world.connect("a.test").await.expect("a handshake");
    let pieces = AtomicUsize::new(0);
    let uploads = (0..3).map(async |_| {
        let request = Request::post("https://a.test/stalled").body(()).expect("a request");
        let mut stream = client.send(request).await.expect("open");
        while stream.send_data(Bytes::from_static(&[0; 16_384])).await.is_ok() {
            pieces.fetch_add(1, SeqCst);
        }
    });
    let other = async {
        within("the uploads to stall", stops(&pieces)).await;
        until("a larger window", || !world.plane.metrics().contains(UNCLAIMED)).await;
        status(&client, "a.test").await
    };
    tokio::select! {
        _ = join_all(uploads) => panic!("the uploads have ended"),
        status = other => assert_eq!(status, 200),
    }
    client.quic.close(0x100_u32.into(), b"");
    await_metric(&world.plane, UNCLAIMED).await;
}

#[tokio::test]
async fn last_free_stream_can_be_used_again_and_again() {
    let mut settings = settings([443]);
    settings.limits.streams = 24;
    let world = World::with(settings).await;
    let client = world.connect("a.test").await.expect("a handshake");
    let hold = async || {
        let request = Request::post("https://a.test/stalled").body(()).expect("a request");
        within("a stream", client.send(request)).await.expect("open")
    };
    let _held = join_all((1..24).map(|_| hold())).await;
    for _ in 0..5 {
        assert_eq!(status(&client, "a.test").await, 200);
        drop(download(&client, LARGE).await);
    }
    let _last = hold().await;
    assert!(client.quic.open_bi().now_or_never().is_none(), "the limit is exceeded");
}
