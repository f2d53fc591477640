//! Automatic certificates for `serve --acme`: a task orders them, and each reload puts them in place of missing Secrets.

mod ca;
mod client;
mod demand;
mod issued;
mod options;
mod renewer;
mod schedule;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};

use postern_common::lock;
use postern_config::ObjectKey;
use postern_dataplane::{Applied, Challenges};
use postern_output::failure::Failure;
use postern_output::notice::Notice;
use postern_translate::Translation;
use postern_translate::kinds::Kind;
use postern_translate::snapshot::{Observed, Snapshot};
use tokio::sync::watch;
use tokio::task::JoinSet;

use self::ca::Ca;
use self::demand::Demand;
use self::issued::{Certificates, Hosts};
pub use self::options::AcmeOptions;
use self::renewer::Renewer;
use self::schedule::now;
use super::certificate::{SelfSigned, missing_secrets, tls_secret};
use super::poller::Trigger;
use super::state_folder::StateFolder;

/// The certificates of one CA. Dropping this value stops all orders.
pub struct Acme {
    certificates: Arc<Mutex<Certificates>>,
    failures: Arc<Mutex<BTreeMap<Hosts, String>>>,
    challenges: Arc<Challenges>,
    /// Placeholder certificates for a trial translation, which shows where missing Secrets would be used. None is served.
    stand_ins: SelfSigned,
    demands: Vec<Demand>,
    expected: Option<Translation>,
    wanted: watch::Sender<BTreeSet<Hosts>>,
    /// The worker that orders certificates, until [`Self::start`] moves it into its task.
    renewer: Option<Renewer>,
    task: JoinSet<()>,
}

impl Acme {
    /// Reads the stored certificates, without contacting the CA. Returns `None` without `--acme`.
    pub fn load(
        options: &AcmeOptions,
        folder: &Arc<StateFolder>,
        trigger: Trigger,
    ) -> Result<Option<Self>, Failure> {
        let Some(ca) = Ca::new(options, Arc::clone(folder))? else { return Ok(None) };
        let certificates = Arc::new(Mutex::new(Certificates::load(folder, &ca.directory, now())?));
        let challenges = Arc::clone(&ca.challenges);
        let renewer = Renewer::load(ca, Arc::clone(folder), Arc::clone(&certificates), trigger)?;
        Ok(Some(Self {
            challenges,
            failures: Arc::clone(&renewer.failures),
            renewer: Some(renewer),
            certificates,
            stand_ins: SelfSigned::default(),
            demands: Vec::new(),
            expected: None,
            wanted: watch::Sender::new(BTreeSet::new()),
            task: JoinSet::new(),
        }))
    }

    /// Returns the challenges that data planes have to respond to.
    pub fn challenges(&self) -> Arc<Challenges> {
        Arc::clone(&self.challenges)
    }

    /// Starts the task that orders certificates. Called once nothing else can fail the start of `serve`.
    pub fn start(&mut self) {
        if let Some(renewer) = self.renewer.take() {
            self.task.spawn(renewer.run(self.wanted.subscribe()));
        }
    }

    /// Adds the missing Secrets for which there is a certificate, and records the hosts that each missing Secret needs. Returns
    /// warnings about hosts that cannot get one.
    pub fn add_missing(&mut self, snapshot: &mut Snapshot) -> Vec<Notice> {
        (self.demands, self.expected) = (Vec::new(), None);
        let mut missing = missing_secrets(snapshot, usize::MAX);
        // An invalid Secret shows that the user has their own certificate in mind, and an order would make the hosts public.
        missing.retain(|secret, _| !snapshot.objects.invalid.contains_key(&(Kind::Secret, secret.clone())));
        if missing.is_empty() {
            return Vec::new();
        }
        let mut complete = Snapshot { observed: Observed::Assumed, ..snapshot.clone() };
        self.stand_ins.add_missing(&mut complete);
        let expected = postern_translate::translate(&complete);
        let mut demands = demand::of(&missing, &expected);
        let (mut warnings, mut is_waiting) = (Vec::new(), false);
        for (secret, named) in missing {
            let mut demand = demands.remove(&secret).unwrap_or_default();
            warnings.extend(demand.warning(&secret, &named));
            match lock(&self.certificates).best(&demand.hosts, now()) {
                Some(issued) => {
                    let content = tls_secret(&secret, issued.stored.chain.clone(), issued.stored.key.clone());
                    snapshot.objects.secrets.insert(secret, Arc::new(content));
                    if !demand.can_be_ordered() {
                        // Exceeding the limit on hosts must not stop the renewal for the hosts that already have a certificate.
                        demand.hosts.retain(|host| issued.stored.hosts.contains(host));
                    }
                }
                None if demand.can_be_ordered() => {
                    is_waiting = true;
                    let why = match lock(&self.failures).get(&demand.hosts) {
                        Some(reason) => format!("does not exist, because its order failed: {reason}"),
                        None => "does not exist yet: --acme orders it".into(),
                    };
                    snapshot.settings.awaited_secrets.insert(secret, why);
                }
                None => {}
            }
            self.demands.extend(Some(demand).filter(Demand::can_be_ordered));
        }
        self.expected = is_waiting.then_some(expected);
        warnings
    }

    /// Requests certificates for the listeners whose ports are open. If a listener still lacks one, returns the translation that
    /// is expected once the certificates arrive.
    pub fn request(&mut self, applied: &BTreeMap<ObjectKey, Applied>) -> Option<Translation> {
        let reachable = self.demands.drain(..).filter(|demand| {
            let mut ports = demand.ports.iter();
            ports.any(|(gateway, port)| {
                applied.get(gateway).is_some_and(|plane| plane.open.contains_key(port))
            })
        });
        self.wanted.send_replace(reachable.map(|demand| demand.hosts).collect());
        self.expected.take()
    }
}
