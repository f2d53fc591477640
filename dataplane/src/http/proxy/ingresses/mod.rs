//! The I/O that nginx does for an Ingress beyond forwarding: it spools uploads, and follows internal redirects.

pub(super) mod redirect;
pub(super) mod spool;

use crate::pipeline::MatchedRoute;
use crate::settings::Settings;

/// Returns whether a request is for an Ingress of a Gateway that replaces ingress-nginx.
#[inline]
pub(super) fn replaces_nginx(settings: &Settings, matched: Option<&MatchedRoute>) -> bool {
    settings.ingress_headers.is_some() && matched.is_some_and(|it| it.action.rule.route.key.is_converted())
}
