//! The responses that a login makes itself.

use bytes::Bytes;
use http::{HeaderValue, StatusCode, header};
use postern_config::access::Claims;

use super::Login;
use crate::codec::fault::Fault;
use crate::codec::local_reply::LocalReply;

/// The claims by which people know their accounts, the best one first.
pub(super) const NAMES: [&str; 4] = ["email", "preferred_username", "name", "sub"];
/// The most characters of a name on a page.
const MAX_SHOWN_NAME: usize = 200;

impl Login {
    /// Returns the page for a user whom a rule refuses. It tells nothing of the rule.
    pub(crate) fn refusal_page(&self, claims: &Claims) -> LocalReply {
        let mut names = NAMES.iter().filter_map(|claim| claims.get(claim)?.as_str());
        let name = names.find(|name| !name.trim().is_empty()).unwrap_or_default();
        let (name, logout) =
            (escaped(name.chars().take(MAX_SHOWN_NAME)), escaped(self.settings.logout_path.chars()));
        let note = match claims.is_unverified_email("email") && !self.settings.accepts_unverified_email {
            true => " Its email address is not verified.",
            false => "",
        };
        let html = format!(
            "<!DOCTYPE html>\n<html lang=\"en\">\n<meta name=\"viewport\" content=\"width=device-width\">\n\
             <title>Access denied</title>\n<h1>Access denied</h1>\n<p>You are signed in as <b>{name}</b>.</p>\n\
             <p>This account may not open this page.{note}</p>\n<p><a href=\"{logout}\">Sign out</a></p>\n</html>\n"
        );
        let mut reply = page(StatusCode::FORBIDDEN, html);
        reply.headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("text/html; charset=utf-8"));
        reply.headers.insert(header::CONTENT_SECURITY_POLICY, HeaderValue::from_static("default-src 'none'"));
        LocalReply { reason: Some(Fault::Forbidden.reason()), ..reply }
    }
}

/// Returns text for an element or a quoted attribute. Controls are replaced, also those that turn the direction of writing.
fn escaped(text: impl Iterator<Item = char>) -> String {
    let mut html = String::new();
    for character in text {
        match character {
            '&' => html += "&amp;",
            '<' => html += "&lt;",
            '>' => html += "&gt;",
            '"' => html += "&quot;",
            '\'' => html += "&#39;",
            '\0'..='\u{1f}' | '\u{7f}'..='\u{9f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => {
                html.push(char::REPLACEMENT_CHARACTER)
            }
            plain => html.push(plain),
        }
    }
    html
}

/// Returns a redirect. Fails if the URL, which the provider may have chosen, does not fit into a header.
pub(super) fn redirect(url: &str) -> Result<LocalReply, Fault> {
    let invalid = |_| Fault::Authorization("the URL of a redirect is not valid in a header".into());
    let mut reply = reply(StatusCode::FOUND);
    reply.headers.insert(header::LOCATION, HeaderValue::from_bytes(url.as_bytes()).map_err(invalid)?);
    Ok(reply)
}

/// Returns the page at which a login ends without a session.
pub(super) fn failed(status: StatusCode, cause: &str) -> LocalReply {
    let text = format!("The login has failed: {cause}.\nTo try again, open the page that you wanted.\n");
    LocalReply { reason: Some("login_failed"), ..page(status, text) }
}

pub(super) fn page(status: StatusCode, text: String) -> LocalReply {
    let mut reply = reply(status);
    reply.headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("text/plain; charset=utf-8"));
    // The URL may hold a code, and the browser goes on to ask for an icon.
    reply.headers.insert(header::REFERRER_POLICY, HeaderValue::from_static("no-referrer"));
    LocalReply { body: Bytes::from(text), ..reply }
}

/// Returns an empty response of a login. It passes filters like a fault, since headers for the responses of a backend, such as
/// `Cache-Control`, are wrong for it.
pub(crate) fn reply(status: StatusCode) -> LocalReply {
    let mut reply = LocalReply { is_fault: true, is_page: true, ..LocalReply::new(status) };
    reply.headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    reply
}

/// Adds parameters to an endpoint, which keeps the query that it has (RFC 6749 section 3.1).
pub(super) fn with_query<'a>(endpoint: &str, pairs: impl IntoIterator<Item = (&'a str, &'a str)>) -> String {
    let endpoint = endpoint.split('#').next().unwrap_or_default();
    let (base, query) = endpoint.split_once('?').unwrap_or((endpoint, ""));
    format!("{base}?{}", form_urlencoded::Serializer::new(query.to_owned()).extend_pairs(pairs).finish())
}
