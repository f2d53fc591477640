//! The settings that are in force for each rule, and the rules that one policy reaches.

use postern_config::ObjectKey;
use postern_translate::kinds::Kind;

use crate::describe::policy::Policies;
use crate::describe::policy::entries::{Applied, Entry};
use crate::input::{GatewayError, Input};

/// Returns the rules of one Gateway, or of all. Fails as [`Input::plans`] does.
pub fn entries(input: &Input, gateway: Option<&ObjectKey>) -> Result<Vec<Entry>, GatewayError> {
    let mut entries = Vec::new();
    for (key, config) in input.plans(gateway)? {
        let all = Policies::new(&input.snapshot.objects, key, config).entries().into_iter();
        entries.extend(all.filter(|entry| entry.route.as_ref().is_none_or(|route| input.shows(key, route))));
    }
    Ok(entries)
}

/// Keeps only the entries and settings in which one policy or HTTPFilter, named `namespace/name`, is involved. Entries of the
/// same rule that are equal after that are merged into one, with the listeners of all.
pub fn affected_by(mut entries: Vec<Entry>, kind: Kind, name: &str) -> Vec<Entry> {
    entries.iter_mut().for_each(|entry| narrow(kind, name, &mut entry.applied));
    entries.retain(|entry| !entry.applied.is_empty());
    let mut joined: Vec<Entry> = Vec::new();
    for mut entry in entries {
        let is_of_rule =
            |it: &&mut Entry| (&it.gateway, &it.route, it.rule) == (&entry.gateway, &entry.route, entry.rule);
        let equal = joined.iter_mut().rev().take_while(is_of_rule).find(|it| it.applied == entry.applied);
        match equal {
            Some(equal) => equal.listeners.append(&mut entry.listeners),
            None => joined.push(entry),
        }
    }
    joined
}

/// Removes from `Applied` all settings, filters, checks and limits in which the named policy or HTTPFilter is not involved.
fn narrow(kind: Kind, policy: &str, Applied { settings, backends, filters, access, limits }: &mut Applied) {
    limits.retain(|it| kind == Kind::RateLimitPolicy && *it.policy() == policy);
    let is_asked = |name: &String| kind == Kind::AccessPolicy && *name == policy;
    access.policies.retain(|it| is_asked(&it.policy));
    if access.unmet.take_if(|name| !is_asked(name)).is_some() {
        access.cause = None;
    }
    if access.is_empty() {
        *access = Default::default();
    }
    settings.retain(|it| it.involves(kind, policy));
    backends.retain_mut(|backend| {
        backend.settings.retain(|it| it.involves(kind, policy));
        !backend.settings.is_empty()
    });
    filters.retain(|name| kind == Kind::OwnFilter && *name == policy);
}
