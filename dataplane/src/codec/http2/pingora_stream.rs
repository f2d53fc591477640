//! The traits that pingora requires of a stream.
//!
//! The addresses and the TLS session are known already, so these return nothing, which saves copies.

use std::sync::Arc;

use async_trait::async_trait;
use pingora::protocols::raw_connect::ProxyDigest;
use pingora::protocols::{
    GetProxyDigest, GetSocketDigest, GetTimingDigest, Peek, Shutdown, SocketDigest, Ssl, TimingDigest,
    UniqueID, UniqueIDType,
};

use super::conn::Http2Conn;

#[async_trait]
impl Shutdown for Http2Conn {
    async fn shutdown(&mut self) {
        // The connection closes either way.
        let _ = self.conn.close().await;
    }
}

impl UniqueID for Http2Conn {
    fn id(&self) -> UniqueIDType {
        self.conn.fd()
    }
}

impl Ssl for Http2Conn {}

impl GetTimingDigest for Http2Conn {
    fn get_timing_digest(&self) -> Vec<Option<TimingDigest>> {
        Vec::new()
    }
}

impl GetProxyDigest for Http2Conn {
    fn get_proxy_digest(&self) -> Option<Arc<ProxyDigest>> {
        None
    }
}

impl GetSocketDigest for Http2Conn {
    fn get_socket_digest(&self) -> Option<Arc<SocketDigest>> {
        None
    }
}

impl Peek for Http2Conn {}
