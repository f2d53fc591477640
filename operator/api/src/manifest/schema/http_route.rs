//! The schema of HTTPRoute.

use serde_json::json;

use super::filters::header_value;
use super::grpc_route::backend_ref;
use super::pattern::PATH;
use super::references::{header_name, hostname, parents, section_name};
use super::rules::{WithinField, max_128_matches, unique_names, violated, violating_items};
use super::session::{duration, persistence};
use super::{
    Node, RelativePath, Schema, Step, filters, integer, list, object, optional, required, string, string_enum,
};
use crate::durations;
use crate::types::HTTP_METHODS;

pub(super) fn spec() -> Schema {
    let every_request = json!([{ "matches": [{ "path": { "type": "PathPrefix", "value": "/" } }] }]);
    object([
        optional("hostnames", list(hostname()).max(16)),
        optional("parentRefs", parents()),
        optional("rules", route_rules()).default(every_request),
        optional("useDefaultGateways", string_enum(&["All", "None"])),
    ])
}

fn route_rules() -> Schema {
    let every_request = json!([{ "path": { "type": "PathPrefix", "value": "/" } }]);
    let rule = object([
        optional("name", section_name()),
        optional("matches", list(route_match()).max(64)).default(every_request),
        optional("filters", filters::http()),
        optional("backendRefs", list(backend_ref(filters::http())).max(16)),
        optional("timeouts", timeouts()),
        optional("retry", retry()),
        optional("sessionPersistence", persistence()),
    ])
    .rule("RequestRedirect filter must not be used together with backendRefs", |rule| {
        violated(!rule.items("backendRefs").is_empty() && filters_with(rule, "requestRedirect") > 0)
    })
    .hint("a redirect needs no backend: remove one of the two, or move the redirect to a rule of its own")
    .rule(
        "When using RequestRedirect filter with path.replacePrefixMatch, exactly one PathPrefix match must be specified",
        |rule| violated(prefix_filters(rule, "requestRedirect") == 1 && !is_one_prefix(rule)),
    )
    .rule(
        "When using URLRewrite filter with path.replacePrefixMatch, exactly one PathPrefix match must be specified",
        |rule| violated(prefix_filters(rule, "urlRewrite") == 1 && !is_one_prefix(rule)),
    )
    .rule(
        "Within backendRefs, when using RequestRedirect filter with path.replacePrefixMatch, exactly one PathPrefix match must be specified",
        |rule| backend_prefix(rule, "requestRedirect"),
    )
    .rule(
        "Within backendRefs, When using URLRewrite filter with path.replacePrefixMatch, exactly one PathPrefix match must be specified",
        |rule| backend_prefix(rule, "urlRewrite"),
    );
    list(rule)
        .min(1)
        .max(16)
        .rule("Rule name must be unique within the route", unique_names)
        .rule(
            "While 16 rules and 64 matches per rule are allowed, the total number of matches across all rules in a route must be less than 128",
            max_128_matches,
        )
        .hint("split the rules across several routes")
}

fn filters_with(holder: &Node, field: &str) -> usize {
    holder.items("filters").iter().filter(|filter| filter.has(field)).count()
}

/// Returns the number of filters that replace the matched prefix.
fn prefix_filters(holder: &Node, field: &str) -> usize {
    let replaces_prefix = |filter: &&Node| {
        let path = filter.field(field).and_then(|settings| settings.field("path"));
        path.is_some_and(|path| {
            path.text("type") == Some("ReplacePrefixMatch") && path.has("replacePrefixMatch")
        })
    };
    holder.items("filters").iter().filter(replaces_prefix).count()
}

fn is_one_prefix(rule: &Node) -> bool {
    let matches = rule.items("matches");
    let path = matches.first().and_then(|only| only.field("path"));
    matches.len() == 1 && path.is_some_and(|path| path.text("type") == Some("PathPrefix"))
}

/// Returns the backendRef that uses `ReplacePrefixMatch` although its rule does not have exactly one prefix match. The Gateway
/// API's CEL rule ignores the case of several such backendRefs.
fn backend_prefix(rule: &Node, field: &str) -> Vec<RelativePath> {
    let backends = rule.field("backendRefs");
    let found =
        backends.map(|backends| violating_items(backends, |_, backend| prefix_filters(backend, field) == 1));
    let found = found.filter(|found| found.len() == 1 && !is_one_prefix(rule)).unwrap_or_default();
    found.into_iter().map(|place| [vec![Step::Field("backendRefs")], place].concat()).collect()
}

fn route_match() -> Schema {
    let value = |name, value: Schema| {
        object([
            optional("type", string_enum(&["Exact", "RegularExpression"])).default("Exact"),
            required(name, header_name()),
            required("value", value),
        ])
    };
    let header = value("name", header_value());
    let parameter = value("name", string().min(1).max(1024));
    object([
        optional("path", path_match()).default(json!({ "type": "PathPrefix", "value": "/" })),
        optional("headers", list(header).max(16).keyed(&["name"])),
        optional("queryParams", list(parameter).max(16).keyed(&["name"])),
        optional("method", string_enum(HTTP_METHODS)),
    ])
}

/// Adds validation rules for path matches that are not regular expressions.
macro_rules! literal_path {
    ($schema:expr, $($message:literal, $violations:expr;)+) => {
        $schema$(.rule($message, |path| {
            let violations: fn(&str) -> bool = $violations;
            let literal = path.text("type") != Some("RegularExpression");
            violated(literal && path.text("value").is_some_and(violations)).within("value")
        }))+
    };
}

fn path_match() -> Schema {
    let path = object([
        optional("type", string_enum(&["Exact", "PathPrefix", "RegularExpression"])).default("PathPrefix"),
        optional("value", string().max(1024)).default("/"),
    ]);
    literal_path! { path,
        "value must be an absolute path and start with '/' when type one of ['Exact', 'PathPrefix']",
            |value| !value.starts_with('/');
        "must not contain '//' when type one of ['Exact', 'PathPrefix']", |value| value.contains("//");
        "must not contain '/./' when type one of ['Exact', 'PathPrefix']", |value| value.contains("/./");
        "must not contain '/../' when type one of ['Exact', 'PathPrefix']", |value| value.contains("/../");
        "must not contain '%2f' when type one of ['Exact', 'PathPrefix']", |value| value.contains("%2f");
        "must not contain '%2F' when type one of ['Exact', 'PathPrefix']", |value| value.contains("%2F");
        "must not contain '#' when type one of ['Exact', 'PathPrefix']", |value| value.contains('#');
        "must not end with '/..' when type one of ['Exact', 'PathPrefix']", |value| value.ends_with("/..");
        "must not end with '/.' when type one of ['Exact', 'PathPrefix']", |value| value.ends_with("/.");
        "must only contain valid characters (matching ^(?:[-A-Za-z0-9/._~!$&'()*+,;=:@]|[%][0-9a-fA-F]{2})+$) for types ['Exact', 'PathPrefix']",
            |value| !PATH.is_match(value);
    }
    .hint("percent-encode other characters (%XX), or set type to RegularExpression")
}

fn timeouts() -> Schema {
    object([optional("request", duration()), optional("backendRequest", duration())]).rule(
        "backendRequest timeout cannot be longer than request timeout",
        |timeouts| {
            let duration = |field| timeouts.text(field).and_then(durations::parse);
            let longer = match (duration("request"), duration("backendRequest")) {
                (Some(request), Some(backend)) => !request.is_zero() && backend > request,
                _ => false,
            };
            violated(longer).within("backendRequest")
        },
    )
}

fn retry() -> Schema {
    object([
        optional("attempts", integer().min(0)).default(1),
        optional("backoff", duration()),
        optional("codes", list(integer().min(400).max(599)).set()),
    ])
}
