//! The way between the operator and the API server: slow lists, and watches that lag, fail and rewind.

use std::collections::{BTreeMap, VecDeque};
use std::convert::Infallible;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::ops::RangeInclusive;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use bytes::Bytes;
use fastrand::Rng;
use futures::stream;
use http::{Method, Request, Response, StatusCode};
use http_body_util::{BodyExt, StreamBody};
use hyper::body::Frame;
use kube::client::Body;
use postern_controller_support::{Answer, Cluster, Key, failure};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::time::{Instant, sleep, sleep_until};

const GONE: &str = concat!(
    r#"{"type":"ERROR","object":{"kind":"Status","status":"Failure","message":"too old","reason":"Expired","code":410}}"#,
    "\n"
);

/// What a fault does.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Effect {
    /// Events arrive so much later.
    Lag(Duration),
    /// Watches end, and new ones get 500. Lists work.
    Error,
    /// Watches stay open and never carry anything again.
    Silence,
    /// Open watches end with 410, so that the kind has to be listed.
    Gone,
    /// Watches end, and lists and new watches get this status.
    Unreadable(StatusCode),
    /// Open watches repeat so many of their last events, in order.
    Rewind(usize),
}

/// A collection of objects. An empty field stands for all.
#[derive(Clone, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub struct Scope {
    pub plural: String,
    pub namespace: String,
}

impl Scope {
    pub fn new(plural: &str, namespace: &str) -> Self {
        Self { plural: plural.into(), namespace: namespace.into() }
    }

    fn overlaps(&self, other: &Self) -> bool {
        let agree = |one: &str, other: &str| one.is_empty() || other.is_empty() || one == other;
        agree(&self.plural, &other.plural) && agree(&self.namespace, &other.namespace)
    }
}

/// A list that the operator has asked for.
#[derive(Debug, PartialEq)]
pub struct List {
    pub scope: Scope,
    /// The only object that it selects.
    pub name: Option<String>,
}

/// A fault of some watches.
#[derive(Clone, Debug)]
pub struct Fault {
    pub scope: Scope,
    pub effect: Effect,
    pub time: Duration,
}

/// How slow an API server without faults is, in milliseconds.
#[derive(Clone, Debug)]
pub struct Pace {
    /// The time of each list.
    pub lists: RangeInclusive<u64>,
    /// Each watch has a lag of its own, up to this one.
    pub max_lag: u64,
}

/// A proxy in front of a cluster. Clones share it.
#[derive(Clone)]
pub struct Network {
    cluster: Cluster,
    seed: u64,
    began: Instant,
    state: Arc<Mutex<State>>,
}

struct State {
    pace: Pace,
    /// The faults, each with its end.
    faults: Vec<(Fault, Instant)>,
    watches: Vec<(Scope, UnboundedSender<Effect>)>,
    /// The version up to which the watch of each collection has delivered.
    delivered: BTreeMap<Scope, u64>,
    lists: Vec<List>,
    /// Each list under way holds a clone.
    listing: Arc<()>,
}

impl Network {
    pub fn new(cluster: Cluster, seed: u64, pace: Pace) -> Self {
        let state = State {
            pace,
            faults: vec![],
            watches: vec![],
            delivered: BTreeMap::new(),
            lists: vec![],
            listing: Arc::default(),
        };
        Self { cluster, seed, began: Instant::now(), state: Arc::new(Mutex::new(state)) }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("nothing panics in here")
    }

    /// Lets each further list take so many milliseconds.
    pub fn slow_lists(&self, time: RangeInclusive<u64>) {
        self.state().pace.lists = time;
    }

    /// Begins a fault.
    pub fn inject(&self, fault: Fault) {
        let (mut state, end) = (self.state(), Instant::now() + fault.time);
        state
            .watches
            .retain(|(scope, watch)| !scope.overlaps(&fault.scope) || watch.send(fault.effect).is_ok());
        state.faults.push((fault, end));
    }

    /// Waits until all faults have ended.
    pub async fn await_recovery(&self) {
        let end = self.state().faults.iter().map(|(_, end)| *end).max();
        sleep_until(end.unwrap_or_else(Instant::now)).await;
    }

    /// Takes the log of lists.
    pub fn take_lists(&self) -> Vec<List> {
        std::mem::take(&mut self.state().lists)
    }

    /// Returns the length of that log.
    pub fn lists_so_far(&self) -> usize {
        self.state().lists.len()
    }

    /// Returns the longest lag of a watch without a fault.
    pub fn max_lag(&self) -> Duration {
        Duration::from_millis(self.state().pace.max_lag)
    }

    /// Returns whether a list is under way.
    pub fn is_listing(&self) -> bool {
        Arc::strong_count(&self.state().listing) > 1
    }

    /// Returns whether a watch has delivered a version, or the operator has not begun to read the collection.
    pub fn has_delivered(&self, scope: &Scope, version: u64) -> bool {
        let state = self.state();
        let scopes = [scope, &Scope::new(&scope.plural, "")];
        scopes.iter().filter_map(|scope| state.delivered.get(scope)).max().is_none_or(|it| *it >= version)
    }

    fn note_delivery(&self, scope: &Scope, version: u64) {
        let mut state = self.state();
        let known = state.delivered.entry(scope.clone()).or_default();
        *known = version.max(*known);
    }

    fn effects(&self, scope: &Scope) -> Vec<Effect> {
        let state = self.state();
        let active =
            state.faults.iter().filter(|(it, end)| Instant::now() < *end && it.scope.overlaps(scope));
        active.map(|(fault, _)| fault.effect).collect()
    }

    /// Returns random numbers that do not depend on the order of concurrent requests.
    fn rng(&self, of: impl Hash) -> Rng {
        let mut hasher = DefaultHasher::new();
        (self.seed, of).hash(&mut hasher);
        Rng::with_seed(hasher.finish())
    }

    fn lag(&self, scope: &Scope) -> Duration {
        let mut rng = self.rng(scope);
        let usual = Duration::from_millis(if rng.bool() { rng.u64(..=self.state().pace.max_lag) } else { 0 });
        let long = |effect| if let Effect::Lag(lag) = effect { Some(lag) } else { None };
        self.effects(scope).into_iter().find_map(long).unwrap_or(usual)
    }

    /// Responds to a request of the operator.
    pub async fn answer(self, request: Request<Body>) -> Result<Answer, Infallible> {
        let [plural, namespace, name] = key_of(request.uri().path());
        if request.method() != Method::GET || plural.is_empty() || !name.is_empty() {
            return self.cluster.answer(request).await;
        }
        let (scope, query) =
            (Scope { plural, namespace }, request.uri().query().unwrap_or_default().to_owned());
        let (is_watch, effects) = (query.contains("watch=true"), self.effects(&scope));
        let is_input = !query.contains("labelSelector");
        self.note_delivery(&scope, 0);
        for effect in &effects {
            match effect {
                Effect::Unreadable(status) => return Ok(failure(*status, "a fault of the test")),
                Effect::Error if is_watch => {
                    return Ok(failure(StatusCode::INTERNAL_SERVER_ERROR, "a fault of the test"));
                }
                _ => {}
            }
        }
        if !is_watch {
            return self.list(scope, request).await;
        }
        if is_input {
            self.note_delivery(&scope, number_after(&query, "resourceVersion="));
        }
        let source = self.cluster.clone().answer(request).await?;
        let ((faults_to, faults), (client, mut events)) = (unbounded_channel(), unbounded_channel());
        if effects.contains(&Effect::Silence) {
            faults_to.send(Effect::Silence).expect("the receiver is here");
        }
        self.state().watches.push((scope.clone(), faults_to));
        tokio::spawn(Relay { network: self, scope, is_input, client }.run(source, faults));
        let frames = stream::poll_fn(move |context| {
            events.poll_recv(context).map(|event| event.map(|event| Ok(Frame::data(event))))
        });
        Ok(Response::new(StreamBody::new(frames).boxed()))
    }

    /// Lists the objects as of some moment between the request and the response.
    async fn list(&self, scope: Scope, request: Request<Body>) -> Result<Answer, Infallible> {
        let _under_way = Arc::clone(&self.state().listing);
        let mut rng = self.rng((&scope, self.began.elapsed().as_secs()));
        let time = rng.u64(self.state().pace.lists.clone());
        let before = rng.u64(..=time);
        let query = request.uri().query().unwrap_or_default();
        let name = query.split_once("metadata.name%3D").and_then(|(_, rest)| rest.split('&').next());
        self.state().lists.push(List { scope, name: name.map(String::from) });
        sleep(Duration::from_millis(before)).await;
        let answer = self.cluster.clone().answer(request).await;
        sleep(Duration::from_millis(time - before)).await;
        answer
    }
}

/// Passes the events of one watch on.
struct Relay {
    network: Network,
    scope: Scope,
    /// Whether it carries all objects, and not only generated ones.
    is_input: bool,
    client: UnboundedSender<Bytes>,
}

impl Relay {
    async fn run(self, mut source: Answer, mut faults: UnboundedReceiver<Effect>) {
        let (mut queue, mut sent) = (VecDeque::<(Instant, Bytes)>::new(), Vec::<Bytes>::new());
        loop {
            let due = queue.front().map(|(due, _)| *due);
            tokio::select! {
                biased;
                () = self.client.closed() => return,
                Some(effect) = faults.recv() => match effect {
                    Effect::Lag(_) => {}
                    Effect::Error | Effect::Unreadable(_) => return,
                    Effect::Silence => return self.client.closed().await,
                    Effect::Gone => return self.send(GONE.into()),
                    Effect::Rewind(count) => {
                        let repeated = sent.split_off(sent.len().saturating_sub(count));
                        for (index, event) in repeated.into_iter().enumerate().rev() {
                            queue.push_front((Instant::now() + Duration::from_millis(20 * index as u64), event));
                        }
                    }
                },
                () = sleep_until(due.unwrap_or_else(Instant::now)), if due.is_some() => {
                    let (_, event) = queue.pop_front().expect("an event is due");
                    sent.push(event.clone());
                    self.send(event);
                }
                frame = source.frame() => {
                    // A late end would add this watch's lag to that of the next one.
                    let Some(Ok(frame)) = frame else { break };
                    let due = Instant::now() + self.network.lag(&self.scope);
                    queue.extend(frame.into_data().map(|event| (due, event)));
                }
            }
        }
        queue.into_iter().for_each(|(_, event)| self.send(event));
    }

    fn send(&self, event: Bytes) {
        let version = number_after(&String::from_utf8_lossy(&event), r#""resourceVersion":""#);
        if self.client.send(event).is_ok() && self.is_input {
            self.network.note_delivery(&self.scope, version);
        }
    }
}

fn number_after(text: &str, marker: &str) -> u64 {
    let digits = text.split_once(marker).and_then(|(_, rest)| rest.split(['"', '&']).next());
    digits.and_then(|digits| digits.parse().ok()).unwrap_or_default()
}

/// Returns the plural, the namespace and the name in a path. Each may be empty.
pub fn key_of(path: &str) -> Key {
    let segments = Vec::from_iter(path.split('/').skip(if path.starts_with("/apis/") { 4 } else { 3 }));
    let (namespace, rest) = match segments.as_slice() {
        ["namespaces", namespace, rest @ ..] if !rest.is_empty() => (*namespace, rest),
        rest => ("", rest),
    };
    [rest.first().unwrap_or(&""), &namespace, rest.get(1).unwrap_or(&"")].map(|it| (*it).to_owned())
}
