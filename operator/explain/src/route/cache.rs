//! Describes how a request uses the response cache.

use postern_dataplane::dry_run::CacheUse;
use serde::Serialize;

/// The cache key of a request, and the terms on which its response is stored.
#[derive(Serialize)]
pub struct CacheView {
    /// The cache key and the conditions for storing the response, as text.
    pub summary: String,
    /// What the data plane has decided about caching the request.
    #[serde(flatten)]
    pub usage: CacheUse,
}

impl From<CacheUse> for CacheView {
    fn from(usage: CacheUse) -> Self {
        let summary = match usage.bypass {
            Some(reason) => format!("bypassed ({reason})"),
            None if usage.has_credentials => {
                "stored only with public or s-maxage, since the request counts as one with credentials".into()
            }
            None => "stored if the response allows it".into(),
        };
        Self { summary, usage }
    }
}
