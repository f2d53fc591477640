//! Finds a new route to a backend that has less protection than every earlier route to it, at any Gateway.

use std::collections::BTreeMap;

use crate::describe::access::{Place, Protection, weakest_ways};
use crate::describe::destination::{Destination, Landmark};
use crate::input::Input;

/// The weakest protection of each application before a change. Exemptions do not count: they open only their own requests.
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
                    // An invalid policy, as without its Secret, asks for no more than a login once it is valid.
                    let known = weakest.entry(landmark).or_insert(Protection::Login);
                    *known = protection.min(*known);
                }
            }
        }
        Self { weakest, new }
    }

    /// Describes how requests that move from one rule to another get around the checks of a backend, if they do.
    pub fn bypass(&self, old: Option<&Place<'_>>, new: &Place<'_>) -> Option<String> {
        // Backends that the requests reached before are skipped, since `access` reports a weaker protection of the same requests.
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
