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

    /// Returns whether an enforced guard decides by the client's address.
    pub(super) fn read_addresses(&self) -> bool {
        self.enforced().any(|guard| guard.reads_addresses)
    }

    /// Returns a listener, with a refusal if one of the guards cannot run on it.
    pub(super) fn judge(&self, listener: &Arc<OurListener>) -> Arc<OurListener> {
        let mut refusals = self.enforced().filter_map(|guard| obstacle(guard, listener));
        match refusals.next().filter(|_| listener.refusal.is_none()) {
            Some(refusal) => Arc::new(listener.closed(&refusal)),
            None => listener.clone(),
        }
    }

    /// Removes from the spec of a Gateway's own parameters what could mislead the guards, and returns warnings.
    ///
    /// Refusing the Gateway instead would leave its pods as they are, with those fields in force.
    pub(super) fn remove_misleading(&self, spec: &mut Value) -> Vec<String> {
        let warnings = self.enforced().filter_map(|guard @ ClassPolicy { kind, key, .. }| {
            let fields = misleading(guard, spec)?;
            for field in &guard.misleading {
                spec.pointer_mut(&pointer(field)).map(Value::take);
            }
            Some(format!(
                "the Gateway's own parameters cannot set {fields}, which could mislead {kind} `{key}` of the GatewayClass: the \
                 values of the class apply"
            ))
        });
        warnings.collect()
    }

    /// Returns the ports that hide clients while a Gateway is not accepted, so that its pods and its Service stay as they were. If
    /// those pods are older than a guard of addresses, they may believe any peer, so all ports count.
    pub(super) fn hidden_ports(
        &self,
        record: Option<Record>,
        config: &Config,
    ) -> Option<config::HiddenClients> {
        let last = record.map(|record| record.guards).unwrap_or_default();
        if !self.read_addresses() || last.has_addresses_of_class {
            return last.hidden_clients;
        }
        let ports = || config.listeners.values().map(|listener| listener.port).collect();
        Some(config::HiddenClients { of_requests: ports(), of_connections: ports() })
    }
}

/// Names the fields in a spec of parameters that could mislead a guard; `None` if it has none.
pub(crate) fn misleading(guard: &ClassPolicy, spec: &Value) -> Option<String> {
    let set =
        guard.misleading.iter().filter(|field| spec.pointer(&pointer(field)).is_some_and(|it| !it.is_null()));
    Some(quoted(set)).filter(|names| !names.is_empty())
}

fn pointer(field: &str) -> String {
    format!("/{}", field.replace('.', "/"))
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
