//! Records the backends and identity headers of failing rules. A broken access check must not let other rules pass forged
//! identities on.

use postern_api::types::{HttpFilter, OwnFilter};
use postern_config::{BackendKey, BackendRef, Filter, ObjectKey, RouteRule, RuleAction};

use crate::filters::own;
use crate::inputs::Inputs;

/// The part of a failing rule that data planes do not get.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct FailedRule {
    pub(crate) index: usize,
    pub(crate) backends: Vec<BackendKey>,
    /// The headers in which the rule's filters would give the backends a verified identity, in lower case.
    pub(crate) identity_headers: Vec<String>,
}

impl FailedRule {
    pub(super) fn new(index: usize, filters: &[Filter], backends: &[BackendRef]) -> Self {
        let filters = filters.iter().chain(backends.iter().flat_map(|backend| &backend.filters));
        Self {
            index,
            backends: backends.iter().filter_map(|backend| backend.target.backend()).cloned().collect(),
            identity_headers: filters.flat_map(identity_headers).cloned().collect(),
        }
    }

    /// Records the backends and identity headers of a rule that is about to be made to fail; `None` if it fails already.
    pub(crate) fn of(rule: &RouteRule) -> Option<Self> {
        let RuleAction::Forward { filters, backends, .. } = &rule.action else { return None };
        Some(Self::new(rule.index, filters, backends))
    }

    /// Adds the identity headers that the rule's ExternalAuth and Claims filters would set. They are read from the specs, because
    /// a filter whose service or keys are missing has no translation.
    pub(super) fn with_written<'a>(
        mut self,
        inputs: &Inputs<'_>,
        namespace: &str,
        filters: impl Iterator<Item = &'a HttpFilter>,
    ) -> Self {
        let mut names = Vec::new();
        for filter in filters {
            let service = filter.external_auth.as_ref().and_then(|auth| auth.http.as_ref());
            names.extend(service.iter().flat_map(|service| &service.allowed_response_headers));
            let own =
                own::named(filter).and_then(|name| inputs.get::<OwnFilter>(&ObjectKey::new(namespace, name)));
            let claims = own.and_then(|own| own.claims.as_ref());
            names.extend(
                claims.iter().flat_map(|claims| &claims.jwt.claims_to_headers).map(|claim| &claim.header),
            );
        }
        let is_name =
            |name: &&String| http::HeaderName::from_bytes(name.as_bytes()).is_ok() && !name.contains('*');
        self.identity_headers.extend(names.into_iter().filter(is_name).map(|name| name.to_ascii_lowercase()));
        self
    }
}

/// Returns the headers in which a filter gives backends a verified identity.
pub(crate) fn identity_headers(filter: &Filter) -> Vec<&String> {
    let is_guard = matches!(filter, Filter::Claims(_) | Filter::ExternalAuth(_));
    filter.written_request_headers().filter(|_| is_guard).unwrap_or_default()
}
