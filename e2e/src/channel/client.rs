//! A client of the configuration channel that presents a given token and keeps the bytes that it receives.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use futures::{StreamExt, stream};
use hyper_util::rt::TokioIo;
use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::discovery::v1::EndpointSlice;
use kube::api::{Api, ListParams};
use postern_config::Inventory;
use postern_config::wire::{self, ClientState, ConfigClient, IncomingUpdate, Report, Update};
use prost::Message;
use rustls::ClientConfig;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName};
use tokio::net::TcpStream;
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tonic::transport::Endpoint;
use tonic::{Request, Status, Streaming};

use crate::certificate;
use crate::cluster::{Cluster, Error};

/// The connection settings of a Gateway's data planes.
#[derive(Clone)]
pub struct Channel {
    /// The host name in the operator's certificate.
    host: String,
    tls: Arc<ClientConfig>,
    /// The channel's address at each replica of the operator.
    pub replicas: Vec<SocketAddr>,
}

/// An accepted subscription.
pub struct Stream {
    updates: Streaming<Update>,
    reports: mpsc::Sender<Report>,
}

/// One complete update.
pub struct Snapshot {
    /// The encoded messages.
    pub bytes: Vec<u8>,
    version: String,
}

/// The limit of each step.
const TIMEOUT: Duration = Duration::from_secs(20);

impl Channel {
    /// Reads the settings from a Gateway's Deployment and ConfigMap.
    pub async fn of(cluster: &Cluster, namespace: &str, workload: &str) -> Result<Self, Error> {
        let deployments = Api::<Deployment>::namespaced(cluster.client.clone(), namespace);
        let deployment = serde_json::to_value(deployments.get(workload).await?)?;
        let variables = &deployment["spec"]["template"]["spec"]["containers"][0]["env"];
        let variables = variables.as_array().into_iter().flatten();
        let address =
            variables.filter(|it| it["name"] == "POSTERN_CHANNEL").find_map(|it| it["value"].as_str());
        let address: http::Uri = address.ok_or("the Deployment does not name the channel")?.parse()?;
        let (host, port) = (address.host().unwrap_or_default().to_owned(), address.port_u16().unwrap_or(443));
        let maps = Api::<ConfigMap>::namespaced(cluster.client.clone(), namespace);
        let bundle = maps.get(workload).await?.data.unwrap_or_default().remove("ca.crt");
        let tls = Arc::new(trust(&bundle.ok_or("the ConfigMap has no bundle")?)?);
        Ok(Self { tls, replicas: replicas(cluster, &host, port).await?, host })
    }

    /// Opens a TCP connection.
    pub async fn dial(&self, replica: SocketAddr) -> Result<TcpStream, Error> {
        Ok(timeout(TIMEOUT, TcpStream::connect(replica)).await??)
    }

    /// Opens a TLS connection.
    pub async fn dial_tls(&self, replica: SocketAddr) -> Result<TlsStream<TcpStream>, Error> {
        let name = ServerName::try_from(self.host.clone())?;
        let connecting = TlsConnector::from(self.tls.clone()).connect(name, self.dial(replica).await?);
        Ok(timeout(TIMEOUT, connecting).await??)
    }

    /// Subscribes as a data plane without any configuration.
    ///
    /// The outer error is a failed connection, the inner one the operator's refusal.
    pub async fn subscribe(
        &self,
        replica: SocketAddr,
        token: Option<&str>,
    ) -> Result<Result<Stream, Status>, Error> {
        let hello = wire::hello(&ClientState::default(), &Inventory::default());
        self.subscribe_with(replica, token, hello).await
    }

    /// Subscribes with these first reports.
    pub async fn subscribe_with(
        &self,
        replica: SocketAddr,
        token: Option<&str>,
        hello: Vec<Report>,
    ) -> Result<Result<Stream, Status>, Error> {
        let this = self.clone();
        let open = tower::service_fn(move |_: http::Uri| {
            let this = this.clone();
            async move { this.dial_tls(replica).await.map(TokioIo::new) }
        });
        let endpoint = Endpoint::from_shared(format!("http://{}", self.host))?;
        let mut client = ConfigClient::new(endpoint.connect_with_connector(open).await?);
        let (reports, mut sent) = mpsc::channel(8);
        let mut request =
            Request::new(stream::iter(hello).chain(stream::poll_fn(move |cx| sent.poll_recv(cx))));
        if let Some(token) = token {
            request.metadata_mut().insert("authorization", format!("Bearer {token}").parse()?);
        }
        let answer = timeout(TIMEOUT, client.subscribe(request)).await?;
        Ok(answer.map(|updates| Stream { updates: updates.into_inner(), reports }))
    }
}

impl Stream {
    /// Receives the next update and acknowledges it. The inner error is the status with which the stream ended instead.
    pub async fn snapshot(&mut self) -> Result<Result<Snapshot, Status>, Error> {
        self.snapshot_with(&ClientState::default()).await
    }

    /// Receives the next update and reports this state with its version.
    pub async fn snapshot_with(&mut self, state: &ClientState) -> Result<Result<Snapshot, Status>, Error> {
        let (mut bytes, mut whole) = (Vec::new(), IncomingUpdate::default());
        loop {
            let part = match timeout(TIMEOUT, self.next_part()).await? {
                Ok(Some(part)) => part,
                Ok(None) => return Ok(Err(Status::ok("the stream ended"))),
                Err(status) => return Ok(Err(status)),
            };
            bytes.extend(part.encode_to_vec());
            if let Some(received) = whole.add(part)? {
                let state = ClientState { version: received.version, ..state.clone() };
                self.reports.send(wire::report(&state)).await?;
                let version = state.version.map(|it| it.as_str().to_owned()).unwrap_or_default();
                return Ok(Ok(Snapshot { bytes, version }));
            }
        }
    }

    /// Returns whether the stream stays open without an update for this time.
    pub async fn is_quiet(&mut self, time: Duration) -> bool {
        timeout(time, self.next_part()).await.is_err()
    }

    /// Returns the next message that is no heartbeat.
    async fn next_part(&mut self) -> Result<Option<Update>, Status> {
        loop {
            let message = self.updates.message().await?;
            if message.as_ref().is_none_or(|it| it.heartbeat.is_none()) {
                return Ok(message);
            }
        }
    }
}

impl std::fmt::Display for Snapshot {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} bytes of version {}", self.bytes.len(), self.version)
    }
}

fn trust(bundle: &str) -> Result<ClientConfig, Error> {
    let certificates = CertificateDer::pem_slice_iter(bundle.as_bytes()).collect::<Result<Vec<_>, _>>()?;
    let mut config = certificate::trust(certificates)?.with_no_client_auth();
    config.alpn_protocols = vec![b"h2".to_vec()];
    Ok(config)
}

/// Returns the addresses of the ready endpoints behind `SERVICE.NAMESPACE.svc`.
async fn replicas(cluster: &Cluster, host: &str, port: u16) -> Result<Vec<SocketAddr>, Error> {
    let mut names = host.split('.');
    let (service, namespace) = (names.next().unwrap_or_default(), names.next().unwrap_or_default());
    let slices = Api::<EndpointSlice>::namespaced(cluster.client.clone(), namespace);
    let of = ListParams::default().labels(&format!("kubernetes.io/service-name={service}"));
    let mut replicas = Vec::new();
    for slice in slices.list(&of).await? {
        let ready = slice.endpoints.into_iter();
        let ready = ready.filter(|it| it.conditions.as_ref().is_some_and(|it| it.ready == Some(true)));
        for address in ready.flat_map(|endpoint| endpoint.addresses) {
            replicas.push(SocketAddr::new(address.parse()?, port));
        }
    }
    if replicas.is_empty() { Err("the operator has no ready replica".into()) } else { Ok(replicas) }
}
