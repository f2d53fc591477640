//! Filters of HTTPRoutes, GRPCRoutes and listeners.

use postern_config::HttpAuthService;

use super::pattern::{ORIGIN, PATH};
use super::references::{backend, fraction, header_name, local_object, port, precise_hostname};
use super::rules::{WithinField, duplicates, violated, violating_items};
use super::{
    Field, Rule, Schema, boolean, int32, integer_enum, list, object, optional, required, string, string_enum,
};

/// Makes rules for each filter type and its field: the field must be set if and only if the filter has that
/// type.
macro_rules! pairs {
    ($($kind:literal $field:literal)+) => {
        [$(
            Rule {
                message: concat!("filter.", $field, " must be nil if the filter.type is not ", $kind),
                hint: concat!("remove ", $field, ", or make the type ", $kind),
                violations: |filter| violated(filter.has($field) && filter.text("type") != Some($kind)).within($field),
            },
            Rule {
                message: concat!("filter.", $field, " must be specified for ", $kind, " filter.type"),
                hint: concat!("add ", $field),
                violations: |filter| violated(!filter.has($field) && filter.text("type") == Some($kind)),
            },
        )+]
    };
}

/// Makes rules that allow a filter type only once in a list.
macro_rules! once {
    ($($kind:literal)+) => {
        [$(Rule {
            message: concat!($kind, " filter cannot be repeated"),
            hint: "merge them into one filter",
            violations: |filters| {
                duplicates(filters, |one, other| {
                    one.text("type") == Some($kind) && other.text("type") == Some($kind)
                })
            },
        }),+]
    };
}

/// Returns the schema of `filters` of HTTPRoute rules and backendRefs.
pub(super) fn http() -> Schema {
    let types = &[
        "RequestHeaderModifier",
        "ResponseHeaderModifier",
        "RequestMirror",
        "RequestRedirect",
        "URLRewrite",
        "ExtensionRef",
        "CORS",
        "ExternalAuth",
    ];
    let filter = object([
        required("type", string_enum(types)),
        optional("requestHeaderModifier", header_modifier()),
        optional("responseHeaderModifier", header_modifier()),
        optional("requestMirror", mirror()),
        optional("requestRedirect", redirect()),
        optional("urlRewrite", rewrite()),
        optional("extensionRef", local_object()),
        optional("cors", cors()),
        optional("externalAuth", external_auth()),
    ])
    .rules(pairs! {
        "RequestHeaderModifier" "requestHeaderModifier"
        "ResponseHeaderModifier" "responseHeaderModifier"
        "RequestMirror" "requestMirror"
        "RequestRedirect" "requestRedirect"
        "URLRewrite" "urlRewrite"
        "ExtensionRef" "extensionRef"
        "CORS" "cors"
        "ExternalAuth" "externalAuth"
    });
    list(filter)
        .max(16)
        .rule(
            "May specify either httpRouteFilterRequestRedirect or httpRouteFilterRequestRewrite, but not both",
            |filters| {
                let has = |kind| filters.as_items().iter().any(|filter| filter.text("type") == Some(kind));
                let both = has("RequestRedirect") && has("URLRewrite");
                violating_items(filters, |_, filter| both && filter.text("type") == Some("URLRewrite"))
            },
        )
        .hint("a redirect can change host and path itself: see requestRedirect.hostname and .path")
        .rules(once! {
            "CORS" "RequestHeaderModifier" "ResponseHeaderModifier" "RequestRedirect" "URLRewrite"
        })
}

/// Returns the schema of `filters` of GRPCRoute rules and backendRefs.
pub(super) fn grpc() -> Schema {
    let types = &["ResponseHeaderModifier", "RequestHeaderModifier", "RequestMirror", "ExtensionRef"];
    let filter = object([
        required("type", string_enum(types)),
        optional("requestHeaderModifier", header_modifier()),
        optional("responseHeaderModifier", header_modifier()),
        optional("requestMirror", mirror()),
        optional("extensionRef", local_object()),
    ])
    .rules(pairs! {
        "RequestHeaderModifier" "requestHeaderModifier"
        "ResponseHeaderModifier" "responseHeaderModifier"
        "RequestMirror" "requestMirror"
        "ExtensionRef" "extensionRef"
    });
    list(filter).max(16).rules(once! { "RequestHeaderModifier" "ResponseHeaderModifier" })
}

/// Returns the schema of `filters` of a listener.
pub(super) fn listener() -> Schema {
    let filter = object([
        required("type", string_enum(&["ExternalAuth", "ExtensionRef"])),
        optional("extensionRef", local_object()),
        optional("externalAuth", external_auth()),
    ])
    .rules(pairs! {
        "ExternalAuth" "externalAuth"
        "ExtensionRef" "extensionRef"
    });
    object([optional("requests", list(filter).max(16))])
}

/// Returns the schema of a header with its value.
fn header() -> Schema {
    object([required("name", header_name()), required("value", header_value())])
}

/// Returns the schema of a header value. Whether a header can have it is checked when the route is translated.
pub(super) fn header_value() -> Schema {
    string().min(1).max(4096)
}

fn header_modifier() -> Schema {
    object([
        optional("set", list(header()).max(16).keyed(&["name"])),
        optional("add", list(header()).max(16).keyed(&["name"])),
        optional("remove", list(string()).max(16).set()),
    ])
}

fn mirror() -> Schema {
    object([
        required("backendRef", backend()),
        optional("percent", int32().min(0).max(100)),
        optional("fraction", fraction()),
    ])
    .rule("Only one of percent or fraction may be specified in HTTPRequestMirrorFilter", |mirror| {
        violated(mirror.has("percent") && mirror.has("fraction"))
    })
}

fn redirect() -> Schema {
    object([
        optional("scheme", string_enum(&["http", "https"])),
        optional("hostname", precise_hostname()),
        optional("path", path_modifier()),
        optional("port", port()),
        optional("statusCode", integer_enum(&[301, 302, 303, 307, 308])).default(302),
    ])
}

fn rewrite() -> Schema {
    object([optional("hostname", precise_hostname()), optional("path", path_modifier())])
}

fn path_modifier() -> Schema {
    object([
        required("type", string_enum(&["ReplaceFullPath", "ReplacePrefixMatch"])),
        optional("replaceFullPath", string().max(1024)),
        optional("replacePrefixMatch", string().max(1024)),
    ])
    .rule("replaceFullPath must be specified when type is set to 'ReplaceFullPath'", |path| {
        violated(path.text("type") == Some("ReplaceFullPath") && !path.has("replaceFullPath"))
    })
    .rule("type must be 'ReplaceFullPath' when replaceFullPath is set", |path| {
        violated(path.has("replaceFullPath") && path.text("type") != Some("ReplaceFullPath")).within("type")
    })
    .rule("replacePrefixMatch must be specified when type is set to 'ReplacePrefixMatch'", |path| {
        violated(path.text("type") == Some("ReplacePrefixMatch") && !path.has("replacePrefixMatch"))
    })
    .rule("type must be 'ReplacePrefixMatch' when replacePrefixMatch is set", |path| {
        violated(path.has("replacePrefixMatch") && path.text("type") != Some("ReplacePrefixMatch"))
            .within("type")
    })
}

fn cors() -> Schema {
    let methods = &["GET", "HEAD", "POST", "PUT", "DELETE", "CONNECT", "OPTIONS", "TRACE", "PATCH", "*"];
    let origin = string().min(1).max(253).pattern(&ORIGIN);
    object([
        optional("allowCredentials", boolean()),
        optional(
            "allowHeaders",
            list(header_name())
                .max(64)
                .set()
                .rule("AllowHeaders cannot contain '*' alongside other methods", wildcard_with_others),
        ),
        optional(
            "allowMethods",
            list(string_enum(methods))
                .max(9)
                .set()
                .rule("AllowMethods cannot contain '*' alongside other methods", wildcard_with_others),
        ),
        optional(
            "allowOrigins",
            list(origin)
                .max(64)
                .set()
                .rule("AllowOrigins cannot contain '*' alongside other origins", wildcard_with_others),
        ),
        optional("exposeHeaders", list(header_name()).max(64).set()),
        optional("maxAge", int32().min(1)).default(5),
    ])
}

fn wildcard_with_others(list: &super::Node) -> Vec<super::RelativePath> {
    violating_items(list, |_, item| list.as_items().len() > 1 && item.as_text() == Some("*"))
}

/// Returns the schema of `allowedResponseHeaders`. The Gateway API states the same validation rules in its admission
/// policy `external-auth-headers`.
fn allowed_response_headers() -> Schema {
    list(header_name())
        .max(64)
        .set()
        .rule("allowedResponseHeaders must not list control headers", |names| {
            violating_items(names, |_, name| {
                let name = name.as_text().unwrap_or_default();
                HttpAuthService::CONTROL_HEADERS.iter().any(|control| control.eq_ignore_ascii_case(name))
            })
        })
        .hint("remove it: copying this header into the request would allow request smuggling")
}

fn external_auth() -> Schema {
    let names = || list(string()).max(64).set();
    let http: [Field; 3] = [
        optional("path", string().max(1024).pattern(&PATH)),
        optional("allowedHeaders", names()),
        optional("allowedResponseHeaders", allowed_response_headers()),
    ];
    object([
        required("backendRef", backend()),
        required("protocol", string_enum(&["HTTP", "GRPC"])),
        optional("grpc", object([optional("allowedHeaders", names())])),
        optional("http", object(http)),
        optional("forwardBody", object([optional("maxSize", int32().min(0))])),
    ])
    .rule("grpc must be specified when protocol is set to 'GRPC'", |auth| {
        violated(auth.text("protocol") == Some("GRPC") && !auth.has("grpc"))
    })
    .rule("protocol must be 'GRPC' when grpc is set", |auth| {
        violated(auth.has("grpc") && auth.text("protocol") != Some("GRPC")).within("protocol")
    })
    .rule("http must be specified when protocol is set to 'HTTP'", |auth| {
        violated(auth.text("protocol") == Some("HTTP") && !auth.has("http"))
    })
    .rule("protocol must be 'HTTP' when http is set", |auth| {
        violated(auth.has("http") && auth.text("protocol") != Some("HTTP")).within("protocol")
    })
}
