//! Generates the history of a seed, and plays it.

use std::collections::BTreeSet;
use std::time::Duration;

use fastrand::Rng;
use futures::future::join_all;
use http::StatusCode;
use postern_translate::kinds::{Kind, Role};
use tokio::time::sleep;

use super::charts::Chart;
use super::network::{Effect, Fault, Pace, Scope};
use super::objects::Object;
use super::tools::{Tool, Write, has};
use super::world::World;

/// A watch that lags this long is not healthy, in milliseconds.
const UNHEALTHY_LAG: u64 = 2000;

enum Step {
    Pause(Duration),
    Release(String),
    Write(Write),
    Fault(Fault),
    /// Waits until a watch has delivered the creation of an object.
    Await(Object),
}

pub struct History {
    seed: u64,
    pace: Pace,
    has_watched_namespaces: bool,
    objects: Vec<Object>,
    /// When the operator starts, unless it serves before the first release.
    late_start: Option<Duration>,
    /// The steps of each owner of a chart. Owners act in parallel.
    scripts: Vec<Vec<Step>>,
}

impl History {
    pub fn generate(seed: u64) -> Self {
        let rng = &mut Rng::with_seed(seed);
        let stream = rng.bool().then(|| one_of(rng, ["TCP", "TLS", "UDP"]));
        let mut charts = vec![Chart::new("edge", stream, rng.fork()), Chart::new("a", stream, rng.fork())];
        charts.extend(rng.bool().then(|| Chart::new("b", None, rng.fork())));
        let mut installed = Vec::from_iter(charts.iter_mut().map(Chart::render));
        if rng.u8(..12) == 0 {
            installed[1].clear();
        }
        let lists = 0..=one_of(rng, [0, 40, 500, 3000, 10_000]);
        let mut history = Self {
            seed,
            pace: Pace { lists, max_lag: one_of(rng, [0, 50, 500, UNHEALTHY_LAG - 100]) },
            has_watched_namespaces: rng.u8(..3) == 0,
            objects: installed.concat(),
            late_start: (rng.u8(..6) == 0).then(|| up_to_one_of(rng, [100, 3000])),
            scripts: charts.iter().map(|_| Vec::new()).collect(),
        };
        let has_faults = rng.u8(..5) < 3;
        for _ in 0..rng.usize(1..=3) {
            let owner = one_of(rng, [0, 1, 1, charts.len() - 1]);
            let (chart, old) = (&mut charts[owner], &mut installed[owner]);
            let (what, new) = if old.is_empty() {
                ("installs".into(), chart.render())
            } else if owner > 0 && rng.u8(..12) == 0 {
                ("uninstalls".into(), Vec::new())
            } else {
                (format!("changes {:?} of", chart.change()), chart.render())
            };
            let argo = one_of(rng, [Tool::Argo, Tool::Argo, Tool::ArgoPruneLast, Tool::ArgoReplace]);
            let tool = one_of(rng, [Tool::Helm, Tool::Kustomize, argo]);
            let writes = tool.writes(old, &new);
            let mut steps = history.steps(rng, old, &writes);
            for _ in 0..if has_faults { rng.usize(1..=2) } else { 0 } {
                add_fault(rng, &writes, &mut steps);
            }
            let pause = Step::Pause(up_to_one_of(rng, [0, 1000, 5000, 25_000]));
            history.scripts[owner].extend([pause, Step::Release(format!("{tool:?} {what} {}", chart.home))]);
            history.scripts[owner].extend(steps);
            *old = new;
        }
        history
    }

    /// Returns the steps of a release, with the waits that keep it within the assumptions of the law.
    fn steps(&self, rng: &mut Rng, old: &[Object], writes: &[Write]) -> Vec<Step> {
        let (mut steps, mut created, max_gap) = (Vec::new(), Vec::new(), one_of(rng, [0, 20, 200, 1000]));
        for write in writes {
            match write {
                Write::Put(object) => created.extend((!has(old, object)).then_some(object)),
                Write::Delete(object) => {
                    steps.push(Step::Await(object.clone()));
                    let successors = created.iter().filter(|new| self.moves_to_another_watch(object, new));
                    steps.extend(successors.map(|new| Step::Await((*new).clone())));
                }
            }
            steps.extend([Step::Write(write.clone()), Step::Pause(up_to_one_of(rng, [max_gap]))]);
        }
        steps
    }

    fn moves_to_another_watch(&self, old: &Object, new: &Object) -> bool {
        let [stem, new_stem] = [old, new].map(|it| it.key.name.trim_end_matches(char::is_numeric));
        [old, new].iter().all(|it| matches!(it.kind.role(), Role::Route | Role::Ingress))
            && stem == new_stem
            && (old.kind != new.kind || self.has_watched_namespaces && old.key.namespace != new.key.namespace)
    }

    /// Returns the objects that exist before the first release.
    pub fn objects(&self) -> &[Object] {
        &self.objects
    }

    /// Returns the writes of all releases.
    pub fn writes(&self) -> impl Iterator<Item = &Write> {
        self.scripts
            .iter()
            .flatten()
            .filter_map(|step| if let Step::Write(it) = step { Some(it) } else { None })
    }

    /// Plays the history until the operator has caught up.
    pub async fn play(&self) -> World {
        let objects = self.objects.iter().chain(self.writes().map(Write::object));
        let mut namespaces = BTreeSet::from_iter(objects.map(|object| object.key.namespace.clone()));
        namespaces.retain(|name| self.has_watched_namespaces && !name.is_empty());
        let world = World::new(self.seed, self.pace.clone(), &Vec::from_iter(namespaces), &self.objects);
        if self.late_start.is_none() {
            // Nothing changes during this start, so slow lists would only cost time.
            world.network.slow_lists(0..=0);
            world.start();
            world.settle().await;
            world.network.slow_lists(self.pace.lists.clone());
            world.cluster.run_controllers();
        }
        let late_start = async {
            if let Some(time) = self.late_start {
                sleep(time).await;
                self.start_late(&world);
            }
        };
        futures::join!(late_start, join_all(self.scripts.iter().map(|script| follow(&world, script))));
        world.network.await_recovery().await;
        world.settle().await;
        world
    }

    fn start_late(&self, world: &World) {
        // A watch begins where its list was taken, so the time of the list adds to its lag.
        let lag = self.pace.lists.end() + self.pace.max_lag;
        if lag >= UNHEALTHY_LAG {
            world.expect_lag(Duration::from_millis(lag));
        }
        world.start();
    }
}

async fn follow(world: &World, script: &[Step]) {
    for step in script {
        match step {
            Step::Pause(time) => sleep(*time).await,
            Step::Release(title) => {
                world.try_to_converge();
                world.note(format!("RELEASE {title}"));
            }
            Step::Write(Write::Put(object)) => world.put(object),
            Step::Write(Write::Delete(object)) => world.delete(object),
            Step::Fault(fault) => world.inject(fault.clone()),
            Step::Await(object) => world.await_delivery(object).await,
        }
    }
}

/// Adds a fault to a release, mostly of a kind that it writes.
fn add_fault(rng: &mut Rng, writes: &[Write], steps: &mut Vec<Step>) {
    let scope = match rng.choice(writes).map(Write::object).filter(|_| rng.u8(..4) > 0) {
        Some(object) => Scope::new(&object.kind.plural(), &object.key.namespace),
        None => Scope::new(&Vec::from_iter(Kind::all())[rng.usize(..Kind::all().count())].plural(), ""),
    };
    let effects = [
        Effect::Lag(Duration::from_millis(rng.u64(UNHEALTHY_LAG..12_000))),
        Effect::Error,
        Effect::Silence,
        Effect::Gone,
        Effect::Unreadable(one_of(rng, [StatusCode::INTERNAL_SERVER_ERROR, StatusCode::TOO_MANY_REQUESTS])),
        Effect::Rewind(rng.usize(1..=6)),
    ];
    let effect = one_of(rng, effects);
    let is_instant = matches!(effect, Effect::Gone | Effect::Rewind(_));
    let time = Duration::from_millis(if is_instant { 0 } else { rng.u64(1000..20_000) });
    let usual = if matches!(effect, Effect::Rewind(_)) { steps.len() } else { 0 };
    let position = if rng.bool() { usual } else { rng.usize(..=steps.len()) };
    steps.insert(position, Step::Fault(Fault { scope, effect, time }));
}

fn one_of<T: Copy, const N: usize>(rng: &mut Rng, options: [T; N]) -> T {
    options[rng.usize(..N)]
}

/// Returns a time below one of these limits, which are in milliseconds.
fn up_to_one_of<const N: usize>(rng: &mut Rng, limits: [u64; N]) -> Duration {
    let limit = one_of(rng, limits);
    Duration::from_millis(rng.u64(..=limit))
}
