//! Filters of listeners, which requests pass before a route is selected (GEP-5224).

use postern_api::types::{FilterType, Listener};
use postern_config::{Filter, RouteKind};

use super::own::{self, Extensions};
use super::{
    Context, Position, Problem, Resolve, lacks_response_headers, one, required, response_headers_warning,
};
use crate::refusal::{Reason, Refusal};

/// The filters of a listener, in order, and what is wrong with them.
#[derive(Debug, Default)]
pub(crate) struct PreRoutingFilters {
    /// A filter with an unresolved reference keeps its position, and fails all requests that reach it.
    pub(crate) filters: Vec<Filter>,
    /// Why the listener cannot be accepted.
    pub(crate) refusal: Option<Refusal>,
    /// Why a reference cannot be followed.
    pub(crate) unresolved: Option<Refusal>,
    /// A warning about settings that are valid, but may not do what their author expects.
    pub(crate) warning: Option<String>,
}

/// Translates the filters of a listener. They work as in an HTTPRoute rule, except that each type may be repeated.
pub(crate) fn of_listener(
    spec: &Listener,
    backend: &Resolve<'_>,
    extensions: &Extensions<'_>,
) -> PreRoutingFilters {
    let context =
        Context { position: Position::Listener, route: RouteKind::Http, matches: &[], backend, extensions };
    let mut translated = PreRoutingFilters::default();
    let wanted = spec.filters.as_ref().map_or(&[][..], |filters| &filters.requests);
    translated.warning = lacks_response_headers(wanted).then(|| response_headers_warning("the listener"));
    for (index, filter) in wanted.iter().enumerate() {
        let because =
            |reason: Reason, why: &str| reason.because(format!("`filters.requests[{index}]`: {why}"));
        if filter.kind != FilterType::ExternalAuth && own::named(filter).or(required::named(filter)).is_none()
        {
            let fix = match filter.kind {
                FilterType::ExtensionRef => {
                    "replace it with an HTTPFilter or a policy of Postern that does the same"
                }
                _ => "remove it",
            };
            let why = format!("the filter {} is not supported in a listener: {fix}", filter.kind);
            translated.refusal.get_or_insert(because(Reason::UnsupportedValue, &why));
        }
        match one(filter, &context) {
            Ok(filter) => translated.filters.push(filter),
            Err(Problem::Rule(refusal) | Problem::Backend(refusal)) if refusal.reason.is_of_a_reference() => {
                let reason = match refusal.reason {
                    Reason::RefNotPermitted => Reason::RefNotPermitted,
                    _ => Reason::InvalidListenerFilterRef,
                };
                let refusal = because(reason, &refusal.message);
                translated.filters.push(Filter::Fail((&refusal).into()));
                translated.unresolved.get_or_insert(refusal);
            }
            Err(Problem::Rule(refusal) | Problem::Backend(refusal)) => {
                translated.refusal.get_or_insert(because(Reason::InvalidListenerFilter, &refusal.message));
            }
        }
    }
    translated
}
