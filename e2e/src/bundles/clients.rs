//! One exchange with an echo backend over each protocol. Each returns the response as text.

use std::net::SocketAddr;

use bytes::Bytes;
use http::Request;
use http_body_util::{BodyExt, Full};
use hyper::client::conn::http2;
use hyper_util::rt::{TokioExecutor, TokioIo};
use tokio::net::{TcpStream, UdpSocket};
use tokio_rustls::TlsConnector;

use crate::cluster::Error;
use crate::request;

pub async fn http(address: SocketAddr, host: &str) -> Result<String, Error> {
    Ok(request::get(address, host, "/", &[]).await?.body)
}

pub async fn tls(address: SocketAddr, host: &'static str, client: &TlsConnector) -> Result<String, Error> {
    let stream = client.connect(host.try_into()?, TcpStream::connect(address).await?).await?;
    Ok(request::get_over(stream, host, "/", &[]).await?.body)
}

/// Calls `Echo` with an empty message. The strings of the response can be read without decoding it.
pub async fn grpc(address: SocketAddr, host: &str) -> Result<String, Error> {
    let stream = TokioIo::new(TcpStream::connect(address).await?);
    let (mut sender, connection) = http2::handshake(TokioExecutor::new(), stream).await?;
    tokio::spawn(connection);
    let call =
        Request::post(format!("http://{host}/gateway_api_conformance.echo_basic.grpcecho.GrpcEcho/Echo"))
            .header("content-type", "application/grpc")
            .header("te", "trailers")
            .body(Full::new(Bytes::from_static(&[0; 5])))?;
    let body = sender.send_request(call).await?.into_body().collect().await?;
    Ok(String::from_utf8_lossy(&body.to_bytes()).into_owned())
}

pub async fn udp(address: SocketAddr) -> Result<String, Error> {
    let socket = UdpSocket::bind("0.0.0.0:0").await?;
    socket.connect(address).await?;
    socket.send(b"hello").await?;
    let mut response = vec![0; 2048];
    let size = socket.recv(&mut response).await?;
    Ok(String::from_utf8_lossy(&response[..size]).into_owned())
}
