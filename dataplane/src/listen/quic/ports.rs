//! Opens and drains the UDP sockets of HTTP/3 to match the listeners.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use http::HeaderValue;
use postern_config::Port;
use tokio::task::JoinHandle;

use super::endpoint::Endpoint;
use super::routing::Router;
use crate::listen::Workers;
use crate::listen::bind::{bind_udp, explain};
use crate::net::Drainer;
use crate::settings::Binds;
use crate::state::Shared;

/// How long the requests at a closed port may still take when its address is needed again. Changes wait for it.
const EVICTION: Duration = Duration::from_secs(1);
/// For how many seconds clients remember `Alt-Svc`.
const MAX_AGE: u32 = 3600;
/// Size in bytes that is asked for the queue of datagrams to send, which all connections of a worker share.
const SEND_BUFFER: usize = 4 * 1024 * 1024;

/// The ports with HTTP/3, by listener port.
pub(crate) struct QuicPorts {
    shared: Arc<Shared>,
    open: BTreeMap<u16, Open>,
    /// Closed to new connections. Unlike those of TCP, the remaining ones need the port's socket.
    draining: BTreeMap<u16, Open>,
    advertised_port: Option<u16>,
}

struct Open {
    address: SocketAddr,
    drainer: Drainer,
    endpoints: Vec<JoinHandle<()>>,
}

impl QuicPorts {
    pub(crate) fn new(shared: Arc<Shared>) -> Self {
        Self { shared, open: BTreeMap::new(), draining: BTreeMap::new(), advertised_port: None }
    }

    /// Returns where the open ports are bound.
    pub(crate) fn addresses(&self) -> BTreeMap<u16, SocketAddr> {
        self.open.iter().map(|(port, open)| (*port, open.address)).collect()
    }

    /// Starts to drain the ports that are not in `wanted`.
    pub(crate) fn close_unwanted(&mut self, wanted: &BTreeSet<u16>, drain: Duration) {
        self.draining.retain(|_, closed| !closed.endpoints.iter().all(JoinHandle::is_finished));
        for (port, open) in self.open.extract_if(.., |port, _| !wanted.contains(port)) {
            tracing::info!(port, address = %open.address, "closed port for HTTP/3");
            self.draining.insert(port, open);
        }
        self.advertise();
        self.draining.values().for_each(|closed| closed.drainer.start(drain));
    }

    /// Cuts the drain of the ports that are needed again short. Returns when their addresses are free.
    pub(crate) async fn free(&mut self, is_needed: impl Fn(u16) -> bool) {
        let needed: Vec<Open> =
            self.draining.extract_if(.., |port, _| is_needed(*port)).map(|(_, open)| open).collect();
        let mut endpoints = Vec::new();
        for closed in needed {
            closed.drainer.start(EVICTION);
            endpoints.extend(closed.endpoints);
        }
        join_all(endpoints).await;
    }

    /// Closes all ports. Returns when their addresses are free.
    pub(crate) async fn free_all(&mut self) {
        self.close_unwanted(&BTreeSet::new(), self.shared.settings.drain);
        self.free(|_| true).await;
    }

    /// Opens the ports that are not open yet, at the addresses of their TCP sockets. Returns those that fail, each with a message.
    pub(crate) fn open_wanted(
        &mut self,
        wanted: &BTreeSet<u16>,
        advertised_port: Option<u16>,
        binds: &Binds,
        workers: &Workers,
    ) -> BTreeMap<Port, String> {
        let (bound, mut failed) = (self.shared.bound_ports.load_full(), BTreeMap::new());
        for &port in wanted {
            let Some(&address) = bound.0.get(&Port::from(port)) else { continue };
            if self.open.contains_key(&port) || self.shared.settings.proxy_protocol.contains(port) {
                continue;
            }
            let mut opened = self.bind(port, address, workers);
            // The kernel has chosen the number for TCP alone.
            if opened.is_err() && binds.address(port.into()).is_some_and(|asked| asked.port() == 0) {
                opened = self.bind(port, SocketAddr::new(address.ip(), 0), workers);
            }
            match opened {
                Ok(open) => _ = self.open.insert(port, open),
                Err(error) => _ = failed.insert(Port::udp(port), explain(Port::udp(port), address, &error)),
            }
        }
        self.advertised_port = advertised_port;
        self.advertise();
        failed
    }

    /// Starts an endpoint on each worker, or on none.
    fn bind(&self, port: u16, address: SocketAddr, workers: &Workers) -> io::Result<Open> {
        let (address, sockets) = bind_udp(address, workers.count())?;
        let (drainer, mut made) = (Drainer::new(), Vec::new());
        let parts = sockets.into_iter().zip(Router::for_workers(workers.count()));
        for ((socket, router), (runtime, worker)) in parts.zip(workers.each(&self.shared)) {
            socket.set_send_buffer_size(SEND_BUFFER)?;
            let _entered = runtime.enter();
            made.push((runtime, Endpoint::new((port, address), socket, router, worker, drainer.drain())?));
        }
        let endpoints = made.into_iter().map(|(runtime, endpoint)| runtime.spawn(endpoint.run())).collect();
        tracing::info!(port, %address, "opened port for HTTP/3");
        Ok(Open { address, drainer, endpoints })
    }

    /// Publishes the `Alt-Svc` of each open port (RFC 9114 section 3.1.1).
    fn advertise(&self) {
        let values = self.open.iter().filter_map(|(&port, open)| {
            let own = if self.shared.settings.advertise_bound_ports { open.address.port() } else { port };
            let value = format!("h3=\":{}\"; ma={MAX_AGE}", self.advertised_port.unwrap_or(own));
            Some((port, HeaderValue::try_from(value).ok()?))
        });
        self.shared.alt_svc.store(Arc::new(values.collect()));
    }
}
