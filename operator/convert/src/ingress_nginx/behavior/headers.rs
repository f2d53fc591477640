//! Converts what nginx does to the headers of requests and responses.

use http::uri::Authority;
use postern_config::access::header_list::{Patterns, X_FORWARDED};
use postern_config::{Hostname, Template};
use serde_json::{Map, Value, json};

use super::draft::Origin;
use super::variables::{self, literal};
use super::{Draft, Filter, cors, external, forwarding};
use crate::ingress_nginx::Verdict;
use crate::ingress_nginx::annotations::items;
use crate::ingress_nginx::snippet::{Header, Snippet};

/// The values of `upstream-vhost` that leave the host as it is.
pub(in crate::ingress_nginx) const OWN_HOST: [&str; 3] = ["$best_http_host", "$host", "$http_host"];

/// The template expression for the `Authorization` header, which carries the password.
const AUTHORIZATION: &str = "%{http.request.header.authorization}";

/// The hop-by-hop headers. Postern sets them itself, also for WebSocket.
const OF_CONNECTIONS: [&str; 5] =
    ["connection", "content-length", "keep-alive", "transfer-encoding", "upgrade"];

/// The response headers that Postern itself may set, for a redirect, a session or a login. Hiding one
/// removes Postern's value too.
const OF_PROXIES: [&str; 3] = ["location", "set-cookie", "www-authenticate"];

/// The backend's headers that nginx hides by default, besides `Server` and `X-Accel-Redirect`. Data planes add their own `Date`.
const HIDDEN: [&str; 6] =
    ["Date", "X-Accel-Buffering", "X-Accel-Charset", "X-Accel-Expires", "X-Accel-Limit-Rate", "X-Pad"];

/// The prefixes of variables that describe nginx, the client's geolocation or the response. A header that uses one is left out.
const INFORMATIVE: &str = "body_bytes_sent bytes_sent connection_requests connection_time date_ geoip hostname msec nginx_version \
    opentelemetry_ opentracing_ otel_ pid proxy_alternative_upstream_name request_length request_time sent_http_ server_addr \
    server_protocol ssl_cipher ssl_curve ssl_early_data ssl_protocol ssl_session_ status tcpinfo_ time_ upstream_";

/// The prefixes of the response headers that tell browsers and caches what to refuse.
const PROTECTING: [&str; 7] = [
    "access-control-",
    "cache-control",
    "content-security-policy",
    "cross-origin-",
    "set-cookie",
    "strict-transport-security",
    "x-frame-options",
];

/// Whether a header belongs to the request or the response.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Message {
    Request,
    Response,
}

/// Returns whether a header is hop-by-hop.
pub(super) fn is_of_connection(name: &str) -> bool {
    OF_CONNECTIONS.iter().any(|known| known.eq_ignore_ascii_case(name))
}

/// Adds the changes of response headers, in the order of nginx's filters. The outermost snippet comes first.
pub(super) fn of_responses(
    draft: &mut Draft<'_>,
    snippets: &[(Origin<'_>, Option<&Snippet>)],
    is_of_ingress: bool,
) {
    let mut entries = hidden(draft, snippets);
    let (is_exact, shows_server) =
        (draft.options.mode.replaces_nginx, draft.options.is_on("server-tokens", false));
    if is_exact {
        entries.extend(HIDDEN.map(|name| entry(name, "")));
        let is_replaced = shows_server && !draft.options.is_on("allow-backend-server-header", false);
        entries.extend(is_replaced.then(|| entry("Server", "nginx")));
    }
    entries.extend(hsts(draft).filter(|_| is_of_ingress));
    let added = draft.global_config_map("add-headers");
    let added =
        added.map_err(|fix| draft.change("add-headers", format!("no header is added, because {fix}")));
    for (name, value) in added.unwrap_or_default() {
        entries.extend(of_directive(
            draft,
            draft.origin("add-headers"),
            &Header { name, value, statuses: Vec::new() },
        ));
    }
    entries.extend((is_exact && !shows_server).then(|| entry("Server", "")));
    for (origin, snippet) in snippets {
        for header in snippet.iter().flat_map(|snippet| &snippet.set_headers) {
            entries.extend(of_directive(draft, *origin, header));
        }
    }
    if is_of_ingress {
        entries.extend(custom_headers(draft));
        entries.extend(cors::apply(draft));
    }
    // In nginx, a location inherits the server's `add_header` directives only if it has none itself. With `auth-url` it always
    // has one, which ingress-nginx writes for the authorization service's cookies.
    let skips_server = is_of_ingress && external::applies(draft);
    let adding = snippets.iter().skip(usize::from(skips_server)).rev();
    let mut adding = adding.filter_map(|(origin, snippet)| Some((*origin, &(*snippet)?.added_headers)));
    if let Some((origin, headers)) = adding.find(|(_, headers)| !headers.is_empty()) {
        for mut entry in headers.iter().filter_map(|header| of_directive(draft, origin, header)) {
            entry["append"] = true.into();
            entries.push(entry);
        }
    }
    if !entries.is_empty() {
        draft
            .policies
            .traffic_mut()
            .insert("responseHeaders".into(), Value::from_iter([("computed", entries)]));
    }
}

/// Returns the entries that remove response headers. They come first, because nginx does not hide the headers that it adds.
fn hidden(draft: &mut Draft<'_>, snippets: &[(Origin<'_>, Option<&Snippet>)]) -> Vec<Value> {
    let (options, global) = (draft.options, draft.origin("hide-headers"));
    let of_snippets = snippets.iter().flat_map(|(origin, snippet)| {
        snippet.iter().flat_map(|it| &it.hidden_headers).map(|name| (*origin, name.as_str()))
    });
    let all = items(options.setting("hide-headers").unwrap_or_default()).map(|name| (global, name));
    let hide = |(origin, name): (Origin<'_>, &str)| {
        if Patterns::Refused.check(name).is_err() {
            let what = format!(
                "`{name}` hides nothing, as in nginx, which takes no patterns here: name each header"
            );
            draft.judge_at(origin, Verdict::Changed(what));
            return None;
        }
        if OF_PROXIES.iter().any(|own| own.eq_ignore_ascii_case(name)) {
            let what = format!(
                "`{name}` is also removed where a redirect, a login or an affinity sets it, not only the backend"
            );
            draft.judge_at(origin, Verdict::Changed(what));
        }
        Some(entry(name, ""))
    };
    all.chain(of_snippets).filter(|(_, name)| !is_of_connection(name)).filter_map(hide).collect()
}

/// Returns the `SetHeaders` entry that sets a header to a template.
pub(super) fn entry(name: &str, value: &str) -> Value {
    json!({ "name": name, "value": value })
}

/// Returns whether a `SetHeaders` entry sets the header of this name.
pub(super) fn is_for(entry: &Value, name: &str) -> bool {
    entry["name"].as_str().is_some_and(|own| own.eq_ignore_ascii_case(name))
}

/// Returns the `SetHeaders` entry for a response header directive, unless the response gets that header in another way.
fn of_directive(draft: &mut Draft<'_>, origin: Origin<'_>, header: &Header) -> Option<Value> {
    let is_body_type = draft.response.is_some() && header.name.eq_ignore_ascii_case("content-type");
    if is_body_type || is_of_connection(&header.name) {
        return None;
    }
    let mut entry =
        entry(&header.name, &value(draft, origin, Message::Response, &header.name, &header.value)?);
    if !header.statuses.is_empty() {
        entry["statuses"] = json!(header.statuses);
    }
    Some(entry)
}

/// Returns the template for the value of any header; `None` if it is left out, or its annotation is unsupported.
///
/// If a variable is not supported, a response is sent unchanged, and a request loses the header, so that no client can choose its
/// value. The annotation is reported as unsupported instead if the receiver may use the header to restrict access.
pub(super) fn value(
    draft: &mut Draft<'_>,
    origin: Origin<'_>,
    message: Message,
    name: &str,
    text: &str,
) -> Option<String> {
    // Long values such as a Content-Security-Policy often span several lines, and clients read the line breaks as spaces.
    let text = draft.variables.fill(text).lines().map(str::trim).collect::<Vec<_>>().join(" ");
    let with_id = text.replace("$req_id", "$http_x_request_id").replace("$request_id", "$http_x_request_id");
    if with_id != text && !draft.options.mode.replaces_nginx {
        let what = "requests have an ID only if you set `dataPlane.requestId` of the PosternParameters";
        draft.judge_at(origin, Verdict::Changed(what.into()));
    }
    let fix = match draft.template(with_id.trim()) {
        Ok(template) => return Some(template),
        Err(fix) => fix,
    };
    // Headers with an unsupported variable are dropped leniently only in ordinary snippets. Elsewhere, a backend or an
    // authorization service may base access on the header, for example on a `geoip` value.
    let is_lenient = origin.name.ends_with("-snippet") && !origin.name.contains("auth-");
    let only_informs = |variable: &str| {
        (is_lenient || !variable.starts_with("geoip"))
            && INFORMATIVE.split_ascii_whitespace().any(|start| variable.starts_with(start))
    };
    let rest = variables::replaced(&with_id, |variable| only_informs(variable).then(String::new));
    let informative = variables::names(&text).into_iter().find(|variable| only_informs(variable));
    let lowercase = name.to_ascii_lowercase();
    let protects_nothing = match message {
        Message::Request => lowercase == "x-forwarded-prefix",
        Message::Response => !PROTECTING.iter().any(|start| lowercase.starts_with(start)),
    };
    let why = match informative.filter(|_| is_lenient || draft.template(rest.trim()).is_ok()) {
        Some(variable) => format!("Postern has no `${variable}`"),
        None if protects_nothing => fix,
        None => return draft.or_refuse(origin, Err(fix)),
    };
    draft.judge_at(origin, Verdict::Changed(format!("the header `{name}` is not set, because {why}")));
    (message == Message::Request).then(String::new)
}

fn hsts(draft: &Draft<'_>) -> Option<Value> {
    let options = draft.options;
    let is_asked = options.is_on("hsts", options.has_defaults);
    if !is_asked || !draft.server.serves_https(options) {
        return None;
    }
    let mut value = format!("max-age={}", literal(options.setting("hsts-max-age").unwrap_or("31536000")));
    for (key, default, text) in
        [("hsts-include-subdomains", true, "; includeSubDomains"), ("hsts-preload", false, "; preload")]
    {
        value += if options.is_on(key, default) { text } else { "" };
    }
    let mut entry = entry("Strict-Transport-Security", &value);
    // ingress-nginx leaves HSTS to the load balancer if that terminates TLS.
    let attribute = if options.mode.replaces_nginx { "listener.scheme" } else { "url.scheme" };
    entry["when"] = json!({ "attribute": attribute, "pattern": "https" });
    Some(entry)
}

fn custom_headers(draft: &mut Draft<'_>) -> Vec<Value> {
    let Some(reference) = draft.get("custom-headers") else { return Vec::new() };
    let headers =
        draft.config_map(reference).map_err(|fix| draft.deny("custom-headers", &fix)).unwrap_or_default();
    if let Some(allowed) = draft.options.setting("global-allowed-response-headers")
        && let Some(name) = headers.keys().find(|name| !items(allowed).any(|it| it == name.as_str()))
    {
        draft.deny(
            "custom-headers",
            &format!("add `{name}` to `global-allowed-response-headers` of the ConfigMap"),
        );
    }
    headers.iter().map(|(name, value)| entry(name, &literal(value.trim()))).collect()
}

/// Adds the filters that change the headers of requests to the backend, and the URLs and cookies in its responses.
pub(super) fn of_requests(draft: &mut Draft<'_>, snippet: Option<&Snippet>) {
    let scheme = if forwarding::reads_scheme(draft.options) { "http_x_forwarded_proto" } else { "scheme" };
    let with_scheme = |text: &str| text.replace("$pass_access_scheme", &format!("${{{scheme}}}"));
    let mut entries = forwarding::entries(draft);
    if draft.options.is_on("proxy-add-original-uri-header", false) {
        entries.push(entry("X-Original-URI", "%{url.target}"));
    }
    let global = draft.global_config_map("proxy-set-headers").map_err(|fix| {
        format!("{fix}, or remove the key. Its headers may replace some that backends trust and clients could send")
    });
    let global = draft.or_refuse(draft.origin("proxy-set-headers"), global).into_iter().flatten();
    let mut wanted: Vec<_> =
        global.map(|(name, text)| (draft.origin("proxy-set-headers"), name, text)).collect();
    let own = snippet.iter().flat_map(|snippet| &snippet.request_headers);
    wanted.extend(own.map(|it| (draft.origin("configuration-snippet"), it.name.clone(), it.value.clone())));
    // ingress-nginx sends the prefix only together with a rewrite.
    if let Some(prefix) = draft.location.target().and_then(|_| draft.get("x-forwarded-prefix")) {
        wanted.push((draft.origin("x-forwarded-prefix"), "X-Forwarded-Prefix".into(), prefix.into()));
    }
    for (origin, name, text) in wanted.into_iter().filter(|(_, name, _)| !is_of_connection(name)) {
        if name.eq_ignore_ascii_case("host") {
            let what = "backends get one Host header instead of two: to change it, use the annotation upstream-vhost";
            draft.judge_at(origin, Verdict::Changed(what.into()));
        } else if let Some(value) = value(draft, origin, Message::Request, &name, &with_scheme(&text)) {
            let is_same = |other: &Value| is_for(other, &name);
            let mut entry = entry(&name, &value);
            // ingress-nginx sends the same `X-Forwarded-` headers as Postern. A snippet that sets one of them adds a second line.
            if entries.iter().any(is_same) || X_FORWARDED.contains(&name.to_ascii_lowercase().as_str()) {
                entry["append"] = true.into();
            }
            entries.push(entry);
        }
    }
    let reads_password = |it: &Value| it["value"].as_str().is_some_and(|it| it.contains(AUTHORIZATION));
    draft.reads_password = entries.iter().any(reads_password) && super::access::asks_for_password(draft);
    if draft.reads_password {
        // Basic authentication is told to keep `Authorization`, because a header template reads it. So this filter has to remove
        // the password instead. A later entry can still set the header.
        entries.insert(0, entry("Authorization", ""));
    }
    if !entries.is_empty() {
        // The filter comes first, because it reads the host and the path that the client sent.
        draft.filters.insert(0, forwarding::filter("headers", entries));
    }
    // In HTTP/1.1, `keep-alive` means the same as no header.
    if draft
        .get("connection-proxy-header")
        .is_some_and(|value| draft.options.mode.copies_details || !value.eq_ignore_ascii_case("keep-alive"))
    {
        draft.change("connection-proxy-header", "backends get a `Connection` header only with an upgrade");
    }
    host(draft);
    response_rewrite(draft);
}

fn host(draft: &mut Draft<'_>) {
    let Some(text) = draft.get("upstream-vhost") else { return };
    let may_differ = draft.options.is_on("use-forwarded-headers", false)
        || (text == "$host" && draft.options.mode.copies_details);
    if text == "$best_http_host" || (OWN_HOST.contains(&text) && !may_differ) {
        return draft
            .judge("upstream-vhost", Verdict::Unneeded("backends get the requested host anyway".into()));
    }
    let Some(value) = draft.or_refuse(draft.origin("upstream-vhost"), draft.template(text)) else { return };
    let sample = value.parse::<Template>().map(|template| template.sample("1")).unwrap_or_default();
    let is_plain = sample.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._~:[]".contains(&byte));
    let is_whole = |found: Authority| found.host() == sample || found.port_u16().is_some();
    if !is_plain || !sample.parse::<Authority>().is_ok_and(is_whole) {
        return draft.refuse("upstream-vhost", "use a hostname or an address, with or without a port");
    }
    // A URLRewrite takes only a hostname in lower case.
    if matches!(value.parse(), Ok(Hostname::Exact(_)))
        && !value.contains(|it: char| it == ':' || it.is_ascii_uppercase())
    {
        rewrite_host(draft, &value);
    } else {
        draft.filters.push(forwarding::filter("host", vec![entry("Host", &value)]));
    }
}

fn rewrite_host(draft: &mut Draft<'_>, name: &str) {
    // A rule can have only one URLRewrite.
    let rewrite = draft.filters.iter_mut().find_map(|filter| match filter {
        Filter::Standard(filter) => filter.get_mut("urlRewrite"),
        Filter::Own(..) => None,
    });
    match rewrite {
        Some(rewrite) => rewrite["hostname"] = name.into(),
        None => draft
            .filters
            .push(Filter::Standard(json!({ "type": "URLRewrite", "urlRewrite": { "hostname": name } }))),
    }
}

/// Adds `proxy_redirect`, `proxy_cookie_domain` and `proxy_cookie_path`.
fn response_rewrite(draft: &mut Draft<'_>) {
    let mut rewrite = Map::new();
    let mut add = |draft: &mut Draft<'_>, name: &'static str, field: &str, from: &str, to: &str| match (
        draft.constant(from),
        draft.constant(to),
    ) {
        (Ok(from), Ok(to)) if !from.starts_with('~') => {
            rewrite.insert(field.into(), json!([{ "from": from, "to": to }]));
        }
        _ => draft
            .change(name, "responses are not rewritten, because the value has an expression or a variable"),
    };
    // `default` replaces the name of ingress-nginx's upstream, which no backend sends.
    if let Some(from) = draft.get("proxy-redirect-from").filter(|from| !["off", "default"].contains(from))
        && let Some(to) = draft.get("proxy-redirect-to").filter(|to| *to != "off")
    {
        add(draft, "proxy-redirect-from", "location", from, to);
    }
    for (name, field) in [("proxy-cookie-domain", "cookieDomain"), ("proxy-cookie-path", "cookiePath")] {
        let Some(text) = draft.get(name).filter(|text| *text != "off") else { continue };
        match text.split_once(char::is_whitespace) {
            Some((from, to)) => {
                let to = to.trim().trim_matches('"');
                if to.contains(';') {
                    draft.change(
                        name,
                        "the attributes after `;` are not added to cookies: have the backend set them",
                    );
                }
                add(
                    draft,
                    name,
                    field,
                    from.trim_matches('"'),
                    to.split(';').next().unwrap_or(to).trim_end(),
                );
            }
            None => draft.change(
                name,
                "cookies are not rewritten: write the old and the new value with a space between",
            ),
        }
    }
    if !rewrite.is_empty() {
        draft
            .filters
            .push(Filter::Own("responses", json!({ "type": "ResponseRewrite", "responseRewrite": rewrite })));
    }
}
