//! Converts `proxy-next-upstream` and its default.

use std::collections::BTreeSet;

use postern_api::types::{PolicyRetry, RetryConditionSettings};
use postern_config::Retry;
use serde_json::Value;

use super::to_value;
use crate::ingress_nginx::behavior::Draft;
use crate::ingress_nginx::{Options, Target};

/// Returns whether routes get ingress-nginx's default retries. They do not if the Gateway has or may have its own `retry`, which
/// the routes' retries would replace.
fn has_default(options: &Options) -> bool {
    let is_unknown = matches!(options.target, Target::Shared { is_created: false, .. });
    options.has_defaults && !options.inherits_retry && !is_unknown
}

/// Returns `retry` of a TrafficPolicy.
pub(in crate::ingress_nginx::behavior) fn settings(draft: &mut Draft<'_>) -> Option<Value> {
    let is_grpc =
        draft.peek("backend-protocol").is_some_and(|name| name.to_ascii_uppercase().starts_with("GRPC"));
    let is_off = draft.peek("proxy-next-upstream") == Some("off")
        || draft.peek("proxy-next-upstream-tries") == Some("1");
    // `proxy-next-upstream` does not apply to gRPC in nginx. But if it turns retries off, gRPC calls still need a `retry`
    // setting, so that they do not inherit the Gateway's retries.
    if is_grpc && !is_off {
        return None;
    }
    let (written, tries) =
        (draft.get("proxy-next-upstream"), draft.number::<u32>("proxy-next-upstream-tries"));
    let repeats_all = draft.options.is_on("retry-non-idempotent", false);
    if !has_default(draft.options) && written.is_none() && tries.is_none() && !repeats_all {
        return None;
    }
    let words = Vec::from_iter(written.unwrap_or("error timeout").split_whitespace());
    let has = |word: &'static str| words.contains(&word).then_some(true);
    if has("error").is_none() || tries == Some(1) {
        let name = if tries == Some(1) { "proxy-next-upstream-tries" } else { "proxy-next-upstream" };
        draft.change(name, "a request still goes to another pod if the first refuses the connection");
    }
    if has("off").is_some() || tries == Some(1) {
        return Some(to_value(&PolicyRetry { attempts: Some(0), ..PolicyRetry::default() }));
    }
    let attempts = tries.unwrap_or(3).checked_sub(1).filter(|attempts| *attempts <= Retry::MAX);
    if attempts.is_none() {
        draft.change(
            "proxy-next-upstream-tries",
            format!("a request is retried at most {} times", Retry::MAX),
        );
    }
    let codes = words.iter().filter_map(|word| word.strip_prefix("http_")?.parse::<u16>().ok());
    let conditions = RetryConditionSettings {
        reset: has("error"),
        timeout: has("timeout"),
        invalid_response: has("invalid_header"),
        non_idempotent: has("non_idempotent").or(repeats_all.then_some(true)),
    };
    Some(to_value(&PolicyRetry {
        attempts: attempts.or(Some(Retry::MAX)),
        codes: Vec::from_iter(BTreeSet::from_iter(codes.filter(|code| (400..600).contains(code)))),
        conditions: Some(conditions),
        ..PolicyRetry::default()
    }))
}
