//! Stand-ins for request heads that are invalid, too large or too slow.
//!
//! A stand-in is served like any request, and so gets the headers, the error page and the log line of its listener. It carries its
//! fault, with which the pipeline stops before any guard, filter or route sees it.

use http::{HeaderName, HeaderValue, Method, Uri, Version, header};

use super::RequestHeader;
use super::fault::Fault;
use super::forwarding::FOR;

/// What could be read of a head. It is copied, so that the memory of the head is free while the response is sent.
pub(crate) struct Remains<'a> {
    pub(crate) method: &'a [u8],
    pub(crate) target: &'a [u8],
    pub(crate) version: Version,
    /// The host, if no header names one.
    pub(crate) host: Option<&'a str>,
    /// Whether all headers have arrived.
    pub(crate) is_whole: bool,
}

#[derive(Clone)]
struct Refused {
    fault: Fault,
    may_lack_via: bool,
}

/// How many headers a stand-in keeps.
const KEPT_HEADERS: usize = 64;
/// The bytes that it keeps of the target, and the size of the largest header that it keeps.
const KEPT_BYTES: usize = 1024;

/// Returns the fault of a stand-in; `None` for any other head.
#[inline]
pub(crate) fn fault(head: &RequestHeader) -> Option<&Fault> {
    head.extensions.get().map(|Refused { fault, .. }| fault)
}

/// Returns whether a head is a stand-in that may have lost a `Via` header, so that it cannot be checked for a loop.
pub(crate) fn may_lack_via(head: &RequestHeader) -> bool {
    head.extensions.get::<Refused>().is_some_and(|refused| refused.may_lack_via)
}

impl Remains<'_> {
    /// Builds the stand-in. An unreadable method becomes `_OTHER`, as in OpenTelemetry, and an unreadable target `*`.
    #[cold]
    pub(crate) fn stand_in<'h>(
        self,
        headers: impl Iterator<Item = (&'h [u8], &'h [u8])>,
        fault: Fault,
    ) -> RequestHeader {
        let mut head = http::Request::new(()).into_parts().0;
        let mut methods = [self.method, b"_OTHER"].into_iter().filter(|method| method.len() <= KEPT_BYTES);
        head.method = methods.find_map(|method| Method::from_bytes(method).ok()).unwrap_or_default();
        let target = Uri::try_from(&self.target[..self.target.len().min(KEPT_BYTES)]).ok();
        head.uri = target
            .and_then(|uri| uri.into_parts().path_and_query)
            .map_or_else(|| Uri::from_static("*"), Uri::from);
        head.version = self.version;
        let mut has_all_hops = self.is_whole;
        let mut via_lines = 0_usize;
        let mut headers =
            headers.inspect(|(name, _)| via_lines += usize::from(name.eq_ignore_ascii_case(b"via")));
        // The sessions of logins are among the cookies, and no step takes them out.
        let wanted = headers.by_ref().filter(|(name, _)| !name.eq_ignore_ascii_case(b"cookie"));
        for (name, value) in wanted.take(KEPT_HEADERS) {
            let is_small = name.len() + value.len() <= KEPT_BYTES;
            match is_small.then(|| (HeaderName::from_bytes(name), HeaderValue::from_bytes(value))) {
                Some((Ok(name), Ok(value))) => _ = head.headers.append(name, value),
                _ => has_all_hops &= !name.eq_ignore_ascii_case(b"x-forwarded-for"),
            }
        }
        let left_out = headers.count();
        let may_lack_via = !self.is_whole || head.headers.get_all(header::VIA).iter().count() < via_lines;
        // Without the entries of trusted proxies, which come last, a client could choose its address in the log.
        if !has_all_hops || left_out > 0 {
            head.headers.remove(FOR);
        }
        if let Some(host) = self.host.filter(|host| host.len() <= KEPT_BYTES)
            && let Ok(host) = HeaderValue::from_bytes(host.as_bytes())
        {
            head.headers.entry(header::HOST).or_insert(host);
        }
        head.extensions.insert(Refused { fault, may_lack_via });
        head.into()
    }
}
