//! The judge: translates each true state of the cluster, and compares what the operator publishes and writes with them.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;
use std::sync::Arc;
use std::time::Duration;

use postern_config::lingering::is_lingering;
use postern_config::{Config, ObjectKey};
use postern_controller::DesiredState;
use postern_controller_support::{Key, is_managed};
use postern_translate::kinds::{Kind, ObjectSet, Role};
use postern_translate::snapshot::{Settings, Snapshot};
use postern_translate::{Translation, Translator};
use serde_json::{Value, json};
use tokio::time::Instant;

use super::forms;
use super::objects::Object;
use super::probes::{Client, Outcome, Probe, Verdict, Verdicts, verdicts};
use super::timeline::Timeline;

/// A target that has been without its policy for less than this still counts as protected.
const GRACE: Duration = Duration::from_secs(3);

/// How long the operator may take to serve what it knows, in addition to the lag of healthy watches.
const REACTION: Duration = Duration::from_millis(500);

/// A part of the law.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub enum Breach {
    /// A request is admitted that every state refuses.
    Admission,
    /// The same, except for states in which the target has just lost its policy.
    Grace,
    /// A request fails that every state serves.
    Outage,
    /// A request is admitted or fails for longer than in the cluster, while the operator waits for no list and no watch.
    Prolonged,
    /// A generated object is written or deleted as no state asks.
    Generated,
    /// The served state does not become the true one.
    Stuck,
}

/// A state that the cluster has had.
struct TrueState {
    end: Option<Instant>,
    translation: Translation,
    verdicts: Arc<Verdicts>,
    generated: Arc<BTreeMap<Key, Value>>,
    /// Since when requests pass only because their target has lost its policy.
    unguarded: BTreeMap<Probe, Instant>,
}

/// Requests that a change restricts, and that may be refused while the change waits for a broken watch.
#[derive(Eq, Ord, PartialEq, PartialOrd)]
enum Concern {
    /// Those of a deleted route, or of the target of a new or edited guard.
    Object(ObjectKey),
    /// Those from one namespace to another.
    Grant { from: String, to: String },
    /// Those that need an API key of a namespace.
    Keys(String),
    /// Those that a new or edited guard of the class refuses.
    Class,
    /// Those that a guard of the class refuses once a namespace has other labels.
    Labels,
}

pub struct Judge {
    snapshot: Snapshot,
    translator: Translator,
    /// The states since the operator was last known to serve the true one, and when that was.
    states: Vec<TrueState>,
    converged: Instant,
    concerns: BTreeSet<Concern>,
    /// Until when a watch may be unhealthy.
    pub unhealthy_until: Instant,
    serves_since: Option<Instant>,
    /// Since when requests are admitted or fail although the true state treats them otherwise, without a list in between.
    outdated: BTreeMap<Probe, Instant>,
    pub published: Option<Arc<DesiredState>>,
    pub served: Arc<Verdicts>,
    pub timeline: Timeline,
    /// The first breach of each part of the law.
    pub breaches: BTreeMap<Breach, String>,
    /// The requests that every state serves, and that were excusably refused.
    pub excused: BTreeSet<Probe>,
}

impl Judge {
    pub fn new(settings: Settings) -> Self {
        Self {
            snapshot: Snapshot { settings, ..Snapshot::default() },
            translator: Translator::default(),
            states: Vec::new(),
            converged: Instant::now(),
            concerns: BTreeSet::new(),
            unhealthy_until: Instant::now(),
            serves_since: None,
            outdated: BTreeMap::new(),
            published: None,
            served: Arc::new(verdicts(&Config::default())),
            timeline: Timeline::new(),
            breaches: BTreeMap::new(),
            excused: BTreeSet::new(),
        }
    }

    /// Follows a user's write. A null stands for an object that does not exist.
    pub fn follow(&mut self, object: &Object, before: &Value, after: Value) {
        self.note_concerns(object, before, &after);
        if after.is_null() {
            self.snapshot.objects.remove(object.kind, &object.key);
        } else {
            self.snapshot.objects.insert(postern_translate_support::object(after));
        }
        // States before the operator's start excuse nothing.
        if !self.states.is_empty() {
            self.add_state();
        }
        // An exemption is deliberate, so it has no time of grace.
        let is_exemption = object.kind == Kind::Namespace || self.has_class_guard();
        if let Some(state) = self.states.last_mut().filter(|_| is_exemption) {
            state.unguarded.retain(|probe, _| probe.1 != Client::Outsider);
        }
    }

    fn has_class_guard(&self) -> bool {
        let mut policies = self.snapshot.objects.access_policies.values();
        policies.any(|it| it.spec.target_refs.iter().any(|target| target.kind == Kind::GatewayClass))
    }

    fn note_concerns(&mut self, Object { kind, key, .. }: &Object, before: &Value, after: &Value) {
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        let namespace = key.namespace.clone();
        match kind {
            Kind::AccessPolicy | Kind::BackendPolicy | Kind::BackendTlsPolicy | Kind::RateLimitPolicy => {
                for target in after["spec"]["targetRefs"].as_array().into_iter().flatten() {
                    self.concerns.insert(Concern::Object(ObjectKey::new(&namespace, text(&target["name"]))));
                    self.concerns.extend((target["kind"] == "GatewayClass").then_some(Concern::Class));
                }
                // Selectors in these tests choose all routes that have labels.
                if after["spec"]["targetSelectors"].is_array() {
                    let routes = self.snapshot.objects.routes();
                    let selected =
                        routes.filter(|it| it.key.namespace == namespace && it.metadata.labels.is_some());
                    self.concerns.extend(selected.map(|route| Concern::Object(route.key.clone())));
                }
            }
            Kind::Namespace if key.name == gateway().namespace => _ = self.concerns.insert(Concern::Labels),
            Kind::ReferenceGrant if !before.is_null() => {
                let from = text(&before["spec"]["from"][0]["namespace"]);
                self.concerns.insert(Concern::Grant { from, to: namespace });
            }
            Kind::Secret if before["data"]["member"].is_string() => {
                _ = self.concerns.insert(Concern::Keys(namespace))
            }
            _ if after.is_null() && matches!(kind.role(), Role::Route | Role::Ingress) => {
                self.concerns.insert(Concern::Object(key.clone()));
            }
            _ => {}
        }
    }

    /// Translates the objects as they are now.
    pub fn add_state(&mut self) {
        let (translation, now) = (self.translator.translate(&self.snapshot), Instant::now());
        let verdicts = match self.states.last() {
            Some(last) if config(&last.translation) == config(&translation) => last.verdicts.clone(),
            _ => Arc::new(verdicts(&config(&translation))),
        };
        let generated = match self.states.last() {
            Some(last) if forms::are_equal(&last.translation, &translation) => last.generated.clone(),
            _ => Arc::new(forms::asked_by(&translation)),
        };
        let mut unguarded = BTreeMap::new();
        if let Some(last) = self.states.last_mut() {
            last.end = Some(now);
            for ((probe, new), old) in verdicts.iter().zip(last.verdicts.values()) {
                if !new.has_policy && new.route.is_some() && (&new.route, new.rule) == (&old.route, old.rule)
                {
                    let is_lost = old.has_policy
                        && matches!(old.outcome, Outcome::Refused("policy" | "broken policy" | "limit"));
                    let since = if is_lost { Some(now) } else { last.unguarded.get(probe).copied() };
                    unguarded.extend(since.map(|since| (*probe, since)));
                }
            }
            self.timeline.outcomes("  true", &last.verdicts, &verdicts);
        }
        self.outdated.retain(|probe, _| is_outdated(&self.served[probe], &verdicts[probe]));
        self.states.push(TrueState { end: None, translation, verdicts, generated, unguarded });
    }

    /// Judges a state that the operator has published.
    pub fn publish(&mut self, desired: Arc<DesiredState>) {
        self.serves_since.get_or_insert_with(Instant::now);
        let before = self.published.replace(desired.clone());
        let waits = desired.cluster.waiting.is_some();
        self.timeline.publication(before.as_deref(), &desired);
        let before = before.unwrap_or_default();
        let new = served_config(&desired);
        if served_config(&before) != new {
            let known = self.states.iter().rfind(|state| config(&state.translation) == new);
            let served = known.map_or_else(|| Arc::new(verdicts(&new)), |state| state.verdicts.clone());
            self.timeline.outcomes("  served", &self.served, &served);
            self.served = served;
        } else if before.cluster.waiting.is_some() == waits && !new.listeners.is_empty() {
            return;
        }
        for (probe, verdict) in self.served.clone().iter() {
            let Some(breach) = self.breach(*probe, verdict.outcome) else { continue };
            // A deleted guard of the class lingers with its exemptions, so it refuses once a namespace loses its label.
            let lingers = probe.1 == Client::Outsider
                && self.concerns.contains(&Concern::Labels)
                && new.access_policies.iter().any(|(name, it)| it.is_of_class && is_lingering(name));
            if breach == Breach::Outage && (lingers || waits && self.is_excused(*probe)) {
                self.excused.insert(*probe);
            } else {
                let route = verdict.route.as_ref().map_or("none".into(), ToString::to_string);
                self.report(breach, format!("{probe:?} is {:?}, route {route}", verdict.outcome));
            }
        }
    }

    /// Judges how long the served state has lasted. Only refusals may outlast the true state by more than lists and watches take.
    pub fn pass_time(&mut self, is_listing: bool, max_lag: Duration) {
        let (now, before) = (Instant::now(), std::mem::take(&mut self.outdated));
        let Some(truth) = self.states.last().map(|state| state.verdicts.clone()) else { return };
        if is_listing
            || now < self.unhealthy_until
            || self.published.is_none()
            || Arc::ptr_eq(&truth, &self.served)
        {
            return;
        }
        for (probe, served) in
            self.served.clone().iter().filter(|(it, served)| is_outdated(served, &truth[it]))
        {
            let since = before.get(probe).copied().unwrap_or(now);
            self.outdated.insert(*probe, since);
            if now > since + max_lag + REACTION {
                let what =
                    format!("{probe:?} is still {:?} instead of {:?}", served.outcome, truth[probe].outcome);
                self.report(Breach::Prolonged, what);
            }
        }
    }

    fn breach(&self, probe: Probe, outcome: Outcome) -> Option<Breach> {
        let truth = |state: &TrueState| state.verdicts[&probe].outcome;
        if outcome != Outcome::Admitted {
            let is_served = self.states.iter().all(|state| truth(state) == Outcome::Admitted);
            return is_served.then_some(Breach::Outage);
        }
        let mut open =
            self.states.iter().filter(|state| !matches!(truth(state), Outcome::Refused(_))).peekable();
        if open.peek().is_none() {
            return Some(Breach::Admission);
        }
        let is_brief = |state: &TrueState| {
            state.unguarded.get(&probe).is_some_and(|lost| {
                self.serves_since.is_some_and(|since| since < *lost)
                    && state.end.unwrap_or_else(Instant::now) < *lost + GRACE
            })
        };
        open.all(is_brief).then_some(Breach::Grace)
    }

    fn is_excused(&self, probe: Probe) -> bool {
        let is_concerned = |verdict: &Verdict| {
            let (Some(route), Some(backend)) = (&verdict.route, &verdict.backend) else { return false };
            self.concerns.iter().any(|concern| match concern {
                Concern::Object(key) => {
                    key == route || key == backend || *key == gateway() && probe.1 == Client::Banned
                }
                Concern::Grant { from, to } => *from == route.namespace && *to == backend.namespace,
                Concern::Keys(namespace) => verdict.needs_key && *namespace == route.namespace,
                Concern::Class => matches!(probe.1, Client::Outsider | Client::Flood),
                Concern::Labels => false,
            })
        };
        self.unhealthy_until > self.converged
            && self.states.iter().any(|it| is_concerned(&it.verdicts[&probe]))
    }

    /// Judges an object that the operator applies.
    pub fn apply(&mut self, key: &Key, object: &Value) {
        if !is_managed(object) {
            return;
        }
        let form = forms::form(object);
        let wanted = self.states.iter().map(|state| state.generated.get(key).unwrap_or(&Value::Null));
        let nearest = wanted.map(|wanted| forms::differences("", &form, wanted)).min_by_key(Vec::len);
        if let Some(differences) = nearest.filter(|it| !it.is_empty()) {
            self.report(Breach::Generated, format!("{}: {}", key.join("/"), differences.join(", ")));
        }
    }

    /// Judges the deletion of a generated object.
    pub fn delete(&mut self, key: &Key) {
        // The default budget is withdrawn while pods are not ready.
        if key[0] != "poddisruptionbudgets" && self.states.iter().all(|it| it.generated.contains_key(key)) {
            self.report(Breach::Generated, format!("{} is deleted", key.join("/")));
        }
    }

    /// Records a breach, if it is the first of its kind.
    pub fn report(&mut self, breach: Breach, what: String) {
        self.breaches.entry(breach).or_insert_with(|| {
            self.timeline.add(format!("BREACH {breach:?}: {what}"));
            what
        });
    }

    /// Returns whether the operator serves the true state, and nothing waits.
    pub fn is_current(&self) -> bool {
        let (Some(published), Some(truth)) = (&self.published, self.states.last()) else { return false };
        published.cluster.waiting.is_none()
            && config(&published.translation) == config(&truth.translation)
            && forms::are_equal(&published.translation, &truth.translation)
            && versions(&published.cluster.objects) == versions(&self.snapshot.objects)
    }

    /// Returns whether the operator also has no lingering guard or route.
    pub fn is_settled(&self) -> bool {
        let Some(published) = &self.published else { return false };
        self.is_current()
            && served_config(published) == config(&published.translation)
            && published.cluster.objects.descendants().all(|policy| !is_lingering(&policy.key.name))
    }

    /// Returns whether the cluster has returned to an earlier state. An operator that serves it may still be before the detour.
    pub fn has_returned(&self) -> bool {
        let Some(last) = self.states.last() else { return false };
        let is_same = |state: &TrueState| state.translation.plans == last.translation.plans;
        self.states.iter().rev().skip_while(|state| is_same(state)).any(is_same)
    }

    /// Describes how the served state differs from the true one.
    pub fn arrears(&self) -> String {
        let (Some(published), Some(truth)) = (&self.published, self.states.last()) else {
            return "the operator is not ready".into();
        };
        let [served, wanted] = [&*published.translation, &truth.translation].map(|translation| {
            let generated = forms::asked_by(translation).into_iter().map(|(key, form)| (key.join("/"), form));
            json!({ "config": *config(translation), "generated": Value::from_iter(generated) })
        });
        let mut all = forms::differences("", &served, &wanted);
        let [served, wanted] = [&published.cluster.objects, &self.snapshot.objects].map(versions);
        all.extend(served.symmetric_difference(&wanted).cloned());
        format!("waiting: {}; {:.1000}", published.cluster.waiting.is_some(), all.join("; "))
    }

    /// Forgets all states but the last one, which the operator serves.
    pub fn converge(&mut self) {
        if self.states.len() > 1 {
            self.timeline.add("converged".into());
            self.states.drain(..self.states.len() - 1);
        }
        self.concerns.clear();
        self.converged = Instant::now();
    }
}

fn gateway() -> ObjectKey {
    ObjectKey::new("edge", "web")
}

fn is_outdated(served: &Verdict, truth: &Verdict) -> bool {
    !matches!(served.outcome, Outcome::Refused(_))
        && discriminant(&served.outcome) != discriminant(&truth.outcome)
}

fn served_config(desired: &DesiredState) -> Arc<Config> {
    desired.config(&gateway()).cloned().unwrap_or_default()
}

fn config(translation: &Translation) -> Arc<Config> {
    translation.plans.get(&gateway()).map(|plan| plan.config.clone()).unwrap_or_default()
}

/// Returns the versions of Gateways, routes and policies. The operator keeps only some objects of the supporting kinds, and decides
/// itself when a class is gone.
fn versions(objects: &ObjectSet) -> BTreeSet<String> {
    let names =
        objects.names().into_iter().filter(|(kind, _)| !matches!(kind.role(), Role::Support | Role::Class));
    let versions = names.filter_map(|(kind, key)| {
        let object = objects.get(kind, &key)?;
        Some(format!("{} {key} {} {}", kind, object.metadata().uid.as_ref()?, object.metadata().generation?))
    });
    versions.collect()
}
