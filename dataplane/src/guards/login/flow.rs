//! The authorization code flow: the redirect to the provider, and the callback.
//!
//! Each flow has a cookie of its own with a secret, from which its nonce and its PKCE verifier follow. `state` names the login and
//! that cookie. It also carries the target to return to, so that the cookies of many tabs stay small, and a tab whose cookie is
//! gone still finds its page. Only a target that is too long for providers is in the cookie.
//!
//! With one callback for all hosts, the cookie has their domain, and `state` also names the host to return to.

use std::time::Duration;

use aws_lc_rs::digest::{SHA256, digest};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use http::{HeaderValue, StatusCode};

use super::cookies::{Cookies, ID_LEN};
use super::pages::{self, with_query};
use super::seal::Sealer;
use super::tokens::{Failure, error_code};
use super::visit::{Visit, millis, now};
use super::{Keys, Login, seal};
use crate::codec::fault::Fault;
use crate::codec::local_reply::LocalReply;

/// The time that a user has at the provider.
const FLOW_TIMEOUT: Duration = Duration::from_secs(15 * 60);
/// The most flows that a browser keeps when another one starts, including that one.
const MAX_FLOWS: usize = 5;
/// The most cookies of flows that one response deletes.
const MAX_DELETED: usize = 50;
/// The longest target in `state`, in bytes.
const MAX_TARGET_IN_STATE: usize = 256;
/// The longest target that is returned to, in bytes. It has to fit into one cookie.
const MAX_TARGET: usize = 2700;

const PART: &str = "flow-";
const STATE: &str = "state";

/// The secret of a flow.
pub(super) struct Proof([u8; 32]);

impl Proof {
    pub(super) fn verifier(&self) -> String {
        BASE64_URL_SAFE_NO_PAD.encode(self.0)
    }

    pub(super) fn nonce(&self) -> String {
        BASE64_URL_SAFE_NO_PAD.encode(seal::digest(["nonce", &self.verifier()]))
    }

    fn challenge(&self) -> String {
        BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, self.verifier().as_bytes()))
    }
}

/// Returns the ID of the login that has started the flow of a callback, if its `state` has the form that logins give it.
pub(super) fn starter(query: &str) -> Option<String> {
    let state = parameter(query, STATE)?;
    let (id, _) = state.split_once('.')?;
    (id.len() == ID_LEN && id.bytes().all(|it| it.is_ascii_hexdigit())).then(|| id.to_owned())
}

fn parameter(query: &str, name: &str) -> Option<String> {
    form_urlencoded::parse(query.as_bytes()).find(|(it, _)| it == name).map(|(_, value)| value.into_owned())
}

impl Login {
    /// Starts a flow that ends at `target`. Returns the redirect to the provider, or fails if its endpoint is not known.
    pub(crate) async fn begin(
        &self,
        visit: &Visit,
        target: &str,
        out: &mut Vec<HeaderValue>,
    ) -> Result<LocalReply, Fault> {
        let endpoint = self.authorization_endpoint().await.map_err(|it| self.fault(&it))?;
        let path = target.split('?').next().unwrap_or_default();
        let target = [target, path].into_iter().find(|it| it.len() <= MAX_TARGET).unwrap_or("/");
        let (in_state, in_cookie) =
            if target.len() <= MAX_TARGET_IN_STATE { (target, "") } else { ("", target) };
        // Names sort by age.
        let part = format!("{PART}{:012x}{:08x}", now(), u32::from_be_bytes(seal::random()?));
        let (sealer, proof) = (self.flow_sealer(visit), Proof(seal::random()?));
        let host = self.common_callback(visit).map(|_| format!("@{}", visit.authority)).unwrap_or_default();
        let state =
            format!("{}.{}", self.id, sealer.seal(STATE, format!("{part}{host} {in_state}").as_bytes())?);
        let cookie = sealer.seal(&part, &[&proof.0, in_cookie.as_bytes()].concat())?;
        let own = [
            ("response_type", "code"),
            ("client_id", &self.settings.client_id),
            ("redirect_uri", &self.redirect_uri(visit)),
            ("scope", &self.settings.scopes.join(" ")),
            (STATE, &state),
            ("nonce", &proof.nonce()),
            ("code_challenge", &proof.challenge()),
            ("code_challenge_method", "S256"),
        ];
        let further = self.settings.parameters.iter().map(|(name, value)| (&**name, &**value));
        let reply = pages::redirect(&with_query(&endpoint, own.into_iter().chain(further)))?;
        let cookies = self.flow_cookies(visit);
        delete_oldest(&cookies, out);
        cookies.set(&part, &cookie, FLOW_TIMEOUT, out);
        Ok(LocalReply { reason: Some(Fault::Unauthenticated.reason()), ..reply })
    }

    /// Answers a request for the callback path. It never starts another flow, which could fail in the same way without end.
    pub(super) async fn finish(
        &self,
        visit: &Visit,
        query: &str,
        out: &mut Vec<HeaderValue>,
    ) -> Result<LocalReply, Fault> {
        let state = self.state(visit, query).unwrap_or_default();
        let (part, in_state) = state.split_once(' ').unwrap_or_default();
        let (part, authority) = part.split_once('@').unwrap_or((part, visit.authority.as_str()));
        let flow = self.flow(visit, part);
        let target = [in_state, flow.as_ref().map_or("", |it| &it.1)].concat();
        let go_on = || pages::redirect(&visit.url_at(authority, &target));
        let Some((proof, _)) = flow else {
            // The button "Back" leads here, and so does a tab whose flow has made room for others.
            return match self.current(visit) {
                Some(_) => go_on(),
                None => Ok(pages::failed(
                    StatusCode::BAD_REQUEST,
                    "it took too long, was started elsewhere, or the browser does not keep cookies",
                )),
            };
        };
        let reply = match (parameter(query, "error"), parameter(query, "code")) {
            (None, Some(code)) => {
                let issuer = parameter(query, "iss");
                let redirect_uri = self.redirect_uri(visit);
                match self.redeem(&code, issuer.as_deref(), &proof, &redirect_uri, &visit.config).await {
                    Ok(session) => self.establish(&session, visit, out).and_then(|()| go_on()),
                    // The flow stays, so that the page can be loaded again.
                    Err(failure @ (Failure::Unavailable(_) | Failure::Busy(..))) => {
                        return Err(self.fault(&failure));
                    }
                    // Another tab has succeeded. An older session did not suffice, and would lead here again.
                    Err(Failure::Refused(_))
                        if self
                            .current(visit)
                            .is_some_and(|other| Some(other.session.began) > began(part)) =>
                    {
                        go_on()
                    }
                    Err(failure @ Failure::Refused(_)) => {
                        self.log(&failure, false);
                        let cause =
                            "the identity provider has not confirmed it; the gateway's log has the cause";
                        Ok(pages::failed(StatusCode::FORBIDDEN, cause))
                    }
                }
            }
            (error, _) => {
                let error = error.as_deref().map_or("no code", error_code);
                Ok(pages::failed(
                    StatusCode::FORBIDDEN,
                    &format!("the identity provider answered with {error}"),
                ))
            }
        };
        self.flow_cookies(visit).delete(part, out);
        reply
    }

    /// Returns what the `state` of a callback holds: the part of its cookie, perhaps `@` and a host, a space and the target.
    fn state(&self, visit: &Visit, query: &str) -> Option<String> {
        let state = parameter(query, STATE)?;
        String::from_utf8(self.unseal(visit, STATE, state.split_once('.')?.1.as_bytes())?.1.bytes).ok()
    }

    /// Returns what the cookie of a flow holds, unless it has expired.
    fn flow(&self, visit: &Visit, part: &str) -> Option<(Proof, String)> {
        let began = began(part)?;
        let (_, opened) = self.unseal(visit, part, self.flow_cookies(visit).get(part)?)?;
        let (proof, target) = opened.bytes.split_first_chunk()?;
        let is_current = now().saturating_sub(began) < millis(FLOW_TIMEOUT);
        is_current.then(|| (Proof(*proof), String::from_utf8_lossy(target).into_owned()))
    }

    /// Returns the origin of the callback for all hosts, if that shares its cookies with the host of a request. This also keeps a
    /// callback from leading out of the domain.
    fn common_callback(&self, visit: &Visit) -> Option<&str> {
        let origin = self.settings.callback_origin.as_deref()?;
        (self.domain(visit).is_some() && origin.starts_with("https:") == visit.is_https).then_some(origin)
    }

    fn redirect_uri(&self, visit: &Visit) -> String {
        let path = self.settings.callback_path.as_str();
        self.common_callback(visit).map_or_else(|| visit.url(path), |origin| [origin, path].concat())
    }

    /// A flow that ends on the host where it began needs no domain.
    fn flow_cookies<'a>(&'a self, visit: &'a Visit) -> Cookies<'a> {
        visit.jar.of(&self.id, visit.is_https, self.common_callback(visit).and(self.domain(visit)))
    }

    /// Another Gateway may serve the callback for all hosts.
    fn flow_sealer<'a>(&'a self, visit: &'a Visit) -> Sealer<'a> {
        self.sealer(visit, self.common_callback(visit).map_or(Keys::Own, |_| self.widest_keys(visit)))
    }
}

/// Returns when the flow with this part began, in milliseconds since 1970.
fn began(part: &str) -> Option<u64> {
    u64::from_str_radix(part.strip_prefix(PART)?.get(..12)?, 16).ok()
}

/// Makes room for one more flow.
fn delete_oldest(cookies: &Cookies<'_>, out: &mut Vec<HeaderValue>) {
    let mut parts = Vec::from_iter(cookies.all().map(|(part, _)| part).filter(|it| it.starts_with(PART)));
    parts.sort_unstable();
    let surplus = (parts.len() + 1).saturating_sub(MAX_FLOWS).min(MAX_DELETED);
    parts.iter().take(surplus).for_each(|part| cookies.delete(part, out));
}
