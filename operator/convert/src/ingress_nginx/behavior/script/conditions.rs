//! Splits requests by a snippet's condition: into those that an HTTPRoute match can select, and the rest.

use postern_api::types::HTTP_METHODS;
use postern_compare::Overlap;
use postern_config::routing::check_regex;

use super::walk::{Captures, Path, Walk, Way};
use crate::ingress_nginx::behavior::variables;
use crate::ingress_nginx::paths;
use crate::ingress_nginx::snippet::{Condition, Snippet, Step, Test};

/// Requests split into subsets by an nginx condition, each with whether the condition holds. The last subset has all remaining
/// requests. The error says why the requests cannot be split.
type Forks<'a> = Result<Vec<(Way<'a>, bool)>, String>;

/// The maximum lengths of regular expressions in HTTPRoute matches. The limit for paths leaves room for the padding that is added
/// later to put expressions in nginx's order.
const LONGEST_PATH: usize = 700;
pub(super) const LONGEST_HEADER: usize = 4096;
const LONGEST_PARAMETER: usize = 1024;
/// The most header and query conditions that snippets add to an HTTPRoute match. A match may have 16 headers, and the rest are
/// needed for canaries, `X-Forwarded-Proto` and wildcard hosts.
const VALUES_OF_CASE: usize = 12;

const TOO_COMPLEX: &str = "its expression cannot be combined with the path or with an earlier condition";

/// The part of a request that a match tests.
#[derive(Clone, Copy, Debug)]
enum Subject<'s> {
    Path,
    Header(&'s str),
    Parameter(&'s str),
}

impl<'a> Walk<'a, '_> {
    /// Divides requests by the condition of an `if`.
    pub(super) fn fork(&mut self, way: &Way<'a>, condition: &Condition, body: &Snippet) -> Forks<'a> {
        let (whole, pattern) = match &condition.test {
            Test::IsSet => ("[^0].*|0.+".to_owned(), None),
            Test::Equals(text) => match self.with_host(&way.case.variables.fill(text)) {
                text if text.contains('$') => return Err("it compares two variables".into()),
                text => (paths::quoted(&text), None),
            },
            Test::Matches(pattern) => (paths::searched(pattern)?, Some(pattern.as_str())),
        };
        let subject = self.with_host(&way.case.variables.fill(&condition.subject));
        if pattern.is_some_and(|pattern| pattern.contains("(?x") || pattern.contains("(?ix")) {
            return Err("its expression has the flag `x`".into());
        }
        // nginx tests the decoded path, and Postern the encoded one. If the pattern allows `%`, a forbidden character could pass
        // the check in its percent-encoded form.
        let may_allow_escape = ["%", "[^", r"\S", r"\W", r"\D"]
            .iter()
            .any(|sign| pattern.is_some_and(|text| text.replace("[^/]", "").contains(sign)));
        if self.has_refusal
            && condition.is_negated
            && may_allow_escape
            && ["$uri", "$document_uri"].contains(&subject.as_str())
        {
            return Err("it refuses characters of the path that clients can encode".into());
        }
        let mut way = way.clone();
        self.check_exactness(&mut way, condition, body)?;
        if pattern.is_some() {
            way.captures = Captures::Unknown;
        }
        let forks = match variables::only_name(&subject) {
            // With an invalid name, the API server would reject the route, and later rules would get its requests.
            Some(name) if !is_valid_name(name) => Err("the name of its variable is not valid".into()),
            Some(name) => self.on_variable(way, name, &whole, pattern),
            None if subject.contains('$') => {
                Err(format!("`{}` has several parts of the request", condition.subject))
            }
            None => self.on_text(way, &subject, &whole, pattern),
        };
        Ok(forks?.into_iter().map(|(way, holds)| (way, holds != condition.is_negated)).collect())
    }

    /// Divides requests by the pattern of a `rewrite`.
    pub(super) fn fork_on_path(&mut self, way: &Way<'a>, pattern: &str) -> Forks<'a> {
        let mut way = way.clone();
        way.captures = Captures::Unknown;
        self.on_path(way, &paths::searched(pattern)?, Some(pattern))
    }

    /// Replaces variables such as `$host` in a text, if the host is the same for all requests.
    fn with_host(&self, text: &str) -> String {
        let host = &self.server.host;
        let is_host = |name: &str| {
            ["best_http_host", "host", "http_host"].contains(&name)
                || (name == "server_name" && self.server.alias_of.is_none())
        };
        variables::replaced(text, |name| {
            (is_host(name) && !host.is_empty() && !host.starts_with('*')).then(|| host.clone())
        })
    }

    fn on_variable(&mut self, way: Way<'a>, name: &str, whole: &str, pattern: Option<&str>) -> Forks<'a> {
        let attribute = variables::attribute(name)
            .filter(|_| !name.ends_with("_forwarded_for") || name.starts_with("http_"));
        let attribute = attribute.unwrap_or_default();
        match name {
            "https" => self.on_scheme(way, ["on", ""], whole),
            "scheme" | "pass_access_scheme" => self.on_scheme(way, ["https", "http"], whole),
            "server_port" => self.on_scheme(way, ["443", "80"], whole),
            "request_method" => self.on_method(way, whole),
            "request_uri" => paths::check(whole).and_then(|()| self.on_requested(way, whole, pattern, true)),
            // In nginx, `$` also matches before a line feed at the end.
            "uri" | "document_uri" => self.on_path(way, &paths::with_line_feed(whole), pattern),
            "best_http_host" | "host" | "http_host" => self.narrow(way, Subject::Header("host"), whole),
            _ => match attribute.rsplit_once('.') {
                Some(("http.request.header", header)) => self.on_value(way, Subject::Header(header), whole),
                Some(("http.request.cookie", cookie)) => self.on_cookie(way, cookie, whole),
                Some(("url.query", parameter)) => {
                    let sets_query =
                        |step: &Step| matches!(step, Step::Rewrite { target, .. } if target.contains('?'));
                    if whole.contains('%')
                        || whole.contains(r"\+")
                        || way.case.steps.iter().any(|(_, step)| sets_query(step))
                    {
                        return Err(format!(
                            "`${name}` is compared with encoded text, or after a rewrite of the query"
                        ));
                    }
                    self.on_value(way, Subject::Parameter(parameter), whole)
                }
                _ => Err(format!("it reads `${name}`, which no match can")),
            },
        }
    }

    fn holds(&mut self, whole: &str, text: &str) -> Result<bool, String> {
        self.combiner.is_match(whole, text).ok_or_else(|| TOO_COMPLEX.into())
    }

    fn on_text(&mut self, mut way: Way<'a>, text: &str, whole: &str, pattern: Option<&str>) -> Forks<'a> {
        let holds = self.holds(whole, text)?;
        if let Some(pattern) = pattern.filter(|_| holds) {
            let groups = self.combiner.captures(&paths::without_lookahead(pattern), text);
            way.captures = groups.map_or(Captures::Unknown, Captures::Fixed);
        }
        Ok(vec![(way, holds)])
    }

    fn on_scheme(&mut self, mut way: Way<'a>, [secure, plain]: [&str; 2], whole: &str) -> Forks<'a> {
        let (with_tls, without) = (self.holds(whole, secure)?, self.holds(whole, plain)?);
        let key = ("scheme".to_owned(), String::new());
        if way.case.requests.needs_tls {
            return Ok(vec![(way, with_tls)]);
        } else if with_tls == without || way.excluded.contains(&key) {
            return Ok(vec![(way, without)]);
        }
        let mut secure = way.clone();
        secure.case.requests.needs_tls = true;
        way.excluded.push(key);
        Ok(vec![(secure, with_tls), (way, without)])
    }

    fn on_method(&mut self, mut way: Way<'a>, whole: &str) -> Forks<'a> {
        let key = |method: &str| ("method".to_owned(), method.to_owned());
        let is_open = way.case.requests.methods.is_empty();
        let possible = if is_open { HTTP_METHODS } else { &way.case.requests.methods };
        let (mut matching, mut others) = (Vec::new(), Vec::new());
        for method in possible.iter().copied().filter(|method| !way.excluded.contains(&key(method))) {
            if self.holds(whole, method)? { matching.push(method) } else { others.push(method) }
        }
        let with = |methods: &[&'static str], holds: bool| {
            let mut way = way.clone();
            way.case.requests.methods = methods.to_vec();
            (!methods.is_empty()).then_some((way, holds))
        };
        let (mut forks, rest) = (Vec::from_iter(with(&matching, true)), with(&others, false));
        if !is_open {
            forks.extend(rest);
            return Ok(forks);
        }
        let unnamed = self.combiner.subtract("[A-Z_-]+", &HTTP_METHODS.join("|")).ok_or(TOO_COMPLEX)?;
        let has_unnamed = self.combiner.intersect(&unnamed, whole) != Overlap::Nothing;
        // A policy cannot deny GET without HEAD, or list methods that have no name in an HTTPRoute. In those cases, the remaining
        // methods get their own rules, and all others get 405.
        if self.has_refusal && (has_unnamed || (matching.contains(&"GET") && others.contains(&"HEAD"))) {
            forks.extend(rest);
            way.change("methods that an HTTPRoute cannot name, such as PROPFIND, get 405");
            way.respond_with(405);
        } else if self.has_refusal {
            way.case.denied_methods.extend(&matching);
        } else if has_unnamed {
            way.change("`if` does not match methods that an HTTPRoute cannot name, such as PROPFIND");
        }
        way.excluded.extend(matching.into_iter().map(key));
        forks.push((way, false));
        Ok(forks)
    }

    fn on_path(&mut self, way: Way<'a>, whole: &str, pattern: Option<&str>) -> Forks<'a> {
        paths::check(whole)?;
        match way.path.clone() {
            Path::Requested => self.on_requested(way, whole, pattern, false),
            Path::Fixed(path) => self.on_text(way, &path, whole, pattern),
            Path::Rewritten(possible) => match self.combiner.intersect(&possible, whole) {
                Overlap::Nothing => Ok(vec![(way, false)]),
                Overlap::Everything => Ok(vec![(way, true)]),
                _ => Err("it depends on what an earlier `rewrite` has captured".into()),
            },
        }
    }

    fn on_requested(
        &mut self,
        way: Way<'a>,
        whole: &str,
        pattern: Option<&str>,
        has_query: bool,
    ) -> Forks<'a> {
        let mut forks = self.narrow(way, Subject::Path, whole)?;
        if let (Some((way, true)), Some(pattern)) = (forks.first_mut(), pattern) {
            way.captures = Captures::OfPath { pattern: paths::without_lookahead(pattern), has_query };
        }
        Ok(forks)
    }

    /// Splits requests by a condition on a header or query parameter. nginx treats a missing value as empty, while an HTTPRoute
    /// match requires the value to be present. So a condition that holds for the empty value needs an extra split.
    fn on_value(&mut self, way: Way<'a>, subject: Subject<'_>, whole: &str) -> Forks<'a> {
        if !self.holds(whole, "")? {
            return self.narrow(way, subject, whole);
        }
        let mut forks = if whole.is_empty() { vec![(way, false)] } else { self.narrow(way, subject, whole)? };
        if let Some((rest, _)) = forks.pop_if(|(_, holds)| !*holds) {
            forks.extend(
                self.narrow(rest, subject, ".+")?.into_iter().map(|(way, is_there)| (way, !is_there)),
            );
        }
        Ok(forks)
    }

    /// Splits requests by a cookie. nginx reads the first cookie of a name, case-insensitively, and also after a comma.
    fn on_cookie(&mut self, mut way: Way<'a>, name: &str, whole: &str) -> Forks<'a> {
        // If the cookie's name appears without `=`, nginx skips the next cookie. Deny such requests if access
        // may depend on the result.
        let bare =
            ("cookie".to_owned(), visible(&format!("(?:.*[;,])? *(?i:{}) *[;,].*", paths::quoted(name))));
        if self.has_refusal && !way.case.denied_headers.contains(&bare) {
            way.case.denied_headers.push(bare);
        }
        let if_missing = self.holds(whole, "")?;
        let outside = self.combiner.subtract("[^; ][^;]*", whole).ok_or(TOO_COMPLEX)?;
        let values = if if_missing {
            outside
        } else {
            self.combiner.subtract("[^; ][^;]*", &outside).ok_or(TOO_COMPLEX)?
        };
        let start = format!(" *(?i:{}) *=", paths::quoted(name));
        let other = self.combiner.subtract("[^;,]*", &format!("{start}.*")).ok_or(TOO_COMPLEX)?;
        let forks = self.narrow(
            way,
            Subject::Header("cookie"),
            &format!("(?:{other}[;,])*{start} *{values}(?:;.*)?"),
        )?;
        Ok(forks.into_iter().map(|(way, is_found)| (way, is_found != if_missing)).collect())
    }

    fn narrow(&mut self, mut way: Way<'a>, subject: Subject<'_>, whole: &str) -> Forks<'a> {
        let whole = visible(whole);
        let whole = whole.as_str();
        let key = (format!("{subject:?}"), whole.to_owned());
        let requests = &way.case.requests;
        // In ingress-nginx, a wildcard host matches exactly one DNS label.
        let domain = self.server.host.strip_prefix('*').filter(|_| self.server.alias_of.is_none());
        let hosts = domain.map(|domain| format!(r"[\w-]+{}", paths::quoted(domain)));
        let (known, longest) = match subject {
            Subject::Path => (Some(&way.requested), LONGEST_PATH),
            Subject::Header("host") => (requests.headers.get("host").or(hosts.as_ref()), LONGEST_HEADER),
            Subject::Header(name) => (requests.headers.get(name), LONGEST_HEADER),
            Subject::Parameter(name) => (requests.parameters.get(name), LONGEST_PARAMETER),
        };
        let has_room = requests.headers.len() + requests.parameters.len() < VALUES_OF_CASE;
        let overlap = match known {
            _ if way.excluded.contains(&key) || whole.is_empty() => Overlap::Nothing,
            Some(known) => match self.combiner.intersect(known, whole) {
                // Every path matches `/.*`, so the intersection is the new expression.
                Overlap::Unknown | Overlap::Part(_) if known == "/.*" && matches!(subject, Subject::Path) => {
                    Overlap::Part(whole.into())
                }
                overlap => overlap,
            },
            None => Overlap::Part(whole.into()),
        };
        let both = match overlap {
            Overlap::Nothing => return Ok(vec![(way, false)]),
            Overlap::Everything => return Ok(vec![(way, true)]),
            Overlap::Part(both) if has_room && both.len() <= longest && check_regex(&both).is_ok() => both,
            Overlap::Part(_) => return Err("it needs a larger match than an HTTPRoute can have".into()),
            Overlap::Unknown => return Err(TOO_COMPLEX.into()),
        };
        let mut matching = way.clone();
        match subject {
            Subject::Path => matching.requested = both,
            Subject::Header(name) => _ = matching.case.requests.headers.insert(name.into(), both),
            Subject::Parameter(name) => _ = matching.case.requests.parameters.insert(name.into(), both),
        }
        if let Subject::Header(name) = subject
            && self.has_refusal
            && !["cookie", "host"].contains(&name)
        {
            way.case.denied_headers.push((name.into(), whole.into()));
        }
        way.excluded.push(key);
        Ok(vec![(matching, true), (way, false)])
    }
}

fn is_valid_name(variable: &str) -> bool {
    variable.len() <= 256
        && !variable.ends_with('_')
        && variable.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
}

/// Escapes all bytes of an expression that are not visible ASCII, which is all that a match may contain.
fn visible(expression: &str) -> String {
    let (mut result, mut is_escaped) = (String::new(), false);
    for byte in expression.bytes() {
        match byte.is_ascii_graphic() {
            true => result.push(byte.into()),
            false => result += &format!("{}x{byte:02X}", if is_escaped { "" } else { "\\" }),
        }
        is_escaped = byte == b'\\' && !is_escaped;
    }
    result
}
