//! Keeps other users and other web sites away from the page, which reads with the permissions of the user who started it.

use std::sync::Arc;

use aws_lc_rs::digest::{Digest, SHA256, digest};
use aws_lc_rs::rand::{SecureRandom, SystemRandom};
use axum::extract::{Request, State};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use base64::Engine;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use http::uri::Authority;
use http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use postern_dataplane::admin::LOOPBACK_HOSTS;
use postern_output::failure::{Failure, Message};

use super::assets;

/// The headers of every response, in addition to the content security policy.
const HEADERS: [(&str, &str); 5] = [
    ("cache-control", "no-store"),
    ("cross-origin-opener-policy", "same-origin"),
    ("cross-origin-resource-policy", "same-origin"),
    ("referrer-policy", "same-origin"),
    ("x-content-type-options", "nosniff"),
];

/// The checks of the host, the origin and the token of every request to the page.
pub struct Guard {
    /// The hash of the expected `Authorization` header. The time that comparing hashes takes reveals nothing about the token.
    authorization: Digest,
    policy: HeaderValue,
}

impl Guard {
    /// Creates the checks and a random token. `inline_script` is the only script in the HTML that browsers may run.
    ///
    /// Fails if the system has no random numbers.
    pub fn new(inline_script: &str) -> Result<(Self, String), Failure> {
        let mut random = [0; 32];
        let filled = SystemRandom::new().fill(&mut random);
        filled
            .map_err(|_| Failure::Failed(Message::new("cannot get random numbers for the page's token")))?;
        let token = URL_SAFE_NO_PAD.encode(random);
        let script = STANDARD.encode(digest(&SHA256, inline_script.as_bytes()));
        // Without any Trusted Types policy, assigning a string to `innerHTML` and the like throws.
        let policy = format!(
            "default-src 'none'; script-src 'self' 'sha256-{script}'; style-src 'self'; img-src 'self'; connect-src 'self'; \
             base-uri 'none'; form-action 'none'; frame-ancestors 'none'; \
             require-trusted-types-for 'script'; trusted-types 'none'"
        );
        let policy = HeaderValue::try_from(policy).expect("the policy is ASCII");
        Ok((Self { authorization: digest(&SHA256, format!("Bearer {token}").as_bytes()), policy }, token))
    }

    /// Returns the response to a request that is refused.
    fn refusal(&self, path: &str, headers: &HeaderMap) -> Option<(StatusCode, &'static str)> {
        let only = |name| match Vec::from_iter(headers.get_all(name))[..] {
            [value] => value.to_str().ok(),
            _ => None,
        };
        // A web site can make its own name lead to this machine (DNS rebinding). Any port is accepted, for `ssh -L`.
        let Some(host) = only(header::HOST).filter(|host| is_loopback(host)) else {
            return Some((StatusCode::FORBIDDEN, "this page is served only as 127.0.0.1 or localhost\n"));
        };
        let origin = only(header::ORIGIN).and_then(|origin| origin.strip_prefix("http://"));
        if headers.contains_key(header::ORIGIN) && origin != Some(host) {
            return Some((StatusCode::FORBIDDEN, "requests from other origins are refused\n"));
        }
        // The page's own files are the same for everybody, and have to load before they can send the token.
        let is_expected =
            |sent: &str| digest(&SHA256, sent.as_bytes()).as_ref() == self.authorization.as_ref();
        if assets::find(path).is_none() && !only(header::AUTHORIZATION).is_some_and(is_expected) {
            return Some((
                StatusCode::UNAUTHORIZED,
                "the token is missing or wrong: open the URL that postern has printed\n",
            ));
        }
        None
    }
}

fn is_loopback(host: &str) -> bool {
    let is_local = |authority: Authority| LOOPBACK_HOSTS.contains(&authority.host());
    !host.contains('@') && host.parse().is_ok_and(is_local)
}

/// Refuses a request or passes it on, and adds the headers that restrict browsers to either response.
pub async fn check(State(guard): State<Arc<Guard>>, request: Request, next: Next) -> Response {
    let refusal = guard.refusal(request.uri().path(), request.headers());
    let mut response = match refusal {
        Some(refusal) => refusal.into_response(),
        None => next.run(request).await,
    };
    let headers = response.headers_mut();
    headers.insert(header::CONTENT_SECURITY_POLICY, guard.policy.clone());
    headers.extend(
        HEADERS.map(|(name, value)| (HeaderName::from_static(name), HeaderValue::from_static(value))),
    );
    response
}
