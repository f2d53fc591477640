//! Translates filters, and validates them: names and values have to be legal in HTTP.

pub(crate) mod external_auth;
mod header_modifier;
mod listener;
pub(crate) mod own;
pub(crate) mod required;

use std::collections::BTreeSet;

pub(crate) use external_auth::{lacks_response_headers, response_headers_warning};
pub(crate) use header_modifier::is_framing;
pub(crate) use header_modifier::translate as translate_header_modifier;
pub(crate) use listener::{PreRoutingFilters, of_listener};
use postern_api::types::{
    CorsFilter, FilterType, Fraction, HttpFilter, HttpPathModifier, ObjectReference, ObjectSpec,
    PathModifierType, RequestMirrorFilter, RequestRedirectFilter, UnknownFields, UrlRewriteFilter,
};
use postern_config::access::header_list::Patterns;
use postern_config::{
    AppProtocol, BackendKey, Cors, Filter, Hostname, PathMatch, PathModifier, RequestMirror, RequestRedirect,
    RouteKind, RouteMatch, Scheme, UrlRewrite,
};

use crate::refusal::{self, Reason, Refusal, unsupported};

/// Where a filter is used.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum Position {
    Rule,
    Backend,
    Listener,
}

/// Follows a reference to a backend, if ReferenceGrants allow it.
type Resolve<'a> = dyn Fn(&ObjectReference) -> Result<(BackendKey, AppProtocol), Refusal> + 'a;

/// What filters need to know about the rule they belong to.
pub(crate) struct Context<'a> {
    pub(crate) position: Position,
    pub(crate) route: RouteKind,
    /// The matches of the rule.
    pub(crate) matches: &'a [RouteMatch],
    pub(crate) backend: &'a Resolve<'a>,
    pub(crate) extensions: &'a own::Extensions<'a>,
}

/// The filters of a rule or of a backendRef, in order, and what is wrong with them.
#[derive(Default)]
pub(crate) struct Translated {
    pub(crate) filters: Vec<Filter>,
    /// All reasons why the rule cannot be honored: one may concern a reference, another the rule itself.
    pub(crate) refusals: Vec<Refusal>,
    /// The errors of filters whose backend cannot be resolved, such as a mirror. The rule is served without those filters.
    pub(crate) unresolved: Vec<Refusal>,
}

/// What is wrong with a filter.
enum Problem {
    /// The rule cannot be honored.
    Rule(Refusal),
    /// The filter is left out, because its backend cannot be used.
    Backend(Refusal),
}

impl From<Refusal> for Problem {
    fn from(refusal: Refusal) -> Self {
        Self::Rule(refusal)
    }
}

/// Translates the filters of a rule or of a backendRef.
pub(crate) fn translate(filters: &[HttpFilter], context: &Context<'_>) -> Translated {
    let mut translated = Translated::default();
    translated.refusals.extend(together(filters).err());
    // Filters that require an AccessPolicy are skipped here, because `required::of_rule` translates them.
    for filter in
        filters.iter().filter(|it| context.position != Position::Rule || required::named(it).is_none())
    {
        match one(filter, context) {
            Ok(filter) => translated.filters.push(filter),
            Err(Problem::Rule(refusal)) => translated.refusals.push(refusal),
            Err(Problem::Backend(refusal)) => translated.unresolved.push(refusal),
        }
        match header_modifier::host_rewrite(filter) {
            Ok(rewrite) => translated.filters.extend(rewrite),
            Err(refusal) => translated.refusals.push(refusal),
        }
    }
    translated
}

/// Describes a part of a valid filter that has no effect. The text continues a sentence that starts with the rule's name.
pub(crate) fn idle_part(filter: &HttpFilter) -> Option<String> {
    if let Some(name) = header_modifier::ignored_header(filter) {
        return Some(format!(
            "sets the header `{name}`, which is ignored because it belongs to one connection: remove it"
        ));
    }
    let of_cors = filter.cors.iter().flat_map(|cors| cors.allow_headers.iter().chain(&cors.expose_headers));
    let of_responses = filter.response_header_modifier.iter().flat_map(|changes| {
        changes.set.iter().chain(&changes.add).map(|header| &header.name).chain(&changes.remove)
    });
    // In CORS headers, browsers accept `*` only as a whole entry, not as a part of a name.
    let mut names = of_cors.filter(|name| *name != "*").chain(of_responses);
    let name = names.find(|name| Patterns::Refused.check(name).is_err())?;
    Some(format!("names the header `{name}`, which is no pattern here: name each header in full"))
}

/// Rejects filters that cannot be combined.
///
/// "Specifying the same filter multiple times is not supported unless explicitly indicated in the filter."
fn together(filters: &[HttpFilter]) -> Result<(), Refusal> {
    let mut seen = BTreeSet::new();
    let mut once = filters.iter().filter(|filter| !repeats(&filter.kind));
    if let Some(repeated) = once.find(|filter| !seen.insert(&filter.kind)) {
        return incompatible(format!("the filter {} is listed twice: merge the two", repeated.kind));
    }
    let has = |kind| filters.iter().any(|filter| filter.kind == kind);
    if has(FilterType::RequestRedirect) && has(FilterType::UrlRewrite) {
        return incompatible(
            "RequestRedirect and URLRewrite cannot be used together: remove one of the two".into(),
        );
    }
    Ok(())
}

/// Returns whether a filter "can be used multiple times within the same rule".
fn repeats(kind: &FilterType) -> bool {
    matches!(kind, FilterType::RequestMirror | FilterType::ExtensionRef)
}

fn one(filter: &HttpFilter, context: &Context<'_>) -> Result<Filter, Problem> {
    known(&filter.unknown)?;
    paired(filter)?;
    let &Context { position, matches, .. } = context;
    let http = context.route == RouteKind::Http;
    let missing =
        || Reason::UnsupportedValue.because(format!("the filter {} has no settings: add them", filter.kind));
    Ok(match &filter.kind {
        FilterType::RequestHeaderModifier => {
            let settings = filter.request_header_modifier.as_ref().ok_or_else(missing)?;
            Filter::RequestHeaderModifier(header_modifier::of_request(settings)?)
        }
        FilterType::ResponseHeaderModifier => {
            let settings = filter.response_header_modifier.as_ref().ok_or_else(missing)?;
            Filter::ResponseHeaderModifier(header_modifier::of_response(settings)?)
        }
        FilterType::RequestRedirect if http && position != Position::Backend => {
            let settings = filter.request_redirect.as_ref().ok_or_else(missing)?;
            Filter::RequestRedirect(redirect(settings, matches)?)
        }
        FilterType::UrlRewrite if http => {
            Filter::UrlRewrite(rewrite(filter.url_rewrite.as_ref().ok_or_else(missing)?, matches)?)
        }
        FilterType::Cors if http => Filter::Cors(cors(filter.cors.as_ref().ok_or_else(missing)?)?),
        FilterType::RequestMirror => {
            mirror(filter.request_mirror.as_ref().ok_or_else(missing)?, context).map(Filter::RequestMirror)?
        }
        FilterType::ExternalAuth if http => {
            let settings = filter.external_auth.as_ref().ok_or_else(missing)?;
            Filter::ExternalAuth(external_auth::translate(settings, context)?)
        }
        FilterType::RequestRedirect
        | FilterType::UrlRewrite
        | FilterType::Cors
        | FilterType::ExternalAuth => {
            let place = if http { "a backendRef" } else { "a GRPCRoute" };
            unsupported(format!("the filter {} is not allowed in {place}: remove it", filter.kind))?
        }
        FilterType::ExtensionRef => {
            if let Some(name) = required::named(filter) {
                return Err(required::misplaced(name, position).into());
            }
            if let Some(own) = (context.extensions)(filter, context.route, position) {
                return Ok(own?);
            }
            let field =
                |name| filter.extension_ref.as_ref().and_then(|r| r.get(name)).and_then(|v| v.as_str());
            return Err(Problem::Rule(Reason::InvalidKind.because(format!(
                "`extensionRef` names {} of group `{}`, which is not a supported filter: replace it with an HTTPFilter or a \
                 policy of Postern that does the same, because it may protect the backend",
                field("kind").unwrap_or("a kind"),
                field("group").unwrap_or_default()
            ))));
        }
        FilterType::Unknown(_) => {
            unsupported(format!("the filter {} is not supported: remove it", filter.kind))?
        }
    })
}

/// Returns the name in an `ExtensionRef` to the kind `S`; `None` for any other filter.
fn extension<S: ObjectSpec>(filter: &HttpFilter) -> Option<&str> {
    let reference = filter.extension_ref.as_ref().filter(|_| filter.kind == FilterType::ExtensionRef)?;
    let is_of_kind = reference["group"] == S::KIND.group() && reference["kind"] == S::KIND;
    is_of_kind.then(|| reference["name"].as_str().unwrap_or_default())
}

/// Rejects settings of another filter than the one that `type` names, because either could be meant.
fn paired(filter: &HttpFilter) -> Result<(), Refusal> {
    let present = [
        (FilterType::RequestHeaderModifier, filter.request_header_modifier.is_some()),
        (FilterType::ResponseHeaderModifier, filter.response_header_modifier.is_some()),
        (FilterType::RequestRedirect, filter.request_redirect.is_some()),
        (FilterType::UrlRewrite, filter.url_rewrite.is_some()),
        (FilterType::RequestMirror, filter.request_mirror.is_some()),
        (FilterType::Cors, filter.cors.is_some()),
        (FilterType::ExternalAuth, filter.external_auth.is_some()),
        (FilterType::ExtensionRef, filter.extension_ref.is_some()),
    ];
    match present.iter().find(|(kind, present)| *present && *kind != filter.kind) {
        Some((other, _)) => {
            unsupported(format!("a filter of type {} has settings for {other}: remove them", filter.kind))
        }
        None => Ok(()),
    }
}

fn redirect(wanted: &RequestRedirectFilter, matches: &[RouteMatch]) -> Result<RequestRedirect, Refusal> {
    known(&wanted.unknown)?;
    let scheme = match wanted.scheme.as_deref() {
        None => None,
        Some("http") => Some(Scheme::Http),
        Some("https") => Some(Scheme::Https),
        Some(other) => {
            return unsupported(format!(
                "the scheme `{other}` of a redirect is not supported: use http or https"
            ));
        }
    };
    let status_code = wanted.status_code.unwrap_or(302);
    if !matches!(status_code, 301 | 302 | 303 | 307 | 308) {
        return unsupported(format!(
            "the status {status_code} of a redirect is not supported: use 301, 302, 303, 307 or 308"
        ));
    }
    if wanted.port == Some(0) {
        return unsupported("the redirect port 0 is not valid: use 1 to 65535");
    }
    let path = wanted.path.as_ref().map(|path| path_modifier(path, matches)).transpose()?;
    Ok(RequestRedirect {
        scheme,
        hostname: hostname(wanted.hostname.as_deref())?,
        port: wanted.port,
        path,
        status_code,
    })
}

fn rewrite(wanted: &UrlRewriteFilter, matches: &[RouteMatch]) -> Result<UrlRewrite, Refusal> {
    known(&wanted.unknown)?;
    let path = wanted.path.as_ref().map(|path| path_modifier(path, matches)).transpose()?;
    let hostname = hostname(wanted.hostname.as_deref())?;
    if path.is_none() && hostname.is_none() {
        return unsupported("a URLRewrite needs a hostname or a path: add one");
    }
    Ok(UrlRewrite { hostname, path })
}

fn mirror(wanted: &RequestMirrorFilter, context: &Context<'_>) -> Result<RequestMirror, Problem> {
    known(&wanted.unknown)?;
    let fraction = |f: Fraction| (f.numerator, f.denominator.unwrap_or(100));
    let (numerator, denominator) = match (wanted.percent, wanted.fraction) {
        (Some(_), Some(_)) => unsupported("a RequestMirror has a percent and a fraction: remove one")?,
        (percent, None) => (percent.unwrap_or(100), 100),
        (None, Some(share)) => fraction(share),
    };
    if numerator > denominator || denominator == 0 {
        unsupported(format!(
            "a RequestMirror cannot mirror {numerator} out of {denominator} requests: use a fraction between 0 and 1"
        ))?;
    }
    // HTTPRequestMirrorFilter.backendRef: "If the referent cannot be found, this BackendRef is invalid and must be
    // dropped from the Gateway."
    let (backend, protocol) = (context.backend)(&wanted.backend_ref).map_err(Problem::Backend)?;
    Ok(RequestMirror { backend, protocol, numerator, denominator })
}

fn cors(wanted: &CorsFilter) -> Result<Cors, Refusal> {
    known(&wanted.unknown)?;
    let lists = [&wanted.allow_origins, &wanted.allow_methods, &wanted.allow_headers, &wanted.expose_headers];
    if let Some(text) = lists.into_iter().flatten().find(|text| !text.bytes().all(|b| b.is_ascii_graphic())) {
        return unsupported(format!(
            "{text:?} cannot be part of a CORS header: use visible ASCII characters"
        ));
    }
    Ok(Cors {
        allow_origins: wanted.allow_origins.clone(),
        allow_credentials: wanted.allow_credentials.unwrap_or(false),
        allow_methods: wanted.allow_methods.clone(),
        allow_headers: wanted.allow_headers.clone(),
        expose_headers: wanted.expose_headers.clone(),
        max_age: wanted.max_age.unwrap_or(5),
    })
}

/// Fails if a list of header names has a pattern that its field does not take.
fn check_patterns<'n>(
    names: impl IntoIterator<Item = &'n String>,
    patterns: Patterns,
) -> Result<(), Refusal> {
    names
        .into_iter()
        .try_for_each(|name| patterns.check(name))
        .or_else(|error| unsupported(error.to_string()))
}

fn hostname(text: Option<&str>) -> Result<Option<Hostname>, Refusal> {
    match text.map(str::parse).transpose() {
        Ok(Some(Hostname::Wildcard(_))) => {
            unsupported("the hostname in a filter cannot be a wildcard: use an exact hostname")
        }
        Ok(hostname) => Ok(hostname),
        Err(e) => unsupported(format!("{e}")),
    }
}

fn path_modifier(wanted: &HttpPathModifier, matches: &[RouteMatch]) -> Result<PathModifier, Refusal> {
    known(&wanted.unknown)?;
    match (&wanted.kind, &wanted.replace_full_path, &wanted.replace_prefix_match) {
        (PathModifierType::ReplaceFullPath, Some(path), None) => {
            // `?` is exempt from the check, because the CRD's schema allows a query string in this path, and other
            // implementations send it.
            path_text(&path.replace('?', "%3F"))?;
            let slash = if path.starts_with('/') { "" } else { "/" };
            Ok(PathModifier::ReplaceFullPath(format!("{slash}{path}")))
        }
        (PathModifierType::ReplacePrefixMatch, None, Some(path)) => {
            if !matches.iter().all(|m| matches!(m.path, PathMatch::PathPrefix(_))) {
                return unsupported(
                    "ReplacePrefixMatch needs a PathPrefix in every match of its rule: change the matches, or use \
                     ReplaceFullPath",
                );
            }
            path_text(path).map(PathModifier::ReplacePrefixMatch)
        }
        (PathModifierType::Unknown(kind), ..) => unsupported(format!(
            "the path modifier `{kind}` is not supported: use ReplaceFullPath or ReplacePrefixMatch"
        )),
        (kind, ..) => unsupported(format!(
            "a path modifier of type {kind} must set only the matching field, `replaceFullPath` or `replacePrefixMatch`"
        )),
    }
}

/// Translates a path for a request line or a `Location`, and adds the leading slash if it is missing.
fn path_text(text: &str) -> Result<String, Refusal> {
    let legal = text.bytes().all(|byte| byte.is_ascii_graphic() && !matches!(byte, b'?' | b'#'));
    if !legal {
        return unsupported(format!(
            "the path {text:?} contains characters that are not allowed in a path: percent-encode them"
        ));
    }
    Ok(if text.starts_with('/') { text.into() } else { format!("/{text}") })
}

fn known(fields: &UnknownFields) -> Result<(), Refusal> {
    refusal::known("a filter", fields)
}

fn incompatible<T>(message: String) -> Result<T, Refusal> {
    Err(Reason::IncompatibleFilters.because(message))
}
