//! The statuses of Postern's own policies (GEP-713). There may be thousands, so only those that a change affects are recomputed.
//!
//! Each target yields findings about the policies that cover it. The status of a policy follows from the findings of all targets,
//! from its own content, and from what data planes have acknowledged.

mod addresses;
mod affected;
mod backend_tls;
mod classes;
mod entries;
mod findings;
mod guards;
mod issuers;
mod limits;
pub(super) mod programmed;
mod standbys;

use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;
use std::sync::Arc;

use postern_api::types::{BackendPolicy, BackendSetting, PolicyStatus, TrafficPolicy};
use postern_config::{ObjectKey, ResourceKey, TrafficField};

pub(crate) use self::affected::AffectedTargets;
pub(crate) use self::backend_tls::BackendTlsMarks;
use self::findings::{Finding, Findings};
use super::policies::Problems;
use super::watched::Watched;
use crate::gateway::Gateways;
use crate::inputs::targets::{ObjectKind, Target};
use crate::inputs::{Changes, Input, Inputs, Memo, Refreshed};
use crate::patterns;
use crate::plan::Plans;
use crate::policy::traffic::TrafficPolicies;
use crate::policy::{Policy, Scope, backend};
use crate::risks::{ObjectRisk, Risk};
use crate::route::owners::Owners;
use crate::snapshot::Observed;
use crate::stage::{Context, Stage};

/// A kind of Postern's own policies. The default methods are for kinds whose settings are inherited.
pub(crate) trait OwnPolicy: Policy + std::fmt::Debug + 'static {
    /// Returns the names of the valid settings of a policy, each with whether the policy enforces it.
    fn settings(_context: &Context<'_>, _policy: &ObjectKey) -> BTreeMap<&'static str, bool> {
        BTreeMap::new()
    }

    /// Returns warnings about the settings of a policy that do less than they seem to.
    fn risks(_context: &Context<'_>, _policy: &ObjectKey) -> Vec<Risk> {
        Vec::new()
    }

    /// Adds to `watched` the namespaces in which the objects made from Ingresses may have a problem after the latest changes, so
    /// that their statuses have to be computed. The default is all namespaces.
    fn watch(_context: &Context<'_>, watched: &mut Watched) {
        watched.add_all();
    }

    /// Finds where the policies of a target apply, and which policies override them; `None` if it has no policy.
    fn findings(context: &Context<'_>, target: &Target) -> Option<Findings> {
        Findings::new::<Self>(context, target)
    }

    /// Returns the keys of the configuration resources through which a policy with these targets may reach a Gateway's data
    /// planes. If data planes refuse one of them, the policy is not programmed.
    fn carriers(
        context: &Context<'_>,
        policy: &ObjectKey,
        _gateway: &ObjectKey,
        targets: &[&Target],
    ) -> Vec<ResourceKey> {
        let is_traffic = Self::Object::KIND == <TrafficPolicy as Input>::KIND;
        let mut all = Vec::from_iter(is_traffic.then(|| ResourceKey::TrafficPolicy(policy.to_string())));
        for target in targets {
            all.extend(target.route_name().map(ResourceKey::RoutePolicies));
            let Some(backend) = target.kind.backend() else { continue };
            context.inputs.depend_on_serving(target);
            for (port, _) in context.results::<Plans>().users(backend, &target.key) {
                all.extend([ResourceKey::BackendSettings(port.clone()), ResourceKey::Backend(port.clone())]);
            }
        }
        all
    }

    /// Returns what is wrong with the content of a policy at a Gateway.
    fn problems(context: &Context<'_>, policy: &ObjectKey, gateway: Option<&ObjectKey>) -> Problems;

    /// Returns the message of the condition Programmed of a policy that applies in full.
    fn applied(_context: &Context<'_>, _policy: &ObjectKey) -> String {
        "the data plane applies the policy".into()
    }

    /// Returns a setting that an object of another kind decides in a scope, and the name of that object.
    fn superseded(_context: &Context<'_>, _scope: &Scope<'_>) -> Option<(&'static str, String)> {
        None
    }

    /// Returns a warning if the value that a policy gives a setting is unsafe at a Gateway, as unverified TLS is. Fails if the
    /// Gateway forbids the value.
    fn caveat(
        _context: &Context<'_>,
        _policy: &ObjectKey,
        _setting: &str,
        _gateway: &ObjectKey,
    ) -> Result<Option<String>, String> {
        Ok(None)
    }
}

impl OwnPolicy for TrafficPolicy {
    fn risks(context: &Context<'_>, key: &ObjectKey) -> Vec<Risk> {
        let policy =
            context.results::<TrafficPolicies>().get(&context.inputs, key).filter(|_| !key.is_converted());
        policy.map_or_else(Vec::new, |policy| patterns::of_traffic(&policy.settings))
    }

    /// The status of a valid TrafficPolicy made from an Ingress is computed only if a user's policy may override it: one in the
    /// same namespace, or one on a Gateway or ListenerSet.
    fn watch(context: &Context<'_>, watched: &mut Watched) {
        let mut targets = context.changes.policy_targets::<Self>();
        if targets.any(|target| matches!(target.kind, ObjectKind::Gateway | ObjectKind::ListenerSet)) {
            return watched.add_all();
        }
        let policies = context.results::<TrafficPolicies>();
        for key in context.changed::<TrafficPolicies>().iter() {
            let Some(policy) = policies.peek(key) else { continue };
            if !key.is_converted() || policy.invalid.is_some() || policy.unresolved.is_some() {
                watched.add(&key.namespace);
            }
        }
    }

    fn settings(context: &Context<'_>, policy: &ObjectKey) -> BTreeMap<&'static str, bool> {
        let Some(policy) = context.results::<TrafficPolicies>().get(&context.inputs, policy) else {
            return BTreeMap::new();
        };
        let set = TrafficField::ALL.into_iter().filter(|field| policy.settings.sets(*field));
        set.map(|field| (field.as_str(), policy.settings.enforce.contains(&field))).collect()
    }

    fn problems(context: &Context<'_>, policy: &ObjectKey, _: Option<&ObjectKey>) -> Problems {
        let policy = context.results::<TrafficPolicies>().get(&context.inputs, policy);
        Problems {
            refusal: policy.and_then(|it| it.invalid.clone()),
            unresolved: policy.and_then(|it| it.unresolved.clone()),
        }
    }
}

impl OwnPolicy for BackendPolicy {
    fn settings(context: &Context<'_>, policy: &ObjectKey) -> BTreeMap<&'static str, bool> {
        let Some(spec) = context.inputs.get::<Self>(policy) else { return BTreeMap::new() };
        let valid = backend::valid_settings(spec).into_iter();
        valid.map(|setting| (backend::name_of(setting), spec.enforce.contains(&setting))).collect()
    }

    fn problems(context: &Context<'_>, policy: &ObjectKey, _: Option<&ObjectKey>) -> Problems {
        let unresolved = backend::fallback(&context.inputs, policy).and_then(Result::err);
        Problems { refusal: backend::refusal(&context.inputs, policy), unresolved }
    }

    fn findings(context: &Context<'_>, target: &Target) -> Option<Findings> {
        let mut findings = Findings::new::<Self>(context, target)?;
        standbys::examine(context, target, &mut findings);
        Some(findings)
    }

    fn superseded(context: &Context<'_>, scope: &Scope<'_>) -> Option<(&'static str, String)> {
        Some((backend::name_of(BackendSetting::Tls), backend::tls::superseding(&context.inputs, scope)?))
    }

    fn caveat(
        context: &Context<'_>,
        policy: &ObjectKey,
        setting: &str,
        gateway: &ObjectKey,
    ) -> Result<Option<String>, String> {
        let tls = context.inputs.get::<Self>(policy).and_then(|spec| spec.tls.as_ref());
        let Some(tls) = tls.filter(|_| setting == backend::name_of(BackendSetting::Tls)) else {
            return Ok(None);
        };
        backend::tls::caveat(tls, || {
            context.inputs.depend_on_serving(&Target::gateway(gateway));
            let ours = context.results::<Gateways>().peek(gateway).and_then(Option::as_ref);
            ours.map(|it| it.backends).unwrap_or_default()
        })
    }
}

/// The findings about one policy, each with the Gateway, and with the number of targets that yield it.
type Tally = BTreeMap<(ObjectKey, Finding), i32>;

/// The statuses of the policies of one kind.
#[derive(Debug)]
pub(crate) struct OwnStatuses<P> {
    targets: Memo<Target, Findings>,
    tallies: BTreeMap<ObjectKey, Tally>,
    policies: Memo<ObjectKey, Reported>,
    watched: Watched,
    /// What the cluster and the data planes had reported when this stage last ran.
    observed: Observed,
    kind: PhantomData<fn() -> P>,
}

/// The status of a policy, with the Gateways that it reaches and its warnings.
#[derive(Debug)]
struct Reported {
    /// The status. `None` if the policy's targets exist but no Gateway of ours serves them, or if the policy was made from an
    /// Ingress and has no problem.
    status: Option<Arc<PolicyStatus>>,
    generation: i64,
    /// All Gateways that the policy reaches. A status may have room for only some of them.
    gateways: Vec<ObjectKey>,
    risks: Vec<Arc<ObjectRisk>>,
}

impl<P> Default for OwnStatuses<P> {
    fn default() -> Self {
        let (targets, tallies, policies, watched, observed, kind) = Default::default();
        Self { targets, tallies, policies, watched, observed, kind }
    }
}

impl<P: OwnPolicy> Stage for OwnStatuses<P> {
    /// The policy targets, such as routes and Services, for which this run has recomputed which policies apply.
    type Changed = Vec<Target>;

    fn run(&mut self, context: &mut Context<'_>) -> Vec<Target> {
        if self.targets.iter().next().is_some() {
            note_served(context);
        }
        let Context { inputs, changes, .. } = &*context;
        P::watch(context, &mut self.watched);
        let has_grown = self.watched.take_growth();
        let skipped = if has_grown { inputs.policy_targets::<P::Object>() } else { Vec::new() };
        let changed = changes.policy_targets::<P::Object>().chain(skipped);
        let changed = changed.filter(|target| self.watched.covers(&target.key)).cloned();
        let examined = self.targets.refresh(inputs, changes, changed, |target| {
            let mut findings = P::findings(context, target)?;
            classes::examine(context, P::Object::KIND, target, &mut findings);
            Some(findings)
        });
        let mut outdated = self.count(&examined);
        let before = std::mem::replace(&mut self.observed, context.observed.clone());
        outdated.extend(programmed::concerned(context, P::Object::KIND, &before));
        let removed = outdated.iter().filter_map(|key| Some((key.clone(), self.policies.remove(key)?)));
        let removed = Vec::from_iter(removed);
        let skipped = inputs.all::<P::Object>().keys().take_while(|_| has_grown).cloned();
        let changed = outdated.into_iter().chain(changes.objects::<P::Object>()).chain(skipped);
        let changed = changed.filter(|key| self.watched.covers(key));
        let tallies = &self.tallies;
        let refreshed = self
            .policies
            .refresh(inputs, changes, changed, |key| entries::report::<P>(context, key, tallies.get(key)));
        let translation = &mut context.translation;
        for (key, reported) in removed.iter().chain(&refreshed.outdated) {
            let name = (P::Object::KIND, key.clone());
            translation.statuses.descendants.remove(&name);
            translation.risks.count(&reported.risks, -1);
            programmed::set_generation(translation, &name, &reported.gateways, None);
        }
        for (key, reported) in refreshed.results(&self.policies) {
            let name = (P::Object::KIND, key.clone());
            translation.statuses.descendants.set(&name, reported.status.clone());
            translation.risks.count(&reported.risks, 1);
            programmed::set_generation(translation, &name, &reported.gateways, Some(reported.generation));
        }
        examined.keys().cloned().collect()
    }

    fn is_affected(&self, inputs: &Inputs<'_>, changes: &Changes) -> bool {
        self.targets.is_outdated(inputs, changes) || self.policies.is_outdated(inputs, changes)
    }
}

impl<P> OwnStatuses<P> {
    /// Updates how many targets yield each finding of each policy, given the targets that were `examined` in this run. Returns
    /// the policies that have gained or lost a finding.
    fn count(&mut self, examined: &Refreshed<Target, Findings>) -> BTreeSet<ObjectKey> {
        let mut balance = BTreeMap::new();
        for (findings, more) in examined.balance(&self.targets) {
            findings.all.iter().for_each(|finding| *balance.entry(finding).or_insert(0) += more);
        }
        let mut outdated = BTreeSet::new();
        for ((policy, gateway, finding), more) in balance.into_iter().filter(|(_, more)| *more != 0) {
            let (tally, key) =
                (self.tallies.entry(policy.clone()).or_default(), (gateway.clone(), finding.clone()));
            let before = tally.remove(&key).unwrap_or(0);
            tally.extend((before + more > 0).then_some((key, before + more)));
            if tally.is_empty() {
                self.tallies.remove(policy);
            }
            if before == 0 || before + more == 0 {
                outdated.insert(policy.clone());
            }
        }
        outdated
    }
}

/// Marks as changed the targets that Gateways may now serve differently.
fn note_served(context: &mut Context<'_>) {
    let (gateways, routes, backends) =
        (context.changed::<Gateways>(), context.changed::<Owners>(), context.changed::<Plans>());
    let gateways = gateways.keys().map(|key| (ObjectKind::Gateway, key));
    let routes = routes.values().flatten().map(|name| (ObjectKind::Route(name.kind), &name.key));
    let backends = backends.iter().map(|key| (ObjectKind::from(key.kind), &key.object));
    for (kind, key) in gateways.chain(routes).chain(backends) {
        context.changes.add_served(&Target { kind, key: key.clone() });
    }
}
