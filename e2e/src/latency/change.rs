//! Changes of routes: the time from the write until the data plane serves it, and until the status speaks of it.

use std::collections::{HashMap, HashSet};
use std::time::Duration;

use futures::{StreamExt, TryStreamExt, stream};
use kube::api::{Api, DeleteParams, DynamicObject, ListParams, Patch, PatchParams, WatchEvent, WatchParams};
use kube::runtime::watcher::{Config, Event, watcher};
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};

use super::client::{Expected, PollingClient};
use super::percentiles::Percentiles;
use super::{NAMESPACE, route};
use crate::cluster::{Cluster, Error, FIELD_MANAGER};

/// A kind of change.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum Change {
    /// An existing route gets another filter.
    Edit,
    /// A route with a hostname of its own is created; it is deleted before the next one.
    Create,
    /// A route is deleted that was created before.
    Delete,
}

/// Applies changes one at a time, beside many other routes.
pub struct Changes {
    routes: Api<DynamicObject>,
    client: PollingClient,
    observed: watch::Receiver<Observed>,
    count: usize,
    revision: usize,
}

/// The newest generation of each route, and the one that its status speaks of, with the time when a watch returned it first.
type Observed = HashMap<(String, Part), (i64, Instant)>;

/// A part of an object.
#[derive(Clone, Copy, Debug, Eq, Hash, PartialEq)]
enum Part {
    Spec,
    Status,
}

/// The times of changes of one kind.
pub struct Times {
    /// Until the data plane served them.
    pub served: Percentiles,
    /// Until a watch of ours returned them: the part of the API server and of this machine, without any of Postern.
    pub watched: Percentiles,
    /// Until their status was written.
    pub reported: Percentiles,
}

/// How many other routes are written concurrently.
const CONCURRENT_WRITES: usize = 8;
/// The shortest pause between two changes. The longest is three times as long.
const MIN_PAUSE: Duration = Duration::from_millis(100);
const TIMEOUT: Duration = Duration::from_secs(120);
/// The label of the measured routes, whose statuses are watched.
const MEASURED: &str = "postern-e2e-measured";
/// The name of the route that is edited.
pub const EDITED: &str = "edited";

impl Change {
    /// The writes of a round with one change of each kind: creations are undone, and deletions are prepared.
    pub const WRITES_PER_ROUND: usize = 5;

    /// Returns the name that the table shows.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Edit => "edit",
            Self::Create => "create",
            Self::Delete => "delete",
        }
    }
}

impl Changes {
    /// Prepares `count` changes of each kind, whose effects are polled at this address.
    pub async fn new(cluster: &Cluster, address: &str, count: usize) -> Result<Self, Error> {
        let routes = cluster.gateway_api("HTTPRoute", NAMESPACE);
        let (sender, observed) = watch::channel(Observed::new());
        let measured = Config::default().labels(MEASURED);
        tokio::spawn(watch_generations(routes.clone(), measured, sender));
        Ok(Self { routes, client: PollingClient::new(address)?, observed, count, revision: 0 })
    }

    /// Creates the route to edit, and waits until it answers.
    pub async fn start(&mut self) -> Result<(), Error> {
        self.write(EDITED, "0").await?;
        self.client.wait_for(EDITED, Expected::Revision("0")).await?;
        Ok(())
    }

    /// Raises the number of other routes; returns a sentence on how long that took.
    pub async fn fill(&mut self, present: usize, wanted: usize) -> Result<Option<String>, Error> {
        if present >= wanted {
            return Ok(None);
        }
        let start = Instant::now();
        let names: Vec<String> = (present..wanted).map(|index| format!("other-{index}")).collect();
        // Watch for the statuses, since lists of thousands of routes would keep the API server from writing them.
        let listed = self.routes.list(&ListParams::default().limit(1)).await?;
        let reported =
            tokio::spawn(await_statuses(self.routes.clone(), listed.metadata.resource_version, names.len()));
        let writes = stream::iter(&names).map(|name| apply(&self.routes, name, "0", false));
        writes.buffer_unordered(CONCURRENT_WRITES).try_for_each(|_| std::future::ready(Ok(()))).await?;
        let written = start.elapsed();
        for name in &names {
            self.client.wait_for(name, Expected::Revision("0")).await?;
        }
        let served = start.elapsed();
        let reported = timeout(TIMEOUT, reported).await;
        let reported =
            reported.map_err(|_| format!("some routes have no status after {TIMEOUT:?}"))??? - start;
        Ok(Some(format!(
            "{} more routes: written in {written:.1?}, all served after {served:.1?}, all with a status after {reported:.1?}",
            names.len()
        )))
    }

    /// Measures changes of one kind. Of deletions, only the time until they are served is known.
    pub async fn measure(&mut self, kind: Change) -> Result<Times, Error> {
        let (mut served, mut watched, mut reported) = (Vec::new(), Vec::new(), Vec::new());
        for _ in 0..self.count {
            self.revision += 1;
            let revision = self.revision.to_string();
            let name = if kind == Change::Edit { EDITED.into() } else { format!("measured-{revision}") };
            if kind == Change::Delete {
                self.write(&name, &revision).await?;
                self.client.wait_for(&name, Expected::Revision(&revision)).await?;
            }
            pause().await;
            let start = Instant::now();
            let expected =
                if kind == Change::Delete { Expected::NotFound } else { Expected::Revision(&revision) };
            let response = self.client.wait_for(&name, expected);
            let (generation, served_at) = if kind == Change::Delete {
                let params = DeleteParams::default();
                let (deleted, served_at) = tokio::join!(self.routes.delete(&name, &params), response);
                deleted?;
                (None, served_at?)
            } else {
                let write = apply(&self.routes, &name, &revision, true);
                let (written, served_at) = tokio::join!(write, response);
                (written?.metadata.generation, served_at?)
            };
            served.push(served_at - start);
            if let Some(generation) = generation {
                watched.push(self.time_of(&name, Part::Spec, generation).await? - start);
                reported.push(self.time_of(&name, Part::Status, generation).await? - start);
            }
            if kind == Change::Create {
                self.routes.delete(&name, &DeleteParams::default()).await?;
            }
        }
        let [served, watched, reported] = [served, watched, reported].map(Percentiles::new);
        Ok(Times { served, watched, reported })
    }

    async fn write(&self, name: &str, revision: &str) -> Result<DynamicObject, Error> {
        apply(&self.routes, name, revision, true).await
    }

    /// Returns when this generation was seen first in a part of a route.
    async fn time_of(&mut self, name: &str, part: Part, generation: i64) -> Result<Instant, Error> {
        let key = (name.to_owned(), part);
        let is_observed =
            |observed: &Observed| observed.get(&key).is_some_and(|(newest, _)| *newest >= generation);
        let observed = timeout(TIMEOUT, self.observed.wait_for(is_observed)).await;
        let observed = observed.map_err(|_| format!("{name} has no new {part:?} after {TIMEOUT:?}"))??;
        Ok(observed[&key].1)
    }
}

/// Waits between two changes, as people do.
pub async fn pause() {
    sleep(MIN_PAUSE.mul_f64(1.0 + 2.0 * fastrand::f64())).await;
}

async fn apply(
    routes: &Api<DynamicObject>,
    name: &str,
    revision: &str,
    measured: bool,
) -> Result<DynamicObject, Error> {
    let mut route = route("web", name, revision);
    if measured {
        route["metadata"]["labels"] = serde_json::json!({ MEASURED: "yes" });
    }
    let params = PatchParams::apply(FIELD_MANAGER).force();
    Ok(routes.patch(name, &params, &Patch::Apply(&route)).await?)
}

/// Records when each generation of a route is first seen in its metadata, and in its status.
async fn watch_generations(routes: Api<DynamicObject>, measured: Config, to: watch::Sender<Observed>) {
    let mut events = std::pin::pin!(watcher(routes, measured));
    while let Some(event) = events.next().await {
        let Ok(Event::Apply(route) | Event::InitApply(route)) = event else { continue };
        let now = Instant::now();
        let generations =
            [(Part::Spec, route.metadata.generation), (Part::Status, observed_generation(&route))];
        let name = route.metadata.name.unwrap_or_default();
        to.send_modify(|observed| {
            for (part, generation) in generations {
                let Some(generation) = generation else { continue };
                let newest = observed.entry((name.clone(), part)).or_insert((generation, now));
                if newest.0 < generation {
                    *newest = (generation, now);
                }
            }
        });
    }
}

/// Returns when so many routes have got a status after a version of their list.
async fn await_statuses(
    routes: Api<DynamicObject>,
    mut version: Option<String>,
    count: usize,
) -> kube::Result<Instant> {
    let mut reported = HashSet::new();
    loop {
        let others = WatchParams::default().labels(&format!("!{MEASURED}"));
        let mut events = routes.watch(&others, &version.clone().unwrap_or_default()).await?.boxed();
        while let Some(event) = events.try_next().await? {
            let WatchEvent::Modified(route) = event else { continue };
            if observed_generation(&route) == route.metadata.generation {
                reported.insert(route.metadata.name);
            }
            if reported.len() == count {
                return Ok(Instant::now());
            }
            version = route.metadata.resource_version;
        }
    }
}

fn observed_generation(route: &DynamicObject) -> Option<i64> {
    route.data["status"]["parents"][0]["conditions"][0]["observedGeneration"].as_i64()
}
