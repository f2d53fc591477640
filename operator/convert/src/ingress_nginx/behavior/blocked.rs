//! Converts `block-user-agents` and `block-referers`, whose entries are the keys of a `map` of nginx.

use postern_config::routing::check_regex;
use serde_json::json;

use super::Draft;
use crate::ingress_nginx::annotations::items;
use crate::ingress_nginx::{paths, snippet};

/// The entries of `anyOf` that the CRD allows in one condition.
const ENTRIES_OF_CONDITION: usize = 256;
/// The maximum length that the CRD allows for an entry of `anyOf`.
const LONGEST_ENTRY: usize = 4096;

/// Adds a policy that refuses blocked user agents and referers. It is separate, because `satisfy` does not apply to them.
pub(super) fn apply(draft: &mut Draft<'_>) {
    let mut rules = Vec::new();
    for (key, header) in [("block-user-agents", "User-Agent"), ("block-referers", "Referer")] {
        let all = expressions(draft.options.setting(key).unwrap_or_default());
        if let Some(all) = draft.or_refuse(draft.origin(key), all).filter(|all| !all.is_empty()) {
            rules.push(json!({ "headers": [{ "name": header, "type": "RegularExpression", "anyOf": all }] }));
        }
    }
    if !rules.is_empty() {
        draft.policies.access.insert(0, json!({ "additive": true, "authorization": { "deny": rules } }));
    }
}

fn expressions(list: &str) -> Result<Vec<String>, String> {
    if items(list).count() > ENTRIES_OF_CONDITION {
        return Err(format!(
            "it has more than {ENTRIES_OF_CONDITION} entries: merge them, or write an AccessPolicy"
        ));
    }
    items(list)
        .map(|entry| expression(entry).map_err(|why| format!("change the entry `{entry}`: {why}")))
        .collect()
}

/// Converts a `map` key to a regular expression for the whole header value. nginx compares a plain key case-insensitively, and
/// searches the value for a key that begins with `~`.
pub(super) fn expression(entry: &str) -> Result<String, String> {
    let key = snippet::word(entry).ok_or("nginx does not read it as one word")?;
    if ["", "default", "include"].contains(&key.as_str()) {
        return Err("it does not stand for a value of the header".into());
    }
    let expression = match key.strip_prefix('~') {
        None => format!("(?i){}", paths::quoted(key.strip_prefix('\\').unwrap_or(&key))),
        Some(pattern) if ["&&", "~~", r"\<", r"\>"].iter().any(|sign| pattern.contains(sign)) => {
            return Err(r"`&&`, `~~`, `\<` and `\>` have another meaning in Postern's expressions".into());
        }
        Some(pattern) => {
            let (flags, pattern) = pattern.strip_prefix('*').map_or(("", pattern), |rest| ("i", rest));
            check_regex(pattern)?;
            format!(".*(?{flags}:{pattern}).*")
        }
    };
    if expression.len() > LONGEST_ENTRY {
        return Err("it is too long".into());
    }
    check_regex(&expression).map(|()| expression)
}
