//! Determines whether a snippet that is not applied at all could have refused requests.

use super::Level;
use super::catalog::{effect, lists, misspelled, swallows_guard};
use super::parse::{Directive, directives};

/// The directives that only edit responses or compress them.
const OF_RESPONSES: &str =
    "add_header default_type expires gzip gzip_min_length gzip_types more_set_headers sub_filter";

/// The directives that change headers or variables, and neither refuse nor redirect a request.
const OF_MESSAGES: &str = "auth_request_set grpc_set_header more_clear_headers more_set_input_headers proxy_hide_header \
    proxy_set_header set";

/// Returns whether a snippet may restrict access. Setting a request header counts, because it replaces what a client sends.
pub(in crate::ingress_nginx) fn may_guard(text: &str) -> bool {
    has_more_than("", text, |all| all)
}

/// Returns whether a snippet may refuse or redirect a request.
pub(in crate::ingress_nginx) fn may_refuse(text: &str) -> bool {
    has_more_than(OF_MESSAGES, text, |all| all)
}

/// Returns whether a directive of a snippet, or of one of its locations, may refuse or redirect a request.
pub(in crate::ingress_nginx) fn has_refusal(text: &str) -> bool {
    has_more_than(OF_MESSAGES, text, without_locations)
}

/// Replaces each `location` with its directives.
fn without_locations(all: Vec<Directive>) -> Vec<Directive> {
    let opened = all.into_iter().flat_map(|directive| match directive {
        Directive { name, block: Some(block), .. } if name == "location" => without_locations(block),
        other => vec![other],
    });
    opened.collect()
}

/// Returns whether a snippet has a directive that is neither harmless nor in `list`, among those that `select` returns.
fn has_more_than(list: &str, text: &str, select: fn(Vec<Directive>) -> Vec<Directive>) -> bool {
    let is_known = |words: &[&str]| {
        let [name, arguments @ ..] = words else { return true };
        lists(list, name)
            || lists(OF_RESPONSES, name)
            || misspelled(name).is_some()
            || effect(name, arguments, Level::Location, true).is_some()
    };
    let is_harmless = |Directive { name, arguments, block }: &Directive| {
        let words = Vec::from_iter([name].into_iter().chain(arguments).map(String::as_str));
        // Forgotten semicolons join directives, each of which has to be harmless.
        let joints = (2..words.len()).filter(|index| looks_like_directive(words[*index]));
        let bounds = Vec::from_iter([0].into_iter().chain(joints).chain([words.len()]));
        block.is_none()
            && !swallows_guard(&words[1..])
            && bounds.windows(2).all(|pair| is_known(&words[pair[0]..pair[1]]))
    };
    // The last semicolon is the one most often forgotten.
    let all = directives(text).or_else(|_| directives(&format!("{text}\n;")));
    !all.is_ok_and(|all| select(all).iter().all(is_harmless))
}

/// Returns whether an argument may be the next directive, after a forgotten semicolon.
fn looks_like_directive(word: &str) -> bool {
    word == "include"
        || word.contains('_') && word.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'_')
}
