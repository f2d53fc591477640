//! The routing tables of an input, each built when it is first needed.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use postern_config::routing::RouteTable;
use postern_config::{Config, ObjectKey};

/// The tables by Gateway. Building one takes longer than explaining a request with it, so clones share them.
#[derive(Clone, Default)]
pub struct Tables(Arc<Mutex<BTreeMap<ObjectKey, Arc<RouteTable<()>>>>>);

impl Tables {
    /// Returns the table of a Gateway. `config` is its configuration in the same input.
    pub fn of(&self, gateway: &ObjectKey, config: &Config) -> Arc<RouteTable<()>> {
        let mut tables = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let build = || Arc::new(RouteTable::build(config, |_, _, _| ()));
        Arc::clone(tables.entry(gateway.clone()).or_insert_with(build))
    }
}
