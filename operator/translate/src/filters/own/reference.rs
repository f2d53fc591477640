//! Follows `ExtensionRef`s to HTTPFilters, and decides where each type can be used.

use std::cell::Cell;

use postern_api::types::{HttpFilter, OwnFilter, OwnFilterSpec};
use postern_config::{BackendRef, Filter, ObjectKey, RouteKind};

use super::OwnFilters;
use crate::filters::{Position, extension, incompatible, unsupported};
use crate::inputs::Inputs;
use crate::refusal::{Reason, Refusal};

/// The most bytes that HTTPFilters may add to one route or listener. Each reference adds a copy, and a resource that is too large
/// for the gRPC connection to data planes would fail as a whole.
const MAX_TOTAL_SIZE: usize = 2 << 20;

/// Returns the filter that an `ExtensionRef` names, for a given route kind and position; `None` if it names no HTTPFilter.
pub(crate) type Extensions<'a> =
    dyn Fn(&HttpFilter, RouteKind, Position) -> Option<Result<Filter, Refusal>> + 'a;

/// Returns the name of the HTTPFilter that a filter refers to; `None` if it is any other filter.
pub(crate) fn named(filter: &HttpFilter) -> Option<&str> {
    extension::<OwnFilterSpec>(filter)
}

/// Returns the [`Extensions`] function for one route or listener in `namespace`. It adds up the sizes of the filters named.
pub(crate) fn extensions(
    inputs: &Inputs<'_>,
    filters: &OwnFilters,
    namespace: &str,
) -> impl Fn(&HttpFilter, RouteKind, Position) -> Option<Result<Filter, Refusal>> {
    let total = Cell::new(0);
    move |wanted, route, position| {
        let key = ObjectKey::new(namespace, named(wanted)?);
        if let Err(refusal) = check_fields(wanted) {
            return Some(Err(refusal));
        }
        Some(follow(inputs, filters, &key).and_then(|(filter, size)| {
            if let Some((kind, place, fix)) = misplaced(filter, route, position) {
                return unsupported(format!(
                    "HTTPFilter `{key}` has the type {kind}, which is not allowed in {place}: {fix}"
                ));
            }
            if total.get() + size > MAX_TOTAL_SIZE {
                return unsupported(format!(
                    "with HTTPFilter `{key}`, the filters of this object exceed {} MiB, counting each reference: shorten \
                     their bodies, or move rules to another route",
                    MAX_TOTAL_SIZE >> 20
                ));
            }
            total.set(total.get() + size);
            Ok(filter.clone())
        }))
    }
}

/// Refuses an `extensionRef` with an unknown field, which could change what it names.
pub(crate) fn check_fields(filter: &HttpFilter) -> Result<(), Refusal> {
    let mut fields = filter.extension_ref.iter().filter_map(|it| it.as_object()).flat_map(|it| it.keys());
    match fields.find(|field| !["group", "kind", "name"].contains(&field.as_str())) {
        Some(field) => unsupported(format!("the field `{field}` of `extensionRef` is not known: remove it")),
        None => Ok(()),
    }
}

/// Returns an HTTPFilter with its encoded size in bytes, or why the reference to it cannot be followed.
fn follow<'a>(
    inputs: &Inputs<'_>,
    filters: &'a OwnFilters,
    key: &ObjectKey,
) -> Result<(&'a Filter, usize), Refusal> {
    let Some(translated) = filters.get(inputs, key) else {
        let why = inputs.why_absent::<OwnFilter>(key);
        return Err(Reason::BackendNotFound.because(format!("HTTPFilter `{key}` {why}")));
    };
    match &translated.filter {
        Ok(Some(filter)) => Ok((filter, translated.size)),
        Ok(None) => unsupported(format!(
            "HTTPFilter `{key}` has the type Backend: name it in the filters of a backendRef, as the only one of that type"
        )),
        Err(refusal) => {
            Err(Reason::ReferenceUnresolved.because(format!("HTTPFilter `{key}`: {}", refusal.message)))
        }
    }
}

/// Returns the type of a filter, its location and the fix for an error message, if the filter is not allowed at `position`.
fn misplaced(
    filter: &Filter,
    route: RouteKind,
    position: Position,
) -> Option<(&'static str, &'static str, &'static str)> {
    Some(match (filter, route, position) {
        (Filter::RegexRedirect(_), RouteKind::Grpc, _) => ("RegexRedirect", "a GRPCRoute", "remove it"),
        (Filter::ResponseRewrite(_), RouteKind::Grpc, _) => ("ResponseRewrite", "a GRPCRoute", "remove it"),
        (Filter::RegexRedirect(_), _, Position::Backend) => {
            ("RegexRedirect", "a backendRef", "move it to the rule")
        }
        (Filter::DirectResponse(_), _, Position::Backend) => {
            ("DirectResponse", "a backendRef", "move it to the rule")
        }
        // A backendRef is chosen at random, and chance must not decide which requests need a token.
        (Filter::Claims(_), _, Position::Backend) => ("Claims", "a backendRef", "move it to the rule"),
        // Every tenant who may attach a route to the listener would receive the secret.
        (Filter::Credential(_), _, Position::Listener) => {
            ("Credential", "a listener", "move it to the rules whose backends need it")
        }
        _ => return None,
    })
}

/// Refuses a rule in which a filter replaces the matched prefix after a RegexRewrite, which leaves no prefix to find.
pub(crate) fn check_order(of_rule: &[Filter], backends: &[BackendRef]) -> Result<(), Refusal> {
    let is_misordered = |of_backend: &[Filter]| {
        let filters = of_rule.iter().chain(of_backend);
        filters.skip_while(|filter| !matches!(filter, Filter::RegexRewrite(_))).any(Filter::replaces_prefix)
    };
    if is_misordered(&[]) || backends.iter().any(|backend| is_misordered(&backend.filters)) {
        return incompatible(
            "ReplacePrefixMatch cannot follow an HTTPFilter of type RegexRewrite: put it first, or replace the prefix in the \
             RegexRewrite"
                .into(),
        );
    }
    Ok(())
}
