//! The steps of a response, whoever has made it. An error page takes the place of a response before them.

use std::mem::take;
use std::net::SocketAddr;

use bytes::Bytes;
use http::header::RETRY_AFTER;
use http::{HeaderMap, StatusCode};
use postern_config::ErrorSource;

use super::ingresses::redirect::Redirected;
use crate::backend::persistence::Session;
use crate::codec::fault::Fault;
use crate::codec::headers::{ResponseHead, ResponseHeaders};
use crate::codec::local_reply::LocalReply;
use crate::codec::transform::Transforms;
use crate::filters::PassedFilters;
use crate::filters::compression::StoredForm;
use crate::filters::traffic::Replacement;

/// A response on its way to the client.
pub(crate) struct Response<'a> {
    status: StatusCode,
    original: ResponseHeaders<'a>,
    /// The headers, once a step has changed any. Most responses are passed on without a copy.
    pub(crate) changed: Option<HeaderMap>,
    body: Body<'a>,
    /// What a streamed body has to pass.
    pub(crate) transforms: Transforms,
    /// See [`LocalReply::is_fault`].
    is_fault: bool,
}

/// What follows the head of a response.
pub(crate) enum Body<'a> {
    /// A body that is passed on as it arrives.
    Streamed { is_empty: bool },
    /// A body from the cache, which may have it compressed too.
    Stored(&'a mut StoredForm),
    /// The body of a local reply.
    Whole(&'a mut Bytes),
    /// Another protocol.
    Tunnel,
}

impl<'a> Response<'a> {
    /// Starts with a response as its source has it.
    #[inline]
    pub(crate) fn new(head: &ResponseHead<'a>, body: Body<'a>) -> Self {
        let transforms = Transforms::default();
        Self { status: head.status, original: head.headers, changed: None, body, transforms, is_fault: false }
    }

    /// Runs the steps. `session` is that of the client, if it needs a token to stay on this endpoint.
    #[inline]
    pub(crate) fn run(&mut self, passed: &PassedFilters<'_>, session: Option<(&Session, SocketAddr)>) {
        self.follow_redirects(passed);
        self.filter(passed);
        // After the filters: a header modifier cannot end the session.
        self.keep_session(session);
        self.compress(passed);
        self.append_added(passed);
    }

    /// Returns the headers as the steps have left them.
    #[inline]
    pub(crate) fn headers(&self) -> ResponseHeaders<'_> {
        self.changed.as_ref().map_or(self.original, ResponseHeaders::Map)
    }

    /// Adds the headers of the responses whose `X-Accel-Redirect` has led to this one.
    #[inline]
    fn follow_redirects(&mut self, passed: &PassedFilters<'_>) {
        if let Some(redirected) = passed.extensions.get::<Redirected>() {
            let is_error = self.status >= StatusCode::BAD_REQUEST;
            redirected.add_to(self.changed.get_or_insert_with(|| self.original.to_map()), is_error);
        }
    }

    /// Applies gRPC-Web, the headers of TrafficPolicies, the filters and the cookies of logins.
    #[inline]
    fn filter(&mut self, passed: &PassedFilters<'_>) {
        if passed.change_responses()
            || passed.identity().is_some_and(|identity| identity.changes(self.headers()))
        {
            let headers = self.changed.get_or_insert_with(|| self.original.to_map());
            self.transforms = passed.response(self.status, headers, self.is_fault);
            if let Body::Whole(body) = &mut self.body {
                // Of a body that a transform cannot read, the client gets nothing.
                **body = self.transforms.whole(take(*body)).unwrap_or_default();
            }
        }
    }

    #[inline]
    fn keep_session(&mut self, session: Option<(&Session, SocketAddr)>) {
        if let Some((session, endpoint)) = session {
            session.insert_token(self.changed.get_or_insert_with(|| self.original.to_map()), endpoint);
        }
    }

    #[inline]
    fn compress(&mut self, passed: &PassedFilters<'_>) {
        let Some(compression) = &passed.compression else { return };
        let headers = self.changed.get_or_insert_with(|| self.original.to_map());
        match &mut self.body {
            Body::Streamed { is_empty } => {
                compression.of_backend(self.status, headers, *is_empty, &mut self.transforms)
            }
            Body::Stored(form) => compression.of_stored(self.status, headers, form, &mut self.transforms),
            Body::Whole(body) => compression.of_reply(self.status, headers, body),
            Body::Tunnel => {}
        }
    }

    /// Gives a local reply the [`PassedFilters::added_headers`]. Other responses get them as [`ResponseHead::added`], without a
    /// copy.
    #[inline]
    fn append_added(&mut self, passed: &PassedFilters<'_>) {
        let (Body::Whole(_), Some(headers)) = (&self.body, &mut self.changed) else { return };
        for (name, value) in &passed.added_headers {
            // The other headers are lists. This one may also come from a filter or with an error page.
            if name == RETRY_AFTER {
                headers.remove(name);
            }
            headers.append(name, value.clone());
        }
    }
}

/// Runs the steps on a local reply.
pub(crate) fn of_reply(reply: &mut LocalReply, passed: &PassedFilters<'_>) {
    super::ingresses::pages::apply(reply, passed);
    let none = HeaderMap::new();
    let mut response = Response::new(&ResponseHead::new(reply.status, &none), Body::Whole(&mut reply.body));
    response.changed = Some(take(&mut reply.headers));
    response.is_fault = reply.is_fault;
    response.run(passed, None);
    reply.headers = response.changed.unwrap_or_default();
}

/// Returns what replaces a local reply. Redirects and direct responses of filters are no errors, whatever their status is.
pub(crate) fn error_page<'a>(
    reply: &LocalReply,
    filters: &'a PassedFilters<'_>,
    is_grpc: bool,
) -> Option<&'a Replacement> {
    let from = match reply {
        _ if is_grpc => return None,
        LocalReply { is_of_backend: true, .. } => ErrorSource::Backend,
        LocalReply { is_fault: true, .. } => ErrorSource::Gateway,
        LocalReply { .. } => return None,
    };
    // A request to a service would add to an overload.
    let is_overload = reply.reason == Some(Fault::Overload.reason());
    filters.replacement(reply.status, from).filter(|page| !(is_overload && page.calls_service()))
}
