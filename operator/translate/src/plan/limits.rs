//! Where RateLimitPolicies are attached, and which of their limits fit into the memory quota at a Gateway.

use std::collections::BTreeSet;
use std::sync::Arc;

use postern_api::types::RateLimitPolicy;
use postern_config::{
    self as config, AttachedLimits, Limit, LimitService, ObjectKey, PolicyName, RouteLimits, RouteName,
};

use super::attached::{Planned, PolicyPlan, PolicyPlans};
use crate::inputs::Inputs;
use crate::inputs::targets::Target;
use crate::kinds::Kind;
use crate::policy::rate_limit::RateLimitPolicies;
use crate::policy::{Attached, AttachedPolicy};
use crate::route::rules::ServedRoute;
use crate::stage::Context;

/// The largest sum of `maxKeys` in the limits that one namespace has at one Gateway. At 16 bytes a key, this is 64 MiB in each pod.
pub(crate) const MAX_NAMESPACE_KEYS: u64 = 4_194_304;
/// Each rate limit counts as at least this many keys against `MAX_NAMESPACE_KEYS`. That also bounds the number of limits, each of
/// which costs time and space in the configuration.
pub(crate) const LEAST_CHARGED_KEYS: u32 = 32_768;
/// The number of keys that a rate limit tracks once its namespace exceeds [`MAX_NAMESPACE_KEYS`]. A full table forgets the keys
/// that are furthest from the limit, so a small one still stops the heaviest clients.
pub(crate) const REDUCED_KEYS: u32 = 1024;
/// How many rate limits with a reduced table one namespace can have at one Gateway. Further ones refuse the requests that they
/// would count.
pub(crate) const MAX_REDUCED_LIMITS: usize = 2048;

/// The RateLimitPolicies of the Gateways that have any.
pub(crate) type LimitPlans = PolicyPlans<RateLimitPolicy>;

impl Planned for RateLimitPolicy {
    type Translated = RateLimitPolicies;
    type Settings = config::RateLimitPolicy;
    type OnListener = Arc<Vec<AttachedLimits>>;
    type OnRoute = Arc<RouteLimits>;

    fn of_listener(levels: &[Vec<AttachedPolicy<'_, Self>>]) -> Self::OnListener {
        Arc::new(levels.iter().flatten().map(attachment).collect())
    }

    fn of_route(
        _: &mut PolicyPlan<Self>,
        context: &Context<'_>,
        name: &RouteName,
        route: &ServedRoute,
    ) -> Option<Self::OnRoute> {
        let (inputs, target) = (&context.inputs, Target::route(name));
        let attached = Vec::from_iter(Attached::<RateLimitPolicy>::new(inputs, &target).widened(inputs));
        attached.first()?;
        let route = route.http()?;
        let level = |section: Option<&str>| {
            Vec::from_iter(attached.iter().filter(|it| it.section == section).map(attachment))
        };
        let rules =
            route.rules.iter().filter_map(|rule| Some((rule.index, level(Some(rule.name.as_deref()?)))));
        let limits =
            RouteLimits { route: level(None), rules: rules.filter(|(_, it)| !it.is_empty()).collect() };
        (limits != RouteLimits::default()).then(|| Arc::new(limits))
    }

    fn on_listener(entry: &Self::OnListener) -> Vec<&PolicyName> {
        entry.iter().map(|attached| &attached.policy).collect()
    }

    fn on_route(entry: &Self::OnRoute) -> Vec<&PolicyName> {
        entry.route.iter().chain(entry.rules.values().flatten()).map(|attached| &attached.policy).collect()
    }

    fn update(plan: &mut PolicyPlan<Self>, context: &Context<'_>, outdated: &BTreeSet<PolicyName>) {
        let namespaces = outdated.iter().filter_map(|name| Some(name.split_once('/')?.0));
        BTreeSet::from_iter(namespaces).into_iter().for_each(|namespace| plan.admit(context, namespace));
    }

    fn without_secrets(settings: &Self::Settings) -> Self::Settings {
        let service = settings.service.clone().map(|service| LimitService { backend: None, ..service });
        Self::Settings { service, ..settings.clone() }
    }
}

impl LimitPlans {
    /// Returns how many of a policy's valid limits fit into the namespace's quota at a Gateway; `None` if all fit.
    pub(crate) fn room(&self, inputs: &Inputs<'_>, gateway: &ObjectKey, policy: &ObjectKey) -> Option<usize> {
        inputs.depend_on_serving(&Target::gateway(gateway));
        self.0.get(gateway)?.cut.get(&policy.to_string()).copied()
    }
}

impl PolicyPlan<RateLimitPolicy> {
    /// Applies the quota of keys to the rate limits of a namespace, the oldest first. The first limit that exceeds it and all
    /// younger ones track only `REDUCED_KEYS`. That includes younger limits that would fit, since they would lose their room
    /// again once the older one fits.
    fn admit(&mut self, context: &Context<'_>, namespace: &str) {
        let prefix = format!("{namespace}/");
        let names =
            self.uses.range(prefix.clone()..).map(|(name, _)| name).take_while(|it| it.starts_with(&prefix));
        let translated = |name: &str| context.results::<RateLimitPolicies>().peek(&name.parse().ok()?);
        let mut policies = Vec::from_iter(names.filter_map(|name| Some((name, translated(name)?))));
        policies.sort_by_key(|(_, policy)| policy.created);
        let mut keys = 0;
        let mut reduced = 0;
        for (name, policy) in policies {
            let mut settings = policy.settings.clone();
            let sums = settings.limits.iter().map(|limit| {
                keys += u64::from(limit.max_keys.max(LEAST_CHARGED_KEYS));
                keys
            });
            let room = sums.filter(|sum| *sum <= MAX_NAMESPACE_KEYS).count();
            let is_cut = room < settings.limits.len();
            if is_cut {
                for limit in &mut Arc::make_mut(&mut settings).limits[room..] {
                    reduced += 1;
                    if reduced <= MAX_REDUCED_LIMITS {
                        limit.max_keys = limit.max_keys.min(REDUCED_KEYS);
                    } else {
                        *limit =
                            Limit { key: Vec::new(), quota: Limit::INVALID, max_keys: 1, ..limit.clone() };
                    }
                }
            }
            self.cut.set(name, is_cut.then_some(room));
            self.config.policies.set(name, Some(settings));
        }
    }
}

fn attachment(policy: &AttachedPolicy<'_, RateLimitPolicy>) -> AttachedLimits {
    let Target { kind, key } = policy.target;
    let section = policy.section.map(|name| format!("/{name}")).unwrap_or_default();
    let (kind, name) =
        policy.class.map_or((kind.kind(), key.name.as_str()), |class| (Kind::GatewayClass, class));
    AttachedLimits { policy: policy.key.to_string(), target: format!("{kind}/{name}{section}") }
}
