//! The routing tables and the pipelines of an input, each built when it is first needed.

use std::collections::BTreeMap;
use std::io;
use std::net::Ipv4Addr;
use std::sync::{Arc, Mutex, PoisonError};

use postern_config::routing::RouteTable;
use postern_config::{BackendKey, Config, ObjectKey};
use postern_dataplane::dry_run::Explainer;
use postern_dataplane::{Options, Settings};
use postern_translate::Plan;

use super::service_of;
use super::{GatewayError, Input};

/// The routing tables by Gateway. Building one takes longer than explaining a request with it, so clones share them.
#[derive(Clone, Default)]
pub struct Tables {
    routes: ByGateway<RouteTable<()>>,
    explainers: ByGateway<Explainer>,
}

type ByGateway<T> = Arc<Mutex<BTreeMap<ObjectKey, Arc<T>>>>;

impl Tables {
    /// Returns the table of a Gateway. `config` is its configuration in the same input.
    pub fn of(&self, gateway: &ObjectKey, config: &Config) -> Arc<RouteTable<()>> {
        let mut tables = self.routes.lock().unwrap_or_else(PoisonError::into_inner);
        let build = || Arc::new(RouteTable::build(config, |_, _, _| ()));
        Arc::clone(tables.entry(gateway.clone()).or_insert_with(build))
    }

    /// Returns the request pipeline of a Gateway. Fails if its settings are invalid, or the operating system provides no thread.
    ///
    /// A backend whose endpoints are unknown is assumed to have one, so that its requests do not fail over to its standby.
    pub(crate) fn explainer(
        &self,
        input: &Input,
        gateway: &ObjectKey,
    ) -> Result<Arc<Explainer>, GatewayError> {
        let mut explainers = self.explainers.lock().unwrap_or_else(PoisonError::into_inner);
        if !explainers.contains_key(gateway) {
            let plan = &input.translation.plans[gateway];
            let is_unknown = |key: &BackendKey| input.unknown_endpoints.contains(&service_of(key));
            let mut config = Config::clone(&plan.config);
            config.backends.for_each_mut(|key, backend| {
                if backend.endpoints.is_empty() && backend.fault.is_none() && is_unknown(key) {
                    Arc::make_mut(backend).endpoints.push((Ipv4Addr::UNSPECIFIED, 0).into());
                }
            });
            let started = pod_settings(plan).and_then(|settings| Explainer::new(&config, settings));
            let explainer = started.map_err(|error| GatewayError::Pipeline(gateway.clone(), error))?;
            explainers.insert(gateway.clone(), Arc::new(explainer));
        }
        Ok(Arc::clone(&explainers[gateway]))
    }
}

/// Returns the settings of a Gateway's data planes in a cluster. Fails if the settings are invalid.
pub fn pod_settings(plan: &Plan) -> io::Result<Settings> {
    let mut settings = Settings::default();
    Options::from_variables(&plan.pod_variables).map_err(io::Error::other)?.apply(&mut settings);
    Ok(settings)
}
