//! Clients that never finish a TLS handshake.

use std::io;

use postern_dataplane_support::client::Io;
use postern_dataplane_support::client_hello::ClientHello;
use tokio::io::AsyncReadExt;

use crate::attack::{forever, send};

pub async fn unfinished_client_hello(mut io: Box<dyn Io>) -> io::Result<()> {
    let hello = ClientHello::to("a.test").records(usize::MAX);
    send(&mut io, &hello[..hello.len() / 2]).await?;
    forever().await
}

/// Has the server sign, which costs it more than the client, and leaves.
pub async fn abandoned_handshake(mut io: Box<dyn Io>) -> io::Result<()> {
    send(&mut io, &ClientHello::to("a.test").records(usize::MAX)).await?;
    io.read(&mut [0; 100]).await.map(drop)
}
