//! Reads the directives of nginx's rewrite module.

use super::Snippet;
use super::catalog::lists;

/// The variables through which a snippet could steer nginx or the Lua code of ingress-nginx.
const RESERVED: &str = "args auth_path auth_response_headers best_http_host block_ref block_ua force_no_ssl_redirect \
    force_ssl_redirect full_x_forwarded_for host limit_rate pass_access_scheme pass_port pass_server_port preserve_trailing_slash \
    proxy_alternative_upstream_name proxy_upstream_name query_string remote_addr request_method request_uri scheme ssl_redirect uri";

/// A directive of nginx's rewrite module.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::ingress_nginx) enum Step {
    /// `return`: responds with a body or with the URL of a redirect.
    Return { status: u16, text: String },
    /// A `rewrite` that redirects the requests whose path matches.
    Redirect { pattern: String, target: String, status: u16 },
    /// A `rewrite` that changes the request's path if the pattern matches it.
    Rewrite { pattern: String, target: String, flag: Flag },
    /// `set`: gives an nginx variable a value.
    Set { name: String, value: String },
    /// `if`: runs a block's rewrite directives if a condition holds. The block's other directives, such as `add_header`, apply
    /// only if it is the last matching `if` of a location.
    If { condition: Condition, body: Box<Snippet> },
    /// `break`: skips all later rewrite directives.
    Break,
    /// `internal`: responds with 404 unless a rewrite has led to the location.
    Internal,
}

/// The flag of a `rewrite`, which decides what nginx does next.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(in crate::ingress_nginx) enum Flag {
    /// Without a flag, nginx runs the later rewrite directives, and then searches for a location.
    None,
    /// With `last`, nginx searches for a location at once.
    Last,
    /// With `break`, nginx stays in the current location, and uses its backend.
    Break,
}

/// The condition of an `if`.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::ingress_nginx) struct Condition {
    /// The nginx variable that is tested, with its `$`.
    pub(in crate::ingress_nginx) subject: String,
    pub(in crate::ingress_nginx) test: Test,
    pub(in crate::ingress_nginx) is_negated: bool,
}

/// The test that a condition applies to a value.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::ingress_nginx) enum Test {
    /// The value is neither empty nor `0`.
    IsSet,
    Equals(String),
    /// This regular expression matches somewhere in the value.
    Matches(String),
}

/// Returns whether nginx treats a target as the URL of a redirect.
pub(in crate::ingress_nginx) fn is_url(text: &str) -> bool {
    ["http://", "https://", "$scheme"].iter().any(|start| text.starts_with(start))
}

/// Returns the name in `$NAME`, unless giving that variable a value changes what nginx does.
pub(super) fn own_variable(text: &str) -> Option<String> {
    let name = text.strip_prefix('$')?.to_ascii_lowercase();
    let is_of_request = ["http_", "arg_", "cookie_", "ssl_"].iter().any(|start| name.starts_with(start));
    (!is_of_request && !lists(RESERVED, &name)).then_some(name)
}

impl Step {
    /// Returns what `rewrite PATTERN TARGET FLAG` does; `None` for an unknown flag.
    pub(in crate::ingress_nginx) fn rewrite(pattern: &str, target: &str, flag: &str) -> Option<Self> {
        let (pattern, target) = (pattern.to_owned(), target.to_owned());
        let flag = match flag {
            "permanent" => return Some(Self::Redirect { pattern, target, status: 301 }),
            _ if flag == "redirect" || is_url(&target) => {
                return Some(Self::Redirect { pattern, target, status: 302 });
            }
            "break" => Flag::Break,
            "last" => Flag::Last,
            "" => Flag::None,
            _ => return None,
        };
        Some(Self::Rewrite { pattern, target, flag })
    }

    /// Reads a directive without a block.
    pub(super) fn read(name: &str, arguments: &[&str]) -> Option<Self> {
        match (name, arguments) {
            ("return", [url]) if is_url(url) => Some(Self::Return { status: 302, text: (*url).into() }),
            ("return", [status, text @ ..]) if text.len() < 2 => {
                let status = status.parse::<u16>().ok().filter(|status| (200..600).contains(status))?;
                Some(Self::Return { status, text: text.concat() })
            }
            ("rewrite", [pattern, target, flag @ ..]) if flag.len() < 2 => {
                Self::rewrite(pattern, target, &flag.concat())
            }
            ("set", [name, value]) => Some(Self::Set { name: own_variable(name)?, value: (*value).into() }),
            ("break", []) => Some(Self::Break),
            _ => None,
        }
    }

    /// Returns what `limit_except METHODS { deny all; }` does.
    pub(super) fn only_for(methods: &[&str]) -> Self {
        let methods = methods.join("|").to_ascii_uppercase().replace("GET", "GET|HEAD");
        let test = Test::Matches(format!("^(?:{methods})$"));
        let body =
            Snippet { steps: vec![Self::Return { status: 403, text: String::new() }], ..Snippet::default() };
        Self::If {
            condition: Condition { subject: "$request_method".into(), test, is_negated: true },
            body: body.into(),
        }
    }
}

impl Condition {
    /// Reads the arguments of an `if`, whose parentheses may be words of their own. `None` for tests of files.
    pub(super) fn read(arguments: &[&str]) -> Option<Self> {
        let mut words = arguments.to_vec();
        let last = words.pop()?.strip_suffix(')')?;
        words.extend((!last.is_empty()).then_some(last));
        words[0] = words.first().copied()?.strip_prefix('(')?;
        let (subject, test, is_negated) = match words[usize::from(words[0].is_empty())..] {
            [subject] => (subject, Test::IsSet, false),
            [subject, operator, value] => {
                let test = match operator.strip_prefix('!').unwrap_or(operator) {
                    "=" => Test::Equals(value.into()),
                    "~" => Test::Matches(value.into()),
                    "~*" => Test::Matches(format!("(?i){value}")),
                    _ => return None,
                };
                (subject, test, operator.starts_with('!'))
            }
            _ => return None,
        };
        subject.starts_with('$').then(|| Self { subject: subject.into(), test, is_negated })
    }
}
