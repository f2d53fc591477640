//! Compares the workloads that the backends of a Gateway lead to, as far as the files have them.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::Config;

use super::trust::TrustChange;
use crate::describe::destination::{Destination, PodPort};
use crate::input::Input;

/// Returns a change for each backend of both versions that gains or loses a workload.
pub fn compare(inputs: [&Input; 2], configs: [&Config; 2]) -> Vec<TrustChange> {
    let [old, new] = [0, 1].map(|side| {
        let keys = configs[side].backends.keys();
        BTreeMap::from_iter(keys.map(|key| (key, Destination::new(inputs[side], configs[side], key).pods)))
    });
    let mut services = BTreeMap::<_, BTreeSet<_>>::new();
    for (key, pods) in &new {
        pods.iter().for_each(|port| _ = services.entry(port).or_default().insert(&key.object));
    }
    let existed = |port: &PodPort| !inputs[0].pods.named(&port.workload).is_empty();
    // Selecting a further workload may expose another application, unless the workload is new and no other Service selects it. It
    // is then most likely a new version of the same application, or was just added to the files.
    let is_foreign = |port: &PodPort| existed(port) || services[port].len() > 1;
    let mut changes = Vec::new();
    for (key, after) in &new {
        let Some(before) = old.get(key).filter(|before| *before != after) else { continue };
        let may_weaken = after.difference(before).any(is_foreign);
        if before.is_empty() && !may_weaken {
            continue;
        }
        let summary =
            if after.is_empty() { "no pods in the files fit its selector and port" } else { "other pods" };
        let fields = [before, after].map(|pods| pods.iter().map(ToString::to_string).collect());
        let change = TrustChange::new(format!("backend {key}"), summary.into(), fields);
        changes.extend(change.map(|change| TrustChange { may_weaken, ..change }));
    }
    changes
}
