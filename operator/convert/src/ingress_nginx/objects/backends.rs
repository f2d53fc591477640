//! Makes the XBackends and the policies of backends. Annotations apply to one location, but a policy to all users of a port.

use std::collections::BTreeMap;

use postern_api::kinds::Kind;
use postern_api::types::X_GROUP;
use postern_config::ObjectKey;
use serde_json::{Map, Value, json};

use super::routes::check;
use super::{Objects, own_name};
use crate::ingress_nginx::behavior::Need;
use crate::ingress_nginx::source::Source;

/// A port of a Service, or an XBackend.
type Target = (ObjectKey, Option<u16>);

/// The settings that locations need for each backend.
#[derive(Default)]
pub(super) struct Backends(BTreeMap<Target, Wanted>);

struct Wanted {
    /// The first Ingress that asks for a setting.
    ingress: ObjectKey,
    settings: Map<String, Value>,
    /// The `spec` of a BackendTLSPolicy, which replaces the field `tls` in `settings`.
    verification: Option<Value>,
}

impl Wanted {
    /// Checks that a location can get its protocol and TLS on a backend whose policy an earlier location has set. The error names
    /// what differs. A backendRef filter can turn off the policy's TLS only with `ingress.dropIn`.
    fn check(
        &self,
        settings: &Map<String, Value>,
        verification: Option<&Value>,
        has_filter: bool,
        separates_backends: bool,
    ) -> Result<(), &'static str> {
        let (has_tls, wants_tls) = (self.settings.contains_key("tls"), settings.contains_key("tls"));
        let differs = has_tls != wants_tls || self.settings.get("protocol") != settings.get("protocol");
        if (differs && !has_filter) || (has_tls && !wants_tls && !separates_backends) {
            return Err("another protocol");
        }
        match self.verification.as_ref().zip(verification) {
            Some((first, later)) if first != later && !separates_backends => Err("other TLS settings"),
            _ => Ok(()),
        }
    }

    /// Adds those settings of a location that no earlier location has set. Returns the names of the settings that conflict.
    fn merge(
        &mut self,
        settings: &Map<String, Value>,
        verification: Option<&Value>,
        has_filter: bool,
        separates_backends: bool,
    ) -> Vec<String> {
        let mut lost = Vec::new();
        if separates_backends && has_filter {
            self.strengthen(settings, verification);
        } else if self.verification.is_some() && self.verification.as_ref() != verification {
            lost.push("proxy-ssl-verify".to_owned());
        }
        let is_in_filter = |name: &str| has_filter && matches!(name, "protocol" | "tls");
        for (name, value) in settings.iter().filter(|(name, _)| !is_in_filter(name)) {
            if self.settings.entry(name).or_insert_with(|| value.clone()) != value && name != "tls" {
                lost.push(name.clone());
            }
        }
        lost
    }

    /// Gives a Service port's policy the strongest TLS that any location asks for. The policy only affects routes that do not
    /// come from these locations, since each location sets its own TLS with a backendRef filter.
    fn strengthen(&mut self, settings: &Map<String, Value>, verification: Option<&Value>) {
        if settings.contains_key("tls") && !self.settings.contains_key("tls") {
            self.settings.remove("protocol");
            let wanted = ["protocol", "tls"].into_iter().filter_map(|name| settings.get_key_value(name));
            self.settings.extend(wanted.map(|(name, value)| (name.clone(), value.clone())));
        }
        if self.settings.contains_key("tls") && self.verification.is_none() {
            self.verification = verification.cloned();
        }
    }
}

impl Objects<'_> {
    /// Adds the objects that a location needs. Returns the differences that arise because another location configured a backend
    /// first. The error tells the user what to do.
    pub(super) fn add_needs(&mut self, source: &Source<'_>, needs: &[Need]) -> Result<Vec<String>, String> {
        needs.iter().try_for_each(|need| self.check_need(need))?;
        let mut changes = Vec::new();
        for need in needs {
            match need {
                Need::Grant { from, kind, to } => self.grant(*from, &source.key.namespace, *kind, to),
                Need::External { name, host, port } => {
                    let key = ObjectKey::new(source.key.namespace.as_str(), name.as_str());
                    if self.names.insert((Kind::XBackend, key.clone())) {
                        let index = self.push(Some(&source.key), Kind::XBackend, &key, external(host, *port));
                        self.all[index]
                            .comments
                            .push("XBackend needs the experimental channel of the Gateway API.".into());
                    }
                }
                Need::Filter { name, spec } => {
                    let key = ObjectKey::new(source.key.namespace.as_str(), name.as_str());
                    if self.names.insert((Kind::OwnFilter, key.clone())) {
                        self.push(Some(&source.key), Kind::OwnFilter, &key, spec.clone());
                    }
                }
                Need::Backend { target, port, settings, verification, has_filter } => {
                    let first = || Wanted {
                        ingress: source.key.clone(),
                        settings: settings.clone(),
                        verification: verification.clone(),
                    };
                    let wanted = self.backends.0.entry((target.clone(), *port)).or_insert_with(first);
                    if wanted.settings.is_empty() {
                        wanted.ingress = source.key.clone();
                    }
                    for name in wanted.merge(
                        settings,
                        verification.as_ref(),
                        *has_filter,
                        self.options.mode.separates_backends,
                    ) {
                        changes.push(format!(
                            "{target} has the `{name}` setting that Ingress {} asks for",
                            wanted.ingress
                        ));
                    }
                }
            }
        }
        Ok(changes)
    }

    fn check_need(&self, need: &Need) -> Result<(), String> {
        self.check_agreement(need)?;
        match need {
            Need::Grant { .. } => Ok(()),
            Need::External { host, port, .. } => check(Kind::XBackend, external(host, *port)),
            Need::Filter { spec, .. } => check(Kind::OwnFilter, spec.clone()),
            Need::Backend { port, settings, .. } => {
                policy(&(ObjectKey::new("default", "backend"), *port), settings)
                    .map_or(Ok(()), |spec| check(Kind::BackendPolicy, spec))
            }
        }
    }

    fn check_agreement(&self, need: &Need) -> Result<(), String> {
        let Need::Backend { target, port, settings, verification, has_filter } = need else { return Ok(()) };
        let Some(first) = self.backends.0.get(&(target.clone(), *port)) else { return Ok(()) };
        first.check(settings, verification.as_ref(), *has_filter, self.options.mode.separates_backends).map_err(|what| {
            let ingress = &first.ingress;
            format!("Ingress {ingress} uses the same port of {target} with {what}: make them agree, or use a second Service")
        })
    }

    /// Adds the policies of all backends.
    pub(super) fn add_backends(&mut self) {
        for (target, Wanted { ingress, mut settings, verification, .. }) in
            std::mem::take(&mut self.backends).0
        {
            if verification.is_some() {
                settings.remove("tls");
            }
            let all =
                [(Kind::BackendTlsPolicy, verification), (Kind::BackendPolicy, policy(&target, &settings))];
            for (kind, spec) in all.into_iter().filter_map(|(kind, spec)| Some((kind, spec?))) {
                let name = match &target {
                    (key, None) => key.name.to_string(),
                    (key, Some(port)) if !self.options.mode.writes_manifests => {
                        own_name(self.options, &ingress, &format!("{}-{port}", key.name))
                    }
                    (key, Some(port)) => format!("{}-{port}", key.name),
                };
                let key = self.free_name(kind, &target.0.namespace, &name);
                self.push(Some(&ingress), kind, &key, spec);
            }
        }
    }
}

fn external(host: &str, port: u16) -> Value {
    json!({ "type": "ExternalHostname", "externalHostname": { "hostname": host }, "port": { "number": port } })
}

/// Returns the `spec` of the BackendPolicy of a backend, if it needs one.
fn policy((key, port): &Target, settings: &Map<String, Value>) -> Option<Value> {
    let mut target = match port {
        Some(_) => json!({ "group": "", "kind": "Service", "name": key.name }),
        None => json!({ "group": X_GROUP, "kind": "XBackend", "name": key.name }),
    };
    if let Some(port) = port {
        target["sectionName"] = port.to_string().into();
    }
    let mut spec = Value::from(settings.clone());
    spec["targetRefs"] = json!([target]);
    (!settings.is_empty()).then_some(spec)
}
