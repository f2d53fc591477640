//! The names of rules in logs and metrics. They stay the same across configurations, and so does the edition in
//! the keys of the cache, until an edit can change the responses of its rule.

use std::collections::HashMap;
use std::sync::Arc;

use http::HeaderValue;
use postern_config::{Route, RouteName, RouteRule, RuleAction, SharedMap, Timeouts};

use crate::filters::next_edition;
use crate::telemetry::report::{CommonFields, RuleName};

/// The names assigned to rules so far.
#[derive(Default)]
pub(super) struct RuleNames {
    names: HashMap<RouteName, Vec<Named>>,
    /// The ids of all of them.
    pub(super) ids: SharedMap<u32, ()>,
    next: u32,
}

/// What identifies a rule.
#[derive(Clone)]
pub(super) struct Named {
    pub(super) name: Arc<RuleName>,
    pub(super) edition: u64,
}

impl RuleNames {
    /// Returns the name of a rule, the same one each time until it is pruned.
    pub(super) fn name(&mut self, route: &RouteName, index: usize) -> Named {
        let names = self.names.entry(route.clone()).or_default();
        if let Some(known) = names.iter().find(|known| known.name.index == index) {
            return known.clone();
        }
        self.next = self.next.wrapping_add(1);
        self.ids.insert(self.next, ());
        let label = HeaderValue::try_from(format!("{} rule {index}", route.key).into_bytes());
        let name = Arc::new(RuleName {
            route: route.clone(),
            route_text: route.to_string().into(),
            index,
            label: label.unwrap_or_else(|_| HeaderValue::from_static("rule")),
            id: self.next,
            log_fields: CommonFields::default(),
        });
        let named = Named { name, edition: next_edition() };
        names.push(named.clone());
        named
    }

    /// Gives new editions to the rules of an edited route whose responses may differ from now on.
    pub(super) fn follow(&mut self, route: &RouteName, old: &Route, new: &Route) {
        for Named { name, edition } in self.names.get_mut(route).into_iter().flatten() {
            let [old, new] = [old, new].map(|route| route.rules.iter().find(|rule| rule.index == name.index));
            if old != new && old.map(without_tuning) != new.map(without_tuning) {
                *edition = next_edition();
            }
        }
    }

    /// Drops the names of the rules that a route has no more, by their indices.
    pub(super) fn prune(&mut self, route: &RouteName, is_there: impl Fn(usize) -> bool) {
        let Some(names) = self.names.get_mut(route) else { return };
        for gone in names.extract_if(.., |known| !is_there(known.name.index)) {
            self.ids.remove(&gone.name.id);
        }
        if names.is_empty() {
            self.names.remove(route);
        }
    }
}

/// Returns a rule without what people edit during a canary or an incident, when they need the cache most.
fn without_tuning(rule: &RouteRule) -> RouteRule {
    let mut rule = rule.clone();
    if let RuleAction::Forward { backends, timeouts, retry, .. } = &mut rule.action {
        (*timeouts, *retry) = (Timeouts::default(), None);
        backends.iter_mut().for_each(|backend| backend.weight = 0);
    }
    rule
}
