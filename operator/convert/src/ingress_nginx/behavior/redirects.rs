//! Makes the filters that redirect: to HTTPS, to a fixed URL, to `app-root`, and to or from `www`.

use http::Uri;
use postern_api::ingress as fields;
use postern_compare::RegexCombiner;
use serde_json::{Value, json};

use super::draft::Origin;
use super::steps::bare_status;
use super::{Draft, Filter};
use crate::ingress_nginx::annotations::{Annotations, is_unclear};
use crate::ingress_nginx::snippet::{Flag, Step};
use crate::ingress_nginx::{Options, Verdict, controller, paths};

/// The message about a standard redirect to a path, which differs from nginx's by keeping the query.
const QUERY: &str = "the redirect now keeps the query string of the request";

/// What `permanent-redirect` or `temporal-redirect` asks for.
pub(in crate::ingress_nginx) struct FixedRedirect<'a> {
    /// The name of the annotation: `permanent-redirect` or `temporal-redirect`.
    pub(in crate::ingress_nginx) name: &'static str,
    /// The annotation that can set the status code.
    pub(super) code_name: &'static str,
    pub(super) url: &'a str,
    pub(in crate::ingress_nginx) status: u16,
}

/// Returns the redirect that all paths of an Ingress have.
pub(in crate::ingress_nginx) fn fixed_redirect<'a>(
    annotations: &Annotations<'a>,
) -> Option<FixedRedirect<'a>> {
    let temporal = ("temporal-redirect", "temporal-redirect-code", 302_u16, 307_u16);
    let permanent = ("permanent-redirect", "permanent-redirect-code", 301, 308);
    [temporal, permanent].into_iter().find_map(|(name, code_name, default, last)| {
        let asked = annotations.get(code_name).and_then(|code| code.parse::<u16>().ok());
        let status = asked.filter(|status| (300..=last).contains(status)).unwrap_or(default);
        Some(FixedRedirect { name, code_name, url: annotations.get(name)?, status })
    })
}

/// Returns the settings of the RequestRedirect filter for a URL, if it has no query, and no variable but a final `$request_uri`.
pub(in crate::ingress_nginx) fn standard_redirect(url: &str, status: u16) -> Option<Value> {
    let (place, keeps_path) = url.strip_suffix("$request_uri").map_or((url, false), |place| (place, true));
    let uri: Uri = place.parse().ok()?;
    let (scheme, host) = (uri.scheme_str()?, uri.host()?.to_ascii_lowercase());
    let is_plain = !place.contains(['$', '?', '#', '@']) && ["http", "https"].contains(&scheme);
    if !is_plain
        || (keeps_path && place.matches('/').count() > 2)
        || ![301, 302, 303, 307, 308].contains(&status)
    {
        return None;
    }
    let mut redirect = json!({ "scheme": scheme, "hostname": host, "statusCode": status });
    if let Some(port) = uri.port_u16() {
        redirect["port"] = port.into();
    }
    if !keeps_path {
        redirect["path"] = json!({ "type": "ReplaceFullPath", "replaceFullPath": uri.path() });
    }
    Some(redirect)
}

/// Returns the filter for `return STATUS URL`, given the location's `pattern`. The error tells the user what to do.
pub(super) fn fixed(
    draft: &mut Draft<'_>,
    origin: Origin<'_>,
    url: &str,
    status: u16,
    pattern: Option<&str>,
) -> Result<Filter, String> {
    if let Some(redirect) = standard_redirect(url, status).filter(|_| draft.options.is_portable) {
        if redirect.get("path").is_some() {
            draft.judge_at(origin, Verdict::Changed(QUERY.into()));
        }
        return Ok(standard(redirect));
    }
    let (url, keeps_query) = url.strip_suffix("$is_args$args").map_or((url, false), |url| (url, true));
    let location = absolute(draft, draft.template_with_captures(url, pattern.map_or(0, paths::groups))?)?;
    let pattern = pattern.filter(|_| location.contains('\\')).unwrap_or("^");
    let mut settings = json!({ "keepQuery": keeps_query });
    // The filter would append a slash to a URL that has no path.
    let is_origin = url.split_once("://").is_some_and(|(_, rest)| !rest.contains(['/', '$', '?', '#']));
    if is_origin && !keeps_query && draft.options.mode.copies_details {
        settings["trimSlash"] = true.into();
    }
    Ok(own("redirect", pattern, &location, status, settings))
}

/// Returns the filter for a `rewrite` that redirects. The error tells the user what to do.
pub(super) fn conditional(
    draft: &mut Draft<'_>,
    pattern: &str,
    target: &str,
    status: u16,
) -> Result<Filter, String> {
    // nginx appends the request's query, unless the target ends with a question mark.
    let (target, keeps_query) = target.strip_suffix('?').map_or((target, true), |target| (target, false));
    let location = absolute(draft, draft.template_with_captures(target, paths::groups(pattern))?)?;
    Ok(own("redirect", pattern, &location, status, json!({ "keepQuery": keeps_query })))
}

/// Completes a path to a URL of the requested host, as nginx does. The error tells the user what to do.
fn absolute(draft: &mut Draft<'_>, location: String) -> Result<String, String> {
    let starts = |starts: &[&str]| starts.iter().any(|start| location.starts_with(start));
    if starts(&["http://", "https://", "%{url.scheme}://"])
        || (starts(&["/"]) && draft.is_on("relative-redirects", false))
    {
        Ok(location)
    } else if starts(&["/", "\\", "%{url.target}", "%{url.path}"]) {
        Ok(format!("%{{url.scheme}}://%{{server.address}}{location}"))
    } else {
        Err("redirect to a URL that begins with `http://` or `https://`, or to a path that begins with `/`"
            .into())
    }
}

/// Adds the redirect to HTTPS, if the location has one.
pub(super) fn to_https(draft: &mut Draft<'_>) {
    let (options, server) = (draft.options, draft.server);
    // An Ingress without rules is the default backend, for which ingress-nginx ignores these annotations.
    if draft.location.source.rules().next().is_none() {
        return;
    }
    let (is_forced, is_asked) = (draft.is_on("force-ssl-redirect", false), draft.is_on("ssl-redirect", true));
    if !is_asked && !is_forced && draft.peek("ssl-redirect").is_some_and(is_unclear) {
        draft.refuse("ssl-redirect", "use `true` or `false`");
    }
    let is_reachable = server.serves_https(options);
    if options.exempts("no-tls-redirect-locations", &draft.location.path) {
        return;
    }
    if !(is_forced || (is_asked && server.is_secure() && is_reachable)) {
        if controller::may_force_https(options, &draft.location.source.annotations) {
            draft.to_https = Some(bare_status("cleartext", 500));
        }
        return;
    }
    if !is_reachable {
        draft.change(
            "force-ssl-redirect",
            "requests are redirected to HTTPS, but the host has no certificate: add its Secret to spec.tls, pass \
             --default-certificate, or list the load balancer that terminates TLS in `dataPlane.trustedProxies`",
        );
    }
    let status = status(options);
    let keeps_slash = draft.is_on("preserve-trailing-slash", false) || options.is_portable;
    let follows_proxy = options.mode.replaces_nginx && options.is_on("use-forwarded-headers", false);
    draft.to_https = Some(match (keeps_slash, follows_proxy) {
        (true, false) => standard(json!({ "scheme": "https", "statusCode": status })),
        (true, true) => own(
            "https",
            "^",
            "https://%{url.domain}%{url.target}",
            status,
            Value::from_iter([("keepQuery", false)]),
        ),
        (false, false) => same_target("https", "https://%{server.address}", status),
        (false, true) => same_target("https", "https://%{url.domain}", status),
    });
}

/// Returns the filter with which `from-to-www-redirect` redirects to `host`.
pub(in crate::ingress_nginx) fn to_other_host(host: &str, options: &Options) -> Filter {
    if options.is_portable {
        return standard(json!({ "hostname": host, "statusCode": status(options) }));
    }
    let port = if options.mode.copies_details { ":%{server.port}" } else { "" };
    same_target("www", &format!("%{{url.scheme}}://{host}{port}"), status(options))
}

/// Returns the filter that redirects `/` to the `app-root` annotation of the Ingress being converted.
pub(in crate::ingress_nginx) fn app_root(draft: &mut Draft<'_>) -> Option<Filter> {
    let root = draft.parsed("app-root", |root| root.starts_with('/').then_some(root))?;
    let server = draft.server;
    // In nginx, the `app-root` redirect comes after an Ingress's `server-snippet` but before the ConfigMap's. So only the snippet
    // of an Ingress runs in another order here.
    if server.has_own_snippet
        && server.snippet().iter().flat_map(|snippet| &snippet.steps).any(may_concern_root)
    {
        draft.change(
            "app-root",
            "`/` is redirected before the `if`, `rewrite` and `return` of the server-snippet",
        );
    }
    if draft.options.is_portable && !root.contains(['?', '#', '$']) {
        draft.change("app-root", QUERY);
        return Some(redirect_to_path(root, 302));
    }
    let root = draft.template_with_captures(root, 0);
    let root =
        root.map_err(|fix| draft.change("app-root", format!("`/` is not redirected, because {fix}"))).ok()?;
    let location = format!("%{{url.scheme}}://%{{http.request.header.host}}{root}");
    Some(own("app-root", "^", &location, 302, json!({ "keepQuery": false })))
}

/// Returns whether a rewrite directive of a `server-snippet` may apply to `/`, or rewrite other paths to `/`.
fn may_concern_root(step: &Step) -> bool {
    match step {
        Step::Set { .. } => false,
        Step::Redirect { pattern, .. } | Step::Rewrite { pattern, flag: Flag::Last | Flag::Break, .. } => {
            let whole = paths::searched(pattern).ok();
            whole.and_then(|whole| RegexCombiner::default().is_match(&whole, "/")).unwrap_or(true)
        }
        _ => true,
    }
}

/// Returns the filter that redirects `/a` to `/a/`, where `/a/` is the path of the location being converted.
pub(super) fn to_slash(draft: &mut Draft<'_>) -> Filter {
    let mut steps = draft.case.iter().flat_map(|case| &case.steps);
    let with_query =
        steps.find(|(_, step)| matches!(step, Step::Rewrite { target, .. } if target.contains('?')));
    if let Some(&(origin, _)) = with_query {
        let what = "the redirect to a final slash has the client's query instead of that of the `rewrite`";
        draft.judge_at(origin, Verdict::Changed(what.into()));
    }
    redirect_to_path(&fields::escaped(&draft.location.path), 301)
}

/// Returns the standard filter that redirects to another path, with the request's query.
fn redirect_to_path(path: &str, status: u16) -> Filter {
    standard(json!({ "path": { "type": "ReplaceFullPath", "replaceFullPath": path }, "statusCode": status }))
}

/// Returns the status of the redirects to HTTPS and to `www`.
fn status(options: &Options) -> u16 {
    let asked = options.setting("http-redirect-code").and_then(|code| code.parse().ok());
    asked.filter(|code| [301, 302, 307, 308].contains(code)).unwrap_or(308)
}

/// Returns the filter that redirects to another origin. ingress-nginx removes a slash from the end of the URL.
fn same_target(name: &'static str, origin: &str, status: u16) -> Filter {
    own(
        name,
        "^",
        &format!("{origin}%{{url.target}}"),
        status,
        json!({ "keepQuery": false, "trimSlash": true }),
    )
}

fn standard(redirect: Value) -> Filter {
    Filter::Standard(json!({ "type": "RequestRedirect", "requestRedirect": redirect }))
}

fn own(name: &'static str, pattern: &str, location: &str, status: u16, mut redirect: Value) -> Filter {
    redirect["pattern"] = pattern.into();
    redirect["location"] = location.into();
    redirect["statusCode"] = status.into();
    if location.contains("%{") {
        redirect["template"] = true.into();
    }
    Filter::Own(name, json!({ "type": "RegexRedirect", "regexRedirect": redirect }))
}
