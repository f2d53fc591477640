//! Converts the snippets that treat the requests of one location differently: `if`, `set`, and rewrites to other locations.
//!
//! `walk` simulates the directives at conversion, and forks wherever the outcome depends on the request. Each branch is a
//! [`Case`], which gets its own rules. A case lists only the conditions that hold, and precedes the cases in which they fail.

mod conditions;
pub(super) mod error_pages;
pub(super) mod exemptions;
mod inexact;
pub(super) mod scope;
pub(super) mod substitution;
mod walk;

use std::collections::BTreeMap;

use postern_api::types::{ValueCondition, ValueConditionType};
use postern_compare::{Overlap, RegexCombiner};
use serde::Serialize;
use serde_json::Value;

pub(in crate::ingress_nginx) use self::walk::{divide, may_divide};
use super::draft::Origin;
use super::variables::Variables;
use crate::ingress_nginx::rules::Action;
use crate::ingress_nginx::snippet::{Snippet, Step};
use crate::ingress_nginx::{Verdict, paths};
use crate::json::text;

/// The conditions, besides the path, that select one branch of a snippet. Each value is a regular expression for a whole value.
#[derive(Clone, Default, PartialEq)]
pub(in crate::ingress_nginx) struct Requests {
    /// The methods; empty for any method.
    methods: Vec<&'static str>,
    headers: BTreeMap<String, String>,
    parameters: BTreeMap<String, String>,
    pub(in crate::ingress_nginx) needs_tls: bool,
}

/// A subset of a location's requests, with what the directives of snippets do to them.
#[derive(Clone, Default)]
pub(in crate::ingress_nginx) struct Case<'a> {
    pub(in crate::ingress_nginx) requests: Requests,
    /// Whether snippets, for example by an `if`, handle these requests differently from the rest of their nginx location.
    pub(in crate::ingress_nginx) is_special: bool,
    /// The rewrites that apply, and then the response if there is one.
    pub(super) steps: Vec<(Origin<'a>, Step)>,
    /// The regular expression for the path whose captures the response can use, instead of the location's expression.
    pub(super) pattern: Option<String>,
    /// Whether the snippet has ended nginx's rewrite directives, as `break` does. That skips `rewrite-target` and the redirect
    /// annotations, which come after the snippet.
    pub(super) is_ended: bool,
    /// Whether the response comes before nginx has chosen a location.
    pub(super) is_early: bool,
    pub(super) verdicts: Vec<(Origin<'a>, Verdict)>,
    variables: Variables,
    /// The last `if` of the location that holds.
    pub(super) branch: Option<&'a Snippet>,
    /// The HTTP methods that earlier snippet branches may refuse. This branch denies their other spellings, such as `delete`:
    /// nginx rejects lower-case methods, but a backend might accept them.
    denied_methods: Vec<&'static str>,
    /// The header names and value patterns that earlier snippet branches may refuse. This branch denies them too, since a client
    /// could evade a route match by writing `_` for `-` in the name, or by listing the header in `Connection`.
    denied_headers: Vec<(String, String)>,
    /// Whether paths with `%0A` are refused. `.` matches the encoded line feed in Postern, but not the decoded one in nginx.
    denies_line_feeds: bool,
}

impl Case<'_> {
    /// Returns whether a directive in this branch of a snippet behaves differently than in nginx, or is unsupported.
    pub(in crate::ingress_nginx) fn has_verdicts(&self) -> bool {
        !self.verdicts.is_empty()
    }
}

impl Requests {
    /// Adds the method, header and query conditions of a snippet's branch to the rules (`actions`) of a location.
    pub(in crate::ingress_nginx) fn limit(&self, actions: Vec<Action>) -> Vec<Action> {
        let mut limited: Vec<Action> = Vec::new();
        let mut taken_scheme: Option<String> = None;
        for action in actions {
            let own_scheme = action.forwarded_scheme().map(str::to_owned);
            let action = match taken_scheme.as_deref().filter(|_| own_scheme.is_none()) {
                Some(scheme) => self.without_scheme(action, scheme),
                None => self.with_values(action),
            };
            taken_scheme = own_scheme.or(taken_scheme);
            let Some(action) = action else { continue };
            let methods =
                self.methods.iter().filter(|method| action.method.is_none_or(|own| own == **method));
            for method in methods.copied().map(Some).chain(self.methods.is_empty().then_some(action.method)) {
                // The CORS preflight rule normally wins because only it names a method. If the branch gives all rules a method,
                // that no longer works, so drop each rule whose requests an earlier rule already matches.
                let takes_it = |earlier: &Action| {
                    earlier.method == method
                        && earlier.headers.iter().all(|header| action.headers.contains(header))
                };
                if !limited.iter().any(takes_it) {
                    limited.push(Action { method, ..action.clone() });
                }
            }
        }
        limited
    }

    /// Adds a snippet branch's conditions to a rule. An earlier rule already matches the `X-Forwarded-Proto` value `scheme`, so
    /// that value is excluded from the branch's condition on this header. Otherwise the two rules would tie.
    fn without_scheme(&self, action: Action, scheme: &str) -> Option<Action> {
        let (mut rest, mut combiner) = (self.clone(), RegexCombiner::default());
        let Some(wanted) = rest.headers.get_mut("x-forwarded-proto") else { return self.with_values(action) };
        match combiner.intersect(wanted, scheme) {
            Overlap::Nothing => {}
            Overlap::Everything => return None,
            _ => match combiner.subtract(wanted, scheme) {
                Some(others) if others.len() <= conditions::LONGEST_HEADER => *wanted = others,
                _ => {
                    let obstacles = vec!["simplify the `if` on `$http_x_forwarded_proto`".to_owned()];
                    return self.with_values(Action { obstacles, ..Action::default() });
                }
            },
        }
        rest.with_values(action)
    }

    /// Adds the conditions on headers and parameters; `None` if no request can fulfill them. A match names each header only once.
    fn with_values(&self, mut action: Action) -> Option<Action> {
        for (name, wanted) in &self.headers {
            let mut wanted = wanted.clone();
            if let Some(index) =
                action.headers.iter().position(|own| text(&own["name"]).eq_ignore_ascii_case(name))
            {
                let own = action.headers.remove(index);
                let value = text(&own["value"]);
                let own =
                    if own["type"] == "RegularExpression" { value.to_owned() } else { paths::quoted(value) };
                match RegexCombiner::default().intersect(&wanted, &own) {
                    // `Unknown` also drops the rule. That is safe, because the later rules have all
                    // access checks of the location.
                    Overlap::Nothing | Overlap::Unknown => return None,
                    Overlap::Everything => {}
                    Overlap::Part(both) => {
                        wanted = Some(both).filter(|both| both.len() <= conditions::LONGEST_HEADER)?
                    }
                }
            }
            action.headers.push(condition(name, &wanted));
        }
        action.parameters.extend(self.parameters.iter().map(|(name, wanted)| condition(name, wanted)));
        Some(action)
    }
}

fn condition(name: &str, expression: &str) -> Value {
    let kind = Some(ValueConditionType::RegularExpression);
    to_value(&ValueCondition { r#type: kind, name: name.into(), value: expression.into() })
}

/// Serializes an API type to JSON. These types have only strings as keys, so this cannot fail.
fn to_value(settings: &impl Serialize) -> Value {
    serde_json::to_value(settings).unwrap_or_default()
}
