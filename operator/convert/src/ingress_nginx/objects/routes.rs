//! Makes the HTTPRoutes and TLSRoutes of a host, with the filters and policies of their rules.

use postern_api::kinds::Kind;
use postern_api::manifest::{self, FieldError};
use postern_api::types::{GROUP, OWN_GROUP};
use postern_config::{ObjectKey, PathMatch};
use serde_json::{Value, json};

use super::{Objects, annotate, own_name};
use crate::accepted::Check;
use crate::ingress_nginx::annotations::PREFIX;
use crate::ingress_nginx::behavior::{Filter, Need, Policies};
use crate::ingress_nginx::others::Place;
use crate::ingress_nginx::report::Report;
use crate::ingress_nginx::rules::{Action, Rule};
use crate::ingress_nginx::servers::Server;
use crate::ingress_nginx::source::Source;
use crate::ingress_nginx::{Options, Verdict, paths};
use crate::json::object;

/// The most rules of an HTTPRoute.
const MAX_RULES: usize = 16;
/// The most targets of a policy.
const MAX_TARGETS: usize = 16;

/// The name suffix of the TrafficPolicy for ingress-nginx's default backend. That policy is never reused for an Ingress's own
/// routes, so that their policies keep the names that earlier releases gave them.
const DEFAULT_BACKEND: &str = "default-backend";

/// The borrowed fields of a `spec`. They are copied only if no existing object with the same `spec` can be reused.
type Fields<'a> = Vec<(&'a String, &'a Value)>;

impl Objects<'_> {
    /// Checks that the API server and translation would accept the objects of a location, and adds the objects that it refers to.
    ///
    /// Returns the differences that arise from sharing backends with other locations. The error tells the user what to do.
    pub(in crate::ingress_nginx) fn admit<'r>(
        &mut self,
        source: &Source<'_>,
        matches: &[PathMatch],
        actions: impl Iterator<Item = &'r Action>,
        needs: &[Need],
    ) -> Result<Vec<String>, String> {
        let Options { check_settings, accepted, .. } = self.options;
        let validate =
            |kind: Kind, spec: &Value| check(kind, spec.clone()).and_then(|()| check_settings(kind, spec));
        let once = |kind: Kind, spec: &Value| {
            Check { accepted, name: kind.as_str(), exempts_converted: false }
                .once(spec, || validate(kind, spec))
        };
        let mut checked = None;
        for action in actions {
            let filters = action.filters.iter().map(|filter| match filter {
                Filter::Standard(filter) => Ok(filter.clone()),
                Filter::Own(_, spec) => {
                    once(Kind::OwnFilter, spec).map(|()| reference(Kind::OwnFilter, "filter"))
                }
            });
            let rule = rule(matches, action, filters.collect::<Result<_, String>>()?, None);
            once(Kind::HttpRoute, &Value::from_iter([("rules", vec![rule])]))?;
            if checked.replace(&action.policies) == Some(&action.policies) {
                continue;
            }
            Check { accepted, name: "policies", exempts_converted: false }.once_for_fields(
                settings(&action.policies),
                || {
                    policies(&action.policies, self.options).try_for_each(|(kind, _, fields)| {
                        let mut spec = to_spec(fields);
                        spec["targetRefs"] = json!([target("route")]);
                        validate(kind, &spec)
                    })
                },
            )?;
        }
        self.add_needs(source, needs)
    }

    /// Adds the routes of a host. Without `http`, the rules are for requests with and without TLS.
    pub(in crate::ingress_nginx) fn add_routes(
        &mut self,
        server: &Server<'_>,
        rules: &[Rule<'_>],
        http: Option<&[Rule<'_>]>,
    ) {
        let has_https = server.serves_https(self.options) && server.passthrough_of.is_none();
        match (http, has_https) {
            (None, true) => self.split(server, &["http", "https"], "", rules),
            (http, false) => self.split(server, &["http"], "", http.unwrap_or(rules)),
            (Some(http), true) => {
                self.split(server, &["https"], "", rules);
                self.split(server, &["http"], "http", http);
            }
        }
    }

    /// Adds the route that passes the TLS connections of a host through to the backends of its path `/`.
    pub(in crate::ingress_nginx) fn add_passthrough(
        &mut self,
        server: &Server<'_>,
        source: &Source<'_>,
        backends: &[Value],
        report: &mut Report,
    ) {
        let Some(asking) = server.passthrough_of else { return };
        let verdict = match backends.first().filter(|_| !server.host.is_empty()) {
            Some(backend) => {
                let parent = self.parent(server, "https", &source.key.namespace);
                let spec = json!({ "parentRefs": [parent], "hostnames": [server.host], "rules": [{ "backendRefs": [backend] }] });
                let key = self.route_name(Kind::TlsRoute, &source.key, server, "tls");
                self.push(Some(&source.key), Kind::TlsRoute, &key, spec);
                if let Some(namespace) = backend["namespace"].as_str() {
                    let to = ObjectKey::new(namespace, backend["name"].as_str().unwrap_or_default());
                    self.grant(Kind::TlsRoute, &source.key.namespace, Kind::Service, &to);
                }
                Verdict::Kept
            }
            None if self.options.mode.knows_controller && !self.options.passthrough_skips_guards => Verdict::Unsupported(
                "HTTPS is not served, because passed-through connections would bypass the host's guards or limits: set \
                 `ssl-passthrough` of the class to `true` if ingress-nginx has --enable-ssl-passthrough, or else to `false`".into(),
            ),
            None => Verdict::Unsupported(
                "TLS connections are closed: remove it, or use a host that serves the path `/` and has no guards or limits, which \
                 passed-through connections would bypass".into(),
            ),
        };
        report.add(&asking.key, &format!("{PREFIX}ssl-passthrough"), verdict);
    }

    /// Groups a host's rules into HTTPRoutes. The rules of one route have the same Ingress and the same policies.
    fn split(&mut self, server: &Server<'_>, listeners: &[&str], suffix: &str, rules: &[Rule<'_>]) {
        let mut routes: Vec<Vec<&Rule<'_>>> = Vec::new();
        for rule in rules {
            let fits = |route: &&mut Vec<&Rule<'_>>| {
                route.len() < MAX_RULES
                    && route[0].source.key == rule.source.key
                    && route[0].action.policies == rule.action.policies
            };
            match routes.iter_mut().find(fits) {
                Some(route) => route.push(rule),
                None => routes.push(vec![rule]),
            }
        }
        // Routes with backends come first, because only an Ingress's first route gets a name without a number at its end. The
        // sort is stable, so rules with the same matches keep their order.
        routes.sort_by_key(|route| {
            (route[0].source.key.clone(), route.iter().all(|it| it.action.backends.is_empty()))
        });
        routes.iter().for_each(|route| self.add_route(server, listeners, suffix, route));
    }

    fn add_route(&mut self, server: &Server<'_>, listeners: &[&str], suffix: &str, rules: &[&Rule<'_>]) {
        let Rule { source, action: Action { policies: wanted, .. }, .. } = rules[0];
        let key = self.route_name(Kind::HttpRoute, &source.key, server, suffix);
        let mut required = Vec::new();
        for (kind, suffix, spec) in policies(wanted, self.options) {
            let name = self.share(&source.key, kind, suffix, spec, Some(&key.name));
            required.extend((kind == Kind::AccessPolicy).then(|| reference(kind, &name)));
        }
        // In ingress-nginx, a wildcard host matches exactly one DNS label.
        let domain =
            server.host.strip_prefix('*').filter(|_| server.alias_of.is_none() && !self.options.is_portable);
        let host = domain.map(|domain| {
            json!({ "type": "RegularExpression", "name": "Host", "value": format!(r"[\w-]+{}", paths::quoted(domain)) })
        });
        let (mut objects, mut comments) = (Vec::new(), Vec::new());
        for Rule { paths, action, .. } in rules {
            let mut filters = required.clone();
            filters.extend(action.filters.iter().map(|filter| match filter {
                Filter::Standard(filter) => filter.clone(),
                Filter::Own(suffix, spec) => reference(
                    Kind::OwnFilter,
                    &self.share(&source.key, Kind::OwnFilter, suffix, fields(spec), None),
                ),
            }));
            let path = paths.last().map_or("/", |path| path_parts(path).1);
            comments.extend(
                action
                    .obstacles
                    .iter()
                    .map(|why| format!("Rule {} ({path}) responds with 500. {why}", objects.len())),
            );
            objects.push(rule(paths, action, filters, host.as_ref()));
        }
        if rules.iter().any(|rule| rule.action.session.is_some()) {
            comments.push("sessionPersistence needs the experimental channel of the Gateway API.".into());
        }
        let parents: Vec<Value> =
            listeners.iter().map(|name| self.parent(server, name, &key.namespace)).collect();
        let mut spec = Value::from_iter([("parentRefs", parents), ("rules", objects)]);
        if !server.host.is_empty() {
            spec["hostnames"] = json!([server.host]);
        }
        let index = self.push(Some(&source.key), Kind::HttpRoute, &key, spec);
        self.all[index].origin = self.origin(server, rules);
        let route = &mut self.all[index];
        route.comments = comments;
        if listeners.contains(&"https") {
            route.tls_options = server.tls_options(self.options);
        }
        if self.options.mode.writes_manifests {
            annotate(&mut route.value, source.others_for(Place::DnsOfRoutes));
            // A dashboard would list the application once for each route that has its annotations.
            if self.annotated.insert(source.key.clone()) {
                annotate(&mut route.value, source.others_for(Place::Routes));
            }
        }
    }

    /// Returns the name of an Ingress's filter or policy, which is added if it is new. A policy gets the route as a target.
    fn share(
        &mut self,
        ingress: &ObjectKey,
        kind: Kind,
        suffix: &'static str,
        spec: Fields<'_>,
        route: Option<&str>,
    ) -> String {
        let text = serde_json::to_string(&spec).unwrap_or_default();
        let id = (ingress.clone(), if suffix == DEFAULT_BACKEND { suffix } else { kind.as_str() }, text);
        let has_room = |index: &usize| {
            self.all[*index].value["spec"]["targetRefs"].as_array().map_or(0, Vec::len) < MAX_TARGETS
        };
        let index = self.shared.get(&id).copied().filter(has_room).unwrap_or_else(|| {
            let key = self.free_name(kind, &ingress.namespace, &own_name(self.options, ingress, suffix));
            self.push(Some(ingress), kind, &key, to_spec(spec))
        });
        self.shared.insert(id, index);
        let object = &mut self.all[index].value;
        if let Some(route) = route {
            match object["spec"]["targetRefs"].as_array_mut() {
                Some(targets) => targets.push(target(route)),
                None => object["spec"]["targetRefs"] = vec![target(route)].into(),
            }
        }
        object["metadata"]["name"].as_str().unwrap_or_default().into()
    }
}

/// Returns the kind, the name suffix and the `spec` of each policy.
///
/// During an upgrade, a data plane of the previous release refuses a TrafficPolicy with unknown fields, and still
/// serves the route (design/operator.md). So the body limit of a directly served Ingress gets a policy of its own,
/// which no new field can disable.
fn policies<'p>(
    policies: &'p Policies,
    options: &Options,
) -> impl Iterator<Item = (Kind, &'static str, Fields<'p>)> + use<'p> {
    let access = policies.access.iter().map(|spec| (Kind::AccessPolicy, "access", fields(spec)));
    let limits = policies.limits.iter().map(|spec| (Kind::RateLimitPolicy, "limits", fields(spec)));
    let (apart, rest): (Fields<'_>, Fields<'_>) = policies
        .traffic
        .iter()
        .partition(|(name, _)| !options.mode.writes_manifests && name.as_str() == "requestBody");
    let traffic =
        [("traffic", rest), ("body", apart), (DEFAULT_BACKEND, policies.default_backend.iter().collect())]
            .into_iter()
            .filter(|(_, spec)| !spec.is_empty());
    access.chain(limits).chain(traffic.map(|(suffix, spec)| (Kind::TrafficPolicy, suffix, spec)))
}

fn fields(spec: &Value) -> Fields<'_> {
    spec.as_object().into_iter().flatten().collect()
}

fn to_spec(fields: Fields<'_>) -> Value {
    fields.into_iter().map(|(name, value)| (name, value.clone())).collect()
}

/// Returns all settings from which [`policies`] makes objects, without copying them. They form the cache key for validation.
fn settings(policies: &Policies) -> impl Iterator<Item = (&str, &Value)> {
    let Policies { traffic, default_backend, access, limits } = policies;
    let maps = [traffic, default_backend].into_iter().flat_map(|spec| {
        spec.iter().map(|(name, value)| (name.as_str(), value)).chain([("end", &Value::Null)])
    });
    maps.chain(access.iter().map(|spec| ("access", spec))).chain(limits.iter().map(|spec| ("limits", spec)))
}

fn target(route: &str) -> Value {
    json!({ "group": GROUP, "kind": "HTTPRoute", "name": route })
}

fn reference(kind: Kind, name: &str) -> Value {
    json!({ "type": "ExtensionRef", "extensionRef": { "group": OWN_GROUP, "kind": kind, "name": name } })
}

fn path_parts(path: &PathMatch) -> (&'static str, &str) {
    match path {
        PathMatch::Exact(value) => ("Exact", value),
        PathMatch::PathPrefix(value) => ("PathPrefix", value),
        PathMatch::RegularExpression(value) => ("RegularExpression", value),
    }
}

/// Returns an HTTPRoute rule as JSON. `host` is a header match that all of its matches get.
fn rule(paths: &[PathMatch], action: &Action, filters: Vec<Value>, host: Option<&Value>) -> Value {
    let mut condition = json!({});
    // Skip the match for a wildcard host if a snippet already tests `Host`, since that condition includes the wildcard.
    let host = host.filter(|_| action.headers.iter().all(|header| header["name"] != "host"));
    if !action.parameters.is_empty() {
        condition["queryParams"] = action.parameters.clone().into();
    }
    let headers: Vec<&Value> = action.headers.iter().chain(host).collect();
    if !headers.is_empty() {
        condition["headers"] = json!(headers);
    }
    if let Some(method) = action.method {
        condition["method"] = method.into();
    }
    let with_path = |path: &PathMatch| {
        let ((kind, value), mut condition) = (path_parts(path), condition.clone());
        condition["path"] = json!({ "type": kind, "value": value });
        condition
    };
    let mut matches: Vec<Value> = paths.iter().map(with_path).collect();
    if matches.is_empty() && condition != json!({}) {
        matches.push(condition);
    }
    let mut rule = json!({});
    for (name, items) in
        [("matches", matches), ("filters", filters), ("backendRefs", action.backends.clone())]
    {
        if !items.is_empty() {
            rule[name] = items.into();
        }
    }
    if let Some(session) = &action.session {
        rule["sessionPersistence"] = session.clone();
    }
    rule
}

/// Fails with the reason if the API server would reject an object.
pub(super) fn check(kind: Kind, spec: Value) -> Result<(), String> {
    let errors = manifest::validate(&object(kind, &ObjectKey::new("default", "object"), spec));
    let Some(FieldError { path, message, hint }) = errors.into_iter().next() else { return Ok(()) };
    let hint = hint.map(|hint| format!(" ({hint})")).unwrap_or_default();
    Err(format!("the API server would reject {path} of its {kind}: {message}{hint}"))
}
