//! Describes the origin of a rule that ingress-nginx drop-in mode has generated. No user wrote it, so its name says little.

use postern_config::monitoring::IngressPath;
use postern_config::{Config, RouteName, RouteRule};

/// Describes where a rule comes from; `None` unless the drop-in mode for ingress-nginx has generated it.
pub fn generated_for(config: &Config, route: &RouteName, rule: usize) -> Option<String> {
    let origin = config.route_origins.get(route)?;
    let IngressPath { namespace, ingress, path, service, .. } = origin.rules.get(rule)?;
    Some(match (ingress.is_empty(), service.is_empty()) {
        (true, _) if origin.host == "_" => "the controller's own responses for unknown hosts".into(),
        (true, _) => format!("all paths of host {}", origin.host),
        (false, true) => {
            format!("paths that no Ingress has, with the annotations of Ingress {namespace}/{ingress}")
        }
        (false, false) => format!("path {path} of Ingress {namespace}/{ingress}"),
    })
}

/// Returns whether a rule stands for no path of an Ingress, or only for its redirect to HTTPS.
pub fn is_generated(config: &Config, route: &RouteName, rule: &RouteRule) -> bool {
    let path = config.route_origins.get(route).and_then(|origin| origin.rules.get(rule.index));
    // A name that ends with `:http` is that of a route generated from an Ingress, since Kubernetes allows no colon in a route's
    // name.
    path.is_some_and(|path| path.ingress.is_empty() || path.service.is_empty())
        || route.key.name.ends_with(":http") && rule.only_redirects_to_https()
}
