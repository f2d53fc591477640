//! Finds a new route to a backend that has less protection than every earlier route to it, at any Gateway.

use std::collections::BTreeMap;

use crate::describe::access::{Place, Protection, weakest_ways};
use crate::describe::destination::{Destination, Landmark};
use crate::input::Input;

/// The weakest protection with which requests could reach each application before a change. Exemptions of policies are ignored,
/// since an exemption opens only the requests that it matches.
pub struct WaysIn<'i> {
    weakest: BTreeMap<Landmark, Protection>,
    new: &'i Input,
}

impl<'i> WaysIn<'i> {
    /// Finds the weakest protection of each application in the old version.
    pub fn new([old, new]: [&'i Input; 2]) -> Self {
        let mut weakest = BTreeMap::new();
        for config in old.translation.plans.values().map(|plan| &*plan.config) {
            for (backend, protection) in weakest_ways(config, |exit| exit.serves()) {
                for landmark in Destination::new(old, config, backend).into_landmarks() {
                    // Count `Login` at most. An invalid policy, such as one whose Secret is missing, refuses all requests now,
                    // but would require no more than a login once it is valid.
                    let known = weakest.entry(landmark).or_insert(Protection::Login);
                    *known = protection.min(*known);
                }
            }
        }
        Self { weakest, new }
    }

    /// Describes how requests that move from the rule `old` to the rule `new` reach a backend with less protection than any rule
    /// gave that backend before; `None` if they do not.
    pub fn bypass(&self, old: Option<&Place<'_>>, new: &Place<'_>) -> Option<String> {
        // Skip the backends that the old rule had too: the module `access` already reports if their requests get less protection.
        let known = Vec::from_iter(old.into_iter().flat_map(Place::exits).map(|exit| exit.backend));
        new.exits().iter().filter(|exit| exit.serves() && !known.contains(&exit.backend)).find_map(|exit| {
            let (backend, now) = (exit.backend?, exit.protection());
            let landmarks = Destination::new(self.new, new.config, backend).into_landmarks();
            let before = landmarks.iter().filter_map(|landmark| self.weakest.get(landmark)).max()?;
            (now < *before)
                .then(|| format!("it is a weaker way to {backend} than any before: {before} -> {now}"))
        })
    }
}
