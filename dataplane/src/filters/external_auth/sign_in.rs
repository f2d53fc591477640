//! Sends browsers to a sign-in page. Other clients keep their 401: a script cannot show the page, and each of its redirects would
//! start a login that replaces the state of the one that the user is in.

use bytes::Bytes;
use http::{HeaderMap, HeaderValue, StatusCode, header};
use postern_config::SignIn;

use super::forward::Original;
use crate::codec::headers::list;
use crate::codec::local_reply::LocalReply;

/// Returns whether a browser will show the response as a page. Browsers send `Sec-Fetch-Mode` only to HTTPS origins and localhost.
pub(crate) fn is_navigation(request: &HeaderMap) -> bool {
    let is_html = |range: &[u8]| {
        let media_type = range.split(|byte| *byte == b';').next().unwrap_or_default();
        media_type.trim_ascii().eq_ignore_ascii_case(b"text/html")
    };
    let accepts_html = || request.get_all(header::ACCEPT).iter().flat_map(list).any(is_html);
    match request.get("sec-fetch-mode") {
        // A navigation gets this mode if a service worker passes it on with any option. Its other headers stay.
        Some(mode) if mode == "same-origin" => {
            request.contains_key(header::UPGRADE_INSECURE_REQUESTS) && accepts_html()
        }
        Some(mode) => mode == "navigate",
        None => accepts_html(),
    }
}

/// Returns the URL of the page with the original URL in its query. `None` if the request is for the page itself, which a policy
/// has failed to exempt: the redirects would never end.
pub(super) fn location(page: &SignIn, original: &Original) -> Option<HeaderValue> {
    let (url, fragment) = page.url.split_at(page.url.find('#').unwrap_or(page.url.len()));
    let (base, query) = url.split_once('?').unwrap_or((url, ""));
    let back = original.url();
    if [&back, &original.target].iter().any(|asked| asked.split('?').next() == Some(base)) {
        return None;
    }
    let query =
        form_urlencoded::Serializer::new(query.to_owned()).append_pair(&page.parameter, &back).finish();
    HeaderValue::try_from(format!("{base}?{query}{fragment}").into_bytes()).ok()
}

/// Returns the redirect that replaces a service's 401. It keeps the cookies, which may start a login or end a session.
pub(super) fn redirect(location: HeaderValue, response: &HeaderMap, request: &HeaderMap) -> LocalReply {
    let mut headers = HeaderMap::new();
    headers.insert(header::LOCATION, location);
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    for cookie in response.get_all(header::SET_COOKIE) {
        headers.append(header::SET_COOKIE, cookie.clone());
    }
    LocalReply::denied(StatusCode::FOUND, headers, Bytes::new(), request)
}
