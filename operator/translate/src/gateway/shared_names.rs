//! Finds the listeners of one port whose certificates are valid for a common host.

use std::collections::BTreeMap;

use super::listeners::OurListener;

/// The listeners that have a certificate or a DNS name in common: the index of the first, and whether there are others.
type Holders = (usize, bool);

/// Returns for each listener a DNS name in its certificates that overlaps with a name in the certificates of another listener on
/// the same port, if there is one.
///
/// Thousands of listeners may share a certificate, so its names are looked at once for each port.
pub(super) fn find<'a>(listeners: &[&'a OurListener]) -> Vec<Option<&'a str>> {
    let (mut holders, mut certificates) = (BTreeMap::new(), BTreeMap::new());
    for (index, &listener) in listeners.iter().enumerate() {
        for (key, pair) in &listener.certificates {
            add(&mut holders, (listener.offer.port, key), (index, false));
            // No host has a name in `.invalid` (RFC 6761). Placeholder certificates for Secrets that were not read have one.
            let names = pair.names.iter().map(String::as_str).filter(|name| !name.ends_with(".invalid"));
            certificates.insert((listener.offer.port, key), names);
        }
    }
    // A wildcard in a certificate stands for one label, so only names in the same domain can overlap.
    let mut by_name = BTreeMap::new();
    for (place @ (port, _), names) in &certificates {
        for (label, domain) in names.clone().map(split) {
            for label in [Some(label), None] {
                add(&mut by_name, (*port, domain, label), holders[place]);
            }
        }
    }
    let shared = certificates.into_iter().filter_map(|(place, mut names)| {
        let alone = (holders[&place].0, false);
        let name = names.find(|&name| {
            let (label, domain) = split(name);
            let rivals = [Some("*"), Some(label).filter(|label| *label != "*")];
            rivals
                .into_iter()
                .filter_map(|label| by_name.get(&(place.0, domain, label)))
                .any(|found| *found != alone)
        });
        Some((place, name?))
    });
    let shared: BTreeMap<_, _> = shared.collect();
    let of_listener = |listener: &&'a OurListener| {
        listener.certificates.iter().find_map(|(key, _)| shared.get(&(listener.offer.port, key)).copied())
    };
    listeners.iter().map(of_listener).collect()
}

/// Returns the first label of a name, and the rest.
fn split(name: &str) -> (&str, &str) {
    name.split_once('.').unwrap_or((name, ""))
}

fn add<K: Ord>(all: &mut BTreeMap<K, Holders>, key: K, new: Holders) {
    let known = all.entry(key).or_insert(new);
    known.1 |= *known != new;
}
