//! Finds the batches of held-back changes that have to wait for the batches of other namespaces.

use std::collections::{BTreeMap, BTreeSet};

use postern_translate::ingress::fields;
use postern_translate::kinds::{Kind, ObjectRef, ObjectSet};
use postern_translate::relations::{Need, Relations};

use super::batch::{Batch, Change};
use super::needs::close;
use crate::watch::references::Collection;

/// The hosts of a route, an Ingress, a ListenerSet or an IngressClass. `NAMESPACE/PARENT/LISTENER` stands for all hosts of a
/// listener, and `NAMESPACE/PARENT/` for all hosts of a parent.
#[derive(Clone, Default)]
pub struct Hosts {
    /// The hosts that the object asks for.
    pub own: BTreeSet<String>,
    /// The less specific hosts, such as `*.example.com` or a whole listener, whose routes would get the object's requests without
    /// it.
    pub wider: BTreeSet<String>,
}

impl Hosts {
    /// Returns the hosts of an object in all of these states.
    pub fn of(states: &[&ObjectSet], (kind, key): &ObjectRef) -> Self {
        let (mut own, mut wider) = (BTreeSet::new(), BTreeSet::new());
        for objects in states {
            let of_class = objects.ingresses.values().take_while(|_| *kind == Kind::IngressClass);
            let of_class = of_class.filter(|it| fields::class(it).is_none_or(|class| class == key.name));
            own.extend(of_class.flat_map(|ingress| fields::hosts(ingress)));
            // A Gateway needs no hosts here: only its own routes can take its requests.
            if !kind.is_route() && *kind != Kind::ListenerSet {
                continue;
            }
            let Relations { hosts, parents, .. } = objects.relations(*kind, key);
            for parent in parents.iter().filter(|_| kind.is_route()) {
                if parent.kind == Kind::IngressClass {
                    wider.insert(String::new());
                    continue;
                }
                let section = if let Need::Section(name) = &parent.need { name.as_str() } else { "" };
                let listener = format!("{}/{section}", parent.key);
                own.extend(hosts.is_empty().then(|| listener.clone()));
                wider.extend([listener, format!("{}/", parent.key)]);
            }
            own.extend(hosts);
        }
        wider.extend(
            own.iter().flat_map(|host| host.match_indices('.').map(|(at, _)| format!("*{}", &host[at..]))),
        );
        Self { own, wider }
    }
}

/// Which batches of held-back changes wait for which. A batch is identified by its index.
pub struct Waits {
    /// For each batch, the indexes of the confirmed batches that wait for it, because it has an older change that can affect
    /// theirs.
    waiters: Vec<Vec<usize>>,
    /// The batches that wait for a change which another batch has postponed to its next batch (`Batch::later`).
    pub beyond_cut: BTreeSet<usize>,
}

#[derive(Clone, Copy)]
struct Entry<'a> {
    batch: usize,
    change: &'a Change,
    is_later: bool,
}

impl Waits {
    /// Finds which batches wait for which: a confirmed batch waits for each other batch with an older change that can affect it.
    pub fn new(batches: &[&mut Batch]) -> Self {
        let mut by_collection = BTreeMap::<Collection, Vec<Entry<'_>>>::new();
        let mut by_host = BTreeMap::<&String, Vec<Entry<'_>>>::new();
        for (position, batch) in batches.iter().enumerate().filter(|(_, batch)| !batch.is_isolated) {
            for (changes, is_later) in [(&batch.changes, false), (&batch.later, true)] {
                for (name, change) in changes {
                    let entry = Entry { batch: position, change, is_later };
                    by_collection.entry(Collection::of(name)).or_default().push(entry);
                    change
                        .hosts
                        .own
                        .union(&change.hosts.wider)
                        .for_each(|it| by_host.entry(it).or_default().push(entry));
                }
            }
        }
        let mut waits = Self { waiters: vec![Vec::new(); batches.len()], beyond_cut: BTreeSet::new() };
        for (position, batch) in batches.iter().enumerate() {
            let Some(confirmed) = batch.confirmed else { continue };
            // A batch that needs no list request, such as an edit of weights, moves no request between routes, so its hosts are
            // ignored.
            let is_listed = batch.needs.values().any(Option::is_some);
            let hosts = BTreeSet::from_iter(
                batch.changes.values().filter(|_| is_listed).flat_map(|it| &it.hosts.own),
            );
            let of_hosts = hosts.into_iter().filter_map(|host| by_host.get(host));
            for other in batch
                .needs
                .keys()
                .filter_map(|it| by_collection.get(&it.collection))
                .chain(of_hosts)
                .flatten()
            {
                let is_cut_off = other.is_later
                    && batches[other.batch].confirmed.is_some()
                    && batch.is_after_cut(other.change);
                if other.batch == position || other.change.first > confirmed || is_cut_off {
                    continue;
                }
                waits.beyond_cut.extend(other.is_later.then_some(position));
                if waits.waiters[other.batch].last() != Some(&position) {
                    waits.waiters[other.batch].push(position);
                }
            }
        }
        waits
    }

    /// Returns these batches, and all that wait for one of them, also indirectly.
    pub fn behind(&self, batches: impl Iterator<Item = usize>) -> BTreeSet<usize> {
        let mut all = batches.collect();
        close(&mut all, |batch| self.waiters[*batch].clone());
        all
    }
}
