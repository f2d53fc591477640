//! Converts `affinity` and the annotations of its cookie.

use postern_api::ingress::escaped;
use postern_api::types::{BalancingSettings, PersistenceCookie, PersistenceSameSite};
use serde_json::Value;

use crate::ingress_nginx::Verdict;
use crate::ingress_nginx::annotations::boolean;
use crate::ingress_nginx::behavior::Draft;
use crate::ingress_nginx::behavior::traffic::duration;

/// Returns `sessionPersistence`, and adds the settings that it cannot express to `balancing`.
pub(super) fn read(draft: &mut Draft<'_>, balancing: &mut BalancingSettings) -> Option<Value> {
    draft.parsed("affinity", |kind| (kind == "cookie").then_some(()))?;
    if draft.get("affinity-mode").is_some() {
        let why = "sessions always stay with their pod when others are added";
        draft.judge("affinity-mode", Verdict::Unneeded(why.into()));
    }
    match draft.parsed("session-cookie-change-on-failure", boolean) {
        Some(true) => balancing.move_session_on_retry = Some(true),
        Some(false) => draft.change(
            "session-cookie-change-on-failure",
            "a session moves when its pod refuses connections or keeps failing",
        ),
        None => {}
    }
    let path = match draft.get("session-cookie-path") {
        Some(path) => path.to_owned(),
        None if draft.server.has_expressions => "/".into(),
        None => escaped(&draft.location.path),
    };
    let name = draft.get("session-cookie-name").unwrap_or("INGRESSCOOKIE");
    let cookie = Value::from_iter([("name", name), ("path", path.as_str())]);
    let mut session = Value::from_iter([("type", Value::from("Cookie")), ("cookie", cookie)]);
    let [max_age, expires] = ["session-cookie-max-age", "session-cookie-expires"].map(|name| {
        let seconds = draft.number::<u32>(name);
        if seconds == Some(0) {
            draft.change(name, "the cookie does not expire at once");
        }
        seconds.filter(|seconds| *seconds > 0)
    });
    if let Some(seconds) = max_age.or(expires) {
        session["absoluteTimeout"] = duration(seconds).into();
    }
    if max_age.is_some() {
        session["cookie"]["lifetimeType"] = "Permanent".into();
    }
    let is_domain =
        |text: &str| text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._".contains(&byte));
    balancing.session_cookie = Some(PersistenceCookie {
        domain: draft.parsed("session-cookie-domain", |text| is_domain(text).then(|| text.to_owned())),
        same_site: Some(same_site(draft)),
        always_secure: draft.is_on("session-cookie-secure", false).then_some(true),
        expires: expires.map(duration),
        private: draft.options.mode.copies_details.then_some(false),
    });
    Some(session)
}

fn same_site(draft: &mut Draft<'_>) -> PersistenceSameSite {
    let wanted = draft.parsed("session-cookie-samesite", |text| match text.to_ascii_lowercase().as_str() {
        "lax" => Some(PersistenceSameSite::Lax),
        "strict" => Some(PersistenceSameSite::Strict),
        "none" => Some(PersistenceSameSite::None),
        _ => None,
    });
    if wanted == Some(PersistenceSameSite::None)
        && draft.is_on("session-cookie-conditional-samesite-none", false)
    {
        return PersistenceSameSite::NoneIfSupported;
    }
    wanted.unwrap_or(PersistenceSameSite::Unset)
}
