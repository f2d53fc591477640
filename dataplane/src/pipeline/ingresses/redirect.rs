//! What a request takes along when its backend names another path with `X-Accel-Redirect`, and where it may go then.

use http::header::{ACCEPT_RANGES, CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_TYPE, EXPIRES, SET_COOKIE};
use http::{HeaderMap, HeaderName, Method};
use percent_encoding::{AsciiSet, CONTROLS, percent_decode_str, percent_encode};
use postern_config::{ObjectKey, RouteName};

use super::REQUEST_ID;
use crate::codec::fault::Fault;
use crate::codec::sanitize::set_header;
use crate::codec::{RequestHeader, target};
use crate::net::Inbound;
use crate::pipeline::Passage;

/// The response header that names the path.
pub(crate) const ACCEL_REDIRECT: HeaderName = HeaderName::from_static("x-accel-redirect");
/// The fault for a path that another Ingress or a route has, or none. A backend must not reach what its owner does not control.
pub(crate) const OUTSIDE_OF_INGRESS: Fault =
    Fault::InternalRedirect("it names no path of the same Ingress: add that path to the Ingress");

/// The most internal redirects of one request, as in nginx.
const MAX_INTERNAL_REDIRECTS: usize = 10;
/// What a target cannot have as it is. Applications write the names of files into the header without encoding them.
const ENCODED: &AsciiSet = &CONTROLS.add(b' ').add(b'"').add(b'#').add(b'<').add(b'>').add(b'`');
/// The headers that nginx keeps of a response that redirects.
const KEPT: [HeaderName; 6] =
    [ACCEPT_RANGES, CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_TYPE, EXPIRES, SET_COOKIE];

/// An extension of a request that passes the steps again.
#[derive(Clone)]
pub(crate) struct Redirected {
    /// The method that the client has sent.
    pub(crate) method: Method,
    /// The path and the query, which take the place of the client's.
    pub(in crate::pipeline) target: String,
    ingress: ObjectKey,
    /// The [`KEPT`] headers of the earlier responses.
    kept: HeaderMap,
    count: usize,
}

impl Passage<'_> {
    /// Returns what the request has taken along, if it passes the steps again.
    #[inline]
    pub(crate) fn redirected(&self) -> Option<&Redirected> {
        self.filters.extensions.get()
    }

    /// Starts the passage for the path that a `response` names, and gives its `head` the ID of the request. Fails if the path is
    /// invalid, or the redirects do not end.
    pub(crate) fn redirect<'m>(
        &mut self,
        response: &HeaderMap,
        method: &Method,
        head: &mut RequestHeader,
        inbound: &Inbound,
    ) -> Result<Passage<'m>, Fault> {
        let ingress =
            self.matched.and_then(|it| it.action.rule.route.key.ingress()).ok_or(OUTSIDE_OF_INGRESS)?;
        let named = response.get_all(ACCEL_REDIRECT).iter().find(|target| !target.is_empty());
        let target = named.and_then(|named| target_of(named.as_bytes())).ok_or(Fault::InternalRedirect(
            "its value has to be a path without `..` and backslashes, and cannot be a URL or a named location",
        ))?;
        let (mut kept, mut count) = (HeaderMap::new(), 1);
        for (name, value) in response.iter().filter(|(name, _)| KEPT.contains(name)) {
            let _ = kept.try_append(name, value.clone());
        }
        if let Some(earlier) = self.redirected() {
            earlier.add_to(&mut kept, false);
            count += earlier.count;
        }
        if count > MAX_INTERNAL_REDIRECTS {
            return Err(Fault::InternalRedirect("the redirects of the request do not end"));
        }
        let id = self.sender.as_ref().and_then(|sender| sender.request_id.clone());
        if let Some(id) = id.filter(|_| !head.headers.contains_key(REQUEST_ID)) {
            set_header(head, &REQUEST_ID, id);
        }
        let mut next = Passage::new(inbound);
        next.filters.extensions.insert(Redirected { method: method.clone(), target, ingress, kept, count });
        // A refresh may have used up the token in the client's old cookie.
        next.filters.login_cookies.clone_from(&self.filters.login_cookies);
        self.hand_over_limits(&mut next);
        Ok(next)
    }

    /// Fails if a redirect has led to no rule, or to one that its Ingress does not have.
    #[inline(never)]
    pub(in crate::pipeline) fn confine_redirect(&self, route: Option<&RouteName>) -> Result<(), Fault> {
        match self.redirected() {
            Some(redirected)
                if route.and_then(|it| it.key.ingress()).as_ref() != Some(&redirected.ingress) =>
            {
                Err(OUTSIDE_OF_INGRESS)
            }
            Some(_) | None => Ok(()),
        }
    }
}

impl Redirected {
    /// Adds the headers of the earlier responses to those of a later one. An error must not pass for the file, or be cached as that.
    pub(in crate::pipeline) fn add_to(&self, headers: &mut HeaderMap, is_error: bool) {
        for (name, value) in self.kept.iter().filter(|(name, _)| !is_error || *name == SET_COOKIE) {
            // Only a map with tens of thousands of names is full.
            match *name {
                CACHE_CONTROL | SET_COOKIE => _ = headers.try_append(name, value.clone()),
                ACCEPT_RANGES | CONTENT_TYPE if headers.contains_key(name) => {}
                _ => _ = headers.try_insert(name, value.clone()),
            }
        }
    }
}

/// Returns the path and the query for the value of the header. Like nginx, it refuses `..`, since applications put their input
/// behind a prefix.
fn target_of(value: &[u8]) -> Option<String> {
    let encoded = percent_encode(value, ENCODED).to_string();
    let (path, query) = encoded.split_at(encoded.find('?').unwrap_or(encoded.len()));
    let decoded = Vec::from_iter(percent_decode_str(path));
    let climbs = decoded.split(|byte| b"/\\".contains(byte)).any(|segment| segment == b"..");
    (path.starts_with('/') && !path.contains('\\') && !climbs)
        .then(|| format!("{}{query}", target::normalize(path)))
}
