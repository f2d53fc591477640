//! Compares the users, API keys and signing keys that AccessPolicies read from Secrets. The result has names, and no value or
//! hash.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::{AccessPolicy, Config, KeySource, Method, ObjectKey};
use postern_translate::kinds::Kind;
use serde_json::Value;

use super::trust::TrustChange;
use crate::describe::unordered::comparable;
use crate::input::{Input, UNREAD_VALUE};

/// The values of the credentials of one kind, by name. A name has several while a key is rotated.
type Entries = BTreeMap<String, BTreeSet<String>>;

/// Returns a change for each AccessPolicy that accepts other users or keys in the new version of a Gateway. Credentials are
/// compared only if their Secrets were read in both versions.
pub fn compare(inputs: [&Input; 2], [before, after]: [&Config; 2]) -> Vec<TrustChange> {
    if inputs.iter().any(|input| input.is_live()) {
        return Vec::new();
    }
    let gone = Vec::from_iter(
        before.access_policies.iter().filter(|(name, _)| !after.access_policies.contains_key(*name)),
    );
    let changes = after.access_policies.iter().filter_map(|(name, new)| {
        let (old_name, old) = before.access_policies.get(name).map(|old| (name, old)).or_else(|| {
            let is_renamed = |old: &AccessPolicy| comparable(old) == comparable(&**new);
            gone.iter().copied().filter(|(_, old)| is_renamed(old)).max_by_key(|(_, old)| *old == new)
        })?;
        let (old, new) = (credentials(inputs[0], old_name, old)?, credentials(inputs[1], name, new)?);
        let (mut removed, mut added) = (Vec::new(), Vec::new());
        // An authentication method that is added or removed is reported as a change of protection instead.
        for (kind, old, new) in old.iter().filter_map(|(kind, old)| Some((kind, old, new.get(kind)?))) {
            let label = |entry: &str| format!("{kind} {}", entry.escape_debug());
            removed.extend(surplus(old, new).map(label));
            added.extend(surplus(new, old).map(|entry| {
                label(entry) + if old.contains_key(entry) { ", with another value" } else { "" }
            }));
        }
        let may_weaken = !added.is_empty();
        let summary =
            if may_weaken { "other credentials are accepted" } else { "fewer credentials are accepted" };
        let subject = format!("AccessPolicy {name}");
        (may_weaken || !removed.is_empty()).then(|| TrustChange {
            subject,
            summary: summary.into(),
            removed,
            added,
            may_weaken,
        })
    });
    changes.collect()
}

/// Returns each name that has a value in `own` which the name lacks in `other`.
fn surplus<'e>(own: &'e Entries, other: &'e Entries) -> impl Iterator<Item = &'e str> {
    let differing =
        own.iter().filter(|(name, values)| other.get(*name).is_none_or(|known| !values.is_subset(known)));
    differing.map(|(name, _)| name.as_str())
}

/// Returns the credentials that a policy accepts, by type: `user`, `API key` or `signing key`. A type is left out if its Secret
/// was not read, and is only a placeholder.
fn credentials(input: &Input, name: &str, policy: &AccessPolicy) -> Option<BTreeMap<&'static str, Entries>> {
    let key: ObjectKey = name.parse().ok()?;
    let is_assumed =
        |secret: &str| input.assumed.contains(&(Kind::Secret, ObjectKey::new(&*key.namespace, secret)));
    let written =
        input.snapshot.objects.access_policies.get(&key).and_then(|it| it.spec.authentication.as_ref());
    let has_assumed_key_set = written.iter().flat_map(|it| &it.any_of).any(|method| {
        method
            .jwt
            .as_ref()
            .and_then(|jwt| jwt.keys.as_ref()?.secret_ref.as_ref())
            .is_some_and(|secret| is_assumed(&secret.name))
    });
    let (mut all, mut unread) = (BTreeMap::<_, Entries>::new(), BTreeSet::new());
    for authentication in &policy.authentication {
        let (kind, is_unread, entries): (_, _, Vec<(String, String)>) = match &authentication.method {
            Method::Basic(basic) => {
                let users = basic.users.expose();
                ("user", users.contains_key(UNREAD_VALUE), users.clone().into_iter().collect())
            }
            Method::ApiKey(keys) => {
                let names = keys.names.expose();
                // The only entry of a placeholder Secret has the name of that Secret.
                let is_unread = names.values().any(|name| is_assumed(name));
                (
                    "API key",
                    is_unread,
                    names.iter().map(|(digest, name)| (name.clone(), digest.clone())).collect(),
                )
            }
            Method::Jwt(jwt) => match &jwt.keys {
                KeySource::Given(set) => ("signing key", has_assumed_key_set, signing_keys(set.expose())),
                KeySource::Discovered | KeySource::Url(_) => continue,
            },
            Method::ClientCertificate | Method::ClientCertificateOf(_) | Method::Oidc(_) => continue,
        };
        unread.extend(is_unread.then_some(kind));
        let of_kind = all.entry(kind).or_default();
        for (name, value) in entries {
            of_kind.entry(name).or_default().insert(value);
        }
    }
    all.retain(|kind, _| !unread.contains(kind));
    Some(all)
}

/// Returns the keys of a JSON Web Key Set, each with its `kid`.
fn signing_keys(set: &str) -> Vec<(String, String)> {
    let set: Value = serde_json::from_str(set).unwrap_or_default();
    let named = |key: &Value| {
        let fields = BTreeMap::from_iter(key.as_object().into_iter().flatten());
        (key["kid"].as_str().unwrap_or("without kid").to_owned(), format!("{fields:?}"))
    };
    set["keys"].as_array().into_iter().flatten().map(named).collect()
}
