//! Tracks the OIDC logins whose cookies have a domain. Browsers send these to all its hosts, so every Gateway has to know them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_config::{Config, DomainLogin, ObjectKey, PolicyName, SharedMap};

use super::AccessPlans;
use crate::gateway::Gateways;
use crate::policy::access::AccessPolicies;
use crate::stage::Context;

/// The AccessPolicies whose OIDC login has a `cookieDomain`.
#[derive(Debug, Default)]
pub(super) struct DomainLogins {
    /// The logins by policy. Unattached policies count too, because browsers keep sending a login's cookies while a mistake in
    /// the Gateway or a target detaches its policy.
    known: SharedMap<PolicyName, Arc<DomainLogin>>,
    /// The names of the policies whose OIDC login has a `cookieDomain`, by the Service of each Gateway that they are attached at.
    services: BTreeMap<ObjectKey, Vec<PolicyName>>,
    /// The policies that are attached at several Gateways.
    shared: BTreeSet<PolicyName>,
}

impl DomainLogins {
    /// Updates the logins from the policies and their attachments. Returns whether anything has changed.
    pub(super) fn refresh(&mut self, context: &Context<'_>) -> bool {
        let edited = context.changed::<AccessPolicies>();
        if edited.is_empty()
            && context.changed::<AccessPlans>().is_empty()
            && context.changed::<Gateways>().keys().next().is_none()
        {
            return false;
        }
        let mut has_changed = false;
        for key in edited.iter() {
            let name = key.to_string();
            let policy = context.results::<AccessPolicies>().peek(key);
            let domain = policy.and_then(|policy| policy.cookie_domain.clone());
            let login = domain.map(|domain| Arc::new(DomainLogin { domain, ..DomainLogin::default() }));
            if self.known.get(&name) != login.as_ref() {
                self.known.set(&name, login);
                has_changed = true;
            }
        }
        let plans = &context.results::<AccessPlans>().0;
        let (services, shared) = (std::mem::take(&mut self.services), std::mem::take(&mut self.shared));
        for name in self.known.keys() {
            let gateways = Vec::from_iter(plans.iter().filter(|(_, plan)| plan.uses.contains_key(name)));
            for service in gateways.iter().filter_map(|(gateway, _)| service_of(context, gateway)) {
                self.services.entry(service).or_default().push(name.clone());
            }
            self.shared.extend((gateways.len() > 1).then(|| name.clone()));
        }
        has_changed || services != self.services || shared != self.shared
    }

    /// Returns the logins whose cookies a Gateway removes from requests. If the Gateway `forwards_to` the Service of a second
    /// Gateway, the cookies of the second one's logins are still sent to that Service, or nobody could log in there.
    pub(super) fn at(
        &self,
        config: &Config,
        forwards_to: impl Fn(&ObjectKey) -> bool,
    ) -> SharedMap<PolicyName, Arc<DomainLogin>> {
        let mut logins = self.known.clone();
        for name in self.shared.iter().filter(|name| config.access_policies.contains_key(*name)) {
            if let Some(login) = logins.get_mut(name) {
                Arc::make_mut(login).is_shared = true;
            }
        }
        for (service, names) in self.services.iter().filter(|(service, _)| forwards_to(service)) {
            for name in names.iter().filter(|name| !config.access_policies.contains_key(*name)) {
                if let Some(login) = logins.get_mut(name) {
                    Arc::make_mut(login).passes_to.push(service.to_string());
                }
            }
        }
        logins
    }
}

fn service_of(context: &Context<'_>, gateway: &ObjectKey) -> Option<ObjectKey> {
    let workload = context.results::<Gateways>().peek(gateway)?.as_ref()?.plan.workload.as_ref()?;
    Some(ObjectKey::new(gateway.namespace.as_str(), workload.service.as_ref()?.metadata.name.as_deref()?))
}
