//! One interface to the clients of all versions of HTTP.

use http::Request;

use crate::client::{Answer, Http1, Http2};
use crate::http3::{Http3, is_unprocessed};

/// A connection that speaks any version of HTTP.
pub enum Connection {
    /// HTTP/1.1.
    Http1(Http1),
    /// HTTP/2.
    Http2(Http2),
    /// HTTP/3.
    Http3(Http3),
}

impl Connection {
    /// Sends a GET request with these headers. Returns `None` if the server takes no more requests on this
    /// connection, and has not processed this one.
    pub async fn get(&mut self, uri: &str, headers: &[(&str, &str)]) -> Result<Option<Answer>, String> {
        let mut request = Request::get(uri);
        for (name, value) in headers {
            request = request.header(*name, value.as_bytes());
        }
        let request = request.body(()).expect("a request");
        match self {
            Self::Http1(http1) if http1.closing => Ok(None),
            Self::Http1(http1) => http1.ask(&request).await.map(Some).map_err(|error| error.to_string()),
            Self::Http3(http3) => match http3.ask(request).await {
                Err(error) if is_unprocessed(&error) => Ok(None),
                answered => answered.map(Some).map_err(|error| error.to_string()),
            },
            Self::Http2(http2) => match http2.ask(request).await {
                Ok(answer) => Ok(Some(answer)),
                // RFC 9113 section 6.8.
                Err(error) if error.is_go_away() && error.reason() == Some(h2::Reason::NO_ERROR) => Ok(None),
                Err(error) => Err(error.to_string()),
            },
        }
    }
}
