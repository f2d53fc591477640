//! Explains the rule of a request that was served, as far as the access log tells: it has no query, and few headers if any.

use std::fmt;

use http::{HeaderMap, Method};
use postern_config::routing::{self, Advantage, Candidate, Condition, Request, RouteTable, Verdict, path};
use postern_explain::describe::{self, rule_of};
use postern_input::access_log::Record;
use postern_output::{TITLE, paint};

/// The rule that served a request, and the next rule in precedence that also matches it.
#[derive(Debug)]
pub struct Decision {
    rule: String,
    /// What the rule's match requires of a request.
    conditions: String,
    /// The next rule that matches, and why the serving rule takes precedence over it.
    next: Option<(String, Advantage)>,
}

/// Explains a request. Returns `None` if no rule took it, or if the rule is not in the table.
pub fn explain(record: &Record, table: &RouteTable<()>) -> Option<Decision> {
    let port = table.port(record.port)?;
    let listener =
        port.listeners().find(|listener| Some(&**listener.name()) == record.listener.as_deref())?;
    let request = Request {
        host: &routing::host(&record.host),
        path: &path::normalize(&record.path),
        query: None,
        method: &Method::from_bytes(record.method.as_bytes()).ok()?,
        headers: &HeaderMap::new(),
    };
    let explanation = listener.explain(&request);
    // Headers and query parameters are matched last, so a rule that fails only on them may have matched the real request.
    let may_match = |verdict: &Verdict| match verdict {
        Verdict::Mismatch(mismatch) => {
            matches!(mismatch.condition, Condition::Header(_) | Condition::Query(_))
        }
        Verdict::Matched | Verdict::Outranked(_) => true,
    };
    let mut candidates = explanation.candidates.iter().map(|it| (it.candidate, &it.verdict));
    let is_its_rule = |candidate: &Candidate<()>| {
        (Some(candidate.route()), Some(candidate.rule().rule().index)) == (record.route.as_ref(), record.rule)
    };
    let (winner, _) = candidates.find(|(it, verdict)| is_its_rule(it) && may_match(verdict))?;
    let next = candidates.find(|(it, verdict)| !is_its_rule(it) && !matches!(verdict, Verdict::Mismatch(_)));
    Some(Decision {
        rule: rule_of(winner),
        conditions: describe::conditions(winner.matches()),
        next: next.and_then(|(next, _)| Some((rule_of(next), winner.rank().advantage_over(&next.rank())?))),
    })
}

impl fmt::Display for Decision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ({})", paint(TITLE, &self.rule), self.conditions)?;
        match &self.next {
            Some((next, advantage)) => write!(f, ", beats {next} on {advantage}"),
            None => Ok(()),
        }
    }
}
