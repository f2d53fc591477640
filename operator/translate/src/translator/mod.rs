//! Lists the stages of translation and runs them in order.

mod own_filters;
#[cfg(test)]
mod policy_tests;

use postern_api::types::{AccessPolicy, BackendPolicy, RateLimitPolicy, TrafficPolicy};

use crate::backend::pools::Pools;
use crate::backend::x_backends::Destinations;
use crate::filters::own::OwnFilters;
use crate::gateway::listener_sets::ListenerSets;
use crate::gateway::{GatewayListeners, Gateways, Replacements};
use crate::ingress::live::Ingresses;
use crate::ingress::live::converted::Conversions;
use crate::inputs::{Inputs, Previous};
use crate::installation::publishing::Publishings;
use crate::plan::{AccessPlans, LimitPlans, Plans, TrafficPlans};
use crate::policy::access::AccessPolicies;
use crate::policy::backend_tls::TlsSettings;
use crate::policy::rate_limit::RateLimitPolicies;
use crate::policy::traffic::TrafficPolicies;
use crate::route::RouteResults;
use crate::route::owners::Owners;
use crate::snapshot::Snapshot;
use crate::stage::{AnyStage, Context, Stage};
use crate::status::{
    AffectedTargets, BackendTlsMarks, BrokenGuards, ClassStatuses, DescendantStatuses, Expiries,
    FilterStatuses, GrantNotes, IngressOutcomes, OwnStatuses, ParentStatuses, RouteRisks, RouteTotals,
    WrittenStatuses,
};
use crate::translation::Translation;

/// The stages in the order in which they run. Each may read the results of those above it.
const STAGES: &[fn() -> Box<dyn AnyStage>] = &[
    // XBackends, InferencePools and BackendTLSPolicies, independently of where they are used.
    stage::<Destinations>,
    stage::<Pools>,
    stage::<TlsSettings>,
    // HTTPFilters, independently of where they are used.
    stage::<OwnFilters>,
    // AccessPolicies, independently of where they are attached.
    stage::<AccessPolicies>,
    // The addresses that the Ingresses of each Gateway get.
    stage::<Publishings>,
    // What Gateways take over from ingress-nginx.
    stage::<Replacements>,
    // The listeners of each Gateway and ListenerSet by themselves, and then together.
    stage::<GatewayListeners>,
    stage::<ListenerSets>,
    stage::<Gateways>,
    // Routes, including one for each host of an Ingress, and the owners of hosts.
    stage::<Ingresses>,
    stage::<RouteResults>,
    stage::<Owners>,
    // The configuration and the workload of each Gateway.
    stage::<TrafficPolicies>,
    stage::<TrafficPlans>,
    stage::<AccessPlans>,
    stage::<RateLimitPolicies>,
    stage::<LimitPlans>,
    stage::<Plans>,
    // Statuses and other reports.
    stage::<ClassStatuses>,
    stage::<RouteTotals>,
    stage::<ParentStatuses>,
    stage::<DescendantStatuses>,
    stage::<OwnStatuses<BackendPolicy>>,
    stage::<OwnStatuses<TrafficPolicy>>,
    stage::<OwnStatuses<AccessPolicy>>,
    stage::<OwnStatuses<RateLimitPolicy>>,
    stage::<FilterStatuses>,
    stage::<IngressOutcomes>,
    stage::<RouteRisks>,
    stage::<AffectedTargets<AccessPolicy>>,
    stage::<BackendTlsMarks>,
    stage::<AffectedTargets<RateLimitPolicy>>,
    stage::<AffectedTargets<TrafficPolicy>>,
    stage::<BrokenGuards>,
    stage::<Expiries>,
    stage::<GrantNotes>,
];

fn stage<S: Stage>() -> Box<dyn AnyStage> {
    Box::<S>::default()
}

/// Translates the objects into configurations, workloads and statuses.
///
/// Never fails: a user's mistake becomes a condition on that user's object and leaves every other object as it was.
pub fn translate(snapshot: &Snapshot) -> Translation {
    Translator::default().translate(snapshot)
}

/// Translates incrementally. The result for a Gateway or a route is cached until one of its dependencies changes; the result is
/// that of [`translate`], whatever was translated before.
#[derive(Debug)]
pub struct Translator {
    previous: Previous,
    /// What Ingresses are converted into, before the stages run.
    conversions: Conversions,
    /// The statuses of the policies, filters and XBackends that exist in the cluster, without those made from Ingresses.
    written: WrittenStatuses,
    stages: Vec<Box<dyn AnyStage>>,
    /// The parts of the last translation, such as its notes, that the stages update in the next one instead of rebuilding them.
    carried: Translation,
}

impl Default for Translator {
    fn default() -> Self {
        let stages = STAGES.iter().map(|stage| stage()).collect();
        let (previous, conversions, written, carried) = Default::default();
        Self { previous, conversions, written, stages, carried }
    }
}

impl Translator {
    /// Returns whether changes of objects or settings can affect the translation. Most changes in a cluster are of objects that
    /// nothing refers to, and this check costs far less than a translation. The changes that it finds are kept for
    /// [`translate`](Self::translate), which does not compare the objects again.
    pub fn is_affected(&mut self, snapshot: &Snapshot) -> bool {
        if self.conversions.is_outdated(snapshot) {
            return true;
        }
        let expanded = self.conversions.expand(snapshot);
        let snapshot = expanded.as_ref().unwrap_or(snapshot);
        let changes = self.previous.compare(snapshot);
        let inputs = Inputs::new(snapshot, &mut Previous::default());
        let is_affected = changes.matter_by_themselves()
            || self.stages.iter().any(|stage| stage.is_affected_by(&inputs, &changes));
        if is_affected {
            self.previous.keep(changes);
        }
        is_affected
    }

    /// Translates a snapshot, as [`translate`] does.
    pub fn translate(&mut self, snapshot: &Snapshot) -> Translation {
        // If anything below panics, the caches are dropped, and the next translation starts from scratch.
        let mut taken = std::mem::take(self);
        taken.conversions.refresh(snapshot);
        let mut translation = taken.run_stages(snapshot);
        if taken.conversions.withhold(&translation) {
            translation = taken.run_stages(snapshot);
        }
        if snapshot.settings.annotations.is_some() {
            taken.written.remove_converted(&mut translation.statuses);
        }
        *self = taken;
        translation
    }

    /// Adds the objects that the Ingresses of the last translation were converted into. Configurations refer to them by name.
    pub fn add_converted(&self, snapshot: &mut Snapshot) {
        self.conversions.add_to(snapshot);
    }

    fn run_stages(&mut self, snapshot: &Snapshot) -> Translation {
        let expanded = self.conversions.expand(snapshot);
        let snapshot = expanded.as_ref().unwrap_or(snapshot);
        let changes = self.previous.compare(snapshot);
        let mut context = Context::new(snapshot, Inputs::new(snapshot, &mut self.previous), changes);
        context.translation = std::mem::take(&mut self.carried);
        self.conversions.run_in(&mut context);
        for stage in &mut self.stages {
            stage.run_in(&mut context);
        }
        self.previous.take_over(context.inputs);
        self.carried.notes = context.translation.notes.clone();
        self.carried.risks = context.translation.risks.clone();
        self.carried.statuses.descendants = context.translation.statuses.descendants.clone();
        self.carried.policy_generations = context.translation.policy_generations.clone();
        context.translation
    }
}
