//! Finds the requests that two versions of the objects handle differently.

mod access;
mod classes;
mod clients;
mod confirm;
mod credentials;
mod effect;
mod fields;
mod gateway;
mod headline;
mod limits;
mod others;
pub(crate) mod pair;
mod pods;
mod reach;
mod settings;
mod trust;
mod view;
mod ways_in;

use std::collections::BTreeSet;

use postern_config::{BackendKey, BackendKind, Config, ObjectKey};
use postern_translate::kinds::Kind;

pub use self::access::AccessChange;
pub use self::effect::reduce;
pub use self::headline::Headline;
pub use self::limits::LimitChange;
pub use self::reach::Reach;
pub use self::trust::TrustChange;
pub use self::view::{Change, Example, GatewayView, ListenerChange, SettingChange, Taken, UndecidedHosts};
use self::ways_in::WaysIn;
use crate::describe::policy::Policies;
use crate::input::Input;

/// Returns what changes from one version to another, at the Gateways and routes of a namespace or at all of them.
pub fn compare(versions: [&Input; 2], namespace: Option<&str>) -> Vec<GatewayView> {
    let gateways = BTreeSet::from_iter(versions.into_iter().flat_map(|input| input.gateways_of(namespace)));
    let (none, ways_in) = (Config::default(), WaysIn::new(versions));
    let compare = |gateway: &ObjectKey| {
        let policies = versions.map(|input| {
            let plan = input.translation.plans.get(gateway);
            Policies::new(&input.snapshot.objects, gateway, plan.map_or(&none, |plan| &*plan.config))
        });
        let mut view = gateway::compare(&policies, &ways_in);
        view.others = classes::compare(versions, gateway);
        if let [Some(old), Some(new)] = versions.map(|input| input.translation.plans.get(gateway)) {
            let configs = [&*old.config, &*new.config];
            view.trust = trust::compare([old, new]);
            view.trust.extend(clients::compare(versions, configs));
            view.others.extend(others::compare(versions, gateway, [old, new]));
            view.others.extend(pods::compare(versions, configs));
        }
        if let Some(only) = namespace.filter(|only| gateway.namespace != *only) {
            view.keep_routes_of(only);
        }
        confirm::examples(&mut view, versions, gateway);
        view
    };
    gateways.into_iter().map(compare).filter(|view| !view.is_empty()).collect()
}

/// Returns whether an object is only a placeholder, whose content must not be compared. The Secrets of a cluster are never read.
fn is_unread(input: &Input, kind: Kind, key: &ObjectKey) -> bool {
    (kind == Kind::Secret && input.is_live()) || input.assumed.contains(&(kind, key.clone()))
}

/// Returns whether a backend is a Service that the files only refer to.
fn is_placeholder(input: &Input, key: &BackendKey) -> bool {
    key.kind == BackendKind::Service && is_unread(input, Kind::Service, &key.object)
}
