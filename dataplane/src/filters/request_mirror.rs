//! RequestMirror: sends a copy of a share of the requests to another backend.

use postern_config::{AppProtocol, RequestMirror};

use super::{FilteredRequest, HttpFilter};
use crate::backend::BackendIndex;
use crate::codec::local_reply::LocalReply;

/// Where a filter sends a copy of the request.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MirrorTarget {
    pub(crate) backend: BackendIndex,
    pub(crate) protocol: AppProtocol,
}

#[derive(Debug)]
pub(super) struct Mirror {
    target: MirrorTarget,
    numerator: u32,
    denominator: u32,
}

impl Mirror {
    pub(super) fn new(mirror: &RequestMirror, backend: BackendIndex) -> Self {
        let RequestMirror { protocol, numerator, denominator, .. } = *mirror;
        Self { target: MirrorTarget { backend, protocol }, numerator, denominator }
    }
}

impl HttpFilter for Mirror {
    fn request(&self, request: &mut FilteredRequest<'_>) -> Option<LocalReply> {
        if fastrand::u32(..self.denominator.max(1)) < self.numerator {
            request.mirrors.push(self.target);
        }
        None
    }
}
