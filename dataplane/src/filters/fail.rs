//! Answers every request with 500, in place of a filter that cannot be honored.

use http::StatusCode;

use super::{FilteredRequest, HttpFilter};
use crate::codec::fault::{Fault, invalid};
use crate::codec::local_reply::LocalReply;

#[derive(Debug)]
pub(super) struct Fail(postern_config::Fault);

impl Fail {
    pub(super) fn new(cause: &postern_config::Fault) -> Self {
        Self(cause.clone())
    }
}

impl HttpFilter for Fail {
    fn request(&self, request: &mut FilteredRequest<'_>) -> Option<LocalReply> {
        let fault = invalid(Fault::InvalidListener, &self.0);
        Some(LocalReply::fault(&fault, StatusCode::INTERNAL_SERVER_ERROR, &request.head.headers))
    }
}
