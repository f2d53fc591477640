//! Credential: replaces a request header with a secret value for the backend.

use http::{HeaderName, HeaderValue, Method};

use super::{failing, refuse};
use crate::codec::fault::Fault;
use crate::codec::forwarding::is_forwarding_header;
use crate::codec::local_reply::LocalReply;
use crate::codec::sanitize::set_header;
use crate::filters::{FilteredRequest, HttpFilter};

#[derive(Debug)]
struct Credential {
    name: HeaderName,
    /// It is marked as sensitive, which keeps it out of `Debug` output, the access log and HPACK tables.
    value: HeaderValue,
}

pub(in crate::filters) fn compile(settings: &postern_config::Credential) -> Box<dyn HttpFilter> {
    match (
        HeaderName::try_from(&settings.header),
        HeaderValue::from_bytes(settings.value.expose().as_bytes()),
    ) {
        (Ok(name), Ok(mut value)) => {
            value.set_sensitive(true);
            Box::new(Credential { name, value })
        }
        _ => failing("Credential"),
    }
}

impl HttpFilter for Credential {
    fn request(&self, request: &mut FilteredRequest<'_>) -> Option<LocalReply> {
        // The backend would send the request back to the client (RFC 9110 section 9.3.8).
        if request.head.method == Method::TRACE {
            return Some(refuse(&Fault::Method, request));
        }
        set_header(request.head, &self.name, self.value.clone());
        None
    }

    fn changes_forwarding(&self) -> bool {
        is_forwarding_header(&self.name)
    }
}
