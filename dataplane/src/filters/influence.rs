//! What the cache has to know about filters and policies, since they change what a backend sees.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use http::HeaderName;
use postern_config::Filter;
use postern_config::access::HeaderList;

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
        for filter in filters.iter().filter(|filter| !matches!(filter, Filter::RequestHeaderModifier(_))) {
            match filter.written_request_headers() {
                Some(written) => names.extend(written),
                None => is_any = true,
            }
        }
        let names = HeaderList::new(names.into_iter().map(|name| name.to_ascii_lowercase()));
        (is_any || !names.is_empty()).then(|| Box::new(Self { names, is_any }))
    }

    /// Returns whether the filters may have written a header.
    pub(crate) fn covers(&self, name: &HeaderName) -> bool {
        self.is_any || self.names(name)
    }

    /// Returns whether the settings of the filters say that they write a header.
    pub(crate) fn names(&self, name: &HeaderName) -> bool {
        self.names.covers(name)
    }
}
