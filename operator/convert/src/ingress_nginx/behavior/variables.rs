//! Turns text with the variables of nginx into Postern's templates.

use std::collections::BTreeMap;
use std::rc::Rc;

use super::Draft;
use crate::ingress_nginx::paths;

/// The most nginx variables that the snippets of a location may set.
const MAX_VARIABLES: usize = 128;
/// The most bytes that the values of variables add to a text.
const MAX_FILLED_BYTES: usize = 16 << 10;

/// Made-up nginx variables that replace values which the conversion does not know. A text that uses one is reported as
/// unsupported, and the variable's name in that message tells the user why.
pub(super) const LOST_PATH: &str = "${uri around a rewrite}";
const TOO_LONG: &str = "${set, with so long a value}";

/// The variables that snippets have set, by their names in lower case. The values can have variables of the request.
#[derive(Clone, Default)]
pub(super) struct Variables(BTreeMap<Rc<str>, Rc<str>>);

impl Variables {
    pub(super) fn get(&self, name: &str) -> Option<&str> {
        self.0.get(name.to_ascii_lowercase().as_str()).map(|value| &**value)
    }

    pub(super) fn set(&mut self, name: &str, value: String) {
        if self.0.len() < MAX_VARIABLES || self.0.contains_key(name) {
            self.0.insert(name.into(), value.into());
        }
    }

    /// Makes an nginx variable empty unless it has a value.
    pub(super) fn declare(&mut self, name: &str) {
        if !self.0.contains_key(name) {
            self.set(name, String::new());
        }
    }

    /// Marks `$uri` as unknown in the values of all variables, because a rewrite has changed the path since they were set.
    pub(super) fn forget_path(&mut self) {
        self.0
            .values_mut()
            .filter(|value| value.contains("uri"))
            .for_each(|value| *value = with_path(value, LOST_PATH).into());
    }

    /// Returns a text in which the variables that snippets have set are replaced by their values.
    pub(super) fn fill(&self, text: &str) -> String {
        replaced(text, |name| self.get(name).map(str::to_owned))
    }
}

/// A part of a text from nginx's configuration: literal text, a variable, or a capture such as `$1`.
enum Part<'t> {
    Text(&'t str),
    Variable(&'t str),
    Capture(usize),
}

/// Returns the request attribute, as Postern's templates name it, that an nginx variable holds.
pub(super) fn attribute(variable: &str) -> Option<String> {
    let named = |start: &str, attribute: &str| Some(format!("{attribute}.{}", variable.strip_prefix(start)?));
    let fixed = match variable {
        "args" | "query_string" => "url.query",
        "best_http_host" => "http.request.header.host",
        "binary_remote_addr" | "remote_addr" | "the_real_ip" => "client.address",
        "document_uri" | "uri" => "url.path",
        "host" => "server.address",
        "pass_access_scheme" | "scheme" => "url.scheme",
        "pass_port" | "pass_server_port" | "server_port" => "server.port",
        "full_x_forwarded_for" | "proxy_add_x_forwarded_for" => "http.request.header.x-forwarded-for",
        "remote_port" => "client.port",
        "request_method" => "http.request.method",
        "request_uri" => "url.target",
        "ssl_client_escaped_cert" => "tls.client.certificate",
        "ssl_client_i_dn" => "tls.client.issuer",
        "ssl_client_s_dn" => "tls.client.subject",
        "ssl_client_verify" => "tls.client.verify",
        _ => {
            let header =
                named("http_", "http.request.header").map(|it| it.replace('_', "-").to_ascii_lowercase());
            return header
                .or_else(|| named("cookie_", "http.request.cookie"))
                .or_else(|| named("arg_", "url.query"));
        }
    };
    Some(fixed.into())
}

/// Returns the names of the nginx variables in a text.
pub(super) fn names(text: &str) -> Vec<&str> {
    let parts = parts(text).into_iter();
    parts.filter_map(|part| if let Part::Variable(name) = part { Some(name) } else { None }).collect()
}

/// Returns the name of the variable that is the whole text.
pub(super) fn only_name(text: &str) -> Option<&str> {
    if let [Part::Text(""), Part::Variable(name), Part::Text("")] = parts(text)[..] {
        Some(name)
    } else {
        None
    }
}

/// Returns a text in which some variables are replaced. `value` gets their names in lower case.
pub(super) fn replaced(text: &str, mut value: impl FnMut(&str) -> Option<String>) -> String {
    rebuilt(
        text,
        |part| if let Part::Variable(name) = part { value(&name.to_ascii_lowercase()) } else { None },
    )
}

/// Returns a text with a path in place of `$uri`.
pub(super) fn with_path(text: &str, path: &str) -> String {
    replaced(text, |name| ["document_uri", "uri"].contains(&name).then(|| path.to_owned()))
}

/// Returns a text with other texts in place of `$1` to `$9`.
pub(super) fn with_captures(text: &str, groups: &[String]) -> String {
    rebuilt(
        text,
        |part| if let Part::Capture(number) = part { groups.get(number - 1).cloned() } else { None },
    )
}

/// Replaces captures such as `$1` by variables that do not exist, so that any later use of the text is reported as unsupported.
pub(super) fn without_captures(text: &str) -> String {
    rebuilt(text, |part| if let Part::Capture(number) = part { Some(format!("${{{number}}}")) } else { None })
}

/// Returns a regular expression for all paths that a rewrite target can produce: `/a/$1.html` gives `/a/.*\.html`. A slash after
/// the last capture is not required, since it may be merged with another.
pub(super) fn possible_paths(target: &str) -> String {
    let start = target.split('$').next().unwrap_or_default();
    let end = if let Some(Part::Text(end)) = parts(target).pop() { end } else { "" };
    format!(
        "/{}.*{}",
        paths::quoted(start.trim_start_matches('/')),
        paths::quoted(end.trim_start_matches('/'))
    )
}

fn rebuilt(text: &str, mut value: impl FnMut(&Part<'_>) -> Option<String>) -> String {
    let is_of_name = |sign: char| sign.is_ascii_alphanumeric() || sign == '_';
    let is_name =
        |name: &str| name.chars().all(is_of_name) && !name.starts_with(|sign: char| sign.is_ascii_digit());
    let (mut result, mut open_name) = (String::new(), None);
    for part in parts(text) {
        let next = value(&part).unwrap_or_else(|| match part {
            Part::Text(text) => text.into(),
            Part::Variable(name) if is_name(name) => format!("${name}"),
            Part::Variable(name) => format!("${{{name}}}"),
            Part::Capture(number) => format!("${number}"),
        });
        // Put braces around a preceding variable, so that this text does not become part of its name.
        if let Some(start) = open_name.filter(|_| next.starts_with(is_of_name)) {
            result.insert(start, '{');
            result.push('}');
        }
        if !next.is_empty() {
            open_name = next.rfind('$').filter(|at| is_name(&next[at + 1..])).map(|at| result.len() + at + 1);
        }
        result += &next;
        if result.len() > text.len() + MAX_FILLED_BYTES {
            return TOO_LONG.into();
        }
    }
    result
}

/// Escapes a text, so that a template produces it literally.
pub(super) fn literal(text: &str) -> String {
    text.replace("%{", "%%{")
}

fn parts(mut text: &str) -> Vec<Part<'_>> {
    let mut parts = Vec::new();
    while let Some((before, rest)) = text.split_once('$') {
        parts.push(Part::Text(before));
        let capture = rest.bytes().next().filter(|digit| (b'1'..=b'9').contains(digit));
        let braced = rest.strip_prefix('{').and_then(|rest| rest.split_once('}'));
        let end = rest.find(|char: char| !char.is_ascii_alphanumeric() && char != '_').unwrap_or(rest.len());
        let (part, after) = match (capture, braced) {
            (Some(digit), _) => (Part::Capture(usize::from(digit - b'0')), &rest[1..]),
            (None, Some((name, after))) => (Part::Variable(name), after),
            (None, None) => (Part::Variable(&rest[..end]), &rest[end..]),
        };
        parts.push(part);
        text = after;
    }
    parts.push(Part::Text(text));
    parts
}

impl Draft<'_> {
    /// Converts a text with nginx variables, but without captures, to a Postern template. The error tells the user what to do.
    pub(super) fn template(&self, text: &str) -> Result<String, String> {
        self.expand(text, None)
    }

    /// Like `template`, but `$1` and so on refer to the captures of a pattern that has `groups` of them.
    pub(super) fn template_with_captures(&self, text: &str, groups: usize) -> Result<String, String> {
        if text.contains('\\') {
            return Err("remove the backslash from the target".into());
        }
        self.expand(text, Some(groups))
    }

    /// Expands a text whose variables are the same for all requests of the location. The error tells the user what to do.
    pub(super) fn constant(&self, text: &str) -> Result<String, String> {
        let text = &self.variables.fill(text);
        let part = |part| match part {
            Part::Text(text) => Ok(text.to_owned()),
            Part::Variable(name) => self.value(name).ok_or_else(|| unknown(name)),
            Part::Capture(number) => Err(unknown(&number.to_string())),
        };
        parts(text).into_iter().map(part).collect()
    }

    fn expand(&self, text: &str, groups: Option<usize>) -> Result<String, String> {
        let mut template = String::new();
        for part in parts(&self.variables.fill(text)) {
            template += &match part {
                Part::Text(text) => literal(text),
                // nginx replaces a group that the pattern lacks with nothing.
                Part::Capture(number) if groups.is_some_and(|groups| number > groups) => String::new(),
                Part::Capture(number) if groups.is_some() => format!("\\{number}"),
                Part::Capture(number) => return Err(unknown(&number.to_string())),
                Part::Variable("escaped_request_uri") => "%{url.target|escape}".into(),
                Part::Variable(name) => match (self.value(name), attribute(name)) {
                    (Some(value), _) => literal(&value),
                    // `%%{` would be a literal brace.
                    (None, Some(attribute)) if !template.ends_with('%') => format!("%{{{attribute}}}"),
                    (None, _) => return Err(unknown(name)),
                },
            };
        }
        Ok(template)
    }

    /// Returns the value of a variable that is the same for all requests of the location.
    pub(super) fn value(&self, variable: &str) -> Option<String> {
        let (key, backend, host) = (&self.location.source.key, self.location.backend, &self.server.host);
        match variable {
            "ingress_name" => Some(key.name.to_string()),
            "location_path" => Some(self.location.path.clone()),
            "namespace" => Some(key.namespace.to_string()),
            "proxy_host" | "proxy_upstream_name" => {
                Some(format!("{}-{}-{}", key.namespace, backend?.name, self.value("service_port")?))
            }
            "server_name" if !host.is_empty() && !host.starts_with('*') && self.server.alias_of.is_none() => {
                Some(host.clone())
            }
            "service_name" => Some(backend?.name.clone()),
            "service_port" => {
                let port = backend?.port.as_ref()?;
                port.number.map(|number| number.to_string()).or_else(|| port.name.clone())
            }
            _ => None,
        }
    }
}

fn unknown(variable: &str) -> String {
    format!("the variable `${variable}` is not converted here: use a fixed value")
}
