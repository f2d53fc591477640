//! URLRewrite: changes the host and the path that the backend sees.

use postern_config::{PathModifier, UrlRewrite};

use super::{FilteredRequest, HttpFilter, path};
use crate::codec::local_reply::LocalReply;

#[derive(Debug)]
pub(super) struct Rewrite {
    hostname: Option<String>,
    path: Option<PathModifier>,
}

impl Rewrite {
    pub(super) fn new(rewrite: &UrlRewrite) -> Self {
        Self { hostname: rewrite.hostname.as_ref().map(ToString::to_string), path: rewrite.path.clone() }
    }
}

impl HttpFilter for Rewrite {
    fn request(&self, request: &mut FilteredRequest<'_>) -> Option<LocalReply> {
        if let Some(hostname) = &self.hostname {
            request.rewrites.host = Some(hostname.clone());
        }
        if let Some(path) = &self.path {
            request.rewrites.path_and_query = Some(path::modified(request, path));
            if matches!(path, PathModifier::ReplaceFullPath(_)) {
                // Nothing is left of what followed the matched prefix, for a backendRef that replaces the prefix again.
                request.after_prefix = request.after_prefix.map(|_| 0);
            }
        }
        None
    }
}
