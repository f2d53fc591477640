//! The record of a history, which a failure prints.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_controller::DesiredState;
use postern_translate::kinds::ObjectSet;
use tokio::time::Instant;

use super::probes::{Client, Probe, Verdicts};

/// Writes, faults and publications. Differences are computed only when they are printed.
pub struct Timeline {
    began: Instant,
    entries: Vec<(Instant, Entry)>,
}

enum Entry {
    Text(String),
    Outcomes { of: &'static str, before: Arc<Verdicts>, after: Arc<Verdicts> },
    Publication { before: DesiredState, after: DesiredState },
}

impl Timeline {
    pub fn new() -> Self {
        Self { began: Instant::now(), entries: Vec::new() }
    }

    pub fn add(&mut self, text: String) {
        self.entries.push((Instant::now(), Entry::Text(text)));
    }

    /// Adds the probes whose outcomes have changed.
    pub fn outcomes(&mut self, of: &'static str, before: &Arc<Verdicts>, after: &Arc<Verdicts>) {
        self.entries
            .push((Instant::now(), Entry::Outcomes { of, before: before.clone(), after: after.clone() }));
    }

    /// Adds the objects that have changed.
    pub fn publication(&mut self, before: Option<&DesiredState>, after: &DesiredState) {
        let Some(before) = before.cloned() else { return self.add("PUBLISH the first state".into()) };
        self.entries.push((Instant::now(), Entry::Publication { before, after: after.clone() }));
    }

    pub fn render(&self) -> String {
        let lines = self.entries.iter().filter_map(|(time, entry)| {
            Some(format!("{:8.3} {}\n", (*time - self.began).as_secs_f64(), entry.render()?))
        });
        lines.collect()
    }
}

impl Entry {
    fn render(&self) -> Option<String> {
        let (title, changes) = match self {
            Self::Text(text) => return Some(text.clone()),
            Self::Outcomes { of, before, after } => (*of, changed_outcomes(before, after)),
            Self::Publication { before, after } => {
                let mut changes = changed_objects(&before.cluster.objects, &after.cluster.objects);
                let waits = after.cluster.waiting.is_some();
                changes
                    .extend((before.cluster.waiting.is_some() != waits).then(|| format!("waiting: {waits}")));
                ("PUBLISH", changes)
            }
        };
        (!changes.is_empty()).then(|| format!("{title} {}", changes.join(", ")))
    }
}

/// Names only the clients that fare differently than the member.
fn changed_outcomes(before: &Verdicts, after: &Verdicts) -> Vec<String> {
    let changed = after.iter().filter(|(probe, new)| before[probe].outcome != new.outcome);
    let changed = BTreeMap::from_iter(changed.map(|(probe, new)| (*probe, new.outcome)));
    let lines = changed.iter().filter_map(|(Probe(url, client), outcome)| match client {
        Client::Member => Some(format!("{url:?} {outcome:?}")),
        _ if changed.get(&Probe(*url, Client::Member)) == Some(outcome) => None,
        _ => Some(format!("{url:?} {client:?} {outcome:?}")),
    });
    lines.collect()
}

fn changed_objects(before: &ObjectSet, after: &ObjectSet) -> Vec<String> {
    let names = before.names().into_iter().chain(after.names());
    let lines = BTreeSet::from_iter(names).into_iter().filter_map(|(kind, key)| {
        let sign = match after.get(kind, &key) {
            None => '-',
            Some(_) if before.get(kind, &key).is_none() => '+',
            Some(object) if before.is_unchanged(&object) => return None,
            Some(_) => '~',
        };
        Some(format!("{sign}{kind} {key}"))
    });
    lines.collect()
}
