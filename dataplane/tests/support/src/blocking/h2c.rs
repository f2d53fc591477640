//! HTTP/2 clients and backends.

use std::net::SocketAddr;

use bytes::Bytes;
use h2::client::SendRequest;
use http::{HeaderMap, Request, Response};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;

use super::TIMEOUT;

/// A response on a stream.
#[derive(Debug)]
pub struct Reply {
    /// The status code and the header fields.
    pub head: http::response::Parts,
    /// The data of all frames.
    pub body: Vec<u8>,
    /// The trailer fields, if there were any.
    pub trailers: Option<HeaderMap>,
}

/// Connects with prior knowledge of HTTP/2.
pub async fn connect(address: SocketAddr) -> SendRequest<Bytes> {
    let tcp = TcpStream::connect(address).await.expect("the gateway listens");
    tcp.set_nodelay(true).expect("a socket");
    speak(tcp).await
}

/// Speaks HTTP/2 over any stream.
pub async fn speak(stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static) -> SendRequest<Bytes> {
    let (sender, connection) = h2::client::handshake(stream).await.expect("an HTTP/2 connection");
    tokio::spawn(async move {
        // Tests see failures on their streams.
        let _ = connection.await;
    });
    sender
}

/// Sends a request with a body and reads the whole response.
pub async fn ask(sender: &SendRequest<Bytes>, request: Request<&str>) -> Result<Reply, h2::Error> {
    let (parts, body) = request.into_parts();
    let mut sender = sender.clone().ready().await?;
    let (response, mut stream) = sender.send_request(Request::from_parts(parts, ()), body.is_empty())?;
    if !body.is_empty() {
        // An early response may have ended the stream.
        let _ = stream.send_data(Bytes::copy_from_slice(body.as_bytes()), true);
    }
    read(timeout(TIMEOUT, response).await.expect("an answer in time")?).await
}

/// Reads a whole response.
pub async fn read(response: Response<h2::RecvStream>) -> Result<Reply, h2::Error> {
    let (head, mut stream) = response.into_parts();
    let mut body = Vec::new();
    while let Some(piece) = timeout(TIMEOUT, stream.data()).await.expect("a piece in time") {
        let piece = piece?;
        let _ = stream.flow_control().release_capacity(piece.len());
        body.extend_from_slice(&piece);
    }
    Ok(Reply { head, body, trailers: stream.trailers().await? })
}

/// Builds a request for `path` of `host`.
pub fn get(host: &str, path: &str) -> Request<&'static str> {
    Request::get(format!("http://{host}{path}")).body("").expect("a request")
}

/// Starts a backend that speaks HTTP/2 in cleartext and runs `handler` for each stream.
pub async fn serve<F>(
    handler: impl Fn(Request<h2::RecvStream>, h2::server::SendResponse<Bytes>) -> F + Clone + Send + 'static,
) -> SocketAddr
where
    F: Future<Output = ()> + Send + 'static,
{
    serve_with(h2::server::Builder::new(), handler).await
}

/// Starts the same with other settings.
pub async fn serve_with<F>(
    settings: h2::server::Builder,
    handler: impl Fn(Request<h2::RecvStream>, h2::server::SendResponse<Bytes>) -> F + Clone + Send + 'static,
) -> SocketAddr
where
    F: Future<Output = ()> + Send + 'static,
{
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let address = listener.local_addr().expect("a bound port");
    tokio::spawn(async move {
        while let Ok((tcp, _)) = listener.accept().await {
            let _ = tcp.set_nodelay(true);
            let (handler, handshake) = (handler.clone(), settings.handshake(tcp));
            tokio::spawn(async move {
                let Ok(mut connection) = handshake.await else { return };
                while let Some(Ok((request, respond))) = connection.accept().await {
                    tokio::spawn(handler(request, respond));
                }
            });
        }
    });
    address
}
