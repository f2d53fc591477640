//! The task that orders the certificates that are missing or due, one at a time.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use postern_common::lock;
use postern_explain::describe::first_few;
use postern_output::notice::Notice;
use tokio::sync::watch;
use tokio::time::timeout;

use super::ca::Ca;
use super::issued::{Certificates, Hosts, Issued, RETENTION, file_name};
use super::schedule::{self, HOUR, Seconds, Setback, now, shown};
use crate::poller::Trigger;
use crate::state_folder::{StateError, StateFolder};

/// How often the clock and the files of failed orders are checked.
const LONGEST_SLEEP: Seconds = 10;
/// The most sets of hosts that are tried for one Secret in one round of orders: first all its hosts, and after each failure a
/// smaller subset.
const MAX_PARTS: usize = 4;
const BACKOFF: &str = "backoff";

/// What is known about the orders for one set of hosts.
#[derive(Default)]
struct Progress {
    setback: Setback,
    /// Whether the backoff state has been written to a file, so that a missing file means that the user has deleted it.
    is_stored: bool,
    is_reported: bool,
    /// The renewal time that the CA has advised. `ask_at` is when to ask the CA again.
    advised: Option<Seconds>,
    ask_at: Seconds,
}

/// The task that orders missing certificates, and renews those that are due.
pub(super) struct Renewer {
    ca: Ca,
    folder: Arc<StateFolder>,
    certificates: Arc<Mutex<Certificates>>,
    /// Why the last order for some hosts has failed, for statuses.
    pub(super) failures: Arc<Mutex<BTreeMap<Hosts, String>>>,
    trigger: Trigger,
    /// The failures and the renewal time of the orders for each set of hosts. The key is the name of the set's backoff file.
    progress: BTreeMap<String, Progress>,
    /// Certificates that are served, but could not be written yet, by file.
    unsaved: BTreeMap<String, Arc<Issued>>,
    /// When `retire` last ran. Certificates that had expired or were about to by then have already caused their reload.
    checked_at: Seconds,
}

impl Renewer {
    /// Creates the renewer, and reads the failed orders of earlier runs from the state folder.
    pub(super) fn load(
        ca: Ca,
        folder: Arc<StateFolder>,
        certificates: Arc<Mutex<Certificates>>,
        trigger: Trigger,
    ) -> Result<Self, StateError> {
        let mut progress = BTreeMap::new();
        for name in folder.names(BACKOFF)? {
            match folder.read::<Setback>(&name)?.filter(|setback| setback.retry_at > now() - RETENTION) {
                Some(setback) => {
                    _ = progress.insert(name, Progress { setback, is_stored: true, ..Progress::default() })
                }
                None => folder.remove(&name),
            }
        }
        let (failures, unsaved) = Default::default();
        Ok(Self { ca, folder, certificates, failures, trigger, progress, unsaved, checked_at: now() })
    }

    /// Orders and renews the certificates for the `wanted` hosts, until the sender of that channel is dropped.
    pub(super) async fn run(mut self, mut wanted: watch::Receiver<BTreeSet<Hosts>>) {
        loop {
            let mut round = Vec::from_iter(wanted.borrow_and_update().clone());
            // Hosts without a certificate go first, so that they do not wait for renewal checks of the others.
            round.sort_by_cached_key(|hosts| {
                lock(&self.certificates).exact(hosts).map(|issued| issued.not_after)
            });
            let mut next = now() + LONGEST_SLEEP;
            for hosts in round {
                if wanted.borrow().contains(&hosts) {
                    next = next.min(self.maintain_parts(hosts).await).min(self.retire());
                }
            }
            self.unsaved.retain(|name, issued| self.folder.write(name, &issued.stored).is_err());
            let pause = Duration::from_secs((next - now()).clamp(1, LONGEST_SLEEP).cast_unsigned());
            if let Ok(Err(_)) = timeout(pause, wanted.changed()).await {
                return;
            }
        }
    }

    /// Triggers a reload if a certificate has expired or is about to, so that another one can serve. Returns when to check again.
    fn retire(&mut self) -> Seconds {
        let before = std::mem::replace(&mut self.checked_at, now());
        let change = lock(&self.certificates).next_change(before);
        if change <= self.checked_at {
            self.trigger.reload();
        }
        change
    }

    /// Orders or renews the certificate for all hosts of a Secret. While that fails, does the same for a subset, so that one
    /// failing host does not leave the others without a certificate. Returns when to check again.
    async fn maintain_parts(&mut self, mut hosts: Hosts) -> Seconds {
        let mut next = Seconds::MAX;
        for _ in 0..MAX_PARTS {
            next = next.min(self.maintain(&hosts).await);
            let progress = self.progress.get(&file_name(BACKOFF, &self.ca.directory, &hosts));
            let fallback = progress.and_then(|progress| {
                lock(&self.certificates).fallback(&hosts, &progress.setback.refused, now())
            });
            let Some(part) = fallback else { break };
            hosts = part;
        }
        next
    }

    /// Orders or renews the certificate for a set of hosts if that is due. Returns when to check again.
    async fn maintain(&mut self, hosts: &Hosts) -> Seconds {
        let name = file_name(BACKOFF, &self.ca.directory, hosts);
        let mut progress = self.progress.remove(&name).unwrap_or_default();
        if progress.is_stored && !self.folder.path_of(&name).exists() {
            (progress.setback, progress.is_stored) = Default::default();
        }
        let current = lock(&self.certificates).exact(hosts);
        let due = match &current {
            Some(issued) => self.renewal(issued, &mut progress).await,
            None => 0,
        };
        if due <= now() {
            if !progress.setback.holds_at(now()) {
                progress = self.order(hosts, current.as_deref(), &name, progress).await;
            } else if !std::mem::replace(&mut progress.is_reported, true) {
                self.report(hosts, &name, &progress.setback, None);
            }
        }
        let next = due.max(progress.setback.retry_at);
        self.progress.insert(name, progress);
        next
    }

    /// Returns when a certificate is due. Asks the CA periodically, because a CA advises an early renewal before a revocation.
    async fn renewal(&self, issued: &Issued, progress: &mut Progress) -> Seconds {
        let life = issued.stored.obtained_at..issued.not_after;
        if (progress.ask_at..schedule::renewal(life.clone(), progress.advised)).contains(&now()) {
            progress.ask_at = now() + 6 * HOUR;
            match self.ca.advice(issued).await {
                Ok(Some((advised, holds))) => {
                    progress.advised = Some(advised);
                    progress.ask_at = now() + holds.as_secs().cast_signed().clamp(60, 24 * HOUR);
                }
                Ok(None) => {}
                Err(error) => tracing::debug!(?error, "no renewal information"),
            }
        }
        schedule::renewal(life, progress.advised)
    }

    async fn order(
        &mut self,
        hosts: &Hosts,
        previous: Option<&Issued>,
        name: &str,
        progress: Progress,
    ) -> Progress {
        Notice::note(format!("ordering a certificate for {} from {}", first_few(hosts), self.ca.directory))
            .print();
        let expiry = lock(&self.certificates).best(hosts, now()).map(|issued| issued.not_after);
        // A full disk must not let a certificate expire, so the order goes on even if its backoff cannot be written.
        is_written(self.folder.write(name, &progress.setback.interrupted(expiry, now())));
        self.ca.client.take_retry_after();
        match self.ca.order(hosts, previous).await {
            Ok(issued) => {
                let (file, expiry) = (issued.file_name(), shown(issued.not_after));
                let issued = Arc::new(issued);
                self.unsaved.remove(&file);
                if !is_written(self.folder.write(&file, &issued.stored)) {
                    self.unsaved.insert(file, Arc::clone(&issued));
                }
                self.folder.remove(name);
                lock(&self.certificates).insert(issued);
                lock(&self.failures).remove(hosts);
                Notice::note(format!("got a certificate for {}, valid until {expiry}", first_few(hosts)))
                    .print();
                self.trigger.reload();
                Progress::default()
            }
            Err(error) => {
                let reason = format!("{:.1000}", error.to_string());
                let mut setback =
                    progress.setback.failed(reason, self.ca.client.take_retry_after(), expiry, now());
                if let Some(refused) = error.refused(hosts) {
                    setback.refused = refused;
                }
                let is_stored = is_written(self.folder.write(name, &setback));
                self.report(hosts, name, &setback, error.hint());
                Progress { setback, is_stored, is_reported: true, ..progress }
            }
        }
    }

    fn report(&self, hosts: &Hosts, name: &str, setback: &Setback, hint: Option<&str>) {
        let served = match lock(&self.certificates).best(hosts, now()) {
            Some(issued) => {
                let state = if now() < issued.not_after { "stays in use, valid until" } else { "expired at" };
                let covered = first_few(&issued.stored.hosts);
                format!("; the certificate for {covered} {state} {}", shown(issued.not_after))
            }
            None => String::new(),
        };
        let hint = hint.map(|hint| format!("{hint}; ")).unwrap_or_default();
        let (time, file) = (shown(setback.retry_at), self.folder.path_of(name));
        Notice::error(format!("the order for {} failed: {}{served}", first_few(hosts), setback.reason))
            .hint(format!("{hint}the next try is at {time}, or when you delete `{}`", file.display()))
            .print();
        lock(&self.failures).insert(hosts.clone(), format!("{}; the next try is at {time}", setback.reason));
        self.trigger.reload();
    }
}

/// Returns whether a write has succeeded, and prints the error if not.
fn is_written(outcome: Result<(), StateError>) -> bool {
    outcome.map_err(|error| Notice::error(error).print()).is_ok()
}
