//! An endpoint in this process that answers like the backend's pods, and fails when it is told to.

use std::convert::Infallible;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use bytes::Bytes;
use http_body_util::Full;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use serde_json::Value;
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use super::fixture::{Fixture, NAMESPACE, POD_PORT, endpoint_slice};
use crate::cluster::Error;

/// How the endpoint fails, while its EndpointSlice says that it is ready.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum Fault {
    /// Its connections are closed, and new ones are refused.
    Dies,
    /// It accepts connections and requests, and answers none.
    Hangs,
}

/// The endpoint, which ends when it is dropped.
pub struct Endpoint {
    address: SocketAddr,
    state: Arc<State>,
    server: JoinSet<()>,
}

struct State {
    hangs: watch::Sender<bool>,
    requests: AtomicUsize,
}

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// The pause after a connection could not be accepted, as when all files are open.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

impl Endpoint {
    /// Starts it at the address from which this program reaches the pods, where they can reach it.
    pub async fn beside_pods(fixture: &Fixture) -> Result<Self, Error> {
        let pod = fixture.pods.first().ok_or("the backend has no pod")?;
        let connecting = TcpStream::connect(SocketAddr::new(pod.parse()?, POD_PORT));
        let connected = timeout(CONNECT_TIMEOUT, connecting).await;
        let connected = connected.map_err(|_| format!("this program cannot reach the pod at {pod}"))??;
        Self::start(connected.local_addr()?.ip())
    }

    /// Returns an EndpointSlice that adds it to a Service beside the Gateway.
    pub fn slice(&self, service: &str, name: &str) -> Value {
        endpoint_slice(NAMESPACE, service, name, &[self.address.ip().to_string()], self.address.port())
    }

    /// Listens at a free port of this address.
    fn start(ip: IpAddr) -> Result<Self, Error> {
        let listener = listen((ip, 0).into())?;
        let state = State { hangs: watch::Sender::new(false), requests: AtomicUsize::new(0) };
        let mut endpoint =
            Self { address: listener.local_addr()?, state: Arc::new(state), server: JoinSet::new() };
        endpoint.server.spawn(accept(listener, Arc::clone(&endpoint.state)));
        Ok(endpoint)
    }

    /// Fails until it recovers.
    pub async fn fail(&mut self, fault: Fault) {
        match fault {
            // The connections are tasks of the server, and end with it.
            Fault::Dies => self.server.shutdown().await,
            Fault::Hangs => drop(self.state.hangs.send_replace(true)),
        }
    }

    /// Answers again at the same address.
    pub fn recover(&mut self) -> Result<(), Error> {
        self.state.hangs.send_replace(false);
        if self.server.is_empty() {
            let listener = listen(self.address)?;
            self.server.spawn(accept(listener, Arc::clone(&self.state)));
        }
        Ok(())
    }

    /// Returns how many requests it was sent, answered or not.
    pub fn requests(&self) -> usize {
        self.state.requests.load(Ordering::Relaxed)
    }
}

/// Listens with room for a proxy that opens all its connections at once. A dropped SYN would add a second to its latency.
fn listen(address: SocketAddr) -> std::io::Result<TcpListener> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
    socket.set_reuseaddr(true)?;
    socket.bind(address)?;
    socket.listen(4096)
}

async fn accept(listener: TcpListener, state: Arc<State>) {
    let mut connections = JoinSet::new();
    loop {
        tokio::select! {
            accepted = listener.accept() => match accepted {
                Ok((stream, _)) => drop(connections.spawn(serve(stream, Arc::clone(&state)))),
                Err(_) => sleep(ACCEPT_PAUSE).await,
            },
            Some(_) = connections.join_next() => {}
        }
    }
}

async fn serve(stream: TcpStream, state: Arc<State>) {
    let service = service_fn(|request| answer(request, &state));
    // A connection that breaks off is the client's to judge.
    let _ = http1::Builder::new().serve_connection(TokioIo::new(stream), service).await;
}

async fn answer(request: Request<Incoming>, state: &State) -> Result<Response<Full<Bytes>>, Infallible> {
    state.requests.fetch_add(1, Ordering::Relaxed);
    // The sender lives as long as the state, so this ends only with the fault.
    let _ = state.hangs.subscribe().wait_for(|hangs| !hangs).await;
    let body = format!(r#"{{"path": "{}", "namespace": "{NAMESPACE}"}}"#, request.uri().path());
    Ok(Response::new(Full::new(Bytes::from(body))))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::load::{Target, request_once};

    #[tokio::test]
    async fn endpoint_dies_hangs_and_recovers() {
        let mut endpoint = Endpoint::start(IpAddr::from([127, 0, 0, 1])).expect("a free port");
        let target = Target::new(endpoint.address, "failover.example.com", NAMESPACE);
        assert_eq!(request_once(&target).await, Ok(()));

        endpoint.fail(Fault::Dies).await;
        let refused = request_once(&target).await;
        assert_eq!(refused, Err("cannot connect: connection refused".into()));
        endpoint.recover().expect("the port is free again");
        assert_eq!(request_once(&target).await, Ok(()));

        endpoint.fail(Fault::Hangs).await;
        assert!(timeout(Duration::from_millis(100), request_once(&target)).await.is_err());
        endpoint.recover().expect("it still listens");
        assert_eq!(request_once(&target).await, Ok(()));
        assert_eq!(endpoint.requests(), 4);
    }
}
