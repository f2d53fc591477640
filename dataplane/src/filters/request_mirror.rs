//! RequestMirror: sends a copy of a share of the requests to another backend.

use postern_config::{AppProtocol, RequestMirror};

use super::{FilteredRequest, HttpFilter};
use crate::backend::BackendIndex;
use crate::codec::RequestHeader;
use crate::codec::local_reply::LocalReply;
use crate::codec::target::Rewrites;

/// A request as it was at a mirror's place in the list of filters. Later filters, which may add the credentials of another
/// backend, do not change it. It is sent only if the request passes all of them.
pub(crate) struct MirrorCopy {
    pub(crate) backend: BackendIndex,
    pub(crate) protocol: AppProtocol,
    pub(crate) head: RequestHeader,
    pub(crate) rewrites: Rewrites,
}

#[derive(Debug)]
pub(super) struct Mirror {
    backend: BackendIndex,
    protocol: AppProtocol,
    numerator: u32,
    denominator: u32,
}

impl Mirror {
    pub(super) fn new(mirror: &RequestMirror, backend: BackendIndex) -> Self {
        let RequestMirror { protocol, numerator, denominator, .. } = *mirror;
        Self { backend, protocol, numerator, denominator }
    }
}

impl HttpFilter for Mirror {
    fn request(&self, request: &mut FilteredRequest<'_>) -> Option<LocalReply> {
        if fastrand::u32(..self.denominator.max(1)) < self.numerator {
            let (head, rewrites) = (request.head.clone(), request.rewrites.clone());
            request.mirrors.push(MirrorCopy {
                backend: self.backend,
                protocol: self.protocol,
                head,
                rewrites,
            });
        }
        None
    }
}
