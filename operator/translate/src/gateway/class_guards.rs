//! Keeps the owner of a Gateway from getting around the guards of its class, by a listener or by parameters.

use std::sync::Arc;

use postern_api::types::ProtocolType;
use postern_config::{self as config, Config, ObjectKey};
use serde_json::Value;

use super::listeners::OurListener;
use crate::inputs::Inputs;
use crate::inputs::class_policies::ClassPolicy;
use crate::inputs::record::Record;
use crate::refusal::{Reason, Refusal, quoted};

/// The fields of `dataPlane` with which a peer could choose the address that guards see.
const ADDRESS_SOURCES: [&str; 4] = ["clientAddress", "ingressHeaders", "proxyProtocol", "trustedProxies"];

/// The guards that a Gateway inherits from its class, including those that only audit.
pub(crate) struct ClassGuards<'i>(Vec<&'i ClassPolicy>);

impl<'i> ClassGuards<'i> {
    pub(crate) fn of(inputs: &'i Inputs<'_>, gateway: &ObjectKey) -> Self {
        let all = inputs.inherited(gateway).into_iter().flat_map(|inherited| &inherited.policies);
        Self(all.filter(|policy| policy.is_guard).collect())
    }

    fn enforced(&self) -> impl Iterator<Item = &'i ClassPolicy> {
        self.0.iter().copied().filter(|guard| !guard.audits)
    }

    /// Returns the first enforced guard that decides by the client's address.
    pub(super) fn of_addresses(&self) -> Option<&'i ClassPolicy> {
        self.enforced().find(|guard| guard.doubts_addresses)
    }

    /// Returns a listener, with a refusal if one of the guards cannot run on it.
    pub(super) fn judge(&self, listener: &Arc<OurListener>) -> Arc<OurListener> {
        let mut refusals = self.enforced().filter_map(|guard| obstacle(guard, listener));
        match refusals.next().filter(|_| listener.refusal.is_none()) {
            Some(refusal) => Arc::new(listener.closed(&refusal)),
            None => listener.clone(),
        }
    }

    /// Removes from the spec of a Gateway's own parameters what could mislead the guards about addresses, and returns a warning.
    ///
    /// Refusing the Gateway instead would leave its pods as they are, with those fields in force.
    pub(super) fn remove_address_sources(&self, spec: &mut Value) -> Option<String> {
        let (ClassPolicy { kind, key, .. }, fields) = (self.of_addresses()?, address_sources(spec)?);
        spec["dataPlane"].as_object_mut()?.retain(|field, _| !ADDRESS_SOURCES.contains(&field.as_str()));
        Some(format!(
            "{kind} `{key}` of the GatewayClass decides by the client's address, so the Gateway's own parameters cannot set \
             {fields}: the values of the class apply"
        ))
    }

    /// Returns the ports that hide clients while a Gateway is not accepted, so that its pods and its Service stay as they were.
    pub(super) fn hidden_ports(
        &self,
        record: Option<Record>,
        config: &Config,
    ) -> Option<config::HiddenClients> {
        let last = record.map(|record| record.guards).unwrap_or_default();
        if self.of_addresses().is_none() || last.has_addresses_of_class {
            return last.hidden_clients;
        }
        let ports = || config.listeners.values().map(|listener| listener.port).collect();
        Some(config::HiddenClients { of_requests: ports(), of_connections: ports() })
    }
}

/// Names the fields in a spec of parameters that say where the client's address comes from; `None` if it has none.
pub(crate) fn address_sources(spec: &Value) -> Option<String> {
    let set = ADDRESS_SOURCES.iter().filter(|field| !spec["dataPlane"][field].is_null());
    Some(quoted(set.map(|field| format!("dataPlane.{field}")))).filter(|names| !names.is_empty())
}

/// Returns why a guard of the class cannot protect a listener, if it cannot.
pub(crate) fn obstacle(guard: &ClassPolicy, listener: &OurListener) -> Option<Refusal> {
    let (reason, fact, fix) = if !listener.filters.is_empty() {
        (
            Reason::UnsupportedValue,
            "has filters, which would run first",
            "move the filters to the rules of routes",
        )
    } else if guard.reads_requests && !matches!(listener.protocol, ProtocolType::Http | ProtocolType::Https) {
        (Reason::UnsupportedProtocol, "carries no HTTP requests", "use HTTP or HTTPS, or another class")
    } else {
        return None;
    };
    let ClassPolicy { kind, key, .. } = guard;
    let name = &listener.offer.key.name;
    Some(reason.because(format!(
        "{kind} `{key}` of the GatewayClass cannot protect listener `{name}`, which {fact}: {fix}"
    )))
}
