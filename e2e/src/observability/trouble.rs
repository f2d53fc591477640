//! Trouble that has to go on for alerts to fire, and for panels to have data.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::net::SocketAddr;
use std::time::Duration;

use serde_json::json;
use tokio::io::AsyncWriteExt;
use tokio::net::TcpStream;
use tokio::time::sleep;

use super::NAMESPACE;
use crate::cluster::Cluster;

/// Fills the memory of a data plane with large heads that never end.
pub async fn fill_memory(gateway: SocketAddr) -> Infallible {
    let head = format!("GET / HTTP/1.1\r\nHost: a\r\nX-Large: {}", "x".repeat(30_000));
    let mut open = VecDeque::new();
    loop {
        // An overloaded data plane closes new connections.
        if let Ok(mut connection) = TcpStream::connect(gateway).await
            && connection.write_all(head.as_bytes()).await.is_ok()
        {
            open.push_front(connection);
            open.truncate(900);
        }
        sleep(Duration::from_millis(10)).await;
    }
}

/// Undoes what the operator applies, as another controller would.
pub async fn contend(cluster: &Cluster) -> Infallible {
    let change = json!({
        "apiVersion": "v1", "kind": "ServiceAccount", "metadata": { "name": "small-postern", "namespace": NAMESPACE },
        "automountServiceAccountToken": true,
    });
    loop {
        // A failure shows as a panel without data.
        let _ = cluster.change_one(change.clone()).await;
        sleep(Duration::from_millis(300)).await;
    }
}
