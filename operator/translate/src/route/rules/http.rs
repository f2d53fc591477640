//! Rules of an HTTPRoute.

use std::collections::BTreeSet;
use std::time::Duration;

use postern_api::durations;
use postern_api::types::{
    HTTP_METHODS, HttpHeaderMatch, HttpPathMatch, HttpRouteMatch, HttpRouteRetry, HttpRouteSpec,
    HttpRouteTimeouts, MatchType, PathMatchType, UnknownFields,
};
use postern_config::{HeaderMatch, PathMatch, Retry, RouteMatch, Timeouts, ValueMatch};

use super::{RegexCheck, RuleDraft};
use crate::patterns::split_flags;
use crate::refusal::{Reason, Refusal, known, not_understood};

/// Parses the matches, timeouts and retries of an HTTPRoute's rules, and collects what is wrong with each rule.
pub(super) fn drafts<'a>(check: RegexCheck<'_>, spec: &'a HttpRouteSpec) -> Vec<RuleDraft<'a>> {
    let drafts = spec.rules.iter().enumerate().map(|(index, rule)| {
        let mut refusals = Vec::new();
        unknown(&mut refusals, &spec.unknown);
        unknown(&mut refusals, &rule.unknown);
        let timeouts =
            rule.timeouts.as_ref().map_or_else(Timeouts::default, |wanted| timeouts(&mut refusals, wanted));
        let retry = rule.retry.as_ref().and_then(|wanted| retry(&mut refusals, wanted));
        let matches = rule.matches.iter().map(|wanted| route_match(check, &mut refusals, wanted)).collect();
        RuleDraft {
            index,
            name: rule.name.as_ref(),
            matches,
            filters: &rule.filters,
            backends: &rule.backend_refs,
            timeouts,
            retry,
            session_persistence: rule.session_persistence.as_ref(),
            refusals,
        }
    });
    drafts.collect()
}

/// Refuses unknown fields, because they might restrict which requests the rule matches.
pub(super) fn unknown(refusals: &mut Vec<Refusal>, fields: &UnknownFields) {
    refusals.extend(not_understood(fields).map(|message| Reason::UnsupportedValue.because(message)));
}

/// Reads a match. A condition that cannot be read is left out, which makes the match wider: its rule then fails, for all
/// requests that the user can have meant.
fn route_match(check: RegexCheck<'_>, refusals: &mut Vec<Refusal>, wanted: &HttpRouteMatch) -> RouteMatch {
    unknown(refusals, &wanted.unknown);
    let method = wanted.method.as_ref().filter(|method| {
        let known = HTTP_METHODS.contains(&method.as_str());
        if !known {
            refusals.push(Reason::UnsupportedValue.because(format!(
                "the method `{method}` is not known: use a standard HTTP method such as GET or POST"
            )));
        }
        known
    });
    RouteMatch {
        path: wanted.path.as_ref().map_or_else(PathMatch::default, |path| path_match(check, refusals, path)),
        method: method.cloned(),
        headers: headers(check, refusals, &wanted.headers),
        query: query(check, refusals, &wanted.query_params),
    }
}

/// Reads a condition on the path. An invalid one is replaced by the narrowest match that covers what the user can have meant: the
/// literal beginning of an expression, or else the prefix `/`, which ranks below all more specific matches.
fn path_match(check: RegexCheck<'_>, refusals: &mut Vec<Refusal>, wanted: &HttpPathMatch) -> PathMatch {
    unknown(refusals, &wanted.unknown);
    let mut value = wanted.value.clone().unwrap_or_else(|| "/".into());
    let kind = wanted.kind.as_ref().unwrap_or(&PathMatchType::PathPrefix);
    if matches!(kind, PathMatchType::Exact | PathMatchType::PathPrefix) && !value.starts_with('/') {
        let message = format!("the path `{value}` has to begin with `/`");
        refusals.push(Reason::UnsupportedValue.because(message));
        value.insert(0, '/');
    }
    match kind {
        PathMatchType::Exact => PathMatch::Exact(value),
        PathMatchType::PathPrefix => PathMatch::PathPrefix(value),
        PathMatchType::RegularExpression => match regex(check, "path", &value) {
            Ok(()) => PathMatch::RegularExpression(value),
            Err(refusal) => {
                refusals.push(refusal);
                plain_start(&value)
            }
        },
        PathMatchType::Unknown(kind) => {
            let hint = "use Exact, PathPrefix or RegularExpression";
            let message = format!("the path match type `{kind}` is not supported: {hint}");
            refusals.push(Reason::UnsupportedValue.because(message));
            PathMatch::default()
        }
    }
}

/// Returns a match for all paths that start with the literal beginning of an unusable expression.
pub(super) fn plain_start(pattern: &str) -> PathMatch {
    let (flags, pattern) = split_flags(pattern.strip_prefix('^').unwrap_or(pattern));
    let (mut plain, mut rest) =
        (String::new(), pattern.strip_prefix('^').unwrap_or(pattern).chars().peekable());
    while let Some(next) = rest.next() {
        let literal = match next {
            '\\' => rest.next_if(|escaped| "/.-".contains(*escaped)),
            _ => Some(next).filter(|sign| !".+*?()|[]{}^$".contains(*sign)),
        };
        let is_optional = rest.peek().is_some_and(|sign| "*?{".contains(*sign));
        let Some(literal) = literal.filter(|_| !is_optional) else { break };
        plain.push(literal);
    }
    if plain == "/" || !plain.starts_with('/') || may_begin_otherwise(pattern) {
        return PathMatch::default();
    }
    let flags = if flags.contains('i') { "(?i)" } else { "" };
    PathMatch::RegularExpression(format!("{flags}{}.*", plain.replace('.', r"\.")))
}

/// Returns whether an expression may have alternatives at its top level, as `/a|/b` has, so that its matches need not share a
/// beginning. A `|` inside of a group or a class does not count, unless the brackets are unbalanced.
fn may_begin_otherwise(pattern: &str) -> bool {
    let (mut depth, mut is_in_class, mut rest) = (0_usize, false, pattern.chars());
    while let Some(next) = rest.next() {
        match next {
            '\\' => _ = rest.next(),
            _ if is_in_class => is_in_class = next != ']',
            '[' => is_in_class = true,
            '|' | ')' if depth == 0 => return pattern.contains('|'),
            '(' => depth += 1,
            ')' => depth -= 1,
            _ => {}
        }
    }
    (depth > 0 || is_in_class) && pattern.contains('|')
}

/// Reads conditions on headers. "If multiple entries specify equivalent header names, only the first entry with an
/// equivalent name MUST be considered for a match."
pub(super) fn headers(
    check: RegexCheck<'_>,
    refusals: &mut Vec<Refusal>,
    wanted: &[HttpHeaderMatch],
) -> Vec<HeaderMatch> {
    let mut seen = BTreeSet::new();
    let mut conditions = Vec::new();
    for header in wanted {
        let name = header.name.to_ascii_lowercase();
        if !seen.insert(name.clone()) {
            continue;
        }
        if http::HeaderName::from_bytes(name.as_bytes()).is_err() {
            let message =
                format!("`{}` is not a valid header name: use letters, digits and `-`", header.name);
            refusals.push(Reason::UnsupportedValue.because(message));
            continue;
        }
        let value = keep(refusals, value_match(check, &format!("header `{name}`"), header));
        conditions.extend(value.map(|value| HeaderMatch { name, value }));
    }
    conditions
}

/// Reads conditions on query parameters. Names are case-sensitive, and only the first condition for each name counts.
fn query(check: RegexCheck<'_>, refusals: &mut Vec<Refusal>, wanted: &[HttpHeaderMatch]) -> Vec<HeaderMatch> {
    let mut seen = BTreeSet::new();
    let first = wanted.iter().filter(|parameter| seen.insert(parameter.name.as_str()));
    let read = first.filter_map(|parameter| {
        let value =
            keep(refusals, value_match(check, &format!("query parameter `{}`", parameter.name), parameter))?;
        Some(HeaderMatch { name: parameter.name.clone(), value })
    });
    read.collect()
}

fn value_match(check: RegexCheck<'_>, what: &str, wanted: &HttpHeaderMatch) -> Result<ValueMatch, Refusal> {
    known(what, &wanted.unknown)?;
    let value = wanted.value.clone();
    match wanted.kind.as_ref().unwrap_or(&MatchType::Exact) {
        MatchType::Exact => Ok(ValueMatch::Exact(value)),
        MatchType::RegularExpression => {
            regex(check, what, &value).map(|()| ValueMatch::RegularExpression(value))
        }
        MatchType::Unknown(kind) => Err(Reason::UnsupportedValue.because(format!(
            "the match type `{kind}` of {what} is not supported: use Exact or RegularExpression"
        ))),
    }
}

/// Refuses an expression that does not compile or would compile to too much.
pub(super) fn regex(check: RegexCheck<'_>, what: &str, pattern: &str) -> Result<(), Refusal> {
    check(pattern).map_err(|problem| {
        Reason::UnsupportedValue
            .because(format!("the regular expression `{pattern}` for the {what} cannot be used: {problem}"))
    })
}

/// Returns the value of a result, or adds its error to `refusals`.
fn keep<T>(refusals: &mut Vec<Refusal>, result: Result<T, Refusal>) -> Option<T> {
    result.map_err(|refusal| refusals.push(refusal)).ok()
}

fn timeouts(refusals: &mut Vec<Refusal>, wanted: &HttpRouteTimeouts) -> Timeouts {
    unknown(refusals, &wanted.unknown);
    // HTTPRouteTimeouts: "a zero-valued timeout (\"0s\") SHOULD be interpreted as disabling the timeout"
    let or_unlimited = |timeout: Duration| if timeout.is_zero() { Timeouts::UNLIMITED } else { timeout };
    let timeouts = Timeouts {
        request: duration(refusals, "timeouts.request", &wanted.request).map(or_unlimited),
        backend_request: duration(refusals, "timeouts.backendRequest", &wanted.backend_request)
            .map(or_unlimited),
    };
    if let (Some(request), Some(backend_request)) = (timeouts.request, timeouts.backend_request)
        && backend_request > request
        && backend_request != Timeouts::UNLIMITED
    {
        let message = "`timeouts.backendRequest` cannot be longer than `timeouts.request`: shorten it";
        refusals.push(Reason::UnsupportedValue.because(message));
    }
    timeouts
}

/// Reads a duration; `None` if it is absent or invalid.
fn duration(refusals: &mut Vec<Refusal>, field: &str, text: &Option<String>) -> Option<Duration> {
    let text = text.as_ref()?;
    let parsed = durations::parse(text).ok_or_else(|| {
        Reason::UnsupportedValue.because(format!(
            "`{field}` is `{text}`, which is not a valid duration: use a value such as 500ms, 10s or 1m30s"
        ))
    });
    keep(refusals, parsed)
}

/// Reads the retries; `None` if they are disabled. A `backoff` of zero is the default one: without any pause, retries would
/// add to the load that made the first attempt fail.
fn retry(refusals: &mut Vec<Refusal>, wanted: &HttpRouteRetry) -> Option<Retry> {
    unknown(refusals, &wanted.unknown);
    let backoff = duration(refusals, "retry.backoff", &wanted.backoff).filter(|pause| !pause.is_zero());
    let codes: BTreeSet<u16> = wanted.codes.iter().copied().collect();
    if let Some(code) = codes.iter().find(|code| !(400..600).contains(*code)) {
        let message = format!("responses with status {code} cannot be retried: use 400 to 599");
        refusals.push(Reason::UnsupportedValue.because(message));
    }
    // HTTPRouteRetry.attempts: "An explicit zero value MUST disable retries."
    let attempts = u32::try_from(wanted.attempts.unwrap_or(1)).unwrap_or(u32::MAX);
    (attempts > 0).then(|| Retry { attempts, codes: codes.into_iter().collect(), backoff, conditions: None })
}
