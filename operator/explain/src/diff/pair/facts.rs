//! Lists all that a rule does to a request, in a form that does not depend on the names or kinds of the objects that ask for it.
//!
//! Each part is serialized whole and exceptions are taken out, so that a new field is compared without being named here.

use std::collections::BTreeMap;

use postern_compare::protection::is_check;
use postern_config::{BackendKey, BackendRef, Filter, RouteRule};
use postern_translate::kinds::Kind;
use serde::Serialize;
use serde_json::Value;

use super::{Aspect, Taker, nginx, take, to_value};
use crate::describe::destination::Destination;
use crate::describe::policy::Setting;
use crate::describe::{self, service_of};
use crate::diff::{is_placeholder, is_unread, trust};

/// The parameters of data planes that no request depends on.
const OF_OPERATION: [&str; 6] =
    ["accessLog", "adminPort", "drainSeconds", "metricsPort", "shutdownDelaySeconds", "workers"];

/// All that the old or the new rule does to a logged request, as values that can be compared.
pub(super) struct Facts<'t> {
    own: &'t Taker<'t>,
    other: &'t Taker<'t>,
    is_migration: bool,
    /// The values by kind of difference and field path, in the order in which they apply.
    pub(super) values: BTreeMap<(Aspect, String), Vec<Value>>,
}

impl<'t> Facts<'t> {
    pub(super) fn new(own: &'t Taker<'t>, other: &'t Taker<'t>) -> Self {
        Self { own, other, is_migration: nginx::is_migration([own, other]), values: BTreeMap::new() }
    }

    /// Adds what applies before a rule is selected.
    pub(super) fn add_arrival(&mut self) {
        let (listener, plan) = (self.own.place.listener, self.own.plan);
        if listener != self.other.place.listener {
            let mut rest = to_value(listener);
            for compared_elsewhere in ["filters", "guards", "hostname", "port", "protocol"] {
                take(&mut rest, compared_elsewhere);
            }
            self.add_fields(Aspect::Settings, "listener", rest);
        }
        let validations = [listener, self.other.place.listener].map(describe::client_validation);
        // A required client certificate is an access check, which the module `protection` compares.
        if !validations.iter().flatten().any(|validation| validation.is_required()) {
            self.add(Aspect::Settings, "listener.clientValidation", self.resolved(&validations[0]));
        }
        if plan.parameters == self.other.plan.parameters {
            return;
        }
        let (trust, mut data_plane) = (to_value(&plan.client_trust), to_value(&plan.parameters.data_plane));
        for name in trust.as_object().into_iter().flatten().map(|(name, _)| name.as_str()).chain(OF_OPERATION)
        {
            take(&mut data_plane, name);
        }
        self.add_fields(Aspect::Parameters, "parameters", trust);
        if !self.is_migration {
            self.add_fields(Aspect::Parameters, "dataPlane", data_plane);
            self.add_fields(Aspect::Parameters, "backends", to_value(&plan.parameters.backends));
        }
    }

    /// Adds the filters, backends and settings of the rule.
    pub(super) fn add_rule(&mut self, settings: &[Setting]) {
        let (own, other) = (self.own, self.other);
        own.place.filters().for_each(|filter| self.add_filter("", filter));
        for reference in references(own) {
            let Some(key) = reference.target.backend() else { continue };
            let (name, is_standby) = (name(own, key), reference.weight == 0);
            if is_standby && !own.place.overrules_weights {
                continue;
            }
            if is_standby {
                self.add(Aspect::Destination, "standby", name.clone().into());
            }
            let is_twin = |twin: &BackendRef| {
                (twin.weight == 0) == is_standby
                    && twin.target.backend().is_some_and(|twin| twin.without_filter() == key.without_filter())
            };
            // Compare only the backends that both rules have: the logged request has the same outcome in both, so it went to one
            // of those.
            if !references(other).iter().any(is_twin) {
                continue;
            }
            let is_only = [own, other].iter().all(|taker| references(taker).len() == 1);
            self.add_reference(&if is_only { String::new() } else { name + " " }, reference, key);
        }
        settings.iter().for_each(|setting| self.add_setting(setting));
    }

    /// Serializes a part of the configuration. The names of backends and CA bundles can be generated, so each is replaced by what
    /// it stands for.
    pub(super) fn resolved(&self, part: &impl Serialize) -> Value {
        let mut value = to_value(part);
        self.resolve(&mut value);
        value
    }

    fn resolve(&self, value: &mut Value) {
        if let Value::Array(items) = value {
            items.iter_mut().for_each(|item| self.resolve(item));
        }
        for (field, value) in value.as_object_mut().into_iter().flatten() {
            match (field.as_str(), &mut *value) {
                ("backend", Value::String(text)) => {
                    if let Ok(key) = text.parse() {
                        *value = self.named_backend(&key);
                    }
                }
                ("authorities" | "revocationLists", Value::Array(names)) => {
                    names.iter_mut().for_each(|name| _ = self.resolve_authority(name));
                }
                _ => self.resolve(value),
            }
        }
    }

    fn resolve_authority(&self, value: &mut Value) -> Option<()> {
        let name = value.as_str()?;
        let object = name
            .trim_end_matches("/ca.crl")
            .split_once('/')
            .and_then(|(kind, key)| Some((kind, key.parse().ok()?)));
        if let Some((kind, key)) = object {
            let kind = if kind == Kind::Secret { Kind::Secret } else { Kind::ConfigMap };
            if is_unread(self.own.input, kind, &key) || is_unread(self.other.input, kind, &key) {
                return None;
            }
        }
        *value = trust::fingerprints(self.own.place.config.authorities.get(name)?).collect();
        Some(())
    }

    fn named_backend(&self, key: &BackendKey) -> Value {
        Value::from_iter([
            ("name", name(self.own, key).into()),
            ("destination", self.destination(key)),
            ("settings", self.backend(key)),
        ])
    }

    fn backend(&self, key: &BackendKey) -> Value {
        let mut backend = self.resolved(&self.own.place.config.backends.get(key));
        take(&mut backend, "endpoints");
        backend
    }

    /// Returns where a backend leads, without the parts that either version does not know, so that those are no difference.
    fn destination(&self, key: &BackendKey) -> Value {
        let (takers, service) = ([self.own, self.other], service_of(key));
        if takers.iter().any(|taker| is_placeholder(taker.input, key)) {
            return Value::Null;
        }
        let destination = Destination::new(self.own.input, self.own.place.config, key);
        let (mut fields, endpoints) = (to_value(&destination), destination.written_endpoints());
        let are_known = !takers.iter().any(|taker| taker.input.unknown_endpoints.contains(&service));
        if are_known && !endpoints.is_empty() {
            fields["endpoints"] = to_value(&endpoints);
        }
        fields
    }

    fn add_reference(&mut self, prefix: &str, reference: &BackendRef, key: &BackendKey) {
        let BackendRef { protocol, filters, target: _, weight: _, session_persistence: _ } = reference;
        filters.iter().for_each(|filter| self.add_filter(prefix, filter));
        let (config, path) = (self.own.place.config, format!("{prefix}backend"));
        let (mut backend, mut settings) = (self.backend(key), to_value(&config.backend_settings.get(key)));
        take(&mut backend, "sessionPersistence");
        take(&mut settings, "origins");
        take(&mut settings, "fallback");
        let standby = config.standby_of(reference).map(|standby| self.named_backend(standby));
        for (aspect, field, value) in [
            (Aspect::Transport, "protocol", to_value(protocol)),
            (Aspect::Transport, "tls", take(&mut backend, "tls")),
            (Aspect::Transport, "proxyProtocol", take(&mut backend, "proxyProtocol")),
            (
                Aspect::Affinity,
                "sessionPersistence",
                to_value(&describe::session_persistence(config, reference)),
            ),
            (Aspect::Affinity, "loadBalancing", take(&mut settings, "loadBalancing")),
            (Aspect::Destination, "externalHostname", take(&mut backend, "externalHostname")),
            (Aspect::Destination, "fallback", standby.unwrap_or_default()),
        ] {
            self.add_field(aspect, &path, field, value);
        }
        self.add_fields(Aspect::Destination, &path, self.destination(key));
        self.add_fields(Aspect::Settings, &path, backend);
        self.add_fields(Aspect::Settings, &path, settings);
    }

    fn add_filter(&mut self, prefix: &str, filter: &Filter) {
        match filter {
            _ if is_check(filter) => {}
            Filter::RegexRewrite(_) | Filter::RegexRedirect(_) | Filter::RequestRedirect(_) => {}
            Filter::UrlRewrite(rewrite) => {
                self.add(Aspect::Host, &format!("{prefix}request header host"), to_value(&rewrite.hostname));
            }
            Filter::RequestHeaderModifier(headers) => self.add_modifier(prefix, "request", to_value(headers)),
            Filter::ResponseHeaderModifier(headers) => {
                self.add_modifier(prefix, "response", to_value(headers))
            }
            Filter::SetHeaders(headers) => {
                headers.request.iter().for_each(|entry| self.add_header(prefix, "request", to_value(entry)));
                headers
                    .response
                    .iter()
                    .for_each(|entry| self.add_header(prefix, "response", to_value(entry)));
            }
            Filter::Cors(cors) => self.add(Aspect::Cors, &format!("{prefix}cors"), to_value(cors)),
            _ => self.add(Aspect::Filters, &format!("{prefix}filter"), self.resolved(filter)),
        }
    }

    /// Adds the lists of a header modifier, in the form of computed headers.
    fn add_modifier(&mut self, prefix: &str, message: &str, mut lists: Value) {
        for list in ["set", "add", "remove", "computed"] {
            let Value::Array(entries) = take(&mut lists, list) else { continue };
            for mut entry in entries {
                match list {
                    "add" => entry["append"] = true.into(),
                    "remove" => entry = Value::from_iter([("name", entry), ("value", "".into())]),
                    _ => {}
                }
                self.add_header(prefix, message, entry);
            }
        }
    }

    fn add_header(&mut self, prefix: &str, message: &str, mut entry: Value) {
        let name = take(&mut entry, "name").as_str().unwrap_or_default().to_ascii_lowercase();
        if self.is_migration && nginx::is_default_header(&name, entry["value"].as_str().unwrap_or_default()) {
            return;
        }
        if entry.as_object().is_some_and(|fields| fields.keys().eq(["value"])) {
            entry = take(&mut entry, "value");
        }
        let aspect = match name.as_str() {
            "host" => Aspect::Host,
            _ if name.starts_with("access-control-") => Aspect::Cors,
            _ => Aspect::Headers,
        };
        self.add(aspect, &format!("{prefix}{message} header {name}"), entry);
    }

    fn add_setting(&mut self, Setting { name, described, .. }: &Setting) {
        let mut value = described.value.clone();
        if self.is_migration {
            nginx::remove_default(name, &mut value);
        }
        match *name {
            "timeouts" | "requestBody" => {}
            "responseHeaders" => self.add_modifier("", "response", value),
            "balancing" => {
                self.add_field(Aspect::Destination, name, "failover", take(&mut value, "failover"));
                self.add_fields(Aspect::Affinity, name, value);
            }
            "useClientProtocol" => self.add(Aspect::Transport, name, value),
            _ => self.add(Aspect::Settings, name, value),
        }
    }

    /// Adds the fields of an object, so that an empty object equals a missing object.
    fn add_fields(&mut self, aspect: Aspect, path: &str, object: Value) {
        if let Value::Object(fields) = object {
            fields.into_iter().for_each(|(field, value)| self.add_field(aspect, path, &field, value));
        }
    }

    fn add_field(&mut self, aspect: Aspect, path: &str, field: &str, value: Value) {
        if !value.is_null() {
            self.add(aspect, &format!("{path}.{field}"), value);
        }
    }

    fn add(&mut self, aspect: Aspect, path: &str, value: Value) {
        if !value.is_null() {
            self.values.entry((aspect, path.into())).or_default().push(value);
        }
    }
}

fn references<'t>(taker: &Taker<'t>) -> &'t [BackendRef] {
    taker.place.rule.map(RouteRule::backend_refs).unwrap_or_default()
}

/// Returns the external host of a backend, or else its name.
fn name(taker: &Taker<'_>, key: &BackendKey) -> String {
    let external =
        taker.place.config.backends.get(key).and_then(|backend| backend.external_hostname.as_ref());
    external.map_or_else(|| key.without_filter().to_string(), ToString::to_string)
}
