//! Records the Ingress and the path that each rule stands for, which ingress-nginx's metrics and log lines name.

use k8s_openapi::api::networking::v1::IngressServiceBackend;
use postern_config::monitoring::{CanaryName, IngressPath, RouteOrigin};
use postern_config::{ObjectKey, PathMatch};

use super::Objects;
use crate::ingress_nginx::Options;
use crate::ingress_nginx::matches::Entry;
use crate::ingress_nginx::rules::Rule;
use crate::ingress_nginx::servers::{Location, Server};
use crate::ingress_nginx::snippet::logging::turns_log_off;

/// A location of the host that is being converted.
pub(super) struct Located {
    ingress: ObjectKey,
    matches: Vec<PathMatch>,
    path: IngressPath,
}

impl Objects<'_> {
    /// Records the Ingress and path of each location of a host, for logs and metrics. Call it before adding the host's routes.
    pub(in crate::ingress_nginx) fn locate(&mut self, server: &Server<'_>, entries: &[Entry<'_>]) {
        let options = self.options;
        let located = entries.iter().filter(|_| options.mode.names_origins).map(|entry| Located {
            ingress: entry.location.source.key.clone(),
            matches: entry.matches.clone(),
            path: path(server, entry.location, options),
        });
        self.located = located.collect();
    }

    /// Returns the Ingress host and paths that a route is logged under, if Postern replaces ingress-nginx.
    pub(super) fn origin(&self, server: &Server<'_>, rules: &[&Rule<'_>]) -> Option<RouteOrigin> {
        let vacant = server.locations.iter().find(|location| location.backend.is_none());
        self.options.mode.names_origins.then(|| RouteOrigin {
            host: if server.host.is_empty() { "_".into() } else { server.host.clone() },
            has_tls: server.has_tls,
            rules: rules.iter().map(|rule| self.path_of(server, rule).cloned().unwrap_or_default()).collect(),
            unmatched: vacant.map(|location| path(server, location, self.options)),
        })
    }

    /// Returns the Ingress path that logs and metrics name for a rule. A rule that belongs to no location, such as the redirect
    /// from `/a` to `/a/`, gets the closest path of its Ingress.
    fn path_of(&self, server: &Server<'_>, rule: &Rule<'_>) -> Option<&IngressPath> {
        let own = || self.located.iter().filter(|located| located.ingress == rule.source.key);
        let has_match = |located: &&Located| rule.paths.iter().any(|path| located.matches.contains(path));
        let is_near = |located: &&Located| matches!(&rule.paths[..], [PathMatch::Exact(path)] if path.trim_end_matches('/') == located.path.path.trim_end_matches('/'));
        let found = own().find(has_match).or_else(|| own().find(is_near)).or_else(|| own().next());
        found.filter(|_| server.redirects_to.is_none()).map(|located| &located.path)
    }
}

fn path(server: &Server<'_>, location: &Location<'_>, options: &Options) -> IngressPath {
    if server.host.is_empty() && location.is_default {
        let is_unlogged = !options.is_on("enable-access-log-for-default-backend", false);
        return IngressPath { is_unlogged, ..IngressPath::default() };
    }
    let source = location.source;
    let canary = location.canary.map(|(canary, backend)| {
        let service = ObjectKey::new(canary.key.namespace.as_str(), backend.name.as_str());
        let is_shared = location.backend.is_some_and(|main| main.name == backend.name);
        CanaryName {
            upstream: format!("{}-{}-{}", service.namespace, service.name, port(backend)),
            service: service.to_string(),
            port: is_shared.then(|| port(backend)),
        }
    });
    let snippets = [
        source.annotations.get("configuration-snippet"),
        server.snippet_of.annotations.get("server-snippet"),
        options.setting("location-snippet"),
        options.setting("server-snippet"),
    ];
    IngressPath {
        namespace: source.key.namespace.clone(),
        ingress: source.key.name.clone(),
        path: location.path.clone(),
        service: location.backend.map(|backend| backend.name.clone()).unwrap_or_default(),
        port: location.backend.map(port).unwrap_or_default(),
        canary,
        is_unlogged: !source.annotations.is_on("enable-access-log", true)
            || snippets.into_iter().flatten().any(turns_log_off),
    }
}

/// Returns the port as the Ingress names it.
fn port(backend: &IngressServiceBackend) -> String {
    let port = backend.port.as_ref();
    port.and_then(|port| port.number.map(|number| number.to_string()).or_else(|| port.name.clone()))
        .unwrap_or_default()
}
