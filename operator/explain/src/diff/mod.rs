//! Finds the requests that two versions of the objects handle differently.

mod access;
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
mod reach;
mod settings;
mod trust;
mod view;

use std::collections::BTreeSet;

use postern_config::{Config, ObjectKey};

pub use self::access::AccessChange;
pub use self::headline::Headline;
pub use self::limits::LimitChange;
pub use self::reach::Reach;
pub use self::trust::TrustChange;
pub use self::view::{Change, Example, GatewayView, ListenerChange, SettingChange, Taken, UndecidedHosts};
use crate::describe::policy::Policies;
use crate::input::Input;

/// Returns what changes from one version to another, at the Gateways of a namespace or at all of them.
pub fn compare(versions: [&Input; 2], namespace: Option<&str>) -> Vec<GatewayView> {
    let plans = versions.into_iter().flat_map(|input| input.translation.plans.keys());
    let shows = |gateway: &&ObjectKey| namespace.is_none_or(|only| gateway.namespace == only);
    let gateways: BTreeSet<&ObjectKey> = plans.filter(shows).collect();
    let none = Config::default();
    let compare = |gateway: &ObjectKey| {
        let [old, new] = versions.map(|input| input.translation.plans.get(gateway));
        let mut trust = Vec::new();
        if let Some((old, new)) = old.zip(new) {
            trust = trust::compare([old, new]);
            trust.extend(clients::compare(versions, [&old.config, &new.config]));
        }
        let policies = versions.map(|input| {
            let plan = input.translation.plans.get(gateway);
            Policies::new(&input.snapshot.objects, gateway, plan.map_or(&none, |plan| &*plan.config))
        });
        let mut view =
            GatewayView { trust, others: others::compare(versions, gateway), ..gateway::compare(&policies) };
        confirm::examples(&mut view, versions, gateway);
        view
    };
    gateways.into_iter().map(compare).filter(|view| !view.is_empty()).collect()
}
