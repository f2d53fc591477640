//! Frames that are unusual, oversized or out of place.

use futures::future::join_all;
use postern_dataplane_support::http3::Code;

use super::{DATA, GOAWAY, HEADERS, SETTINGS, Site, UNKNOWN, announced, frame, head, request, response};

#[tokio::test]
async fn empty_and_unknown_frames_and_trailers_leave_the_body_whole() {
    let site = Site::start(|_| ()).await;
    let frames = [
        frame(UNKNOWN, b"before"),
        head("POST", "/echo", &[]),
        frame(DATA, b"one "),
        frame(DATA, b""),
        frame(UNKNOWN, &[0; 5000]),
        frame(DATA, b"two"),
        frame(HEADERS, b"\0\0\x21x\x01y"),
        frame(UNKNOWN, b""),
    ];
    assert_eq!(site.raw().await.ask(&frames.concat()).await, (200, "one two".into()));
}

#[tokio::test]
async fn oversized_heads_get_431_and_the_connection_goes_on() {
    let site = Site::start(|settings| settings.limits.head_bytes = 1024).await;
    let raw = site.raw().await;
    let (_open, receive) = raw.open(&announced(HEADERS, 1 << 40)).await;
    assert_eq!(response(receive).await.0, 431);
    // The second is too large to be decoded.
    for count in [30, 100] {
        assert_eq!(raw.ask(&head("GET", "/", &vec![("x", "y"); count])).await.0, 431);
    }
    assert_eq!(site.logged(3).await, ["3 431 head_too_large"; 3]);
    assert_eq!(raw.ask(&head("GET", "/", &[])).await.0, 200);
}

#[tokio::test]
async fn more_fields_than_a_map_holds_get_431() {
    let site = Site::start(|settings| settings.limits.head_bytes = 1 << 20).await;
    // Each byte is `age: 0`.
    let section = [vec![0, 0], vec![0xc2; 26_000]].concat();
    assert_eq!(site.raw().await.ask(&frame(HEADERS, &section)).await.0, 431);
}

#[tokio::test]
async fn large_heads_that_arrive_together_take_turns() {
    let site = Site::start(|settings| settings.limits.head_bytes = 8192).await;
    let (client, cookie) = (site.client().await, "X".repeat(7000));
    let asked = (0..20).map(|_| client.ask(request("GET", "/", &[("cookie", &cookie)])));
    for answer in join_all(asked).await {
        assert_eq!(answer.expect("a response").status, 200);
    }
}

#[tokio::test]
async fn invalid_frames_of_a_request_close_the_connection() {
    let site = Site::start(|_| ()).await;
    let after_head = |frames: &[Vec<u8>]| [head("POST", "/manual", &[]), frames.concat()].concat();
    let cases = [
        (frame(DATA, b"x"), Code::H3_FRAME_UNEXPECTED),
        (announced(HEADERS, 10), Code::H3_FRAME_ERROR),
        (frame(HEADERS, &[1, 0, 0x80]), Code::QPACK_DECOMPRESSION_FAILED),
        (announced(UNKNOWN, 1 << 40), Code::H3_EXCESSIVE_LOAD),
        (after_head(&[announced(SETTINGS, 1 << 40)]), Code::H3_FRAME_UNEXPECTED),
        (after_head(&[frame(HEADERS, &[0, 0]), frame(DATA, b"x")]), Code::H3_FRAME_UNEXPECTED),
        (after_head(&[announced(DATA, 10)]), Code::H3_FRAME_ERROR),
        (after_head(&[frame(DATA, b"").repeat(2000)]), Code::H3_EXCESSIVE_LOAD),
    ];
    for (index, (bytes, code)) in cases.into_iter().enumerate() {
        let raw = site.raw().await;
        let (_, _receive) = raw.open(&bytes).await;
        assert_eq!(raw.closed().await, code, "case {index}");
    }
}

#[tokio::test]
async fn invalid_unidirectional_streams_close_the_connection() {
    let site = Site::start(|_| ()).await;
    let control = |frames: Vec<u8>| [vec![0], frame(SETTINGS, b""), frames].concat();
    let cases = [
        (vec![[vec![0], frame(GOAWAY, &[0])].concat()], Code::H3_MISSING_SETTINGS),
        (vec![[vec![0], announced(SETTINGS, 1 << 40)].concat()], Code::H3_EXCESSIVE_LOAD),
        (vec![control(frame(SETTINGS, b""))], Code::H3_FRAME_UNEXPECTED),
        (vec![control(frame(DATA, b"x"))], Code::H3_FRAME_UNEXPECTED),
        (vec![control(frame(GOAWAY, &[0, 0x21, 0x3f]))], Code::H3_FRAME_ERROR),
        (vec![control(frame(UNKNOWN, &vec![0; 500_000]))], Code::H3_EXCESSIVE_LOAD),
        (vec![vec![0], vec![0]], Code::H3_STREAM_CREATION_ERROR),
        (vec![vec![1]], Code::H3_STREAM_CREATION_ERROR),
        (vec![vec![2, 0x21]], Code::QPACK_ENCODER_STREAM_ERROR),
        (vec![[vec![3], vec![0x40; 500_000]].concat()], Code::H3_EXCESSIVE_LOAD),
    ];
    for (index, (streams, code)) in cases.into_iter().enumerate() {
        let (raw, mut open) = (site.raw().await, Vec::new());
        for bytes in streams {
            let mut stream = raw.0.open_uni().await.expect("a stream");
            // The plane may refuse it before its end.
            let _ = stream.write_all(&bytes).await;
            open.push(stream);
        }
        assert_eq!(raw.closed().await, code, "case {index}");
    }
}

#[tokio::test]
async fn only_critical_streams_have_to_stay_open() {
    let site = Site::start(|_| ()).await;
    let raw = site.raw().await;
    // More than may be open at once.
    for bytes in [&b""[..], b"\x40", b"\x21unknown"].repeat(20) {
        raw.0.open_uni().await.expect("a stream").write_all(bytes).await.expect("an open stream");
    }
    assert_eq!(raw.ask(&head("GET", "/", &[])).await.0, 200);
    raw.0.open_uni().await.expect("a stream").write_all(&[0]).await.expect("an open stream");
    assert_eq!(raw.closed().await, Code::H3_CLOSED_CRITICAL_STREAM);
}
