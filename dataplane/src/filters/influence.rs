//! What the cache has to know about filters and policies, since they change what a backend sees.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use http::HeaderName;
use postern_config::access::HeaderList;
use postern_config::{AuthService, Filter};

/// The request headers whose values a list of filters derives from the request, or gets from a service.
#[derive(Debug)]
pub(crate) struct Computed {
    names: HeaderList,
    /// Whether a gRPC service is asked, which may write any header.
    is_any: bool,
}

/// Returns a number that nothing else has been compiled with. It is never 0.
pub(crate) fn next_edition() -> u64 {
    static NEXT: AtomicU64 = AtomicU64::new(1);
    NEXT.fetch_add(1, Relaxed)
}

impl Computed {
    /// Returns `None` if the filters write only constants.
    pub(super) fn by(filters: &[Filter]) -> Option<Box<Self>> {
        let (mut names, mut is_any) = (Vec::new(), false);
        for filter in filters {
            match filter {
                Filter::SetHeaders(headers) => names.extend(headers.request.iter().map(|entry| &entry.name)),
                Filter::Claims(claims) => {
                    names.extend(claims.claim_headers.iter().map(|claim| &claim.header))
                }
                Filter::ExternalAuth(auth) => match &auth.service {
                    AuthService::Http(service) => names.extend(&service.response_headers),
                    AuthService::Grpc(_) => is_any = true,
                },
                // Listed, so that a new filter has to be considered.
                Filter::RequestHeaderModifier(_)
                | Filter::ResponseHeaderModifier(_)
                | Filter::RequestRedirect(_)
                | Filter::UrlRewrite(_)
                | Filter::Cors(_)
                | Filter::RequestMirror(_)
                | Filter::RegexRewrite(_)
                | Filter::RegexRedirect(_)
                | Filter::DirectResponse(_)
                | Filter::ResponseRewrite(_)
                | Filter::Credential(_)
                | Filter::Fail(_) => {}
            }
        }
        let names = HeaderList::new(names.into_iter().map(|name| name.to_ascii_lowercase()));
        (is_any || !names.is_empty()).then(|| Box::new(Self { names, is_any }))
    }

    /// Returns whether the filters may have written a header.
    pub(crate) fn covers(&self, name: &HeaderName) -> bool {
        self.is_any || self.names.covers(name)
    }
}
