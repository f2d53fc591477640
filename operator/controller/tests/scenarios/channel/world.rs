//! An operator of two Gateways, `shop/web` and `bank/web`.

use std::future::Future;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, SystemTime};

use futures::{StreamExt, stream};
use kube::api::DynamicObject;
use postern_config::wire::{self, ClientState, Report, Update};
use postern_config::{Config, Inventory, ObjectKey, Version};
use postern_controller::channel::{Authority, KeySources, Limits, Listener, Standing, TicketSeeds, serve};
use postern_controller::{Acknowledged, Acknowledgements, ClusterState, DesiredState, Telemetry};
use postern_dataplane::Channel;
use postern_dataplane_support::Http1;
use postern_translate::{Plan, Translation};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use serde_json::json;
use tokio::io::{AsyncRead, AsyncReadExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};
use tokio::task::JoinHandle;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tonic::{Status, Streaming};

use super::tokens::{Reviews, api_server, jwt};

/// Time limit for each step, generous enough for a busy machine.
const STEP_TIMEOUT: Duration = Duration::from_secs(20);

/// Waits for a step, and fails the test if it takes too long.
pub async fn within<T>(what: &str, step: impl Future<Output = T>) -> T {
    tokio::time::timeout(STEP_TIMEOUT, step).await.unwrap_or_else(|_| panic!("{what} took too long"))
}

/// An operator that serves the channel and nothing else.
pub struct World {
    pub folder: PathBuf,
    pub address: SocketAddr,
    current: watch::Sender<Option<Arc<DesiredState>>>,
    acknowledged: watch::Receiver<Acknowledgements>,
    operator: JoinHandle<()>,
    pub telemetry: Telemetry,
    pub leads: watch::Sender<bool>,
    relays: watch::Sender<bool>,
    /// Of its view of the cluster.
    pub age: watch::Sender<Duration>,
    /// At first there are none.
    pub tickets: watch::Sender<TicketSeeds>,
    pub reviews: watch::Sender<Reviews>,
}

impl World {
    pub async fn start() -> Self {
        Self::with_limits(Limits::for_files(usize::MAX, 0)).await
    }

    pub async fn with_limits(limits: Limits) -> Self {
        static NUMBER: AtomicU32 = AtomicU32::new(0);
        let number = NUMBER.fetch_add(1, Ordering::Relaxed);
        let folder = std::env::temp_dir().join(format!("postern-channel-{}-{number}", std::process::id()));
        std::fs::create_dir_all(&folder).expect("a folder");
        let authority = Authority::new(&["127.0.0.1".into()], SystemTime::now()).expect("certificates");
        std::fs::write(folder.join("ca.crt"), authority.bundle()).expect("a file");
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let address = listener.local_addr().expect("an address");
        let (current, seen) = watch::channel(None);
        let (acknowledged_to, acknowledged) = watch::channel(Acknowledgements::default());
        let (_, tls) = watch::channel(Some(authority.server_config().expect("a certificate")));
        let (_, sessions) = watch::channel(Some(authority.session_secrets()));
        let (telemetry, leads) = (Telemetry::default(), watch::Sender::new(true));
        let (tickets, reviews) = (watch::Sender::default(), watch::Sender::default());
        let (relays, age) = (watch::Sender::new(true), watch::Sender::default());
        let standing =
            Standing { leads: leads.subscribe(), relays: relays.subscribe(), age: age.subscribe() };
        let operator = tokio::spawn(serve(
            Listener { socket: listener, limits, standing },
            tls,
            api_server(reviews.subscribe()),
            seen,
            KeySources { sessions, tickets: tickets.subscribe() },
            acknowledged_to,
            telemetry.clone(),
        ));
        Self {
            folder,
            address,
            current,
            acknowledged,
            operator,
            telemetry,
            leads,
            relays,
            age,
            tickets,
            reviews,
        }
    }

    /// Publishes new configurations for both Gateways.
    pub fn publish(&self, generation: i64, shop: Config, bank: Config) {
        let revision = self.current.borrow().as_ref().map_or(1, |last| last.cluster.revision + 1);
        let arrivals = [(revision, tokio::time::Instant::now())].into();
        let mut cluster = ClusterState { revision, arrivals, ..ClusterState::default() };
        let mut translation = Translation::default();
        for (namespace, config) in [("shop", shop), ("bank", bank)] {
            let key = ObjectKey::new(namespace, "web");
            let gateway = json!({
                "metadata": { "namespace": namespace, "name": "web", "uid": format!("{namespace}-gateway"), "generation": generation },
                "spec": { "gatewayClassName": "postern", "listeners": [] },
            });
            let gateway = serde_json::from_value(gateway).expect("a Gateway");
            cluster.objects.gateways.insert(key.clone(), Arc::new(gateway));
            let set = json!({ "metadata": { "generation": generation },
                "spec": { "parentRef": { "name": "web" }, "listeners": [] } });
            let set = serde_json::from_value(set).expect("a ListenerSet");
            cluster.objects.listener_sets.insert(ObjectKey::new(namespace, "extra"), Arc::new(set));
            translation.plans.insert(key, Plan { config: Arc::new(config), ..Plan::default() });
        }
        for (namespace, name, owner) in
            [("shop", "web-postern", "shop"), ("bank", "web-postern", "bank"), ("shop", "other", "shop")]
        {
            let account = json!({
                "apiVersion": "v1", "kind": "ServiceAccount",
                "metadata": {
                    "namespace": namespace, "name": name, "uid": format!("{namespace}-{name}"),
                    "labels": { "app.kubernetes.io/managed-by": "postern" },
                    "ownerReferences": [{ "apiVersion": "v1", "kind": "Gateway", "name": "web", "uid": format!("{owner}-gateway") }],
                },
            });
            let account: DynamicObject = serde_json::from_value(account).expect("a ServiceAccount");
            cluster
                .managed
                .insert(("ServiceAccount", ObjectKey::new(namespace, name)), Arc::new(account.into()));
        }
        let current = DesiredState {
            cluster: Arc::new(cluster),
            translation: Arc::new(translation),
            ..Default::default()
        };
        self.current.send_replace(Some(Arc::new(current)));
    }

    /// Gives `shop/web` a Deployment with so many ready pods, until the next [`Self::publish`].
    pub fn set_ready_pods(&self, count: u32) {
        let last = self.current.borrow().clone().expect("a published state");
        let (mut cluster, name) = (ClusterState::clone(&last.cluster), ObjectKey::new("shop", "web-postern"));
        let account = cluster.managed.get(&("ServiceAccount", name.clone())).expect("an account");
        let mut deployment = (**account).clone();
        deployment.data = json!({ "status": { "readyReplicas": count } });
        cluster.managed.insert(("Deployment", name), Arc::new(deployment));
        let current = DesiredState {
            cluster: Arc::new(cluster),
            translation: last.translation.clone(),
            ..Default::default()
        };
        self.current.send_replace(Some(Arc::new(current)));
    }

    /// Gives `shop/web` another plan, until the next [`Self::publish`].
    pub fn set_plan(&self, plan: Plan) {
        let last = self.current.borrow().clone().expect("a published state");
        let mut translation = Translation::clone(&last.translation);
        translation.plans.insert(ObjectKey::new("shop", "web"), plan);
        let current = DesiredState {
            cluster: last.cluster.clone(),
            translation: Arc::new(translation),
            ..Default::default()
        };
        self.current.send_replace(Some(Arc::new(current)));
    }

    /// Sets or removes the configuration of `shop/web` that includes its lingering routes, until the next [`Self::publish`].
    pub fn set_lingering(&self, config: Option<Config>) {
        let last = self.current.borrow().clone().expect("a published state");
        let mut current = DesiredState::clone(&last);
        current.lingering.set(&ObjectKey::new("shop", "web"), config.map(Arc::new));
        self.current.send_replace(Some(Arc::new(current)));
    }

    /// Puts pods behind the Service of `shop/web`, each with whether it is ready, until the next [`Self::publish`].
    pub fn set_pods(&self, pods: &[(&str, bool)]) {
        let last = self.current.borrow().clone().expect("a published state");
        let endpoints = pods.iter().map(|(name, is_ready)| {
            json!({ "addresses": [], "conditions": { "ready": is_ready }, "targetRef": { "name": name } })
        });
        let labels = json!({ "gateway.networking.k8s.io/gateway-name": "web", "kubernetes.io/service-name": "web-postern" });
        let slice = json!({ "metadata": { "labels": labels }, "addressType": "IPv4", "endpoints": Vec::from_iter(endpoints) });
        let (mut cluster, slice) =
            (ClusterState::clone(&last.cluster), serde_json::from_value(slice).expect("a slice"));
        cluster.objects.endpoint_slices.insert(ObjectKey::new("shop", "web-postern-1"), Arc::new(slice));
        let current = DesiredState {
            cluster: Arc::new(cluster),
            translation: last.translation.clone(),
            ..Default::default()
        };
        self.current.send_replace(Some(Arc::new(current)));
    }

    /// Makes this replica the leader, or shows it another one.
    pub fn set_leads(&self, leads: bool) {
        self.leads.send_replace(leads);
        self.relays.send_replace(leads);
    }

    /// Marks a namespace as being deleted. Its Gateway is still there.
    pub fn begin_to_delete_namespace(&self, name: &str) {
        let last = self.current.borrow().clone().expect("a published state");
        let namespace = json!({ "metadata": { "name": name, "deletionTimestamp": "2026-01-01T00:00:00Z" } });
        let namespace = serde_json::from_value(namespace).expect("a Namespace");
        let mut cluster = ClusterState::clone(&last.cluster);
        cluster.objects.namespaces.insert(ObjectKey::new("", name), Arc::new(namespace));
        let current = DesiredState {
            cluster: Arc::new(cluster),
            translation: last.translation.clone(),
            ..Default::default()
        };
        self.current.send_replace(Some(Arc::new(current)));
    }

    /// Removes both Gateways.
    pub fn remove_all(&self) {
        let current = DesiredState::default();
        self.current.send_replace(Some(Arc::new(current)));
    }

    /// Waits until a new data plane is sent this version.
    pub async fn published(&self, version: &Version) {
        within("publication", async {
            loop {
                if Client::new(self, "shop").await.update().await.version == version.as_str() {
                    return;
                }
            }
        })
        .await;
    }

    /// Waits until the condition holds for what the data planes of `shop/web` acknowledged.
    pub async fn acknowledged(&mut self, is_so: impl Fn(Option<&Acknowledged>) -> bool) {
        let key = ObjectKey::new("shop", "web");
        let state = self.acknowledged.wait_for(|state| is_so(state.get(&key)));
        let state = tokio::time::timeout(STEP_TIMEOUT, state).await.map(|_| ());
        assert!(state.is_ok(), "not acknowledged: {:?}", *self.acknowledged.borrow());
    }

    /// Subscribes to later changes of what data planes have acknowledged.
    pub fn acknowledgements(&self) -> watch::Receiver<Acknowledgements> {
        let mut later = self.acknowledged.clone();
        later.mark_unchanged();
        later
    }

    /// Waits until all data planes of `shop/web` have acknowledged this generation of it and its ListenerSet.
    pub async fn generation(&mut self, generation: i64) {
        let set = ObjectKey::new("shop", "extra");
        let is_so = |state: &Acknowledged| {
            state.generation == Some(generation) && state.listener_sets.get(&set) == Some(&generation)
        };
        self.acknowledged(|state| state.is_some_and(is_so)).await;
    }

    /// Returns the channel of a data plane with this token.
    pub fn channel(&self, token: &str) -> Channel {
        let file = self.folder.join(format!("token-{token}"));
        std::fs::write(&file, jwt(token)).expect("a file");
        let address = format!("https://{}", self.address).parse().expect("an address");
        Channel { address, ca: self.folder.join("ca.crt"), token: file }
    }

    /// Opens a TCP connection to the operator.
    pub async fn dial(&self) -> TcpStream {
        TcpStream::connect(self.address).await.expect("the operator listens")
    }

    /// Opens a TLS connection to the operator.
    pub async fn dial_tls(&self) -> TlsStream<TcpStream> {
        let mut roots = RootCertStore::empty();
        let ca = CertificateDer::from_pem_file(self.folder.join("ca.crt")).expect("a certificate");
        roots.add(ca).expect("a CA");
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let config = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
        let mut config = config.expect("versions").with_root_certificates(roots).with_no_client_auth();
        config.alpn_protocols = vec![b"h2".to_vec()];
        let name = ServerName::from(self.address.ip());
        TlsConnector::from(Arc::new(config)).connect(name, self.dial().await).await.expect("TLS")
    }

    /// Stops the operator.
    pub fn stop(&self) {
        self.operator.abort();
    }
}

impl Drop for World {
    fn drop(&mut self) {
        self.operator.abort();
        let _ = std::fs::remove_dir_all(&self.folder);
    }
}

/// Waits for the end of a connection.
pub async fn end(mut stream: impl AsyncRead + Unpin) {
    let mut all = Vec::new();
    // However it ends.
    let _ = stream.read_to_end(&mut all).await;
}

/// A data plane that is scripted by the test.
pub struct Client {
    reports: mpsc::Sender<Report>,
    updates: Streaming<Update>,
}

impl Client {
    /// Subscribes without holding anything.
    pub async fn new(world: &World, token: &str) -> Self {
        let client = Self::subscribe(world, token, &ClientState::default(), &Inventory::default()).await;
        client.expect("a stream")
    }

    pub async fn subscribe(
        world: &World,
        token: &str,
        state: &ClientState,
        held: &Inventory,
    ) -> Result<Self, Status> {
        Self::connect(&world.channel(token), world.address, !token.is_empty(), state, held).await
    }

    /// Subscribes at any operator, with the token of the channel or without one.
    pub async fn connect(
        channel: &Channel,
        operator: SocketAddr,
        has_token: bool,
        state: &ClientState,
        held: &Inventory,
    ) -> Result<Self, Status> {
        let mut client = within("connecting", channel.connect(operator)).await.expect("a connection");
        let (reports, mut sent) = mpsc::channel(8);
        let hello = wire::hello(state, held);
        let reports_out = stream::iter(hello).chain(stream::poll_fn(move |cx| sent.poll_recv(cx)));
        let mut request = tonic::Request::new(reports_out);
        if has_token {
            request.metadata_mut().insert("authorization", channel.credential().expect("a token"));
        }
        let updates = within("subscribing", client.subscribe(request)).await?.into_inner();
        Ok(Self { reports, updates })
    }

    /// Returns the next update, which must have a single part.
    pub async fn update(&mut self) -> Update {
        let update = self.next().await.expect("no error").expect("not the end");
        assert!(!update.more);
        update
    }

    /// Returns the next update, or how the stream ended.
    pub async fn next(&mut self) -> Result<Option<Update>, Ended> {
        within("an update", next_update(&mut self.updates)).await.map_err(Ended)
    }

    pub fn state(update: &Update) -> ClientState {
        ClientState { version: Some(Version::new(&update.version)), ..ClientState::default() }
    }

    /// Reports that an update is served.
    pub async fn acknowledge(&self, update: &Update) {
        self.report(wire::report(&Self::state(update))).await;
    }

    pub async fn report(&self, report: Report) {
        self.reports.send(report).await.expect("the stream is open");
    }
}

/// Returns the next message that is no heartbeat.
pub async fn next_update(updates: &mut Streaming<Update>) -> Result<Option<Update>, Status> {
    loop {
        let message = updates.message().await?;
        if message.as_ref().is_none_or(|it| it.heartbeat.is_none()) {
            return Ok(message);
        }
    }
}

/// The status that ended a stream, compared by its code.
#[derive(Debug)]
pub struct Ended(pub Status);

impl Ended {
    pub fn code(&self) -> tonic::Code {
        self.0.code()
    }
}

impl PartialEq for Ended {
    fn eq(&self, other: &Self) -> bool {
        self.code() == other.code()
    }
}

/// A certificate with its key, in PEM.
pub struct Pair {
    pub chain: String,
    pub key: String,
}

impl Pair {
    pub fn new() -> Self {
        let made = rcgen::generate_simple_self_signed(["shop.test".into()]).expect("a certificate");
        Self { chain: made.cert.pem(), key: made.signing_key.serialize_pem() }
    }
}

/// Returns a port that no other test gets.
pub fn free_port() -> u16 {
    postern_dataplane_support::reserved_address().port()
}

/// Returns the status code of a request that no route matches.
pub async fn status_of(port: u16) -> u16 {
    within("an answer", async {
        let mut client = Http1::connect(([127, 0, 0, 1], port).into()).await.expect("the port is open");
        client.get("shop.test", "/").await.expect("an answer").status.as_u16()
    })
    .await
}
