//! An operator of the next version, reduced to the channel: sends a configuration to every subscriber and keeps the reports.

use std::net::{IpAddr, SocketAddr};
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use futures::{Stream, stream};
use hyper_util::rt::{TokioExecutor, TokioIo};
use hyper_util::service::TowerToHyperService;
use postern_config_next::wire::{
    self, Bid, ClientState, ConfigServer, ConfigService, HeldResources, Relayed, Report, Ruling, Told, Update,
};
use postern_config_next::{Config, Digest, VersionedConfig};
use rustls::ServerConfig;
use rustls::pki_types::PrivateKeyDer;
use tokio::net::TcpListener;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;
use tonic::{Request, Response, Status, Streaming};

use crate::cluster::Error;

/// The running operator, which stops when it is dropped.
pub struct NextOperator {
    /// The address of the channel.
    pub address: SocketAddr,
    /// The certificate to trust, in PEM.
    pub ca: String,
    desired: watch::Sender<Desired>,
    state: watch::Receiver<ClientState>,
    _tasks: JoinSet<()>,
}

/// The configuration to send, and the key of a resource of a kind that no data plane knows yet.
#[derive(Clone, Default)]
struct Desired {
    config: VersionedConfig,
    later_kind: Option<&'static str>,
}

/// How long a data plane may take to acknowledge an update, its start included.
const ACK_TIMEOUT: Duration = Duration::from_secs(30);

impl NextOperator {
    /// Listens at a free port of this address.
    pub async fn start(ip: IpAddr) -> Result<Self, Error> {
        let listener = TcpListener::bind((ip, 0)).await?;
        let certified = rcgen::generate_simple_self_signed([ip.to_string()])?;
        let key = PrivateKeyDer::try_from(certified.signing_key.serialize_der())?;
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let tls = ServerConfig::builder_with_provider(provider).with_safe_default_protocol_versions()?;
        let mut tls = tls.with_no_client_auth().with_single_cert(vec![certified.cert.der().clone()], key)?;
        tls.alpn_protocols = vec![b"h2".to_vec()];
        let (desired, _) = watch::channel(Desired::default());
        let (state_to, state) = watch::channel(ClientState::default());
        let address = listener.local_addr()?;
        let service = Service { desired: desired.clone(), state: state_to };
        let mut tasks = JoinSet::new();
        tasks.spawn(accept(listener, TlsAcceptor::from(Arc::new(tls)), service));
        Ok(Self { address, ca: certified.cert.pem(), desired, state, _tasks: tasks })
    }

    /// Sends a configuration, and returns what the data plane says once it serves it.
    pub async fn push(
        &mut self,
        config: &Config,
        later_kind: Option<&'static str>,
    ) -> Result<ClientState, Error> {
        let config = VersionedConfig::new(config);
        let version = config.version.clone();
        self.desired.send_replace(Desired { config, later_kind });
        let is_served = |state: &ClientState| state.version.as_ref() == Some(&version);
        Ok(timeout(ACK_TIMEOUT, self.state.wait_for(is_served)).await??.clone())
    }
}

async fn accept(listener: TcpListener, tls: TlsAcceptor, service: Service) {
    let mut connections = JoinSet::new();
    while let Ok((stream, _)) = listener.accept().await {
        let (tls, service) = (tls.clone(), service.clone());
        connections.spawn(async move {
            let Ok(stream) = tls.accept(stream).await else { return };
            let service = TowerToHyperService::new(ConfigServer::new(service));
            let server = hyper::server::conn::http2::Builder::new(TokioExecutor::new());
            // The data plane connects again when a connection fails.
            let _ = server.serve_connection(TokioIo::new(stream), service).await;
        });
    }
}

#[derive(Clone)]
struct Service {
    desired: watch::Sender<Desired>,
    state: watch::Sender<ClientState>,
}

#[tonic::async_trait]
impl ConfigService for Service {
    type SubscribeStream = Pin<Box<dyn Stream<Item = Result<Update, Status>> + Send>>;
    type ShareStream = stream::Empty<Result<Relayed, Status>>;
    type ElectStream = stream::Empty<Result<Ruling, Status>>;

    async fn elect(&self, _: Request<Streaming<Bid>>) -> Result<Response<Self::ElectStream>, Status> {
        Err(Status::unimplemented("this operator holds no elections"))
    }

    async fn share(&self, _: Request<Streaming<Told>>) -> Result<Response<Self::ShareStream>, Status> {
        Err(Status::unimplemented("this operator relays no counts"))
    }

    async fn subscribe(
        &self,
        request: Request<Streaming<Report>>,
    ) -> Result<Response<Self::SubscribeStream>, Status> {
        let (updates, mut sent) = mpsc::channel(8);
        let service = self.clone();
        tokio::spawn(async move { service.serve(request.into_inner(), updates).await });
        Ok(Response::new(Box::pin(stream::poll_fn(move |cx| sent.poll_recv(cx)))))
    }
}

impl Service {
    /// Sends every configuration until the stream ends, which is `None`.
    async fn serve(
        self,
        mut reports: Streaming<Report>,
        updates: mpsc::Sender<Result<Update, Status>>,
    ) -> Option<()> {
        let mut parts = HeldResources::default();
        let mut held = loop {
            if let Some(held) = parts.add(&reports.message().await.ok()??).ok()? {
                break held;
            }
        };
        let mut desired = self.desired.subscribe();
        desired.mark_changed();
        loop {
            tokio::select! {
                changed = desired.changed() => {
                    changed.ok()?;
                    let Desired { config, later_kind } = desired.borrow_and_update().clone();
                    let mut parts = wire::update(&held, &config);
                    if let (Some(key), Some(first)) = (later_kind, parts.first_mut()) {
                        let mut later = first.set.first().cloned()?;
                        later.key = key.into();
                        first.set.push(later);
                    }
                    for part in parts {
                        updates.send(Ok(part)).await.ok()?;
                    }
                    held = config.inventory.clone();
                    held.extend(later_kind.map(|key| (key.to_owned().into(), Digest::REFUSED)));
                }
                report = reports.message() => {
                    self.state.send_replace(wire::client_state(&report.ok()??));
                }
            }
        }
    }
}
