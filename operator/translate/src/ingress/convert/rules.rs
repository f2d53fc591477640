//! Makes the rules of an HTTPRoute for a location.

use k8s_openapi::api::core::v1::{Service, ServicePort};
use k8s_openapi::api::networking::v1::IngressServiceBackend;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use postern_api::kinds::Objects;
use postern_api::manifest::FieldError;
use postern_api::{ingress as fields, manifest};
use postern_config::{ObjectKey, PathMatch, PathModifier};
use serde_json::{Value, json};

use super::paths;
use super::servers::{Location, Server, Source};

/// What to do about a prefix that would take requests for a protected path.
const PROTECTED: &str = "another path with the same prefix is protected by an unsupported annotation: migrate that \
                         annotation first, then this prefix can be rewritten";

/// A location as an HTTPRoute has it.
pub(super) struct Rules {
    /// What it matches.
    pub(super) matched: PathMatch,
    /// What it matches besides, so that nobody gets past what an annotation demands.
    guard: Option<PathMatch>,
    /// What its rules do, each with the header that it asks for. Without a header, it is for all other requests.
    pub(super) actions: Vec<(Option<Value>, Value)>,
    /// What cannot be carried over, so that the rules answer 500, with what to do.
    pub(super) obstacles: Vec<(&'static str, String)>,
    /// The path without the slash at its end. nginx redirects those who left it out, unless another location has that path.
    without_slash: Option<String>,
}

impl Rules {
    /// Makes the rules of a location of a server.
    pub(super) fn new(server: &Server<'_>, location: &Location<'_>, services: &Objects<Service>) -> Self {
        let mut obstacles = Vec::new();
        let (path, settings) = (&location.path, &location.source.settings);
        let is_ordered = server.has_expressions && !settings.is_refused && needs_order(server, path);
        let is_expression = server.has_expressions && (is_ordered || !server.is_whole(location));
        let matched = if is_expression {
            let matched = if is_ordered { paths::expression(path) } else { paths::matched(path) };
            matched.unwrap_or_else(|fix| {
                let around = paths::around(path);
                obstacles.push(("path", format!("{fix}: until then, all paths under `{around}` return 500")));
                PathMatch::PathPrefix(around)
            })
        } else {
            fields::literal(path, location.is_exact)
        };
        let mut filters = settings.filters.clone();
        let choices = if settings.is_redirect {
            // It is the answer, whatever the backend would see.
            vec![(None, Vec::new())]
        } else {
            let rewrite = match location.target().map_or(Ok(None), |target| paths::rewritten(path, target)) {
                Ok(Some(PathModifier::ReplacePrefixMatch(_))) if is_ordered => Err(PROTECTED.into()),
                rewrite => rewrite,
            };
            let rewrite = rewrite.unwrap_or_else(|fix| {
                obstacles.push(("rewrite-target", fix));
                None
            });
            filters.extend(url_rewrite(rewrite, settings.hostname.as_deref()));
            backends(location, services).unwrap_or_else(|fix| {
                obstacles.push(("backend", fix));
                Vec::new()
            })
        };
        let action = |(header, backends): Choice| {
            let mut action = json!({});
            for (name, items) in [("filters", filters.clone()), ("backendRefs", backends)] {
                if !items.is_empty() {
                    action[name] = items.into();
                }
            }
            (header, action)
        };
        let actions = choices.into_iter().map(action).collect();
        let without_slash = path.strip_suffix('/').filter(|shorter| {
            let is_taken = || server.locations.iter().any(|other| other.path == *shorter);
            !server.has_expressions && !shorter.is_empty() && !is_taken()
        });
        let without_slash = without_slash.map(fields::escaped);
        let mut rules = Self { matched, guard: None, actions, obstacles, without_slash };
        if rules.obstacles.is_empty() {
            let why = refusal(&rules.objects());
            rules.obstacles.extend(why.map(|why| ("rule", why)));
        }
        if settings.is_refused || server.refused_by.is_some() || !rules.obstacles.is_empty() {
            // Without a backend, the answer is 500.
            rules.actions = vec![(None, json!({}))];
        }
        if settings.is_refused && server.has_expressions && path != "/" {
            // A prefix leaves `/ADMIN` to others.
            rules.guard = paths::expression(path).ok().filter(|guard| *guard != rules.matched);
        }
        rules
    }

    /// Makes the rule that redirects requests for `/`.
    pub(super) fn app_root(path: &str) -> Self {
        Self {
            matched: PathMatch::Exact("/".into()),
            guard: None,
            actions: vec![(None, json!({ "filters": [redirect_to(path, 302)] }))],
            obstacles: Vec::new(),
            without_slash: None,
        }
    }

    /// Returns the rules, with the match of the path in each.
    pub(super) fn objects(&self) -> Vec<Value> {
        let slash = self.without_slash.iter().map(|path| {
            let filter = redirect_to(&format!("{path}/"), 301);
            json!({ "matches": [{ "path": { "type": "Exact", "value": path } }], "filters": [filter] })
        });
        self.with(&self.actions).into_iter().chain(slash).collect()
    }

    /// Returns rules for the same requests that redirect them.
    pub(super) fn redirects(&self, filter: &Value) -> Vec<Value> {
        self.with(&[(None, json!({ "filters": [filter] }))])
    }

    fn with(&self, actions: &[(Option<Value>, Value)]) -> Vec<Value> {
        let path = |matched: &PathMatch| {
            let (kind, value) = match matched {
                PathMatch::Exact(value) => ("Exact", value),
                PathMatch::PathPrefix(value) => ("PathPrefix", value),
                PathMatch::RegularExpression(value) => ("RegularExpression", value),
            };
            json!({ "path": { "type": kind, "value": value } })
        };
        let rule = |(header, action): &(Option<Value>, Value)| {
            let mut wanted = path(&self.matched);
            if let Some(header) = header {
                wanted["headers"] = json!([header]);
            }
            let mut rule = action.clone();
            rule["matches"] = std::iter::once(wanted).chain(self.guard.as_ref().map(path)).collect();
            rule
        };
        actions.iter().map(rule).collect()
    }
}

/// Returns whether a path has to stay an expression, among which the order is that of ingress-nginx: as a prefix, it would take
/// requests for a protected path that is asked first there.
fn needs_order(server: &Server<'_>, path: &str) -> bool {
    let begin = |path: &str| {
        let begin = paths::prefix(path).map_or_else(|| paths::around(path), |(prefix, _)| prefix.into());
        begin.trim_end_matches('/').to_ascii_lowercase()
    };
    let own = begin(path);
    let mut protected = server.locations.iter().filter(|other| other.source.settings.is_refused);
    // The prefix `/` comes last in any case.
    !own.is_empty()
        && protected.any(|other| {
            let (begin, is_first) = (begin(&other.path), other.path.len() >= path.len());
            begin == own || (is_first && (begin.starts_with(&own) || own.starts_with(&begin)))
        })
}

fn redirect_to(path: &str, status: u16) -> Value {
    let path = json!({ "type": "ReplaceFullPath", "replaceFullPath": path });
    json!({ "type": "RequestRedirect", "requestRedirect": { "path": path, "statusCode": status } })
}

/// Returns why the API server would refuse rules.
fn refusal(rules: &[Value]) -> Option<String> {
    let route = json!({
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "HTTPRoute",
        "metadata": { "name": "route" },
        "spec": { "rules": rules },
    });
    let FieldError { path, message, hint } = manifest::validate(&route).into_iter().next()?;
    let hint = hint.map(|hint| format!(" ({hint})")).unwrap_or_default();
    Some(format!("the API server would reject {path}: {message}{hint}"))
}

fn url_rewrite(path: Option<PathModifier>, hostname: Option<&str>) -> Option<Value> {
    let mut rewrite = json!({});
    match path {
        Some(PathModifier::ReplaceFullPath(path)) => {
            rewrite["path"] = json!({ "type": "ReplaceFullPath", "replaceFullPath": path });
        }
        Some(PathModifier::ReplacePrefixMatch(prefix)) => {
            rewrite["path"] = json!({ "type": "ReplacePrefixMatch", "replacePrefixMatch": prefix });
        }
        None if hostname.is_none() => return None,
        None => {}
    }
    if let Some(hostname) = hostname {
        rewrite["hostname"] = hostname.into();
    }
    Some(json!({ "type": "URLRewrite", "urlRewrite": rewrite }))
}

/// Backends with the header that chooses them, if any.
type Choice = (Option<Value>, Vec<Value>);

/// Returns the backends of a location with the headers that choose them. Fails with what to do.
fn backends(location: &Location<'_>, services: &Objects<Service>) -> Result<Vec<Choice>, String> {
    let namespace = &location.source.key.namespace;
    // Without one, the answer is 500.
    let Some(own) = location.backend else { return Ok(vec![(None, Vec::new())]) };
    let main = backend(location.source, own, services)?;
    let Some((source, canary)) = location.canary else { return Ok(vec![(None, vec![main])]) };
    let Some(settings) = &source.settings.canary else { return Ok(vec![(None, vec![main])]) };
    let mut canary = backend(source, canary, services)?;
    if source.key.namespace != *namespace {
        canary["namespace"] = source.key.namespace.as_str().into();
    }
    let chosen = settings.conditions.iter().map(|(header, is_canary)| {
        (Some(header.clone()), vec![if *is_canary { canary.clone() } else { main.clone() }])
    });
    let mut all: Vec<_> = chosen.collect();
    let mut shares = Vec::new();
    for (backend, weight) in [(main, settings.rest), (canary, settings.weight)] {
        if settings.weight > 0 {
            let mut share = backend;
            share["weight"] = weight.into();
            shares.push(share);
        } else if shares.is_empty() {
            shares.push(backend);
        }
    }
    all.push((None, shares));
    Ok(all)
}

/// Returns a reference to a Service, whose port needs a number. Fails with what to do.
fn backend(
    source: &Source<'_>,
    backend: &IngressServiceBackend,
    services: &Objects<Service>,
) -> Result<Value, String> {
    let (name, port) = (&backend.name, backend.port.as_ref());
    let service = services.get(&ObjectKey::new(source.key.namespace.as_str(), name.as_str()));
    let spec = service.and_then(|service| service.spec.as_ref());
    if spec.and_then(|spec| spec.type_.as_deref()) == Some("ExternalName") {
        return Err(format!(
            "Service {name} is of type ExternalName: replace it with an XBackend (experimental channel)"
        ));
    }
    let number = port.and_then(|port| port.number);
    let wanted = number.map(|number| number.to_string()).or_else(|| port?.name.clone());
    // ingress-nginx also knows a port by what it leads to in the pods.
    let is_wanted = |port: &&ServicePort| {
        let target = port.target_port.as_ref().map(|target| match target {
            IntOrString::Int(number) => number.to_string(),
            IntOrString::String(name) => name.clone(),
        });
        wanted.is_some() && [Some(port.port.to_string()), target, port.name.clone()].contains(&wanted)
    };
    let found = spec.and_then(|spec| spec.ports.iter().flatten().find(is_wanted));
    match found.map(|port| port.port).or(number) {
        Some(number) => Ok(json!({ "name": name, "port": number })),
        None if spec.is_some() => {
            Err(format!("the port does not exist: use one of the ports of Service {name}"))
        }
        None => Err(format!(
            "add Service {name} to the input: the Ingress refers to its port by name, and an HTTPRoute needs the number"
        )),
    }
}
