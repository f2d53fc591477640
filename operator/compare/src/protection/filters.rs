//! The filters that can refuse requests. Unlike policies, they can differ between the backends of one rule.

use postern_config::{BackendKey, Filter};

use super::exit::Exit;

/// The filters of a rule that can refuse requests, listed for each backend or direct response that serves requests.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct FilterChecks(Vec<Checked>);

#[derive(Clone, Debug, PartialEq)]
struct Checked {
    backend: Option<BackendKey>,
    filters: Vec<Filter>,
}

impl FilterChecks {
    /// Collects the filters that can refuse requests, from the possible outcomes of one rule on one listener.
    pub fn new(exits: &[Exit<'_>]) -> Self {
        // Omit the backends if no filter can refuse requests, so that all rules without such filters compare as equal.
        let has_any = exits.iter().any(|exit| !exit.filters.is_empty());
        let serving = exits.iter().filter(|exit| exit.serves());
        let mut all = Vec::from_iter(serving.map(|exit| Checked {
            backend: if has_any { exit.backend.cloned() } else { None },
            filters: exit.filters.iter().copied().cloned().collect(),
        }));
        all.dedup();
        Self(all)
    }

    /// Returns the request-refusing filters that some requests skip in `newer`, a later version of the rule. A backend that only
    /// `newer` has is expected to have the filters of all old backends.
    pub fn lost_in(&self, newer: &Self, is_same: fn(&Filter, &Filter) -> bool) -> Vec<&Filter> {
        let mut lost = Vec::new();
        for new in &newer.0 {
            let is_new_backend = self.0.iter().all(|old| old.backend != new.backend);
            let replaced = self.0.iter().filter(|old| {
                is_new_backend
                    || newer.0.iter().all(|other| other.backend != old.backend)
                    || (old.backend == new.backend && !(self.0.contains(new) && newer.0.contains(old)))
            });
            let earlier = replaced.flat_map(|old| &old.filters);
            lost.extend(earlier.filter(|old| !new.filters.iter().any(|kept| is_same(old, kept))));
        }
        lost
    }
}

/// Returns whether a filter refuses clients that have no permission.
pub fn is_check(filter: &Filter) -> bool {
    matches!(filter, Filter::ExternalAuth(_)) || requires_token(filter)
}

/// Returns whether a filter can respond in place of a backend.
pub fn responds(filter: &Filter) -> bool {
    matches!(filter, Filter::RequestRedirect(_) | Filter::RegexRedirect(_) | Filter::DirectResponse(_))
}

/// Returns whether a filter refuses the requests that have no token.
pub fn requires_token(filter: &Filter) -> bool {
    matches!(filter, Filter::Claims(it) if !it.is_optional)
}
