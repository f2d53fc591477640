//! Finds conditions that match less than they seem to: a `*` meant as a wildcard, or an expression meant to match a substring.
//!
//! A condition that selects or admits requests is served as it is written. One that denies or limits would let the requests that
//! it misses pass, so it is widened to its likely meaning, which includes the literal one.

use postern_api::nearest::is_within;
use postern_api::types::{AccessPolicySpec, AuthorizationRuleSettings, ClaimMatchType, HTTP_METHODS};
use postern_config::{
    AccessPolicy, AuthorizationRule, ClaimComparison, ClaimCondition, ComputedHeader, Filter, PathMatch,
    RateLimitPolicy, RouteMatch, TrafficPolicy, ValueMatch,
};

use crate::risks::{Risk, RiskKind};

/// The most warnings about misleading patterns that are reported for one policy.
const FEW: usize = 4;

/// A regular expression for any text, including line breaks, which a decoded path can have.
const ANY: &str = "(?s:.*)";

/// The text of a condition on requests, by what it is compared with.
#[derive(Clone, Copy)]
enum Pattern<'a> {
    Path(&'a str),
    PathExpression(&'a str),
    /// A literal value of a header or a query parameter.
    Value(&'a str),
    Claim(&'a str),
    /// An expression for anything but a path.
    Expression(&'a str),
}

/// Whether a condition restricts requests or selects them.
#[derive(Clone, Copy, Eq, PartialEq)]
enum Purpose {
    /// The condition denies or limits, so the requests that it misses pass.
    Restrict,
    Select,
}

/// The patterns in an object's conditions, each with the path of its field.
type Fields<'a> = Vec<(String, Pattern<'a>)>;

/// How a pattern in a condition matches less than it seems to, with the fix.
pub(crate) struct Surprise {
    /// A phrase that follows the name of a field or a rule. It quotes only paths, since other values can be secrets.
    pub(crate) predicate: String,
    pub(crate) hint: &'static str,
}

impl<'a> Pattern<'a> {
    fn of_path(path: &'a PathMatch) -> Self {
        match path {
            PathMatch::Exact(text) | PathMatch::PathPrefix(text) => Self::Path(text),
            PathMatch::RegularExpression(text) => Self::PathExpression(text),
        }
    }

    fn of_value(value: &'a ValueMatch) -> Self {
        match value {
            ValueMatch::Exact(text) => Self::Value(text),
            ValueMatch::RegularExpression(text) => Self::Expression(text),
        }
    }

    fn check(self, purpose: Purpose) -> Option<Surprise> {
        const LITERAL: &str = "matches a value only literally, because `*` is no wildcard";
        const ANCHOR: &str = "add `.*` where more may precede or follow, or write both `^` and `$`";
        let (predicate, hint) = match self {
            Self::Path(path) if path.contains('*') => (
                format!("matches `{path}` only literally, because `*` is no wildcard in a path"),
                "use a `PathPrefix` without `*`, which matches all paths below it, or a `RegularExpression`",
            ),
            Self::Value(text) if is_glob(text) => (LITERAL.into(), "use the `type` RegularExpression"),
            Self::Claim(text) if is_glob(text) => {
                (LITERAL.into(), "use the `type` Prefix or Suffix without it")
            }
            Self::PathExpression(text) if with_wildcards(text) != text => (
                format!(
                    "matches only slashes for `/*` in `{text}`, because `*` is no wildcard in an expression"
                ),
                "write `/.*`, or add `$` if slashes are meant",
            ),
            Self::PathExpression(text)
                if purpose == Purpose::Restrict && with_final_wildcard(text).is_some() =>
            {
                (
                    format!(
                        "only repeats the last letter of `{text}`, because `*` is no wildcard in an expression"
                    ),
                    "write `.*`, or add `$` if that letter is meant",
                )
            }
            Self::PathExpression(text) if is_search(text, true, purpose) => {
                (format!("compares `{text}` with the whole path, and does not search for it"), ANCHOR)
            }
            Self::Expression(text) if is_search(text, false, purpose) => {
                ("compares an expression with the whole value, and does not search for it".into(), ANCHOR)
            }
            _ => return None,
        };
        Some(Surprise { predicate, hint })
    }
}

/// Returns whether a literal value looks like a wildcard. `*/*` is a value of `Accept`.
fn is_glob(text: &str) -> bool {
    text != "*/*" && (text.starts_with('*') || text.ends_with('*'))
}

/// Returns a literal text with `*` for each `.*`, which is the wildcard of an expression whose `type` was forgotten.
fn as_glob(text: &str) -> String {
    text.replace(".*", "*")
}

/// Returns an expression for a text in which each `*` stands for any text.
fn of_glob(text: &str) -> String {
    Vec::from_iter(text.split('*').map(regex_syntax::escape)).join(ANY)
}

/// Returns a regular expression in which `/*` also matches any text, as in the glob `/api/*`, wherever it ends a path segment or
/// an alternative. An expression that ends in `$` is unchanged, since its `/*` is taken to mean trailing slashes.
fn with_wildcards(expression: &str) -> String {
    if expression.ends_with('$') {
        return expression.into();
    }
    let mut pieces = expression.split("/*");
    let mut widened = String::from_iter(pieces.next());
    for piece in pieces.map(|piece| piece.trim_start_matches('*')) {
        let is_wildcard = piece.is_empty() || piece.starts_with(['/', '|', ')']);
        widened += &if is_wildcard { format!("/*(?:/{ANY})?{piece}") } else { format!("/*{piece}") };
    }
    widened
}

/// Returns an expression in which a final `*` after a word stands for any text too; `None` if there is no such asterisk.
fn with_final_wildcard(expression: &str) -> Option<String> {
    let word = expression.strip_suffix('*')?;
    let mut letters = word.char_indices().rev().take_while(|(_, sign)| sign.is_alphanumeric());
    // Two letters have to precede the `*`, because a single one may be part of a class, as in `\d*`.
    let ((at, last), _) = letters.next().zip(letters.next())?;
    Some(format!("{}(?:{last}{ANY})?", &word[..at]))
}

/// Returns an expression that matches any text that contains a match of `expression`, whose anchors still apply.
fn searching(expression: &str) -> String {
    // With the flag `x`, a comment would swallow the rest. This line break ends the comment, and is ignored otherwise.
    let end = if expression.contains('#') { "(?x)\n" } else { "" };
    format!("{ANY}(?:{expression}{end}){ANY}")
}

/// Splits an expression into leading flags, such as `(?i)`, and the rest. The flag `x` changes the syntax, and so stays in the rest.
pub(crate) fn split_flags(expression: &str) -> (&str, &str) {
    let flags = expression.strip_prefix("(?").and_then(|rest| rest.split_once(')'));
    match flags.filter(|(flags, _)| flags.chars().all(|flag| "imsU".contains(flag))) {
        Some((_, rest)) => expression.split_at(expression.len() - rest.len()),
        None => ("", expression),
    }
}

/// Returns whether an expression is written as for nginx or grep, which accept any text around a match.
fn is_search(expression: &str, is_path: bool, purpose: Purpose) -> bool {
    let (_, text) = split_flags(expression);
    let has_plain_alternatives = text.contains('|') && !text.contains(['(', '[']) && !text.contains(r"\|");
    if has_plain_alternatives
        && text.split('|').any(|it| it.starts_with('^') && is_search(it, is_path, purpose))
    {
        return true;
    }
    let (start, end) =
        (text.trim_start_matches(['^', '(', '?', ':']), text.trim_end_matches(['$', ')', '?', '|']));
    let is_start_open = start.starts_with(".*") || start.starts_with(".+");
    let is_end_open = end.ends_with(".*") || end.ends_with(".+");
    let lacks_slash = text.starts_with(char::is_alphanumeric) || start.starts_with(r"\.");
    let is_words = text.contains(char::is_alphanumeric)
        && text.chars().all(|sign| sign.is_alphanumeric() || "/-_ ".contains(sign));
    match (text.starts_with('^'), text.ends_with('$')) {
        (true, true) => false,
        (true, false) => !is_end_open,
        (false, _) if is_path && lacks_slash => true,
        (false, true) => !is_path && !is_start_open,
        // Plain words suggest a substring search: an exact comparison needs no expression, except to ignore case.
        (false, false) => purpose == Purpose::Restrict && is_words && text == expression,
    }
}

/// Returns the first misleading pattern in the matches and the filters of a route's rule.
pub(crate) fn of_rule<'a>(
    matches: &'a [RouteMatch],
    filters: impl Iterator<Item = &'a Filter>,
) -> Option<Surprise> {
    let mut fields = Vec::from_iter(matches.iter().flat_map(|wanted| in_match("", wanted)));
    for filter in filters {
        if let Filter::SetHeaders(headers) = filter {
            fields.extend(
                [&headers.request, &headers.response].into_iter().flat_map(|list| in_headers("", list)),
            );
        }
    }
    fields.into_iter().find_map(|(_, pattern)| pattern.check(Purpose::Select))
}

/// Widens the misleading patterns in an AccessPolicy's `deny` rules to their likely meaning, and returns warnings about all of
/// its conditions. `spec` is the policy as the user wrote it.
pub(crate) fn settle_access(policy: &mut AccessPolicy, spec: &AccessPolicySpec) -> Vec<Risk> {
    let (mut widened, mut others) = (Widened::default(), Fields::new());
    if let Some(rules) = &mut policy.authorization {
        let written = spec.authorization.iter().flat_map(|rules| &rules.deny);
        for (index, (rule, written)) in rules.deny.iter_mut().zip(written).enumerate() {
            widened.rule(&format!("authorization.deny[{index}]"), rule, written);
        }
        others = in_rules("authorization.allow", rules.allow.as_deref().unwrap_or_default());
    }
    others.extend(
        listed("exempt", &policy.exempt).flat_map(|(field, wanted)| in_match(&field, &wanted.request)),
    );
    for (field, method) in listed("authentication.anyOf", &policy.authentication) {
        if let Some(text) = method.certificate.as_ref().and_then(|rules| rules.subject_pattern.as_ref()) {
            others.push((format!("{field}.clientCertificate.subjectPattern"), Pattern::Expression(text)));
        }
    }
    [widened.0, risks(others)].concat()
}

/// Widens the misleading patterns in the matches of a RateLimitPolicy to their likely meaning, and returns warnings about them.
pub(crate) fn settle_limits(policy: &mut RateLimitPolicy) -> Vec<Risk> {
    let mut widened = Widened::default();
    for (index, limit) in policy.limits.iter_mut().enumerate() {
        for (place, wanted) in limit.matches.iter_mut().enumerate() {
            widened.request(&format!("limits[{index}].match[{place}]"), wanted);
        }
    }
    widened.0
}

/// The warnings about the first few conditions whose patterns have been widened to their likely meaning.
#[derive(Default)]
struct Widened(Vec<Risk>);

impl Widened {
    /// Returns whether a pattern that denies or limits requests matches less than it seems to, and so has to be widened to its
    /// likely meaning. If so, also records a warning.
    fn check(&mut self, field: &str, pattern: Pattern<'_>) -> bool {
        let Some(Surprise { predicate, hint }) = pattern.check(Purpose::Restrict) else { return false };
        if self.0.len() < FEW {
            let fact = format!(
                "as written, `{field}` {predicate}, so it also covers the requests that it seems to mean"
            );
            self.0.push(Risk { path: format!("spec.{field}"), fact, hint, kind: RiskKind::WidenedPattern });
        }
        true
    }

    fn path(&mut self, field: &str, path: &mut PathMatch) {
        if !self.check(field, Pattern::of_path(path)) {
            return;
        }
        *path = match &*path {
            PathMatch::RegularExpression(text) => {
                let meant = with_wildcards(text);
                let meant = with_final_wildcard(&meant).unwrap_or(meant);
                let is_search = is_search(text, true, Purpose::Restrict);
                PathMatch::RegularExpression(if is_search { searching(&meant) } else { meant })
            }
            PathMatch::Exact(text) | PathMatch::PathPrefix(text) => {
                let text = &as_glob(text);
                match text.trim_end_matches('*').strip_suffix('/') {
                    Some(folder) if !folder.contains('*') => {
                        PathMatch::PathPrefix(if folder.is_empty() { "/".into() } else { folder.into() })
                    }
                    _ if matches!(path, PathMatch::Exact(_)) => PathMatch::RegularExpression(of_glob(text)),
                    _ => PathMatch::RegularExpression(format!(
                        "{}(?:/{ANY})?",
                        of_glob(text.trim_end_matches('/'))
                    )),
                }
            }
        };
    }

    fn value(&mut self, field: &str, value: &mut ValueMatch) {
        if self.check(field, Pattern::of_value(value)) {
            *value = ValueMatch::RegularExpression(match &*value {
                ValueMatch::Exact(text) => of_glob(&as_glob(text)),
                ValueMatch::RegularExpression(text) => searching(text),
            });
        }
    }

    fn claim(&mut self, field: &str, claim: &mut ClaimCondition) {
        let Some(index) = claim.any_of.iter().position(|value| is_glob(value)) else { return };
        self.check(&format!("{field}.anyOf[{index}]"), Pattern::Claim(&claim.any_of[index]));
        for value in &mut claim.any_of {
            *value = as_glob(value);
            match claim.comparison {
                ClaimComparison::Prefix if !value.ends_with('*') => value.push('*'),
                ClaimComparison::Suffix if !value.starts_with('*') => value.insert(0, '*'),
                _ => {}
            }
        }
        claim.comparison = ClaimComparison::Wildcard;
    }

    fn request(&mut self, field: &str, wanted: &mut RouteMatch) {
        self.path(&format!("{field}.path"), &mut wanted.path);
        for (list, conditions) in [("headers", &mut wanted.headers), ("queryParams", &mut wanted.query)] {
            for (index, condition) in conditions.iter_mut().enumerate() {
                self.value(&format!("{field}.{list}[{index}]"), &mut condition.value);
            }
        }
    }

    fn rule(&mut self, field: &str, rule: &mut AuthorizationRule, written: &AuthorizationRuleSettings) {
        // A misspelled method would deny nothing. TRACK, which Microsoft's servers know, is no misspelling of TRACE.
        let typos = rule
            .methods
            .iter()
            .filter(|method| *method != "TRACK" && !HTTP_METHODS.contains(&method.as_str()));
        let meant = typos.flat_map(|typo| HTTP_METHODS.iter().filter(|method| is_within(1, typo, method)));
        rule.methods.extend(Vec::from_iter(meant.map(|method| (*method).to_owned())));
        for (index, path) in rule.paths.iter_mut().enumerate() {
            self.path(&format!("{field}.paths[{index}]"), path);
        }
        for (index, header) in rule.headers.iter_mut().enumerate() {
            for (place, value) in header.any_of.iter_mut().enumerate() {
                self.value(&format!("{field}.headers[{index}].anyOf[{place}]"), value);
            }
        }
        for (index, (claim, written)) in rule.claims.iter_mut().zip(&written.claims).enumerate() {
            // Claims have no regular expressions, so `Exact` is the only way to name a scope such as `orders:*` literally.
            if written.r#type != Some(ClaimMatchType::Exact) {
                self.claim(&format!("{field}.claims[{index}]"), claim);
            }
        }
    }
}

/// Returns warnings about misleading patterns in the conditions of a TrafficPolicy.
pub(crate) fn of_traffic(policy: &TrafficPolicy) -> Vec<Risk> {
    let mut fields = in_headers("responseHeaders.computed", &policy.computed_headers);
    if let Some(agents) = policy.compression.as_ref().and_then(|settings| settings.without_gzip.as_ref()) {
        for (name, text) in [("userAgent", Some(&agents.user_agent)), ("except", agents.except.as_ref())] {
            fields.extend(
                text.map(|text| (format!("compression.withoutGzip.{name}"), Pattern::Expression(text))),
            );
        }
    }
    risks(fields)
}

fn risks(fields: Fields<'_>) -> Vec<Risk> {
    let all = fields.into_iter().filter_map(|(field, pattern)| {
        let Surprise { predicate, hint } = pattern.check(Purpose::Select)?;
        let fact = format!("`{field}` {predicate}");
        Some(Risk { path: format!("spec.{field}"), fact, hint, kind: RiskKind::NarrowPattern })
    });
    all.take(FEW).collect()
}

fn in_match<'a>(field: &str, wanted: &'a RouteMatch) -> Fields<'a> {
    let values = listed(format!("{field}.headers"), &wanted.headers)
        .chain(listed(format!("{field}.queryParams"), &wanted.query))
        .map(|(field, condition)| (field, Pattern::of_value(&condition.value)));
    [(format!("{field}.path"), Pattern::of_path(&wanted.path))].into_iter().chain(values).collect()
}

fn in_rules<'a>(field: &str, rules: &'a [AuthorizationRule]) -> Fields<'a> {
    let mut all = Fields::new();
    for (field, rule) in listed(field, rules) {
        all.extend(
            listed(format!("{field}.paths"), &rule.paths)
                .map(|(field, path)| (field, Pattern::of_path(path))),
        );
        for (field, header) in listed(format!("{field}.headers"), &rule.headers) {
            all.extend(
                listed(field + ".anyOf", &header.any_of)
                    .map(|(field, value)| (field, Pattern::of_value(value))),
            );
        }
        for (field, claim) in listed(format!("{field}.claims"), &rule.claims) {
            all.extend(
                listed(field + ".anyOf", &claim.any_of).map(|(field, value)| (field, Pattern::Claim(value))),
            );
        }
    }
    all
}

fn in_headers<'a>(field: &str, headers: &'a [ComputedHeader]) -> Fields<'a> {
    let conditions =
        listed(field, headers).filter_map(|(field, header)| Some((field, header.when.as_ref()?)));
    conditions.map(|(field, when)| (field + ".when.pattern", Pattern::Expression(&when.pattern))).collect()
}

/// Returns the entries of a list, each with its field.
fn listed<T>(field: impl std::fmt::Display, entries: &[T]) -> impl Iterator<Item = (String, &T)> {
    entries.iter().enumerate().map(move |(index, entry)| (format!("{field}[{index}]"), entry))
}
