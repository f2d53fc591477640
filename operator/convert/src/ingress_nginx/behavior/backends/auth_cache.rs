//! Converts `auth-cache-key` and `auth-cache-duration`.

use postern_api::types::{AuthCacheLifetime, AuthCacheSettings, StatusCodes};
use serde_json::Value;

use super::to_value;
use crate::ingress_nginx::annotations::items;
use crate::ingress_nginx::behavior::Draft;
use crate::ingress_nginx::behavior::traffic::duration;
use crate::ingress_nginx::behavior::variables::literal;

/// ingress-nginx's default for `auth-cache-duration`.
const DEFAULT_LIFETIMES: &str = "200 202 401 5m";

/// Returns `authRequest.cache` for the setting `name`. Without a cache, the authorization service is asked about every request.
pub(in crate::ingress_nginx::behavior) fn settings(
    draft: &mut Draft<'_>,
    name: &'static str,
    key: &str,
    lifetimes: Option<&str>,
) -> Option<Value> {
    // nginx reads `$remote_user` from the `Authorization` header, so use that. Postern's cache key always has that header anyway.
    let key = draft
        .template(&key.replace("$remote_user", "$http_authorization"))
        .map_err(|fix| draft.change(name, format!("the responses of the service are not cached: {fix}")))
        .ok()?;
    let parse =
        |list: &str| items(list).map(lifetime).collect::<Option<Vec<_>>>().filter(|all| !all.is_empty());
    let lifetimes = lifetimes.and_then(parse).or_else(|| parse(DEFAULT_LIFETIMES))?;
    // The key includes the location, so that locations share no cached responses.
    let kind = if draft.location.is_exact { "=" } else { "" };
    Some(to_value(&AuthCacheSettings {
        key: format!("{kind}{} {key}", literal(&draft.location.path)),
        lifetimes,
    }))
}

/// Parses statuses that are followed by times, as in `200 401 1h 30m`.
fn lifetime(text: &str) -> Option<AuthCacheLifetime> {
    let (mut statuses, mut seconds) = (Vec::new(), None::<u32>);
    for word in text.split_whitespace() {
        let (number, unit) =
            word.split_at(word.find(|char: char| !char.is_ascii_digit()).unwrap_or(word.len()));
        let number: u32 = number.parse().ok()?;
        let more = match unit {
            "" if seconds.is_none() && (100..600).contains(&number) => {
                statuses.push(i64::from(number));
                continue;
            }
            "ms" => number / 1000,
            "s" => number,
            "m" => number.saturating_mul(60),
            "h" => number.saturating_mul(3600),
            "d" => number.saturating_mul(86_400),
            "w" => number.saturating_mul(7 * 86_400),
            "M" => number.saturating_mul(30 * 86_400),
            "y" => number.saturating_mul(365 * 86_400),
            _ => return None,
        };
        seconds = Some(seconds.unwrap_or(0).saturating_add(more));
    }
    let statuses = if statuses.is_empty() { vec![200, 301, 302] } else { statuses };
    Some(AuthCacheLifetime {
        statuses: statuses.into_iter().map(StatusCodes::Number).collect(),
        duration: duration(seconds?),
    })
}
