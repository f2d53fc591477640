//! What the controller of ingress-nginx 1.15 makes of Ingresses: the servers and locations of its nginx.conf, as far as they decide who
//! answers a request.
//!
//! This follows its code function by function, and shares nothing with the conversion. What it does in Lua is written as directives.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::api::networking::v1::{Ingress, IngressBackend};

/// The name of the server for all other hosts.
const DEFAULT: &str = "_";

/// A server.
#[derive(Default)]
struct Server<'a> {
    locations: Vec<Location<'a>>,
    aliases: BTreeSet<&'a str>,
    has_certificate: bool,
}

/// A location.
#[derive(Clone)]
struct Location<'a> {
    path: String,
    /// The path that the Ingress has.
    ingress_path: String,
    is_exact: bool,
    /// Whether an Ingress with the path `/` replaces it.
    is_default: bool,
    /// The name of a Service, or nothing for the backend that answers 404.
    backend: &'a str,
    annotations: Annotations<'a>,
}

/// The annotations of an Ingress, which hold for its locations.
#[derive(Clone, Copy, Default)]
struct Annotations<'a> {
    app_root: &'a str,
    force_ssl_redirect: bool,
    /// Status and URL.
    redirect: Option<(&'a str, &'a str)>,
    rewrite_target: &'a str,
    ssl_redirect: bool,
    use_regex: bool,
}

/// Returns the servers of Ingresses, each for HTTP and for HTTPS.
pub fn servers(ingresses: &[Ingress]) -> String {
    let mut sorted: Vec<&Ingress> = ingresses.iter().collect();
    // sortIngressSlice
    sorted.sort_by_key(|Ingress { metadata, .. }| {
        let created = metadata.creation_timestamp.as_ref().map(|time| time.0);
        (created, Reverse((metadata.namespace.clone(), metadata.name.clone())))
    });
    let mut servers = create_servers(&sorted);
    add_paths(&mut servers, &sorted);
    for server in servers.values_mut() {
        server.locations.sort_by_key(|it| (Reverse(it.path.len()), Reverse(it.path.clone())));
        server.locations = update_locations(&server.locations);
    }
    let mut text = certificates(&servers);
    for scheme in ["http", "https"] {
        text.extend(servers.iter().map(|(host, server)| server.text(scheme, host)));
    }
    text
}

/// Makes the servers, each with a location for `/`: `createServers`.
fn create_servers<'a>(ingresses: &[&'a Ingress]) -> BTreeMap<&'a str, Server<'a>> {
    let root = |backend, annotations| Location {
        path: "/".into(),
        ingress_path: "/".into(),
        is_exact: false,
        is_default: true,
        backend,
        annotations,
    };
    let mut everywhere = root("", Annotations::default());
    let mut servers: BTreeMap<&str, Server<'_>> = BTreeMap::new();
    for ingress in ingresses.iter().copied() {
        let default =
            ingress.spec.as_ref().and_then(|spec| spec.default_backend.as_ref()).map_or("", service);
        if hosts(ingress).next().is_none() && everywhere.is_default && !default.is_empty() {
            // Neither redirects nor rewrites apply.
            (everywhere.is_default, everywhere.backend) = (false, default);
        }
        for host in hosts(ingress).filter(|host| *host != DEFAULT) {
            servers.entry(host).or_insert_with(|| Server {
                locations: vec![root(default, Annotations::new(ingress))],
                ..Server::default()
            });
        }
    }
    servers.insert(DEFAULT, Server { locations: vec![everywhere], ..Server::default() });
    for ingress in ingresses.iter().copied() {
        for host in hosts(ingress) {
            let Some(server) = servers.get_mut(host) else { continue };
            if server.aliases.is_empty() {
                let names = annotation(ingress, "server-alias").split(',').map(str::trim);
                server.aliases = names.filter(|name| !name.is_empty()).collect();
            }
            // It is that of the Ingress, or the default one.
            let tls = ingress.spec.as_ref().and_then(|spec| spec.tls.as_ref());
            server.has_certificate |= tls.is_some_and(|tls| !tls.is_empty());
        }
    }
    let hosts: BTreeSet<&str> = servers.keys().copied().collect();
    servers.values_mut().for_each(|server| server.aliases.retain(|alias| !hosts.contains(alias)));
    servers
}

/// Adds the locations of paths: `getBackendServers`.
fn add_paths<'a>(servers: &mut BTreeMap<&'a str, Server<'a>>, ingresses: &[&'a Ingress]) {
    for ingress in ingresses.iter().copied() {
        let rules = ingress.spec.iter().flat_map(|spec| spec.rules.iter().flatten());
        for (host, rule) in hosts(ingress).zip(rules) {
            let Some(server) = servers.get_mut(host) else { continue };
            for path in rule.http.iter().flat_map(|http| &http.paths) {
                let text = path.path.as_deref().unwrap_or("/");
                let new = Location {
                    path: text.into(),
                    ingress_path: text.into(),
                    // SetDefaultNGINXPathType
                    is_exact: path.path_type == "Exact",
                    is_default: false,
                    backend: service(&path.backend),
                    annotations: Annotations::new(ingress),
                };
                // Only the first location with the path is looked at.
                match server.locations.iter_mut().find(|other| other.path == new.path) {
                    Some(other) if other.is_exact == new.is_exact => {
                        if other.is_default {
                            *other = new;
                        }
                    }
                    _ => server.locations.push(new),
                }
            }
        }
    }
}

/// Adds a slash to prefixes, and locations for the paths as they are: `updateServerLocations`.
fn update_locations<'a>(locations: &[Location<'a>]) -> Vec<Location<'a>> {
    let exact: BTreeSet<&str> = locations.iter().filter(|it| it.is_exact).map(|it| &*it.path).collect();
    let mut updated = Vec::new();
    for location in locations {
        if location.path == "/" || location.is_exact || location.needs_expressions() {
            updated.push(location.clone());
            continue;
        }
        let path = format!("{}/", location.path.trim_end_matches('/'));
        updated.push(Location { path, ..location.clone() });
        if !exact.contains(&*location.path) {
            updated.push(Location { is_exact: true, ..location.clone() });
        }
    }
    updated
}

/// Returns the variable that tells whether the host of a request has a certificate, its own or that of a wildcard: `get_pem_cert_uid`
/// in `certificate.lua`.
fn certificates(servers: &BTreeMap<&str, Server<'_>>) -> String {
    let certified = servers.iter().filter(|(host, server)| **host != DEFAULT && server.has_certificate);
    let hosts: String = certified
        .map(|(host, _)| match host.strip_prefix('*') {
            Some(domain) => format!("  \"~^[^.]+{}$\" 1;\n", domain.replace('.', "\\.")),
            None => format!("  {host} 1;\n"),
        })
        .collect();
    format!("map $host $has_certificate {{\n  default 0;\n{hosts}}}\n")
}

impl Server<'_> {
    /// Writes it as the template `nginx.tmpl` does.
    fn text(&self, scheme: &str, host: &str) -> String {
        let is_default = if host == DEFAULT { " default_server" } else { "" };
        // buildServerName
        let name = match host.strip_prefix("*.") {
            Some(domain) => format!(r"~^(?<subdomain>[\w-]+)\.{}$", domain.replace('.', r"\.")),
            None => host.into(),
        };
        let aliases: String = self.aliases.iter().map(|alias| format!(" \"{alias}\"")).collect();
        let has_expressions = self.locations.iter().any(Location::needs_expressions);
        let locations: String = self.locations.iter().map(|it| it.text(scheme, has_expressions)).collect();
        let names = format!("\"{}\"{aliases}", quoted(&name));
        format!(
            "server {{\n  listen unix:FOLDER/{scheme}{is_default};\n  server_name {names};\n{locations}}}\n"
        )
    }
}

impl Location<'_> {
    /// Returns whether it makes expressions of all locations of its server: `enforceRegexModifier`.
    fn needs_expressions(&self) -> bool {
        self.annotations.use_regex || self.is_rewritten()
    }

    /// Returns whether the backend sees another path: `needsRewrite`.
    fn is_rewritten(&self) -> bool {
        !self.annotations.rewrite_target.is_empty() && self.annotations.rewrite_target != self.path
    }

    fn text(&self, scheme: &str, has_expressions: bool) -> String {
        let Annotations { app_root, force_ssl_redirect, redirect, rewrite_target, ssl_redirect, .. } =
            self.annotations;
        let path = quoted(&self.path);
        // buildLocation
        let place = match (has_expressions, self.is_exact) {
            (true, _) => format!("~* \"^{path}\""),
            (false, true) => format!("= \"{path}\""),
            (false, false) => format!("\"{path}\""),
        };
        let mut text = String::new();
        if !app_root.is_empty() {
            text += &format!("  if ($uri = /) {{ return 302 {scheme}://$http_host{app_root}; }}\n");
        }
        let shown = quoted(&self.ingress_path).replace('$', "${literal_dollar}");
        text += &format!("  location {place} {{\n    add_header X-Location \"{shown}\" always;\n");
        if let Some((status, url)) = redirect {
            text += &format!("    return {status} {url};\n");
        }
        // redirect_to_https in `lua_ingress.lua`, but with the slash at the end of a path, which docs/guides/ingress-nginx.md promises
        let to_https = "return 308 https://$host$request_uri;";
        if scheme == "http" && force_ssl_redirect {
            text += &format!("    {to_https}\n");
        } else if scheme == "http" && ssl_redirect {
            text += &format!("    if ($has_certificate) {{ {to_https} }}\n");
        }
        // buildProxyPass
        if self.is_rewritten() {
            text += &format!("    rewrite \"(?i){path}\" {rewrite_target} break;\n");
        }
        text + &format!("    proxy_set_header X-Backend \"{}\";\n", self.backend)
            + "    proxy_pass http://backend;\n  }\n"
    }
}

impl<'a> Annotations<'a> {
    fn new(ingress: &'a Ingress) -> Self {
        let is_on = |name, default| match annotation(ingress, name) {
            "" => default,
            value => value == "true",
        };
        let permanent = match annotation(ingress, "permanent-redirect-code") {
            "" => "301",
            status => status,
        };
        let redirects = [
            ("302", annotation(ingress, "temporal-redirect")),
            (permanent, annotation(ingress, "permanent-redirect")),
        ];
        Self {
            app_root: annotation(ingress, "app-root"),
            force_ssl_redirect: is_on("force-ssl-redirect", false),
            redirect: redirects.into_iter().find(|(_, url)| !url.is_empty()),
            rewrite_target: annotation(ingress, "rewrite-target"),
            ssl_redirect: is_on("ssl-redirect", true),
            use_regex: is_on("use-regex", false),
        }
    }
}

/// Returns the value of an annotation, or nothing.
fn annotation<'a>(ingress: &'a Ingress, name: &str) -> &'a str {
    let annotations = ingress.metadata.annotations.as_ref();
    let value = annotations.and_then(|all| all.get(&format!("nginx.ingress.kubernetes.io/{name}")));
    value.map_or("", String::as_str)
}

/// Returns the host of each rule.
fn hosts(ingress: &Ingress) -> impl Iterator<Item = &str> {
    let rules = ingress.spec.iter().flat_map(|spec| spec.rules.iter().flatten());
    rules.map(|rule| rule.host.as_deref().unwrap_or(DEFAULT))
}

fn service(backend: &IngressBackend) -> &str {
    backend.service.as_ref().map_or("", |service| service.name.as_str())
}

/// Returns a text as it stands between quotes: `sanitizeQuotedRegex`.
fn quoted(text: &str) -> String {
    text.replace('\\', r"\\").replace('"', "\\\"")
}
