//! What one change costs the operator and its data plane, step by step: `cargo bench -p postern --bench change`.

mod operator;
mod worlds;

use std::collections::BTreeMap;
use std::error::Error;
use std::io::Write;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use clap::Parser;
use postern_config::wire::{self, IncomingUpdate};
use postern_config::{Config, Inventory, ObjectKey, SharedMap, VersionedConfig};
use postern_dataplane::{Binds, Plane, Settings};
use postern_translate::api::RouteStatus;
use postern_translate::kinds::{AnyObject, Kind, ObjectSet};
use postern_translate::snapshot::{Infrastructure, Quotas, Snapshot};
use postern_translate::{Plan, Translator};
use serde_json::Value;
use tokio::runtime::Runtime;
use worlds::{World, shop, worlds};

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Changes that are measured. One before them makes everything from nothing.
const CHANGES: usize = 40;
/// Between two changes, as when people make them.
const CALM: Duration = Duration::from_millis(15);

/// All objects are in one namespace.
const QUOTAS: Quotas = Quotas {
    routes: 100_000,
    rules: 100_000,
    expressions: 10_000,
    listeners: 10_000,
    secret_bytes: usize::MAX,
    total_secret_bytes: None,
};

/// What is done for a change, in this order.
const STEPS: [&str; 6] = ["read", "translate", "desired", "update", "take", "apply"];

/// Prints what a change costs in each world
#[derive(Parser)]
struct Options {
    /// Measure only the worlds whose names contain one of these
    worlds: Vec<String>,
    /// Run this program as the operator. Repeat it to compare builds
    #[arg(long, default_value = env!("CARGO_BIN_EXE_postern"))]
    program: Vec<PathBuf>,
    /// What `cargo bench` passes
    #[arg(long, hide = true)]
    bench: bool,
}

fn main() -> Result<(), Box<dyn Error>> {
    let options = Options::parse();
    let runtime = || tokio::runtime::Builder::new_current_thread().enable_all().build();
    let (mut out, mut worlds) = (std::io::stdout(), worlds()?);
    match options.worlds.as_slice() {
        [] => writeln!(out, "{}", memory()?)?,
        parts => worlds.retain(|world| parts.iter().any(|part| world.name.contains(part))),
    }
    writeln!(out, "milliseconds, median/90 %  {}  all  | mean of each operator", STEPS.join("  "))?;
    for world in worlds {
        let times = measure(&runtime()?, &world)?;
        let of = |mut times: Vec<Duration>| {
            times.sort();
            let ms = |share: usize| times[times.len() * share / 100].as_secs_f64() * 1e3;
            format!("{:.2}/{:.2}", ms(50), ms(90))
        };
        let all = of(times.iter().map(|steps| steps.iter().sum()).collect());
        let steps = (0..STEPS.len()).map(|step| of(times.iter().map(|steps| steps[step]).collect()));
        write!(out, "{}  {}  {all}  |", world.name, steps.collect::<Vec<_>>().join("  "))?;
        for program in &options.program {
            let time = runtime()?.block_on(operator::measure(program, &world))?;
            write!(out, " {:.2}", time.as_secs_f64() * 1e3)?;
        }
        writeln!(out)?;
    }
    Ok(())
}

/// What an operator holds of many routes with their statuses, in MiB. Measured first, while the process has nothing else.
fn memory() -> Result<String, Box<dyn Error>> {
    const ROUTES: usize = 40_000;
    let resident = || -> Result<usize, Box<dyn Error>> {
        let pages = std::fs::read_to_string("/proc/self/statm")?;
        Ok(pages.split(' ').nth(1).ok_or("no resident size")?.parse::<usize>()? / 256)
    };
    let mut snapshot = Snapshot::default();
    snapshot.settings.quotas = QUOTAS;
    shop(ROUTES, ROUTES / 10).for_each(|object| _ = snapshot.objects.insert(read(&object)));
    let of_objects = resident()?;
    let mut translator = Translator::default();
    for (name, status) in &translator.translate(&snapshot).statuses.routes {
        let route = snapshot.objects.http_routes.get_mut(&name.key).ok_or("a status without a route")?;
        Arc::make_mut(route).status = Some(RouteStatus::clone(status));
    }
    let translation = translator.translate(&snapshot);
    let desired: Vec<_> = translation.plans.values().map(|plan| VersionedConfig::new(&plan.config)).collect();
    let all = resident()?;
    drop((snapshot, translator, translation, desired));
    Ok(format!("{ROUTES} routes take {all} MiB, of which objects take {of_objects}"))
}

/// The operator and the data plane of one Gateway, as far as a change passes through them.
struct Path {
    objects: ObjectSet,
    translator: Translator,
    plans: SharedMap<ObjectKey, Plan>,
    /// The configurations of all Gateways.
    desired: BTreeMap<ObjectKey, VersionedConfig>,
    holds: Inventory,
    held: Arc<Config>,
    plane: Plane,
}

/// The steps of every change in a world.
fn measure(runtime: &Runtime, world: &World) -> Result<Vec<[Duration; STEPS.len()]>, Box<dyn Error>> {
    let _entered = runtime.enter();
    let binds = Binds { offset: 20_000, ..Binds::default() };
    let mut path = Path {
        objects: ObjectSet::default(),
        translator: Translator::default(),
        plans: SharedMap::default(),
        desired: BTreeMap::new(),
        holds: Inventory::default(),
        held: Arc::default(),
        plane: Plane::start(Settings { binds, workers: 1, ..Settings::default() })?,
    };
    for object in (world.objects)() {
        path.objects.insert(read(&object));
    }
    path.pass(runtime, &(world.change)(0).to_string())?;
    let mut times = Vec::with_capacity(CHANGES);
    for revision in 1..=CHANGES {
        std::thread::sleep(CALM);
        times.push(path.pass(runtime, &(world.change)(revision).to_string())?);
    }
    Ok(times)
}

impl Path {
    /// Brings a changed object, as the API server sends it, to the data plane; gives the time of each step.
    fn pass(&mut self, runtime: &Runtime, object: &str) -> Result<[Duration; STEPS.len()], Box<dyn Error>> {
        let mut at = Instant::now();
        let mut lap = || std::mem::replace(&mut at, Instant::now()).elapsed();
        self.objects.insert(read(&serde_json::from_str(object)?));
        let read = lap();
        let mut snapshot = Snapshot { objects: self.objects.clone(), ..Snapshot::default() };
        snapshot.settings.infrastructure = Some(Infrastructure::default());
        snapshot.settings.hosts.ingresses = !self.objects.ingresses.is_empty();
        snapshot.settings.quotas = QUOTAS;
        if !self.translator.is_affected(&snapshot) {
            return Ok([read, lap(), Duration::ZERO, Duration::ZERO, Duration::ZERO, Duration::ZERO]);
        }
        let translation = self.translator.translate(&snapshot);
        let translate = lap();
        let before = std::mem::replace(&mut self.plans, translation.plans);
        for (gateway, plan) in before.changes(&self.plans).filter_map(|it| Some((it.key, it.new?))) {
            let known = self.desired.entry(gateway.clone()).or_default();
            *known = known.updated(&plan.config);
        }
        let desired = lap();
        let newest = self.desired.get(&ObjectKey::new("shop", "web")).ok_or("there is no Gateway")?;
        if newest.inventory == self.holds {
            return Ok([read, translate, desired, lap(), Duration::ZERO, Duration::ZERO]);
        }
        let parts = wire::update(&self.holds, newest);
        let update = lap();
        let mut updates = IncomingUpdate::default();
        let mut received = None;
        for part in parts {
            received = updates.add(part)?.or(received);
        }
        let received = received.ok_or("there is no update")?;
        self.holds = newest.inventory.clone();
        Arc::make_mut(&mut self.held).apply(received.delta);
        let take = lap();
        runtime.block_on(self.plane.apply(Arc::clone(&self.held)));
        Ok([read, translate, desired, update, take, lap()])
    }
}

fn read(object: &Value) -> AnyObject {
    let kind = object["kind"].as_str().unwrap_or_default();
    AnyObject::parse(Kind::find(kind).expect("a known kind"), object).expect("an object")
}
