//! Asks a backend whether a stored response is still current (RFC 9111 section 4.3).

use http::{HeaderValue, header};

use super::entry::Entry;
use crate::codec::RequestHeader;
use crate::codec::headers::ResponseHead;

/// The validators of a stored response.
pub(crate) struct Validators {
    tag: Option<HeaderValue>,
    modified: Option<HeaderValue>,
}

impl Validators {
    /// Returns `None` if the response cannot be revalidated.
    pub(crate) fn of(stored: &Entry) -> Option<Self> {
        let head = stored.head();
        // A copy, since `map` would keep its result in the entry.
        let mut headers = head.headers.to_map();
        let (tag, modified) = (headers.remove(header::ETAG), headers.remove(header::LAST_MODIFIED));
        // A 304 stands for a 200, so it would not confirm an error or a redirect.
        (head.status.is_success() && (tag.is_some() || modified.is_some())).then_some(Self { tag, modified })
    }

    /// Makes a request conditional on them, in place of its own validators.
    pub(crate) fn write_into(&self, request: &mut RequestHeader) {
        Self::remove_from(request);
        // A date beside a tag has to be ignored (RFC 9110 section 13.1.3). A backend that follows it anyway would confirm the
        // response of another user. Inserting fails only for invalid names and values.
        let _ = match (&self.tag, &self.modified) {
            (Some(tag), _) => request.insert_header(header::IF_NONE_MATCH, tag.clone()),
            (None, Some(date)) => request.insert_header(header::IF_MODIFIED_SINCE, date.clone()),
            (None, None) => Ok(()),
        };
    }

    /// Makes a request unconditional.
    pub(crate) fn remove_from(request: &mut RequestHeader) {
        request.remove_header(&header::IF_NONE_MATCH);
        request.remove_header(&header::IF_MODIFIED_SINCE);
    }

    /// Returns whether a 304 is about their response, and not about another one (RFC 9111 section 4.3.4).
    pub(crate) fn are_confirmed_by(&self, not_modified: &ResponseHead<'_>) -> bool {
        let headers = not_modified.headers.map();
        if headers.contains_key(header::ETAG) {
            let own = self.tag.as_ref().map(opaque);
            return headers.get_all(header::ETAG).iter().all(|tag| Some(opaque(tag)) == own);
        }
        headers.get_all(header::LAST_MODIFIED).iter().all(|date| Some(date) == self.modified.as_ref())
    }
}

/// Returns a tag without `W/`. nginx weakens the tag of a response that it compresses, but not that of its 304.
fn opaque(tag: &HeaderValue) -> &[u8] {
    tag.as_bytes().strip_prefix(b"W/").unwrap_or(tag.as_bytes())
}
