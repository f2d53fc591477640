//! Keeps the precedence of invalid matches.
//!
//! A rule with an invalid match responds with an error, and its match is widened to cover all requests that its author may have
//! meant. But a wider match ranks lower, so an unprotected rule could win those requests. In a route with access checks, the rule
//! therefore also gets matches that rank as high as the intended one would.

use postern_api::kinds::RouteObject;
use postern_api::types::{
    GrpcMethodMatchType, GrpcRouteMatch, HTTP_METHODS, HttpHeaderMatch, HttpRouteMatch, PathMatchType,
};
use postern_config::{HeaderMatch, PathMatch, RouteMatch, ValueMatch};

use super::RuleDraft;
use super::http::plain_start;
use crate::inputs::Inputs;

/// An expression that matches the empty text. It pads other expressions, because the longer expression wins.
const PADDING: &str = "(?:)";

/// Adds matches to a failing rule that rank as high as its invalid matches would have ranked.
pub(super) fn keep(inputs: &Inputs<'_>, route: RouteObject<'_>, rule: &mut RuleDraft<'_>) {
    let ranked: Vec<RouteMatch> = match route {
        RouteObject::HttpRoute(route) => {
            let pairs = route.spec.rules[rule.index].matches.iter().zip(&rule.matches);
            pairs.flat_map(|(wanted, read)| of_http(wanted, read)).collect()
        }
        RouteObject::GrpcRoute(route) => {
            let pairs = route.spec.rules[rule.index].matches.iter().zip(&rule.matches);
            pairs.flat_map(|(wanted, read)| of_grpc(wanted, read)).collect()
        }
        _ => return,
    };
    for wanted in ranked {
        let compiles =
            !matches!(&wanted.path, PathMatch::RegularExpression(text) if inputs.check_regex(text).is_err());
        if compiles && !rule.matches.contains(&wanted) {
            rule.matches.push(wanted);
        }
    }
}

fn of_http(wanted: &HttpRouteMatch, read: &RouteMatch) -> Vec<RouteMatch> {
    let path = wanted.path.as_ref().and_then(|path| path.kind.as_ref().zip(path.value.as_ref()));
    let paths = match path {
        Some((PathMatchType::Unknown(_), text)) => of_any_type(text),
        Some((PathMatchType::RegularExpression, text))
            if read.path != PathMatch::RegularExpression(text.clone()) =>
        {
            vec![longer_than(text.len(), &read.path)]
        }
        _ => vec![read.path.clone()],
    };
    let methods = match (&wanted.method, &read.method) {
        (Some(unknown), None) => Vec::from_iter(
            HTTP_METHODS
                .iter()
                .copied()
                .chain(unknown.parse::<http::Method>().ok().map(|_| &**unknown))
                .map(Some),
        ),
        (_, known) => vec![known.as_deref()],
    };
    let (headers, query) = (
        headers(&wanted.headers, read),
        with_names(&read.query, wanted.query_params.iter().map(|parameter| parameter.name.clone())),
    );
    let pairs = paths
        .iter()
        .flat_map(|path| methods.iter().map(move |method| (path.clone(), method.map(Into::into))));
    pairs
        .map(|(path, method)| RouteMatch { path, method, headers: headers.clone(), query: query.clone() })
        .collect()
}

fn of_grpc(wanted: &GrpcRouteMatch, read: &RouteMatch) -> Vec<RouteMatch> {
    let names = wanted.method.iter().flat_map(|wanted| [&wanted.service, &wanted.method]);
    let text = String::from_iter(names.flatten().map(|name| format!("/{name}")));
    let paths = match wanted.method.as_ref().and_then(|method| method.kind.as_ref()) {
        Some(GrpcMethodMatchType::Unknown(_)) => of_any_type(&text),
        Some(GrpcMethodMatchType::RegularExpression) => {
            vec![longer_than(text.len() + 2 * PADDING.len(), &read.path)]
        }
        _ => vec![read.path.clone()],
    };
    let headers = headers(&wanted.headers, read);
    paths
        .into_iter()
        .map(|path| RouteMatch { path, headers: headers.clone(), ..RouteMatch::default() })
        .collect()
}

/// Returns what a text matches as an exact path, as a prefix and as an expression.
fn of_any_type(text: &str) -> Vec<PathMatch> {
    let literal =
        text.starts_with('/').then(|| [PathMatch::Exact(text.into()), PathMatch::PathPrefix(text.into())]);
    literal.into_iter().flatten().chain([longer_than(text.len(), &plain_start(text))]).collect()
}

/// Pads `path`, a regular expression or the prefix `/`, to an expression of more than `length` bytes that matches the same paths.
fn longer_than(length: usize, path: &PathMatch) -> PathMatch {
    let text = if let PathMatch::RegularExpression(text) = path { text } else { ".*" };
    let padding = (length + 2).saturating_sub(text.len()).div_ceil(PADDING.len());
    PathMatch::RegularExpression(format!("{text}{}", PADDING.repeat(padding)))
}

fn headers(wanted: &[HttpHeaderMatch], read: &RouteMatch) -> Vec<HeaderMatch> {
    let names = wanted.iter().filter_map(|header| header.name.parse::<http::HeaderName>().ok());
    with_names(&read.headers, names.map(|name| name.to_string()))
}

/// Returns the conditions in `read`, plus one that holds for any value for each of the `names` that has no condition.
fn with_names(read: &[HeaderMatch], names: impl Iterator<Item = String>) -> Vec<HeaderMatch> {
    let mut all = read.to_vec();
    for name in names {
        if all.iter().all(|condition| condition.name != name) {
            all.push(HeaderMatch { name, value: ValueMatch::RegularExpression(".*".into()) });
        }
    }
    all
}
