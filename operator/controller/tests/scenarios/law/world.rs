//! A cluster, an operator behind the network, and the judge of both.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use http::{Method, Request};
use kube::Client;
use kube::client::Body;
use postern_controller_support::{Answer, Cluster, Key};
use postern_translate::snapshot::{Annotations, Hosts, Infrastructure, Settings};
use serde_json::Value;
use tokio::time::{Instant, sleep};

use super::judge::{Breach, Judge};
use super::network::{Effect, Fault, Network, Pace, Scope, key_of};
use super::objects::Object;
use crate::{Running, start_adjusted};

const IMAGE: &str = "example.com/postern:1";
/// How long the operator may take to catch up. Faults, silent connections and several rounds of slow lists fit into it.
const PATIENCE: Duration = Duration::from_secs(180);
/// Time for a watch to return after a fault, with a backoff and a list, and for a silent one to be noticed.
const RECOVERY: Duration = Duration::from_secs(15);
const SILENCE: Duration = Duration::from_secs(40);

pub struct World {
    pub cluster: Cluster,
    pub network: Network,
    settings: Settings,
    judge: Arc<Mutex<Judge>>,
    operator: RefCell<Option<Running>>,
    began: Instant,
    /// The versions with which objects were created while the operator ran.
    created: RefCell<BTreeMap<Key, u64>>,
}

impl World {
    /// Returns a cluster with these objects. Without `namespaces`, the operator will watch all.
    pub fn new(seed: u64, pace: Pace, namespaces: &[String], objects: &[Object]) -> Self {
        // Pauses before retries are random, too.
        fastrand::seed(seed);
        let cluster = Cluster::default();
        cluster.compact();
        let settings = Settings {
            infrastructure: Some(Infrastructure { image: IMAGE.into(), ..Infrastructure::default() }),
            hosts: Hosts { ingresses: true, ..Hosts::default() },
            annotations: Some(Annotations::default()),
            namespaces: namespaces.iter().cloned().collect(),
            ..Settings::default()
        };
        let world = Self {
            network: Network::new(cluster.clone(), seed, pace.clone()),
            judge: Arc::new(Mutex::new(Judge::new(settings.clone()))),
            operator: RefCell::default(),
            began: Instant::now(),
            created: RefCell::default(),
            cluster,
            settings,
        };
        world.note(format!("{pace:?}, watched namespaces: {}", namespaces.len()));
        world.note(Vec::from_iter(objects.iter().map(ToString::to_string)).join(", "));
        objects.iter().for_each(|object| world.store(object, 0));
        world
    }

    pub fn judge(&self) -> MutexGuard<'_, Judge> {
        lock(&self.judge)
    }

    /// Adds a line to the timeline.
    pub fn note(&self, text: String) {
        self.judge().timeline.add(text);
    }

    /// Starts the operator.
    pub fn start(&self) {
        self.note("the operator starts".into());
        self.judge().add_state();
        self.judge().converge();
        let (network, judge) = (self.network.clone(), self.judge.clone());
        let service = tower::service_fn(move |request| answer(network.clone(), judge.clone(), request));
        let client = Client::new(service, "default");
        let running = start_adjusted(&self.cluster, client, IMAGE, Hosts::default(), |options| {
            options.translation = self.settings.clone();
        });
        let (mut desired, judge) = (running.desired.clone(), self.judge.clone());
        tokio::spawn(async move {
            while desired.changed().await.is_ok() {
                let Some(state) = desired.borrow_and_update().clone() else { continue };
                lock(&judge).publish(state);
            }
        });
        let (network, judge) = (self.network.clone(), self.judge.clone());
        tokio::spawn(async move {
            loop {
                let lists = network.lists_so_far();
                sleep(Duration::from_millis(100)).await;
                let has_listed = network.is_listing() || network.lists_so_far() > lists;
                lock(&judge).pass_time(has_listed, network.max_lag());
            }
        });
        self.operator.replace(Some(running));
    }

    fn get(&self, object: &Object) -> Value {
        self.cluster.get(&object.kind.plural(), &object.key.namespace, &object.key.name)
    }

    /// Creates or edits an object.
    pub fn put(&self, object: &Object) {
        let verb = if self.get(object).is_null() { "create" } else { "edit" };
        self.note(format!("{verb} {object} {}", object.summary()));
        self.store(object, self.began.elapsed().as_secs() + 1);
    }

    fn store(&self, object: &Object, second: u64) {
        let (before, mut value) = (self.get(object), object.value());
        let now = format!("2026-01-01T{:02}:{:02}:{:02}Z", second / 3600, second / 60 % 60, second % 60);
        value["metadata"]["creationTimestamp"] =
            before["metadata"]["creationTimestamp"].as_str().unwrap_or(&now).into();
        self.cluster.put_object(value);
        let after = self.get(object);
        if before.is_null() && self.operator.borrow().is_some() {
            let version = after["metadata"]["resourceVersion"].as_str().and_then(|it| it.parse().ok());
            self.created.borrow_mut().insert(object.place(), version.expect("a version"));
        }
        self.judge().follow(object, &before, after);
    }

    pub fn delete(&self, object: &Object) {
        self.note(format!("delete {object}"));
        let before = self.get(object);
        self.cluster.remove(&object.kind.plural(), &object.key.namespace, &object.key.name);
        self.judge().follow(object, &before, self.get(object));
    }

    /// Begins a fault.
    pub fn inject(&self, fault: Fault) {
        let Fault { scope, effect, time } = &fault;
        self.note(format!("FAULT {effect:?} of {}/{} for {time:?}", scope.namespace, scope.plural));
        self.expect_lag(*time + if *effect == Effect::Silence { SILENCE + RECOVERY } else { RECOVERY });
        self.network.inject(fault);
    }

    /// Lets the judge know that watches may be unhealthy for a time.
    pub fn expect_lag(&self, time: Duration) {
        let mut judge = self.judge();
        judge.unhealthy_until = judge.unhealthy_until.max(Instant::now() + time);
    }

    /// Waits until a watch has delivered the creation of an object.
    pub async fn await_delivery(&self, object: &Object) {
        let Some(version) = self.created.borrow().get(&object.place()).copied() else { return };
        let scope = Scope::new(&object.kind.plural(), &object.key.namespace);
        if !eventually(|| self.network.has_delivered(&scope, version)).await {
            self.judge().report(Breach::Stuck, format!("no watch delivers {object}"));
        }
    }

    /// Lets earlier states excuse nothing any more, if the operator has caught up.
    pub fn try_to_converge(&self) {
        let mut judge = self.judge();
        if !self.network.is_listing() && judge.is_settled() && !judge.has_returned() {
            judge.converge();
        }
    }

    /// Waits until the operator serves the true state.
    pub async fn settle(&self) {
        if !eventually(|| self.judge().is_settled()).await {
            let arrears = self.judge().arrears();
            self.judge().report(Breach::Stuck, arrears);
        }
        sleep(Duration::from_secs(1)).await;
        self.try_to_converge();
    }
}

/// Returns whether a condition comes to hold.
async fn eventually(holds: impl Fn() -> bool) -> bool {
    let began = Instant::now();
    while !holds() {
        if began.elapsed() > PATIENCE {
            return false;
        }
        sleep(Duration::from_millis(20) + began.elapsed() / 8).await;
    }
    true
}

fn lock(judge: &Mutex<Judge>) -> MutexGuard<'_, Judge> {
    judge.lock().expect("the judge does not panic")
}

/// Shows the operator's writes to the judge, and passes all requests on.
async fn answer(
    network: Network,
    judge: Arc<Mutex<Judge>>,
    request: Request<Body>,
) -> Result<Answer, Infallible> {
    let (parts, mut body) = request.into_parts();
    let query = parts.uri.query().unwrap_or_default();
    if parts.method == Method::DELETE {
        lock(&judge).delete(&key_of(parts.uri.path()));
    } else if query.contains("force=true") && !query.contains("dryRun") {
        let bytes = body.collect_bytes().await.expect("a body in memory");
        lock(&judge).apply(&key_of(parts.uri.path()), &serde_json::from_slice(&bytes).expect("JSON"));
        body = bytes.into();
    }
    network.answer(Request::from_parts(parts, body)).await
}
