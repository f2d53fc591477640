//! Reloads: from the files' objects to the data planes, with a report of what is new.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::mem::take;
use std::net::SocketAddr;
use std::sync::Arc;

use postern_config::{ObjectKey, SharedMap};
use postern_dataplane::{Applied, BoundPorts};
use postern_explain::describe::shields;
use postern_explain::lint::UnusedServices;
use postern_input::conditions::stamp;
use postern_input::conditions::{self, Finding};
use postern_input::ingresses::IngressOptions;
use postern_input::options::Options;
use postern_input::{Input, repository, slices};
use postern_output::failure::{Failure, Message};
use postern_output::notice::Notice;
use postern_translate::api::GatewayStatusAddress;
use postern_translate::kinds::{Kind, ObjectSet};
use postern_translate::manifest::Loaded;
use postern_translate::snapshot::{CONTROLLER_NAME, Observed, ObservedGateway, Snapshot};
use postern_translate::{LastGood, Plan, Statuses, Translation, Translator};
use serde_json::{Value, json};
use tokio::sync::Mutex;

use super::acme::Acme;
use super::addresses::PortConflict;
use super::admin::{Pages, Readiness, SharedPages};
use super::backends::Backends;
use super::certificate::SelfSigned;
use super::data_planes::{AppliedPlans, DataPlanes};
use super::endpoints::{ServiceEndpoints, remove_echoing_pickers, remove_policy_tls};
use super::held::Held;
use super::last_valid::{Candidate, Choice, Findings, LastValid};
use super::listeners::listeners;
use super::reach::Reach;
use super::renewals::Renewals;
use super::state_folder::StateFolder;
use super::{echo, missing};

/// How many of the errors that block a reload are printed again at each reload.
const REPEATED_ERRORS: usize = 10;

/// The state of `serve` between reloads.
pub struct Reloader {
    /// Provides missing Secrets, with `--acme`.
    pub acme: Option<Acme>,
    /// The last valid manifests, which stay in force while errors block a reload.
    pub last_valid: LastValid,
    backends: Backends,
    renewals: Renewals,
    dev: Option<DevMode>,
    all_parameters: bool,
    ingresses: IngressOptions,
    gateways: Arc<Mutex<DataPlanes>>,
    pages: Option<SharedPages>,
    statuses: Statuses,
    /// The response bodies that stay in use if their ConfigMaps leave the files.
    last_good: LastGood,
    /// The configurations that are served. The next reload compares its own with them, and prints which protection was lost.
    plans: SharedMap<ObjectKey, Plan>,
    /// The translator, with the objects that it has seen last. To save memory, both are kept between reloads only if there are
    /// Ingresses, whose conversion takes long.
    translator: Translator,
    objects: ObjectSet,
    /// What the data planes reported at the last reload. The next reload starts from it, so that unchanged statuses need not be
    /// recomputed. `has_workload` is false for all Gateways here, because it would make configurations depend on earlier files.
    observed: Observed,
    /// With `--state`: the objects that are served and not saved yet.
    unsaved: Option<Loaded>,
    has_failed_to_save: bool,
    listeners: String,
    /// Messages of the last reload, so that a reload prints only new ones.
    last_messages: Vec<Notice>,
}

/// The self-signed certificates and echo backends that `--dev` has created so far.
#[derive(Default)]
pub struct DevMode {
    certificates: SelfSigned,
    echoes: BTreeMap<ObjectKey, SocketAddr>,
}

impl DevMode {
    /// Returns the address of a Service's echo backend, starting it on first use. Fails if there is no free
    /// port.
    async fn echo(&mut self, service: &ObjectKey) -> io::Result<SocketAddr> {
        if let Some(address) = self.echoes.get(service) {
            return Ok(*address);
        }
        let address = echo::start(service.clone()).await?;
        self.echoes.insert(service.clone(), address);
        Ok(address)
    }
}

/// The result of a reload.
pub struct Reloaded {
    /// The objects and their translation.
    pub served: Served,
    /// Open listener ports.
    pub open: usize,
    /// Ports that failed to open.
    pub failed: usize,
    /// The failed ports for which the machine lacks the address that their Gateway requests.
    pub without_address: usize,
    /// Whether errors make every rule fail.
    pub fails_everywhere: bool,
}

/// Objects that are ready to be served.
struct Prepared {
    snapshot: Snapshot,
    plans: SharedMap<ObjectKey, Plan>,
    lines: Vec<Notice>,
    has_errors: bool,
}

/// What is served, for a page that shows it.
pub struct Served {
    /// The served objects and their translation. They include the endpoints and Secrets that `--backend` and `--dev` add.
    pub input: Input,
    /// The messages that are not conditions of objects.
    pub lines: Vec<Notice>,
    /// The warnings among `lines` about the errors that block the reload.
    pub outdated: Vec<String>,
    /// The local addresses of each Gateway.
    pub bound: BTreeMap<ObjectKey, BoundPorts>,
}

impl Reloader {
    /// Creates the initial state, with nothing served. `pages` is updated on every reload if given.
    pub fn new(
        backends: Backends,
        dev: Option<DevMode>,
        all_parameters: bool,
        ingresses: IngressOptions,
        gateways: Arc<Mutex<DataPlanes>>,
        pages: Option<SharedPages>,
    ) -> Self {
        Self {
            acme: None,
            last_valid: LastValid::default(),
            backends,
            renewals: Renewals::default(),
            dev,
            all_parameters,
            ingresses,
            gateways,
            pages,
            statuses: Statuses::default(),
            last_good: LastGood::default(),
            plans: SharedMap::default(),
            translator: Translator::default(),
            objects: ObjectSet::default(),
            observed: Observed::Assumed,
            unsaved: None,
            has_failed_to_save: false,
            listeners: String::new(),
            last_messages: Vec::new(),
        }
    }

    /// Serves the loaded files. Prints changed listener addresses on standard output and new messages on
    /// standard error.
    ///
    /// Fails if a thread cannot be started, and as [`LastValid::choose`] does.
    pub async fn reload(&mut self, files: Candidate) -> Result<Reloaded, Failure> {
        let mut last_valid = take(&mut self.last_valid);

        let choice =
            last_valid.choose(&files, async |loaded| self.prepare(loaded, &files.options).await).await;
        self.last_valid = last_valid;
        let Choice { loaded, translated, held } =
            choice.inspect_err(|_| files.lines.iter().for_each(Notice::print))?;
        let Prepared { mut snapshot, plans, mut lines, has_errors } = translated;
        let outdated = Vec::from_iter(held.iter().map(|it| format!("the reload waits: {}", it.message)));
        let repeated = Vec::from_iter(outdated.iter().take(REPEATED_ERRORS).map(Notice::warning));
        self.last_messages.retain(|line| !repeated.contains(line));
        lines.splice(0..0, files.lines.into_iter().chain(outdated.iter().map(Notice::warning)));
        let (origins, errors) = (loaded.origins.clone(), files.loaded.errors);
        self.unsaved = files.options.has_state.then_some(loaded);
        if files.options.has_state && !self.last_valid.is_good() {
            lines.push(Notice::warning(
                "--state has no last good input until the errors that refuse requests are fixed",
            ));
        }
        let fails_everywhere = fails_everywhere(&plans, has_errors);
        if self.dev.is_none() {
            lines.extend(missing::warnings(&snapshot, &plans, self.acme.is_some()));
        }
        let reaches = self.reaches(&snapshot.objects, &plans);
        lines.extend(reaches.iter().filter_map(|(gateway, reach)| reach.invalid_ranges(gateway)));
        let served = self.gateways.lock().await.apply(&plans, &reaches).await;
        let served =
            served.map_err(|error| Failure::Failed(Message::new(format!("cannot serve: {error}"))))?;
        let mut gateways = observed(&snapshot.objects, &plans, &served);
        snapshot.observed = Observed::Known(gateways.clone());
        gateways.for_each_mut(|_, gateway| gateway.has_workload = false);
        self.observed = Observed::Known(gateways);
        let translation = self.translate(&snapshot);
        match snapshot.settings.hosts.ingresses {
            true => self.objects = snapshot.objects.clone(),
            false => self.translator = Translator::default(),
        }
        self.publish(&snapshot, &translation, readiness(&served, fails_everywhere), &held);
        lines.extend(postern_input::note_messages(translation.notes.iter()));
        lines.extend(port_messages(&served));
        let mut problems = status_messages(&snapshot.objects, &translation);
        if let Some(expected) = self.acme.as_mut().and_then(|acme| acme.request(&served.applied)) {
            // Problems that the ordered certificates will fix are not reported, since they need no action.
            let lasting = status_messages(&snapshot.objects, &expected);
            problems.retain(|problem| lasting.contains(problem));
        }
        self.print_changes(listeners(&translation, &served), [lines.clone(), problems].concat());
        self.print_losses(plans);
        // `unknown_endpoints` stays empty: in `serve`, a Service without an EndpointSlice really has no endpoints.
        let input = Input {
            snapshot,
            origins,
            translation,
            has_errors: !errors.is_empty(),
            errors,
            duplicates: files.loaded.duplicates,
            ..Input::default()
        };
        let count = |ports: fn(&Applied) -> usize| served.applied.values().map(ports).sum();
        let bound = served
            .applied
            .iter()
            .map(|(gateway, applied)| (gateway.clone(), BoundPorts(applied.open.clone())));
        Ok(Reloaded {
            served: Served { input, lines, outdated, bound: bound.collect() },
            open: count(|applied| applied.open.len()),
            failed: count(|applied| applied.failed.len()),
            without_address: served.without_address,
            fails_everywhere,
        })
    }

    /// Saves the served manifests for the next start, if that is still to do. Returns whether it has to be tried again.
    pub fn save(&mut self, folder: &StateFolder) -> bool {
        let Some(loaded) = &self.unsaved else { return false };
        match (self.last_valid.save(loaded, folder), self.has_failed_to_save) {
            (Ok(()), has_failed) => {
                self.unsaved = None;
                if has_failed {
                    Notice::note("the last good input is saved").print();
                }
            }
            (Err(error), false) => {
                Notice::warning(format!("the last good input is not saved yet: {error}")).print()
            }
            (Err(_), true) => {}
        }
        self.has_failed_to_save = self.unsaved.is_some();
        self.has_failed_to_save
    }

    /// Adds the objects that command-line options such as `--secret` and `--backend` provide, and translates all objects.
    async fn prepare(&mut self, mut loaded: Loaded, options: &Options) -> (Prepared, Findings) {
        let mut lines =
            Vec::from_iter(repository::apply_options(&mut loaded, options).iter().map(Notice::warning));
        lines.extend(self.ingresses.follow(&loaded));
        // Only the Secrets of `--secret` have no origin in a manifest.
        let mut given = Vec::from_iter(loaded.objects.secrets.keys().cloned());
        given.retain(|key| !loaded.origins.contains_key(&(Kind::Secret, key.clone())));
        lines.extend(postern_input::messages::refusals(&loaded));
        let mut snapshot = postern_input::snapshot(loaded, self.observed.clone());
        snapshot.settings.all_parameters = self.all_parameters;
        lines.extend(self.ingresses.apply(&mut snapshot.settings, &mut snapshot.objects).warnings);
        snapshot.last_good = self.last_good.follow(&snapshot.objects);
        lines.extend(self.add_stand_ins(&mut snapshot).await);
        lines.extend(missing::unused_secrets(&snapshot, given));
        lines.extend(missing::unused_address_sources(&snapshot));
        snapshot.objects.share_with(&self.objects);
        let translation = self.translate(&snapshot);
        let findings = Findings::of(&snapshot.objects, &translation);
        (Prepared { snapshot, plans: translation.plans, lines, has_errors: findings.has_errors() }, findings)
    }

    /// Returns who may reach each Gateway.
    fn reaches(&self, objects: &ObjectSet, plans: &SharedMap<ObjectKey, Plan>) -> BTreeMap<ObjectKey, Reach> {
        let one = |(gateway, plan): (&ObjectKey, &Plan)| {
            let mut reach = Reach::new(objects.gateways.get(gateway).map(|it| &it.spec), plan);
            // Source ranges that are meant for a cluster would lock out the clients on a laptop.
            if !self.all_parameters {
                reach.source_ranges.clear();
            }
            (gateway.clone(), reach)
        };
        plans.iter().map(one).collect()
    }

    /// Translates the objects, and removes TLS from the backends of `--backend` and `--dev`, which speak cleartext.
    fn translate(&mut self, snapshot: &Snapshot) -> Translation {
        let mut translation = self.translator.translate(snapshot);
        let echoes = Vec::from_iter(self.dev.iter().flat_map(|dev| dev.echoes.values()).copied());
        remove_echoing_pickers(&mut translation.plans, &echoes);
        let addresses = self.backends.cleartext.iter().chain(&echoes);
        remove_policy_tls(&mut translation.plans, &Vec::from_iter(addresses.copied()));
        translation
    }

    /// Adds the objects that `--backend`, `--acme` and `--dev` provide, and returns messages about them.
    async fn add_stand_ins(&mut self, snapshot: &mut Snapshot) -> Vec<Notice> {
        let mut lines = self.backends.add_to(&mut snapshot.objects).await;
        lines.extend(self.renewals.bridge(&mut snapshot.objects.secrets));
        if let Some(acme) = &mut self.acme {
            lines.extend(acme.add_missing(snapshot));
        }
        let Some(dev) = &mut self.dev else { return lines };
        let objects = &mut snapshot.objects;
        let mut index = slices::by_service(objects);
        for (kind, service) in slices::services_without_slices(objects) {
            match dev.echo(&service).await {
                Ok(address) => {
                    let addresses = vec![address];
                    ServiceEndpoints { kind, service, port: None, h2c: false, addresses }
                        .apply_to(objects, &mut index);
                }
                Err(error) => {
                    lines.push(Notice::warning(format!("no echo backend for {kind} {service}: {error}")));
                }
            }
        }
        for (secret, names) in dev.certificates.add_missing(snapshot) {
            let names = names.join(", ");
            lines.push(Notice::note(format!(
                "generated a self-signed certificate for Secret {secret}: {names}"
            )));
        }
        lines
    }

    /// Updates the pages of the admin endpoint.
    fn publish(
        &mut self,
        snapshot: &Snapshot,
        translation: &Translation,
        readiness: Readiness,
        held: &[Held],
    ) {
        let objects = &snapshot.objects;
        let mut old = stamp::present(objects);
        old.gateway_classes.append(&mut self.statuses.gateway_classes);
        old.gateways.extend(take(&mut *self.statuses.gateways));
        old.listener_sets.extend(take(&mut *self.statuses.listener_sets));
        old.routes.extend(take(&mut *self.statuses.routes));
        self.statuses = stamp::stamped(translation.statuses.clone(), &old, stamp::now());
        let Some(pages) = &self.pages else { return };
        let configs =
            translation.plans.iter().map(|(gateway, plan)| (gateway.to_string(), json!(plan.config)));
        let status = stamp::list(objects, CONTROLLER_NAME, &self.statuses, |_| true);
        let shown =
            Pages::new(status, &Value::Object(configs.collect()), readiness, held, &translation.expiries);
        *pages.write().expect("no reader panics") = shown;
    }

    /// Prints the protection that requests and backends had before this reload, and have no longer.
    fn print_losses(&mut self, plans: SharedMap<ObjectKey, Plan>) {
        for (gateway, old) in &std::mem::replace(&mut self.plans, plans) {
            for loss in self.plans.get(gateway).into_iter().flat_map(|new| shields::losses(old, new)) {
                Notice::warning(format!("Gateway {gateway} lost protection: {loss}")).print();
            }
        }
    }

    /// Prints what changed since the last reload.
    fn print_changes(&mut self, listeners: String, lines: Vec<Notice>) {
        if listeners != self.listeners {
            postern_output::queue::stdout(&listeners);
            self.listeners = listeners;
        }
        if lines != self.last_messages {
            lines.iter().filter(|line| !self.last_messages.contains(line)).for_each(Notice::print);
        }
        self.last_messages = lines;
    }
}

/// Returns whether there are route rules, and errors or invalid AccessPolicies make all of them fail.
fn fails_everywhere(plans: &SharedMap<ObjectKey, Plan>, has_errors: bool) -> bool {
    let configs = || plans.values().map(|plan| &*plan.config);
    (has_errors || configs().flat_map(|config| config.access_policies.values()).any(|it| it.fault.is_some()))
        && configs().flat_map(shields::failing_rules).min() == Some(true)
}

fn readiness(served: &AppliedPlans, fails_everywhere: bool) -> Readiness {
    match (served.is_ready, fails_everywhere) {
        (false, _) => Readiness::LacksPort,
        (true, true) => Readiness::FailsEverywhere,
        (true, false) => Readiness::Ready,
    }
}

/// Returns messages about the ports and certificates that are not served as requested.
fn port_messages(served: &AppliedPlans) -> Vec<Notice> {
    let mut lines = served.unserved.clone();
    for PortConflict { gateway, port, taken } in &served.conflicts {
        let fact = format!(
            "Gateway {gateway} listens on a random free port for its port {port}, because another Gateway already uses {taken}"
        );
        let hint = format!("choose an address with --bind {gateway}:{port}=ADDRESS:PORT");
        lines.push(Notice::warning(fact).hint(hint));
    }
    for (gateway, applied) in &served.applied {
        lines.extend(applied.failed.values().map(|why| Notice::error(format!("Gateway {gateway}: {why}"))));
        let refused = applied.refused.iter();
        lines.extend(
            refused.map(|(secret, why)| Notice::error(format!("Gateway {gateway}: Secret {secret}: {why}"))),
        );
    }
    lines
}

/// Returns messages about the conditions that report a problem.
fn status_messages(objects: &ObjectSet, translation: &Translation) -> Vec<Notice> {
    let mut lines = Vec::new();
    let mut findings = conditions::findings(&translation.statuses);
    findings.extend(conditions::warnings(&translation.statuses));
    let unused = UnusedServices::new(objects, translation);
    lines.extend(findings.iter().map(|Finding { subject, fact, .. }| Notice {
        hint: unused.suggest(fact),
        ..Notice::warning(format!("{subject}: {fact}"))
    }));
    if translation.plans.is_empty() {
        lines.push(Notice::warning("the files contain no Gateway that Postern serves"));
    }
    lines
}

/// Converts the state of the data planes into observations for translation.
fn observed(
    objects: &ObjectSet,
    plans: &SharedMap<ObjectKey, Plan>,
    served: &AppliedPlans,
) -> SharedMap<ObjectKey, ObservedGateway> {
    let generations = objects.listener_sets.iter();
    let generations = generations.filter_map(|(key, set)| Some((key.clone(), set.metadata.generation?)));
    let generations: Arc<BTreeMap<_, _>> = Arc::new(generations.collect());
    let one = |(gateway, applied): (&ObjectKey, &Applied)| {
        let object = objects.gateways.get(gateway);
        let ips = BTreeSet::from_iter(applied.open.values().map(|address| address.ip()));
        let listeners = plans.get(gateway).into_iter().flat_map(|plan| &plan.config.listeners);
        let failed = listeners
            .filter_map(|(name, listener)| Some((name.clone(), applied.failed.get(&listener.port)?.clone())));
        let observed = ObservedGateway {
            has_workload: true,
            addresses: ips.into_iter().map(GatewayStatusAddress::ip).collect(),
            acknowledged_generation: object.and_then(|object| object.metadata.generation),
            acknowledged_listener_sets: generations.clone(),
            failed_listeners: failed.collect(),
            failed_ports: served.without_http3.get(gateway).cloned().unwrap_or_default(),
            ..ObservedGateway::default()
        };
        (gateway.clone(), observed)
    };
    served.applied.iter().map(one).collect()
}
