//! Compares the old and the new rule of a logged request, which can belong to different Gateways.
//!
//! Everything counts, except for what a replay decides for each request: matches, weights, rewritten paths, redirects, timeouts,
//! and checks or limits that are new or stricter. `nginx` has the exceptions for a migration from Ingresses.

mod certificates;
mod facts;
mod nginx;
mod protection;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use postern_config::{ObjectKey, RouteMatch, RouteRule};
use postern_translate::Plan;
use serde_json::Value;

pub(crate) use self::certificates::Certificates;
use self::facts::Facts;
pub(crate) use self::protection::refuse_alike;
use super::credentials::Credentials;
use super::fields::{self, Fields};
use crate::describe::access::Place;
use crate::describe::policy::{Policies, Setting};
use crate::describe::{first_few, retry};
use crate::input::Input;

/// The Gateway, listener and rule that take a request in one version.
pub(crate) struct Taker<'i> {
    pub(crate) input: &'i Input,
    pub(crate) gateway: &'i ObjectKey,
    pub(crate) plan: &'i Plan,
    pub(crate) place: Place<'i>,
    /// The match of the rule that the request fulfills.
    pub(crate) matched: Option<&'i RouteMatch>,
}

/// A kind of difference, the gravest first.
#[derive(Clone, Copy, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
enum Aspect {
    Protection,
    Certificate,
    Transport,
    Destination,
    Host,
    Cors,
    Affinity,
    Limits,
    Headers,
    Filters,
    Settings,
    Parameters,
}

/// How two rules differ, with the details of each kind of difference.
#[derive(Clone, Debug, Default, Eq, Hash, PartialEq)]
pub(crate) struct Differences(BTreeMap<Aspect, Vec<String>>);

impl Differences {
    /// Compares the listeners and their Gateways, and also the rules if the request is served.
    pub(crate) fn new(takers @ [old, new]: [&Taker<'_>; 2], is_served: bool) -> Self {
        let mut found = Self::default();
        let mut facts = [Facts::new(old, new), Facts::new(new, old)];
        facts.iter_mut().for_each(Facts::add_arrival);
        if is_served && !new.place.is_redirect_to_https() {
            let settings = takers.map(Taker::settings);
            facts.iter_mut().zip(&settings).for_each(|(facts, settings)| facts.add_rule(settings));
            found.add(Aspect::Protection, protection::lost_checks(takers, &facts));
            found.add(Aspect::Limits, protection::lost_limits(takers, &settings));
            let [before, after] = takers.map(Taker::credentials);
            found.add(Aspect::Headers, after.changes(&before));
        }
        found.add_facts(&facts);
        found
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds that clients no longer get the certificate of this Secret, nor one that is known to replace it.
    pub(crate) fn add_certificate(&mut self, lost: &ObjectKey) {
        self.add(Aspect::Certificate, [format!("no certificate is known to replace {lost} for this host")]);
    }

    /// Returns the values that differ.
    pub(crate) fn details(&self) -> String {
        Vec::from_iter(self.0.values().flatten().map(String::as_str)).join("; ")
    }

    fn add(&mut self, aspect: Aspect, details: impl IntoIterator<Item = String>) {
        details.into_iter().for_each(|detail| self.0.entry(aspect).or_default().push(detail));
    }

    fn add_facts(&mut self, [old, new]: &[Facts<'_>; 2]) {
        if old.values == new.values {
            return;
        }
        for aspect in
            BTreeSet::from_iter(old.values.keys().chain(new.values.keys()).map(|(aspect, _)| *aspect))
        {
            let [removed, added] = fields::differing([&flatten(old, aspect), &flatten(new, aspect)]);
            for (word, fields) in [("was", removed), ("now", added)] {
                self.add(aspect, (!fields.is_empty()).then(|| format!("{word} {}", first_few(fields))));
            }
        }
    }
}

fn flatten(facts: &Facts<'_>, aspect: Aspect) -> Fields {
    let wanted = facts.values.iter().filter(|((own, _), _)| *own == aspect);
    let each = wanted.flat_map(|((_, path), values)| match &values[..] {
        [only] => fields::of(only, path),
        several => fields::of(&several, path),
    });
    each.filter(|field| !field.ends_with(": null")).collect()
}

/// Formats `weaker protection and another host`.
impl fmt::Display for Differences {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = self.0.keys().map(|aspect| match aspect {
            Aspect::Protection => "weaker protection",
            Aspect::Certificate => "another certificate",
            Aspect::Transport => "another transport",
            Aspect::Destination => "another destination",
            Aspect::Host => "another host",
            Aspect::Cors => "other CORS settings",
            Aspect::Affinity => "another affinity",
            Aspect::Limits => "weaker limits",
            Aspect::Headers => "other headers",
            Aspect::Filters => "other filters",
            Aspect::Settings => "other settings",
            Aspect::Parameters => "other parameters",
        });
        match &Vec::from_iter(names)[..] {
            [first @ .., last] if !first.is_empty() => write!(f, "{} and {last}", first.join(", ")),
            only => f.write_str(&only.concat()),
        }
    }
}

impl Taker<'_> {
    fn settings(&self) -> Vec<Setting> {
        let Place { config, listener_name, route, rule, .. } = self.place;
        if config.traffic_policies.is_empty() && rule.and_then(retry).is_none() {
            return Vec::new();
        }
        let policies = Policies::new(&self.input.snapshot.objects, self.gateway, config);
        let mut settings = policies.of_rule(listener_name, route.zip(rule));
        settings.retain(|setting| !setting.described.is_neutral);
        settings
    }

    fn credentials(&self) -> Credentials {
        let of_rule = self.place.rule.into_iter().flat_map(RouteRule::all_filters);
        Credentials::new(self.place.listener.filters.iter().chain(of_rule))
    }
}

fn to_value(part: &impl serde::Serialize) -> Value {
    serde_json::to_value(part).unwrap_or_default()
}

/// Removes a field from an object. Returns `null` if the field is missing.
fn take(object: &mut Value, name: &str) -> Value {
    object.as_object_mut().and_then(|fields| fields.remove(name)).unwrap_or_default()
}
