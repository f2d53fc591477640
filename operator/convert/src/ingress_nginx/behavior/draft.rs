//! Collects the filters and settings of one nginx location, and whether each annotation that was read is supported.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::str::FromStr;

use postern_api::kinds::Kind;
use postern_config::ObjectKey;
use serde_json::{Map, Value};

use super::script::Case;
use super::script::scope::OfService;
use super::variables::Variables;
use crate::ingress_nginx::annotations::{PREFIX, boolean};
use crate::ingress_nginx::report::Report;
use crate::ingress_nginx::servers::{Location, Server};
use crate::ingress_nginx::snippet::Snippet;
use crate::ingress_nginx::source::Source;
use crate::ingress_nginx::{Cluster, Options, Verdict, controller};

/// The beginning of the message about a location that responds with 503.
pub const DENIED: &str = "its paths return 503, as in ingress-nginx";

/// A filter of a rule.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::ingress_nginx) enum Filter {
    /// A standard filter of the Gateway API, as it is written in a rule.
    Standard(Value),
    /// The suffix of an HTTPFilter's name, and its `spec`.
    Own(&'static str, Value),
}

/// The `spec`s of the policies of a rule, without their targets.
#[derive(Clone, Debug, Default, PartialEq)]
pub(in crate::ingress_nginx) struct Policies {
    /// The `spec` of a TrafficPolicy; empty for none. All rules of a location share it.
    pub(in crate::ingress_nginx) traffic: Rc<Map<String, Value>>,
    /// The `spec` of the TrafficPolicy with the body settings of the controller's default backend; empty for none.
    pub(in crate::ingress_nginx) default_backend: Map<String, Value>,
    /// The `spec`s of AccessPolicies, all of which have to admit a request.
    pub(in crate::ingress_nginx) access: Vec<Value>,
    /// The `spec` of a RateLimitPolicy.
    pub(in crate::ingress_nginx) limits: Option<Value>,
}

impl Policies {
    /// Returns the settings of the TrafficPolicy for editing.
    pub(super) fn traffic_mut(&mut self) -> &mut Map<String, Value> {
        Rc::make_mut(&mut self.traffic)
    }
}

/// An object that the rules of an nginx location need, besides their filters and policies.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::ingress_nginx) enum Need {
    /// An XBackend for a host outside the cluster.
    External { name: String, host: String, port: u16 },
    /// A ReferenceGrant from a kind in the Ingress's namespace to an object in another namespace.
    Grant { from: Kind, kind: Kind, to: ObjectKey },
    /// The policies for a Service port, or for an XBackend if `port` is `None`. `settings` go into a BackendPolicy.
    /// `verification` is the `spec` of a BackendTLSPolicy, which replaces `tls` in `settings`. With `has_filter`, the location
    /// has its protocol and TLS in a backendRef filter, and does not rely on these policies for them.
    Backend {
        target: ObjectKey,
        port: Option<u16>,
        settings: Map<String, Value>,
        verification: Option<Value>,
        has_filter: bool,
    },
    /// An HTTPFilter that a backendRef names.
    Filter { name: String, spec: Value },
}

/// The source of a setting: an annotation of an Ingress, or the ConfigMap key of that name if the Ingress lacks the annotation.
#[derive(Clone, Copy)]
pub(super) struct Origin<'a> {
    pub(super) source: &'a Source<'a>,
    pub(super) name: &'static str,
}

/// The conversion of one nginx location in progress: the filters, policies, backends and reported differences so far.
pub(in crate::ingress_nginx) struct Draft<'a> {
    pub(in crate::ingress_nginx) options: &'a Options,
    pub(super) cluster: &'a dyn Cluster,
    pub(super) server: &'a Server<'a>,
    pub(super) location: &'a Location<'a>,
    /// Whether the location's expression was simplified to a prefix match, so that a standard filter can rewrite the path.
    pub(super) is_simplified: bool,
    /// The subset of requests that is being converted, if snippets treat the location's requests differently.
    pub(in crate::ingress_nginx) case: Option<Case<'a>>,
    /// The nginx variables that snippets have set.
    pub(super) variables: Variables,
    pub(super) of_service: OfService<'a>,
    /// Filters that redirect some requests before anything else happens, also before the redirect to HTTPS.
    pub(in crate::ingress_nginx) redirects: Vec<Filter>,
    /// The filter that responds to all requests that are not redirected, so that none reaches a backend.
    pub(in crate::ingress_nginx) response: Option<Filter>,
    /// The filter that responds to the requests without TLS that would go to a backend.
    pub(in crate::ingress_nginx) to_https: Option<Filter>,
    /// The header matches of CORS preflight requests that get 204 at once.
    pub(in crate::ingress_nginx) preflight: Option<Vec<Value>>,
    /// Whether a header for the backend is built from `Authorization`, so that Basic authentication must not remove that header.
    pub(super) reads_password: bool,
    /// Whether the location has a mistake for which ingress-nginx responds with 503.
    pub(in crate::ingress_nginx) is_denied: bool,
    /// The filters of requests that go to a backend.
    pub(in crate::ingress_nginx) filters: Vec<Filter>,
    /// The lists of backendRefs, each with the header match that selects it. The last list has no match.
    pub(in crate::ingress_nginx) choices: Vec<(Option<Value>, Vec<Value>)>,
    /// The reference to the Service of the path, without a weight or filters.
    pub(in crate::ingress_nginx) main_backend: Option<Value>,
    /// The `sessionPersistence` of the location's rules.
    pub(in crate::ingress_nginx) session: Option<Value>,
    pub(in crate::ingress_nginx) policies: Policies,
    pub(in crate::ingress_nginx) needs: Vec<Need>,
    pub(in crate::ingress_nginx) report: Report,
}

impl<'a> Draft<'a> {
    pub(in crate::ingress_nginx) fn new(
        (options, cluster): (&'a Options, &'a dyn Cluster),
        server: &'a Server<'a>,
        location: &'a Location<'a>,
        is_simplified: bool,
    ) -> Self {
        Self {
            options,
            cluster,
            server,
            location,
            is_simplified,
            case: None,
            variables: Variables::default(),
            of_service: OfService::default(),
            redirects: Vec::new(),
            response: None,
            to_https: None,
            preflight: None,
            reads_password: false,
            is_denied: false,
            filters: Vec::new(),
            choices: Vec::new(),
            main_backend: None,
            session: None,
            policies: Policies::default(),
            needs: Vec::new(),
            report: Report::default(),
        }
    }

    /// Returns the namespace of the location's Ingress.
    pub(super) fn namespace(&self) -> &'a str {
        &self.location.source.key.namespace
    }

    /// Returns the value of an annotation, or the ConfigMap's default for it, without marking the annotation as supported.
    pub(super) fn peek(&self, name: &str) -> Option<&'a str> {
        let default = || self.options.setting(name).filter(|_| controller::DEFAULTS.contains(&name));
        self.location.source.annotations.get(name).or_else(default)
    }

    /// Returns the value of an annotation, or the ConfigMap's default for it, and marks the annotation as supported.
    pub(super) fn get(&mut self, name: &'static str) -> Option<&'a str> {
        self.parsed(name, Some)
    }

    /// Parses an annotation and marks it as supported. As in ingress-nginx, an invalid value yields the ConfigMap's default.
    pub(super) fn parsed<T>(
        &mut self,
        name: &'static str,
        parse: impl Fn(&'a str) -> Option<T>,
    ) -> Option<T> {
        let own = self.location.source.annotations.get(name).map(&parse);
        match own {
            Some(Some(_)) => self.judge(name, Verdict::Kept),
            Some(None) => self.judge(
                name,
                Verdict::Unneeded("ingress-nginx ignores this value, which is not valid".into()),
            ),
            None => {}
        }
        let default = || self.options.setting(name).filter(|_| controller::DEFAULTS.contains(&name));
        own.flatten().or_else(|| default().and_then(&parse))
    }

    /// Parses an annotation, or the ConfigMap's default for it, as a number, and marks the annotation as supported.
    pub(super) fn number<T: FromStr>(&mut self, name: &'static str) -> Option<T> {
        self.parsed(name, |text| text.parse().ok())
    }

    /// Parses an annotation, or the ConfigMap's default for it, as a boolean, and marks the annotation as supported.
    pub(super) fn is_on(&mut self, name: &'static str, default: bool) -> bool {
        self.parsed(name, boolean).unwrap_or(default)
    }

    /// Returns the `Origin` for an annotation of the location's Ingress.
    pub(super) fn origin(&self, name: &'static str) -> Origin<'a> {
        Origin { source: self.location.source, name }
    }

    /// Reports whether an annotation of the location's Ingress is kept, unneeded, changed or unsupported.
    pub(super) fn judge(&mut self, name: &'static str, verdict: Verdict) {
        self.judge_at(self.origin(name), verdict);
    }

    /// Reports that an annotation behaves differently than in ingress-nginx.
    pub(super) fn change(&mut self, name: &'static str, what: impl Into<String>) {
        self.judge(name, Verdict::Changed(what.into()));
    }

    /// Makes the location respond with 500, and reports what to do about an annotation.
    pub(super) fn refuse(&mut self, name: &'static str, fix: impl Into<String>) {
        self.judge(name, Verdict::Unsupported(fix.into()));
    }

    /// Reports a mistake that also makes the location fail in ingress-nginx. It responds with 500, or 503 with `ingress.dropIn`.
    pub(super) fn deny(&mut self, name: &'static str, fix: &str) {
        self.is_denied = self.options.mode.tolerates_like_nginx;
        self.refuse(name, if self.is_denied { format!("{DENIED}: {fix}") } else { fix.into() });
    }

    /// Reports whether an annotation is supported. The annotation may be on another Ingress of the same host.
    pub(super) fn judge_at(&mut self, Origin { source, name }: Origin<'_>, verdict: Verdict) {
        let own = &self.location.source.key;
        if !source.annotations.has(name) {
            if !verdict.is_same() {
                self.report.add(own, &controller::subject(name), verdict);
            }
            return;
        }
        if source.key != *own && matches!(verdict, Verdict::Unsupported(_)) {
            let why = format!(
                "the unsupported annotation {name} of Ingress {} applies to the whole host",
                source.key
            );
            self.report.add(own, &self.server.subject(), Verdict::Unsupported(why));
        }
        self.report.add(&source.key, &format!("{PREFIX}{name}"), verdict);
    }

    /// Returns the value of a result, or reports the annotation as unsupported with the result's error.
    pub(super) fn or_refuse<T>(&mut self, origin: Origin<'_>, result: Result<T, String>) -> Option<T> {
        result.map_err(|fix| self.judge_at(origin, Verdict::Unsupported(fix))).ok()
    }

    /// Reports whether a part of the location that is not an annotation, such as its backend, is supported.
    pub(in crate::ingress_nginx) fn judge_part(&mut self, part: &str, verdict: Verdict) {
        let subject = format!("{part} of {}{}", self.server.host, self.location.path);
        self.report.add(&self.location.source.key, &subject, verdict);
    }

    /// Returns an Ingress's `server-snippet` or `configuration-snippet`, or reports it as unsupported if it cannot be converted.
    pub(super) fn snippet(&mut self, source: &'a Source<'a>, name: &'static str) -> Option<&'a Snippet> {
        let snippet = if name == "server-snippet" { self.server.snippet() } else { &source.snippet };
        self.judge_at(Origin { source, name }, Verdict::Kept);
        let origin = Origin { source, name };
        let snippet = self.or_refuse(origin, snippet.as_ref().map_err(String::clone))?;
        snippet.changes.iter().for_each(|what| self.judge_at(origin, Verdict::Changed(what.clone())));
        if !source.annotations.has(name) {
            snippet.typos.iter().for_each(|fix| self.judge_at(origin, Verdict::Changed(fix.clone())));
        } else if source.key == self.location.source.key {
            snippet.typos.iter().for_each(|fix| self.refuse(name, fix.as_str()));
        }
        Some(snippet)
    }

    /// Returns the Secret that `[NAMESPACE/]NAME` in an annotation refers to, or reports the annotation as unsupported.
    pub(super) fn secret(&mut self, origin: Origin<'_>, text: &str) -> Option<ObjectKey> {
        let options = self.options;
        let secret =
            self.or_refuse(origin, origin.source.reference(text, options, options.shares_secrets()))?;
        if secret.namespace != origin.source.key.namespace
            && options.mode.writes_manifests
            && !options.knows_config_map
        {
            let what = format!(
                "the output has a ReferenceGrant for Secret {secret}, which ingress-nginx reads only with \
                 `allow-cross-namespace-resources`: pass --config-map to check that"
            );
            self.judge_at(origin, Verdict::Changed(what));
        }
        Some(secret)
    }

    /// Returns the data of the ConfigMap that an annotation refers to. The error tells the user what to do.
    pub(super) fn config_map(&self, text: &str) -> Result<BTreeMap<String, String>, String> {
        self.data(&self.location.source.reference(text, self.options, false)?)
    }

    /// Returns the data of the ConfigMap that a key of ingress-nginx's ConfigMap refers to. The error tells the user what to do.
    pub(super) fn global_config_map(&self, key: &str) -> Result<BTreeMap<String, String>, String> {
        let Some(text) = self.options.setting(key) else { return Ok(BTreeMap::new()) };
        self.data(&self.location.source.reference(text, self.options, true)?)
    }

    fn data(&self, key: &ObjectKey) -> Result<BTreeMap<String, String>, String> {
        let fix = if self.options.mode.writes_manifests { "add it to the input" } else { "create it" };
        self.cluster.config_map(key).ok_or_else(|| format!("ConfigMap {key} was not found: {fix}"))
    }

    /// Returns a reference to a Service or a Secret, and adds a ReferenceGrant if the object is in another namespace.
    pub(super) fn refer(&mut self, from: Kind, kind: Kind, to: &ObjectKey) -> Value {
        let mut reference = serde_json::json!({ "name": to.name });
        if to.namespace != self.namespace() {
            reference["namespace"] = to.namespace.as_str().into();
            self.needs.push(Need::Grant { from, kind, to: to.clone() });
        }
        reference
    }
}
