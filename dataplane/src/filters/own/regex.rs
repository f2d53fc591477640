//! RegexRewrite and RegexRedirect. Both search the normalized path as earlier filters have left it.

use std::borrow::Cow;

use http::{HeaderValue, StatusCode, header};
use postern_config::routing::{Redirector, RewriteError, Rewriter};
use postern_config::{RegexRedirect, RegexRewrite};

use super::{Answered, failing, refuse};
use crate::codec::fault::Fault;
use crate::codec::local_reply::LocalReply;
use crate::codec::raw_target;
use crate::filters::{FilteredRequest, HttpFilter};

#[derive(Debug)]
struct Rewrite(Rewriter);

#[derive(Debug)]
struct Redirect {
    redirector: Redirector,
    status: StatusCode,
}

pub(in crate::filters) fn rewrite(settings: &RegexRewrite) -> Box<dyn HttpFilter> {
    match Rewriter::new(settings) {
        Some(rewriter) => Box::new(Rewrite(rewriter)),
        None => failing("RegexRewrite"),
    }
}

pub(in crate::filters) fn redirect(settings: &RegexRedirect) -> Box<dyn HttpFilter> {
    match (Redirector::new(settings), StatusCode::from_u16(settings.status_code)) {
        (Some(redirector), Ok(status)) => Box::new(Redirect { redirector, status }),
        _ => failing("RegexRedirect"),
    }
}

impl HttpFilter for Rewrite {
    fn request(&self, request: &mut FilteredRequest<'_>) -> Option<LocalReply> {
        match self.0.apply(request.rewrites.path_and_query(request.head)).transpose()? {
            Ok(target) => request.rewrites.path_and_query = Some(target),
            Err(error) => return Some(refuse(&fault(error), request)),
        }
        None
    }
}

impl HttpFilter for Redirect {
    fn request(&self, request: &mut FilteredRequest<'_>) -> Option<LocalReply> {
        let attributes = request.attributes();
        let target = request.rewrites.path_and_query(request.head);
        let location =
            self.redirector.apply(target, &|it| attributes.get(it).map(Cow::into_owned)).transpose()?;
        // The query may have characters beyond ASCII, about whose encoding in a header clients disagree.
        let location = location.and_then(|location| {
            HeaderValue::try_from(raw_target::to_ascii(&location)).map_err(|_| RewriteError::Unsafe)
        });
        let mut reply = LocalReply::new(self.status);
        match location {
            Ok(location) => reply.headers.insert(header::LOCATION, location),
            Err(error) => return Some(refuse(&fault(error), request)),
        };
        request.extensions.insert(Answered);
        Some(reply)
    }
}

fn fault(error: RewriteError) -> Fault {
    match error {
        RewriteError::TooLong => Fault::HeadTooLarge,
        RewriteError::Unsafe => Fault::Malformed("the path cannot be rewritten safely"),
    }
}
