//! Converts `auth-url` and related annotations, and the ConfigMap's `global-auth-url`, into external authorization.

use postern_api::ingress::is_normal;
use postern_api::kinds::Kind;
use serde_json::{Value, json};

use super::draft::Origin;
use super::headers::{self, Message, OWN_HOST, entry};
use super::script::exemptions;
use super::urls::{self, Url};
use super::{Draft, Need, backends, certificates, variables};
use crate::ingress_nginx::annotations::{boolean, header_name, items};
use crate::ingress_nginx::catalog::{self, Treatment};
use crate::ingress_nginx::servers::Location;
use crate::ingress_nginx::snippet::{self, Header, Level, Snippet, Step};
use crate::ingress_nginx::{Verdict, paths};

/// The two names of a setting: its annotation, and its key in the ConfigMap.
type Names = [&'static str; 2];

const URL: Names = ["auth-url", "global-auth-url"];
const METHOD: Names = ["auth-method", "global-auth-method"];
pub(super) const SIGN_IN: Names = ["auth-signin", "global-auth-signin"];
const PARAMETER: Names = ["auth-signin-redirect-param", "global-auth-signin-redirect-param"];
pub(super) const RESPONSE_HEADERS: Names = ["auth-response-headers", "global-auth-response-headers"];
const REQUEST_REDIRECT: Names = ["auth-request-redirect", "global-auth-request-redirect"];
const SNIPPET: Names = ["auth-snippet", "global-auth-snippet"];
const CACHE_KEY: Names = ["auth-cache-key", "global-auth-cache-key"];
const CACHE_DURATION: Names = ["auth-cache-duration", "global-auth-cache-duration"];
const ALWAYS_SET_COOKIE: Names = ["auth-always-set-cookie", "global-auth-always-set-cookie"];

/// Words that suggest that a header carries a credential.
const CREDENTIALS: [&str; 9] =
    ["authorization", "bearer", "credential", "jwt", "key", "password", "secret", "session", "token"];
/// The prefixes of the headers in which well-known authorization services describe a user. No client sends these headers.
const OF_SERVICES: [&str; 5] =
    ["x-auth-request-", "x-authentik-", "x-forwarded-", "x-pomerium-", "x-vouch-idp-"];

/// Reads the settings of external authorization, either all from the annotations or all from ingress-nginx's ConfigMap.
#[derive(Clone, Copy)]
struct Reader {
    is_global: bool,
}

impl Reader {
    /// Returns the name and the value of a setting.
    fn get<'a>(self, draft: &mut Draft<'a>, [own, global]: Names) -> Option<(&'static str, &'a str)> {
        if self.is_global {
            Some((global, draft.options.setting(global)?))
        } else {
            Some((own, draft.get(own)?))
        }
    }
}

/// Returns whether the location being converted calls an authorization service.
pub(super) fn applies(draft: &Draft<'_>) -> bool {
    let (options, annotations) = (draft.options, &draft.location.source.annotations);
    let is_global = options.setting(URL[1]).is_some() && annotations.is_on("enable-global-auth", true);
    (is_global || draft.peek(URL[0]).is_some()) && !options.exempts("no-auth-locations", &draft.location.path)
}

/// Returns a setting of the location's authorization service, without marking the annotation as supported.
pub(super) fn peek<'a>(draft: &Draft<'a>, [own, global]: Names) -> Option<&'a str> {
    let value = if draft.peek(URL[0]).is_some() { draft.peek(own) } else { draft.options.setting(global) };
    value.filter(|_| applies(draft))
}

/// Returns `external` of an AccessPolicy.
pub(super) fn settings(draft: &mut Draft<'_>) -> Option<Value> {
    let reader = Reader { is_global: draft.peek("auth-url").is_none() };
    let (name, text) = reader.get(draft, URL)?;
    if reader.is_global && !draft.is_on("enable-global-auth", true) {
        return None;
    }
    let origin = draft.origin(name);
    // The headers are read first, because the `auth-snippet` can set variables for the URL.
    let wanted_headers = request_headers(draft, reader);
    let text = draft.variables.fill(text);
    let url = draft.or_refuse(origin, Url::parse(&text))?;
    if !reader.is_global && (url.host.is_empty() || url.host.contains("..")) {
        draft.deny(name, "correct the host of the URL");
        return None;
    }
    let backend = backend(draft, &url);
    let (backend, mut entries) = draft.or_refuse(origin, backend)?;
    let path = draft.or_refuse(origin, draft.template(url.target))?;
    let path = if path.starts_with('/') { path } else { format!("/{path}") };
    let mut request = json!({ "host": draft.or_refuse(origin, draft.template(url.host))? });
    if let Some((_, method)) = reader.get(draft, METHOD) {
        request["method"] = method.into();
    }
    if reader.get(draft, ALWAYS_SET_COOKIE).is_some_and(|(_, value)| boolean(value) == Some(true)) {
        request["alwaysSetCookie"] = true.into();
    }
    entries.extend(certificates::headers(draft));
    for header in wanted_headers {
        entries.retain(|other| !headers::is_for(other, crate::json::text(&header["name"])));
        entries.push(header);
    }
    if !entries.is_empty() {
        request["headers"] = entries.into();
    }
    let mut settings = json!({ "path": path, "authRequest": request });
    let read = draft.of_service.read_headers.clone();
    if let Some((setting, names)) =
        reader.get(draft, RESPONSE_HEADERS).or((!read.is_empty()).then_some((name, "")))
    {
        let names = items(names).chain(read.iter().map(String::as_str)).map(header_name).collect();
        let mut names: Vec<&str> = draft.or_refuse(draft.origin(setting), names).unwrap_or_default();
        // A backend has no use for Set-Cookie, which reaches the client anyway.
        names.retain(|name| !name.eq_ignore_ascii_case("set-cookie"));
        names.sort_by_key(|name| name.to_ascii_lowercase());
        names.dedup_by_key(|name| name.to_ascii_lowercase());
        for name in &names {
            if withholds(draft, name) && may_have_credential(name) {
                let what = format!(
                    "the service does not get a client's own `{name}`: if clients log in with that header, take it off the list"
                );
                draft.change(setting, what);
            }
        }
        settings["allowedResponseHeaders"] = names.into();
    }
    if let Some(url) = sign_in(draft, reader) {
        settings["signIn"] = json!({ "url": url });
    }
    if let Some((name, key)) = reader.get(draft, CACHE_KEY) {
        let lifetimes = reader.get(draft, CACHE_DURATION).map(|(_, list)| list);
        if let Some(cache) = backends::auth_cache::settings(draft, name, key, lifetimes) {
            settings["authRequest"]["cache"] = cache;
        }
    }
    Some(json!({ "backendRef": backend, "forwardAuth": settings }))
}

/// Returns the backendRef of the authorization service, and the extra headers that it gets. The error tells the user what to do.
fn backend(draft: &mut Draft<'_>, url: &Url<'_>) -> Result<(Value, Vec<Value>), String> {
    let server = draft.server;
    if !OWN_HOST.contains(&url.host) {
        return Ok((urls::backend(draft, Kind::AccessPolicy, url)?, Vec::new()));
    }
    // The URL names the Ingress's own host, so nginx would call itself. If the location for the URL's path does nothing but
    // forward requests, call its Service directly.
    let direct = direct_location(draft, url);
    if let Some((location, backend)) = direct.and_then(|it| Some((it, it.backend?))) {
        let known = draft.needs.len();
        let reference = backends::destination(draft, location.source, backend)?.reference;
        for need in &mut draft.needs[known..] {
            if let Need::Grant { from, .. } = need {
                *from = Kind::AccessPolicy;
            }
        }
        let scheme = if url.is_tls { "https" } else { "http" };
        return Ok((
            reference,
            vec![entry("X-Forwarded-Host", "%{server.address}"), entry("X-Forwarded-Proto", scheme)],
        ));
    }
    if server.host.is_empty() || server.host.starts_with('*') {
        return Err("replace the variable in the URL with the name of the Service".into());
    }
    Ok((urls::backend(draft, Kind::AccessPolicy, &Url { host: &server.host, ..*url })?, Vec::new()))
}

/// Returns the location that a URL of the Ingress's own host leads to, if that is certain and the location only forwards.
fn direct_location<'a>(draft: &Draft<'a>, url: &Url<'_>) -> Option<&'a Location<'a>> {
    plain_location(draft, url.target).filter(|found| url.port.is_none() && found.path != draft.location.path)
}

/// Returns the host's location that gets requests for `target`, a path with an optional query. Returns `None` if that is
/// uncertain, or if the location does more than forward requests, such as rewriting or checking them.
pub(super) fn plain_location<'a>(draft: &Draft<'a>, target: &str) -> Option<&'a Location<'a>> {
    let (server, path) = (draft.server, target.split('?').next().unwrap_or_default());
    let is_inert = |it: &Snippet| it.steps.is_empty() && it.addresses.is_empty() && it.blocks.is_empty();
    if !path.starts_with('/')
        || path.contains(['$', '%'])
        || !is_normal(path)
        || !server.snippet().as_ref().is_ok_and(is_inert)
    {
        return None;
    }
    let covers = |it: &Location<'_>| {
        let rest = path.strip_prefix(it.path.trim_end_matches('/'));
        if it.is_exact {
            it.path == path
        } else {
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        }
    };
    let found =
        server.locations.iter().filter(|it| covers(it)).max_by_key(|it| (it.path.len(), it.is_exact))?;
    let could_precede = |it: &Location<'_>| {
        it.place() < found.place() && path.to_ascii_lowercase().starts_with(&paths::start(&it.path))
    };
    let interferes = |(name, _): (&str, &str)| {
        let changes = [
            "backend-protocol",
            "permanent-redirect",
            "rewrite-target",
            "temporal-redirect",
            "upstream-vhost",
        ];
        !["configuration-snippet", "enable-global-auth", "server-snippet"].contains(&name)
            && (changes.contains(&name) || catalog::treatment(name) == Some(Treatment::Guard))
    };
    let may_be_shadowed = server.has_expressions && server.locations.iter().any(could_precede);
    let is_plain =
        !found.source.annotations.iter().any(interferes)
            && !found.source.verdicts.iter().any(|(_, verdict)| matches!(verdict, Verdict::Unsupported(_)))
            && found.source.snippet.as_ref().is_ok_and(|own| {
                is_inert(own) && own.request_headers.is_empty() && own.input_headers.is_empty()
            })
            && found.source.firewall == Ok(None)
            && !may_be_shadowed;
    let is_own = draft.options.mode.writes_manifests
        || draft.options.mode.shares_namespaces
        || found.source.key.namespace == draft.namespace();
    (is_plain && is_own).then_some(found)
}

/// Returns the headers that the annotations or the ConfigMap add to the requests for the authorization service.
fn request_headers(draft: &mut Draft<'_>, reader: Reader) -> Vec<Value> {
    let mut wanted: Vec<(&'static str, String, String)> = Vec::new();
    // ingress-nginx always sets these headers to describe the request, whatever a snippet has set.
    let is_kept =
        |name: &str| !["x-auth-request-redirect", "x-original-method", "x-original-url"].contains(&name);
    let changed = draft
        .of_service
        .input_headers
        .iter()
        .filter(|(_, header)| is_kept(&header.name.to_ascii_lowercase()));
    wanted.extend(changed.map(|(origin, header)| (origin.name, header.name.clone(), header.value.clone())));
    if let Some((name, value)) = reader.get(draft, REQUEST_REDIRECT) {
        wanted.push((name, "X-Auth-Request-Redirect".into(), value.into()));
    }
    if !reader.is_global
        && let Some(reference) = draft.get("auth-proxy-set-headers")
    {
        let data = draft.or_refuse(draft.origin("auth-proxy-set-headers"), draft.config_map(reference));
        wanted
            .extend(data.into_iter().flatten().map(|(name, value)| ("auth-proxy-set-headers", name, value)));
    }
    if let Some((name, text)) = reader.get(draft, SNIPPET) {
        let permitted = if reader.is_global { Ok(()) } else { draft.options.permit_snippets() };
        let headers = permitted.and_then(|()| of_snippet(draft, name, text));
        let headers = draft.or_refuse(draft.origin(name), headers).unwrap_or_default();
        wanted.extend(headers.into_iter().map(|header| (name, header.name, header.value)));
    }
    let mut entries = Vec::new();
    for (origin, name, text) in wanted.into_iter().filter(|(_, name, _)| !headers::is_of_connection(name)) {
        if name.eq_ignore_ascii_case("host") {
            draft.change(origin, "the service gets only the Host of its URL, instead of two");
        } else if let Some(value) =
            headers::value(draft, draft.origin(origin), Message::Request, &name, &text)
        {
            entries.push(entry(&name, &value));
        }
    }
    entries
}

/// Returns the headers that an `auth-snippet` sets. The error tells the user what to do.
fn of_snippet(draft: &mut Draft<'_>, name: &'static str, text: &str) -> Result<Vec<Header>, String> {
    let snippet = snippet::Reader::new(&draft.options.waived).read(&[text], Level::Location)?;
    let others = snippet.steps.iter().filter(|step| !matches!(step, Step::Set { .. }));
    let exempt: Option<Vec<_>> = others.map(exemptions::of_step).collect();
    // A request that skips the authorization service keeps the client's `Authorization` and `Cookie`. The client could then forge
    // an `auth_request_set` variable that reads those headers, so such exemptions are not converted.
    let reads_credential =
        draft.of_service.read_headers.iter().any(|name| name == "authorization" || name == "cookie");
    let exempt = exempt.filter(|all| all.is_empty() || !reads_credential);
    let has_guard =
        !snippet.addresses.is_empty() || !snippet.blocks.is_empty() || !snippet.error_pages.is_empty();
    if exempt.is_none()
        || has_guard
        || !snippet.input_headers.is_empty()
        || !snippet.hidden_headers.is_empty()
    {
        return Err(
            "only `proxy_set_header`, `set`, and `return 200` for a method, a header or the start of a path are converted in this \
             snippet: remove the other directives"
                .into(),
        );
    }
    draft.of_service.exemptions = exempt.unwrap_or_default();
    for step in &snippet.steps {
        if let Step::Set { name, value } = step {
            draft.variables.set(name, draft.variables.fill(value));
        }
    }
    // The subrequest has no `auth_request` of its own, so the variables of `auth_request_set` stay empty.
    snippet.auth_variables.iter().for_each(|(name, _)| draft.variables.declare(name));
    snippet.changes.into_iter().for_each(|what| draft.change(name, what));
    Ok(snippet.request_headers)
}

/// Returns the template for the URL of the sign-in page, with the parameter that ingress-nginx adds unless the URL has it.
fn sign_in(draft: &mut Draft<'_>, reader: Reader) -> Option<String> {
    if let Some((origin, url)) = draft.of_service.sign_in.clone() {
        return page(draft, origin, &url);
    }
    let (name, url) = reader.get(draft, SIGN_IN)?;
    let parameter = reader.get(draft, PARAMETER).map_or("rd", |(_, parameter)| parameter);
    let query = url.split_once('?').map_or("", |(_, query)| query);
    let has_it = query
        .split('&')
        .any(|pair| pair.split_once('=').is_some_and(|(it, value)| it == parameter && !value.is_empty()));
    let separator = if query.is_empty() { '?' } else { '&' };
    let url = if has_it {
        url.to_owned()
    } else {
        format!("{url}{separator}{parameter}=$scheme://$http_host$escaped_request_uri")
    };
    let url = draft.of_service.fill(&url);
    page(draft, draft.origin(name), &url)
}

/// Returns the template for a sign-in page. The same requests are refused without the page, so a failure never blocks a path.
fn page(draft: &mut Draft<'_>, origin: Origin<'_>, url: &str) -> Option<String> {
    let start = if url.starts_with('/') { "$scheme://$host" } else { "" };
    // The requested path only goes back to the client in the redirect, so the raw `$request_uri` can
    // replace the normalized `$uri`.
    let url = draft.variables.fill(&format!("{start}{url}")).replace("$uri$is_args$args", "$request_uri");
    if let Ok(template) = draft.template(&url) {
        return Some(template);
    }
    let mut changes = Vec::new();
    let url = variables::replaced(&url, |name| {
        (name == "is_args").then(|| {
            changes.push("`$is_args` is always `?`".to_owned());
            "?".into()
        })
    });
    let (place, query) = url.split_at(url.find('?').unwrap_or(url.len()));
    let query = variables::replaced(query, |name| {
        draft.template(&format!("${{{name}}}")).is_err().then(|| {
            changes.push(format!("`${name}` is empty"));
            String::new()
        })
    });
    let template = draft.template(&format!("{place}{query}"));
    let what = match &template {
        Ok(_) => format!("in the URL of the sign-in page, {}", changes.join(", and ")),
        Err(fix) => format!("clients get 401 instead of the sign-in page, because {fix}"),
    };
    draft.judge_at(origin, Verdict::Changed(what));
    template.ok()
}

/// Returns whether the location removes a client's header, because only the authorization service may set that header.
pub(super) fn withholds(draft: &Draft<'_>, name: &str) -> bool {
    let listed = items(peek(draft, RESPONSE_HEADERS).unwrap_or_default());
    let mut all = listed.chain(draft.of_service.read_headers.iter().map(String::as_str));
    !["authorization", "cookie"].iter().any(|read| read.eq_ignore_ascii_case(name))
        && all.any(|own| own.eq_ignore_ascii_case(name))
}

/// Returns whether the name of a header suggests that clients send a credential in it.
fn may_have_credential(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    !OF_SERVICES.iter().any(|start| name.starts_with(start))
        && CREDENTIALS.iter().any(|word| name.contains(word))
}
