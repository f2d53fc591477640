//! Reads what the annotations of an Ingress ask for.

use std::collections::BTreeMap;

use http::Uri;
use postern_config::Hostname;
use serde_json::{Value, json};

use super::annotations::Annotations;
use super::canary::Canary;
use super::{Verdict, annotations, cors};

/// What differs about redirects to a path.
const QUERY: &str = "the redirect now keeps the query string of the request";

/// What the annotations of an Ingress ask for.
#[derive(Debug, Default)]
pub(super) struct Settings {
    /// Whether its paths are regular expressions. With a rewrite-target, they are, too.
    pub(super) use_regex: bool,
    /// The path that backends see.
    pub(super) rewrite_target: Option<String>,
    /// Whether requests without TLS are redirected where the host has a certificate.
    pub(super) redirects_to_https: bool,
    /// Whether they are redirected even without one.
    pub(super) forces_https: bool,
    /// The host that backends see.
    pub(super) hostname: Option<String>,
    /// Filters of all rules.
    pub(super) filters: Vec<Value>,
    /// Whether the filters respond, so that no backend is asked.
    pub(super) is_redirect: bool,
    /// The path that requests for `/` are redirected to.
    pub(super) app_root: Option<String>,
    /// Other names of its hosts.
    pub(super) aliases: Vec<String>,
    /// How much it gets of the requests for the paths of other Ingresses.
    pub(super) canary: Option<Canary>,
    /// Whether its rules have to answer 500, since an annotation cannot be carried over.
    pub(super) is_refused: bool,
    /// Whether that annotation is for all paths of its hosts, also those of other Ingresses.
    pub(super) refuses_hosts: bool,
}

impl Settings {
    /// Reads the annotations, and returns what becomes of each.
    pub(super) fn read<'a>(annotations: &Annotations<'a>) -> (Self, BTreeMap<&'a str, Verdict>) {
        let mut verdicts = annotations.verdicts();
        if annotations.is_on("canary", false) {
            return Self::read_canary(annotations, verdicts);
        }
        let mut refuse =
            |name: &'static str, fix: String| _ = verdicts.insert(name, Verdict::Unsupported(fix));
        if let Some(protocol) =
            annotations.get("backend-protocol").filter(|it| !it.eq_ignore_ascii_case("HTTP"))
        {
            refuse("backend-protocol", protocol_fix(protocol));
        }
        let hostname = annotations.get("upstream-vhost");
        if hostname.is_some_and(|name| !matches!(name.parse::<Hostname>(), Ok(Hostname::Exact(_)))) {
            refuse("upstream-vhost", "use a plain hostname, without a port or nginx variables".into());
        }
        let redirect = redirect(annotations).unwrap_or_else(|(name, fix)| {
            refuse(name, fix);
            None
        });
        if let Some((name, filter)) = &redirect
            && filter["requestRedirect"].get("path").is_some()
        {
            verdicts.insert(*name, Verdict::Changed(QUERY.into()));
        }
        let app_root = annotations.get("app-root").and_then(|path| {
            let (root, what) = app_root(path);
            verdicts.insert("app-root", Verdict::Changed(what.into()));
            root
        });
        let (aliases, others) = aliases(annotations.get("server-alias").unwrap_or_default());
        if !others.is_empty() {
            let what =
                format!("{} is not served: use plain hostnames, not regular expressions", others.join(", "));
            verdicts.insert("server-alias", Verdict::Changed(what));
        }
        let is_forced = annotations.is_on("force-ssl-redirect", false);
        let cors = annotations.is_on("enable-cors", false).then(|| cors::filter(annotations));
        if let Some((_, what)) = &cors {
            verdicts.insert("enable-cors", Verdict::Changed(what.clone()));
        }
        let is_redirect = redirect.is_some();
        let (is_refused, refuses_hosts) = refusal(&verdicts);
        let settings = Self {
            use_regex: annotations.is_on("use-regex", false),
            rewrite_target: annotations.get("rewrite-target").map(String::from),
            redirects_to_https: is_forced || annotations.is_on("ssl-redirect", true),
            forces_https: is_forced,
            hostname: hostname.map(str::to_ascii_lowercase),
            filters: cors.into_iter().map(|(filter, _)| filter).chain(redirect.map(|(_, it)| it)).collect(),
            is_redirect,
            app_root,
            aliases,
            canary: None,
            is_refused,
            refuses_hosts,
        };
        (settings, verdicts)
    }

    /// Of a canary, ingress-nginx reads no other annotations, but for the certificates that clients need.
    fn read_canary<'a>(
        annotations: &Annotations<'a>,
        mut verdicts: BTreeMap<&'a str, Verdict>,
    ) -> (Self, BTreeMap<&'a str, Verdict>) {
        let is_ignored = |name: &str| !name.starts_with("canary") && !name.starts_with("auth-tls-");
        for (_, verdict) in verdicts.iter_mut().filter(|(name, _)| is_ignored(name)) {
            *verdict = Verdict::Unneeded("ingress-nginx ignores it on a canary".into());
        }
        let (_, refuses_hosts) = refusal(&verdicts);
        let canary = Canary::read(annotations).unwrap_or_else(|(name, fix)| {
            verdicts.insert(name, Verdict::Unsupported(fix));
            Canary::default()
        });
        (Self { canary: Some(canary), refuses_hosts, ..Self::default() }, verdicts)
    }
}

/// Returns whether the rules of an Ingress have to answer 500, and whether all others of its hosts have to.
fn refusal(verdicts: &BTreeMap<&str, Verdict>) -> (bool, bool) {
    let refused = verdicts.iter().filter(|(_, verdict)| matches!(verdict, Verdict::Unsupported(_)));
    refused.fold((false, false), |(_, hosts), (name, _)| (true, hosts || annotations::is_of_host(name)))
}

/// Returns the path that requests for `/` are redirected to, and what differs.
fn app_root(path: &str) -> (Option<String>, &'static str) {
    match path.starts_with('/') && !path.contains(['?', '#', '$']) {
        true => (Some(path.into()), QUERY),
        false => (None, "`/` is not redirected: use an absolute path without a query string or variables"),
    }
}

/// Returns other names of hosts, and those that are no names, but regular expressions.
fn aliases(names: &str) -> (Vec<String>, Vec<String>) {
    let names = names.split(',').map(|name| name.trim().to_ascii_lowercase());
    names.filter(|name| !name.is_empty()).partition(|name| name.parse::<Hostname>().is_ok())
}

fn protocol_fix(protocol: &str) -> String {
    match protocol.to_ascii_uppercase().as_str() {
        "HTTPS" => "remove it, and create a BackendTLSPolicy for the Service",
        "GRPC" => "create a GRPCRoute, or remove it and set appProtocol: kubernetes.io/h2c in the Service",
        "GRPCS" => "create a GRPCRoute, and a BackendTLSPolicy for the Service",
        _ => "switch the backend to HTTP, and remove the annotation",
    }
    .into()
}

/// Returns the annotation that redirects to a fixed place, with its filter. Fails with the annotation and what to do.
fn redirect(annotations: &Annotations<'_>) -> Result<Option<(&'static str, Value)>, (&'static str, String)> {
    let temporal = ("temporal-redirect", "temporal-redirect-code", 302_u16, 307_u16);
    let permanent = ("permanent-redirect", "permanent-redirect-code", 301, 308);
    let wanted = [temporal, permanent].into_iter().find_map(|it| Some((it, annotations.get(it.0)?)));
    let Some(((name, code, default, last), url)) = wanted else { return Ok(None) };
    let asked = annotations.get(code).and_then(|code| code.parse::<u16>().ok());
    let status = asked.filter(|status| (300..=last).contains(status)).unwrap_or(default);
    if ![301, 302, 303, 307, 308].contains(&status) {
        return Err((code, "use 301, 302, 303, 307 or 308".into()));
    }
    // The only variable that keeps the path.
    let (place, keeps_path) = match url.strip_suffix("$request_uri") {
        Some(place) => (place, true),
        None => (url, false),
    };
    let fix =
        || (name, "use a URL without a query string or variables, or a RequestRedirect filter".to_owned());
    let uri: Uri = place.parse().map_err(|_| fix())?;
    let (Some(scheme), Some(host)) = (uri.scheme_str(), uri.host()) else { return Err(fix()) };
    let is_plain = !place.contains(['$', '?', '#', '@']) && ["http", "https"].contains(&scheme);
    if !is_plain || (keeps_path && place.matches('/').count() > 2) {
        return Err(fix());
    }
    let host = host.to_ascii_lowercase();
    let mut redirect = json!({ "scheme": scheme, "hostname": host, "statusCode": status });
    if let Some(port) = uri.port_u16() {
        redirect["port"] = port.into();
    }
    if !keeps_path {
        redirect["path"] = json!({ "type": "ReplaceFullPath", "replaceFullPath": uri.path() });
    }
    Ok(Some((name, json!({ "type": "RequestRedirect", "requestRedirect": redirect }))))
}
