//! Reads the directives that change headers.

use super::Snippet;
use super::catalog::swallows_guard;

/// The statuses of the responses that `add_header` changes without `always`.
const SUCCESSES: [u16; 10] = [200, 201, 204, 206, 301, 302, 303, 304, 307, 308];

/// A header that a directive sets.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::ingress_nginx) struct Header {
    pub(in crate::ingress_nginx) name: String,
    pub(in crate::ingress_nginx) value: String,
    /// The statuses of the responses that get the header; empty for all.
    pub(in crate::ingress_nginx) statuses: Vec<u16>,
}

/// Returns a header; `None` if the name has a wildcard.
fn header(name: &str, value: &str, statuses: &[u16]) -> Option<Header> {
    (!name.contains('*')).then(|| Header {
        name: name.into(),
        value: value.into(),
        statuses: statuses.into(),
    })
}

/// Adds a header directive to the snippet; `None` if the directive is not a convertible one for headers.
pub(super) fn add(snippet: &mut Snippet, name: &str, arguments: &[&str], is_grpc: bool) -> Option<()> {
    match (name, arguments) {
        ("add_header", [name, value]) => snippet.added_headers.push(header(name, value, &SUCCESSES)?),
        ("add_header", [name, value, "always"]) => snippet.added_headers.push(header(name, value, &[])?),
        ("proxy_hide_header" | "grpc_hide_header", [name]) => {
            snippet.hidden_headers.push((*name).into());
        }
        // A location uses either the proxy or the gRPC module, and ignores the directives of the other.
        ("proxy_set_header" | "grpc_set_header", [_, _]) if name.starts_with("grpc") != is_grpc => {}
        ("proxy_set_header" | "grpc_set_header", [name, value]) => {
            snippet.request_headers.push(header(name, value, &[])?);
        }
        ("more_set_headers" | "more_clear_headers", [_, ..]) => {
            snippet.set_headers.extend(more_headers(arguments, name.contains("clear"))?);
        }
        ("more_set_input_headers" | "more_clear_input_headers", [_, ..]) if !arguments.contains(&"-s") => {
            snippet.input_headers.extend(more_headers(arguments, name.contains("clear"))?);
        }
        ("expires", ["off"]) => snippet.expires = Some(Vec::new()),
        ("expires", [time] | ["modified", time]) => expires(snippet, time, arguments.len() > 1),
        _ => return None,
    }
    Some(())
}

/// Reads the arguments of a directive of the module headers-more; `None` for wildcards and for options other than `-s`.
fn more_headers(arguments: &[&str], clears: bool) -> Option<Vec<Header>> {
    if swallows_guard(&arguments[1..]) {
        return None;
    }
    let (mut statuses, mut lines, mut arguments) = (Vec::new(), Vec::new(), arguments.iter());
    while let Some(argument) = arguments.next() {
        match *argument {
            "-s" => {
                for status in arguments.next()?.split_whitespace() {
                    statuses.push(status.parse::<u16>().ok()?);
                }
            }
            line => lines.push(line.split_once(':').unwrap_or((line, ""))),
        }
    }
    let of_line = |(name, value): (&str, &str)| {
        header(name.trim(), if clears { "" } else { value.trim() }, &statuses)
            .filter(|_| !name.starts_with('-'))
    };
    lines.into_iter().map(of_line).collect()
}

fn expires(snippet: &mut Snippet, time: &str, is_from_change: bool) {
    let (date, control) = match (time, seconds(time.trim_start_matches(['+', '-']))) {
        ("epoch", _) => ("Thu, 01 Jan 1970 00:00:01 GMT", "no-cache".to_owned()),
        ("max", _) => ("Thu, 31 Dec 2037 23:55:55 GMT", "max-age=315360000".to_owned()),
        (_, Some(1..)) if time.starts_with('-') => ("", "no-cache".to_owned()),
        (_, Some(seconds)) if !is_from_change => ("", format!("max-age={seconds}")),
        _ => return snippet.changes.push("`expires` is not applied: use a fixed duration".into()),
    };
    if date.is_empty() {
        snippet
            .changes
            .push("`expires` sets Cache-Control, which caches prefer, but no Expires header".into());
    }
    let headers = [header("Expires", date, &SUCCESSES), header("Cache-Control", &control, &SUCCESSES)];
    snippet.expires = Some(headers.into_iter().flatten().collect());
}

/// Parses a duration such as `1h30m`.
fn seconds(text: &str) -> Option<u32> {
    const DAY: u32 = 86_400;
    let units =
        [('y', 365 * DAY), ('M', 30 * DAY), ('w', 7 * DAY), ('d', DAY), ('h', 3600), ('m', 60), ('s', 1)];
    text.split_inclusive(char::is_alphabetic).try_fold(0_u32, |sum, part| {
        let with_unit = units.iter().find_map(|(unit, factor)| Some((part.strip_suffix(*unit)?, *factor)));
        let (number, factor) = with_unit.unwrap_or((part, 1));
        sum.checked_add(number.trim().parse::<u32>().ok()?.checked_mul(factor)?)
    })
}
