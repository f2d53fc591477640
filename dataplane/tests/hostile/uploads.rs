//! Attacks with large request bodies that the data plane has to keep: for an authorization service, for a backend that does not
//! read them, or for such a mirror.

use std::io;
use std::time::Duration;

use bytes::Bytes;
use futures::future::try_join_all;
use http::Request;
use postern_dataplane_support::Http2;
use postern_dataplane_support::client::Io;
use tokio::io::AsyncReadExt;
use tokio::time::sleep;

use crate::attack::send;
use crate::http2::STREAMS;
use crate::server::MAX_BODY;

/// All of a body but its last byte.
static UNFINISHED: [u8; MAX_BODY - 1] = [0; MAX_BODY - 1];
/// The pause after a refusal. Without it, the attack would be a flood of requests.
const PAUSE: Duration = Duration::from_millis(500);

/// Sends a body to `path` as fast as it is taken, and never ends it.
pub async fn over_http1(mut io: Box<dyn Io>, path: &'static str) -> io::Result<()> {
    let head = format!("POST {path} HTTP/1.1\r\nhost: a\r\ncontent-length: {MAX_BODY}\r\n\r\n");
    send(&mut io, head.as_bytes()).await?;
    send(&mut io, &UNFINISHED).await?;
    let refused = io.read(&mut [0]).await;
    sleep(PAUSE).await;
    refused.map(drop)
}

/// Does the same on all streams of a connection.
pub async fn over_http2(io: Box<dyn Io>, path: &'static str) -> io::Result<()> {
    let connection = Http2::over(io).await.map_err(io::Error::other)?;
    let streams = (0..STREAMS).map(|_| upload_again_and_again(connection.clone(), path));
    try_join_all(streams).await.map(drop).map_err(io::Error::other)
}

async fn upload_again_and_again(mut connection: Http2, path: &'static str) -> Result<(), h2::Error> {
    loop {
        let request = Request::post(format!("http://a{path}")).body(()).expect("a request");
        let (response, mut body) = connection.send(request, false).await?;
        body.send_data(Bytes::from_static(&UNFINISHED), false)?;
        // A refusal may be a response or a reset.
        let _ = response.finish().await;
        drop(body);
        sleep(PAUSE).await;
    }
}
