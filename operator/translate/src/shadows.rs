//! Finds the routes whose requests other routes take, for the condition `postern.dev/Shadowed`.
//!
//! This is not a stage of translation, so that no configuration waits for it. Only routes with the same hostname on a listener
//! can take all requests of each other, so each such group is analyzed by itself, and again only when one of its matches changes.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_api::types::{Condition, ConditionStatus, ParentReference, RouteStatus};
use postern_compare::{Shadow, shadows};
use postern_config::routing::RouteTable;
use postern_config::{
    Attachment, Config, Hostname, Listener, ListenerName, ListenerParts, ObjectKey, Route, RouteName,
    RouteRule, Scheme, SharedMap,
};

use crate::conditions::SHADOWED;
use crate::inputs::parents::{ParentKey, listener_set_of};
use crate::refusal::sentence;
use crate::translation::{Plan, Translation};

/// The reason of the condition `postern.dev/Shadowed`, and so of its Event.
const REASON: &str = "PathConflict";
/// The most matches that a message names.
const FEW_MATCHES: usize = 3;

/// The message of `postern.dev/Shadowed`, for each parent of each route that has it.
pub type Shadowed = SharedMap<RouteName, Arc<Vec<(ParentReference, String)>>>;

/// The unit of analysis: a Gateway, one of its listeners, and a hostname on that listener.
type Group = (ObjectKey, ListenerName, Option<Hostname>);
/// The indexes of a rule and of its match, and a hostname of the route.
type Match = (usize, usize, Option<Hostname>);
/// For each shadowed match of a route, a message that names the route which takes its requests.
type Losses = BTreeMap<Match, String>;
/// A route under one of its hostnames.
type Member<'c> = (&'c RouteName, &'c Route, Option<&'c Hostname>);

/// The search for shadowed routes, which is updated after each translation.
#[derive(Default)]
pub struct Shadows {
    plans: SharedMap<ObjectKey, Plan>,
    /// The number of calls to [`Self::follow`].
    round: u64,
    /// The hostnames of listeners that are still to be analyzed, each with the `round` in which it first changed.
    pending: BTreeMap<Group, u64>,
    found: BTreeMap<Group, BTreeMap<RouteName, Losses>>,
}

/// A listener and hostname on which a route gets requests.
struct Seat<'c> {
    name: &'c ListenerName,
    listener: &'c Listener,
    /// The hostname of the route.
    own: Option<&'c Hostname>,
    /// The narrower of the route's hostname and the listener's.
    hosts: Option<&'c Hostname>,
}

impl Shadows {
    /// Looks for shadowed routes on the hostnames that have changed since the last call, for as long as `has_time` holds. The
    /// remaining hostnames keep their last result.
    pub fn follow(&mut self, translation: &Translation, has_time: &dyn Fn() -> bool) -> Shadowed {
        self.note_changes(&translation.plans);
        let due = std::mem::take(&mut self.pending);
        let mut members = members(&due, &translation.plans);
        // The hostnames that have waited longest and shortest come first, and are analyzed even if time is up. So a backlog does
        // not delay the latest edit, and a stream of edits does not stall the backlog.
        let mut ordered = Vec::from_iter(&due);
        ordered.sort_by_key(|(_, round)| Reverse(**round));
        ordered.rotate_right(due.len().min(1));
        let mut sure_turns = 0..2;
        // The same routes are often attached to many listeners. If none shadows another on one listener, the analysis is skipped
        // for the rest.
        let mut without_losses = BTreeSet::new();
        for (group @ (gateway, listener, hosts), round) in ordered {
            let members = members.remove(&(gateway, listener, hosts.as_ref())).unwrap_or_default();
            let competitors =
                || (gateway, Vec::from_iter(members.iter().map(|(name, _, own)| (*name, *own))));
            if members.len() < 2 || without_losses.contains(&competitors()) {
                self.found.remove(group);
            } else if sure_turns.next().is_some() || has_time() {
                match analyze(&translation.plans[gateway].config, group, &members) {
                    none if none.is_empty() => {
                        without_losses.insert(competitors());
                        self.found.remove(group)
                    }
                    losses => self.found.insert(group.clone(), losses),
                };
            } else {
                self.pending.insert(group.clone(), *round);
            }
        }
        self.messages(translation)
    }

    /// Returns whether nothing is left to analyze.
    pub fn is_complete(&self) -> bool {
        self.pending.is_empty()
    }

    /// Returns whether all hostnames that the first call of `follow` found have been analyzed. Later changes may still be
    /// pending.
    pub fn has_seen_all(&self) -> bool {
        self.pending.values().all(|round| *round > 1)
    }

    fn note_changes(&mut self, plans: &SharedMap<ObjectKey, Plan>) {
        self.round += 1;
        let before = std::mem::replace(&mut self.plans, plans.clone());
        for gateway in before.changes(plans) {
            let [old, new] = [gateway.old, gateway.new]
                .map(|plan| plan.map(|plan| Arc::clone(&plan.config)).unwrap_or_default());
            let moved = old.listeners.changes(&new.listeners).filter(|change| {
                change.differs_in(|listener| {
                    (listener.port, &listener.hostname, std::mem::discriminant(&listener.protocol))
                })
            });
            let moved = BTreeSet::from_iter(moved.map(|change| change.key));
            let edited = old.routes.changes(&new.routes);
            let edited = edited.filter(|change| {
                !change.old.zip(change.new).is_some_and(|(old, new)| competes_alike(old, new))
            });
            let edited = Vec::from_iter(edited.map(|change| change.key));
            for config in [&old, &new] {
                let of_edited = edited.iter().filter_map(|name| config.routes.get_key_value(*name));
                let of_edited = of_edited.flat_map(|(name, route)| seats(config, name, route));
                let of_all = config.routes.iter().take_while(|_| !moved.is_empty());
                let of_all = of_all.flat_map(|(name, route)| seats(config, name, route));
                for seat in of_edited.chain(of_all.filter(|seat| moved.contains(seat.name))) {
                    self.pending.entry(seat.group(gateway.key)).or_insert(self.round);
                }
            }
        }
    }

    fn messages(&self, translation: &Translation) -> Shadowed {
        let losers = self
            .found
            .iter()
            .flat_map(|((gateway, ..), routes)| routes.keys().map(move |name| (name, gateway)));
        let mut messages: BTreeMap<&RouteName, Vec<(ParentReference, String)>> = BTreeMap::new();
        for (name, gateway) in BTreeSet::from_iter(losers) {
            for parent in translation.statuses.routes.get(name).into_iter().flat_map(|status| &status.parents)
            {
                if let Some(message) = self.message(gateway, name, &parent.parent_ref) {
                    messages.entry(name).or_default().push((parent.parent_ref.clone(), message));
                }
            }
        }
        messages.into_iter().map(|(name, parents)| (name.clone(), Arc::new(parents))).collect()
    }

    /// Returns the message about the matches of a route that are shadowed on all listeners of a parent. A match that is shadowed
    /// on only some is not reported, as when a redirect to HTTPS takes its requests on the HTTP listener.
    fn message(&self, gateway: &ObjectKey, name: &RouteName, parent: &ParentReference) -> Option<String> {
        let config = &self.plans.get(gateway)?.config;
        let served = seats(config, name, config.routes.get(name)?).filter(|seat| {
            seat.belongs_to(parent, &name.key.namespace, gateway) && seat.gets_requests(config)
        });
        let served = Vec::from_iter(served.map(|seat| {
            (seat.own, self.found.get(&seat.group(gateway)).and_then(|routes| routes.get(name)))
        }));
        let mut lost = BTreeMap::from_iter(served.iter().filter_map(|(_, losses)| *losses).flatten());
        lost.retain(|key, _| {
            let mut of_hostname = served.iter().filter(|(own, _)| *own == key.2.as_ref());
            of_hostname.all(|(_, losses)| losses.is_some_and(|losses| losses.contains_key(*key)))
        });
        let mut parts = Vec::from_iter(lost.values().take(FEW_MATCHES).map(|text| String::clone(text)));
        parts.extend((lost.len() > FEW_MATCHES).then(|| format!("and {} more", lost.len() - FEW_MATCHES)));
        (!lost.is_empty()).then(|| sentence(parts.join("; ")))
    }
}

impl Seat<'_> {
    fn group(&self, gateway: &ObjectKey) -> Group {
        (gateway.clone(), self.name.clone(), self.hosts.cloned())
    }

    fn belongs_to(&self, parent: &ParentReference, namespace: &str, gateway: &ObjectKey) -> bool {
        let owner = listener_set_of(self.name)
            .map_or_else(|| ParentKey::gateway(gateway.clone()), ParentKey::listener_set);
        let section = ListenerParts::of(self.name).section();
        ParentKey::named(parent, namespace) == Some(owner)
            && parent.section_name.as_deref().is_none_or(|named| named == section)
            && parent.port.is_none_or(|port| port == self.listener.port.number)
    }

    /// Returns whether requests reach this listener, which they do unless a more specific listener takes all of the route's
    /// hosts.
    fn gets_requests(&self, config: &Config) -> bool {
        let own = self.listener.hostname.as_ref();
        let on_port = config.listeners.values().filter(|other| other.port == self.listener.port);
        !on_port
            .map(|other| other.hostname.as_ref())
            .any(|other| covers(other, self.hosts) && !covers(other, own))
    }
}

/// Returns whether one hostname has all hosts of another. `None` is all hosts.
fn covers(wide: Option<&Hostname>, narrow: Option<&Hostname>) -> bool {
    match (wide, narrow) {
        (None, _) => true,
        (Some(wide), Some(Hostname::Exact(host))) => wide.matches(host),
        (Some(Hostname::Wildcard(wide)), Some(Hostname::Wildcard(narrow))) => narrow.ends_with(wide.as_str()),
        (Some(_), _) => false,
    }
}

/// Returns where a route gets requests. Ingresses are left out: they have no conditions, and share no hostname with routes.
fn seats<'c>(config: &'c Config, name: &'c RouteName, route: &'c Route) -> impl Iterator<Item = Seat<'c>> {
    let attachments = route.attachments.iter().filter(|_| !name.key.is_converted());
    let attached = attachments
        .filter_map(|attachment| Some((attachment, &**config.listeners.get(&attachment.listener)?)));
    attached.flat_map(|(Attachment { listener: name, hostnames }, listener)| {
        hostnames.iter().map(Some).chain(hostnames.is_empty().then_some(None)).map(move |own| {
            let of_listener = listener.hostname.as_ref();
            Seat { name, listener, own, hosts: if covers(of_listener, own) { own } else { of_listener } }
        })
    })
}

/// Returns whether two versions of a route take the same requests. Most edits change only backends and filters.
fn competes_alike(old: &Route, new: &Route) -> bool {
    let is_alike = |(old, new): (&RouteRule, &RouteRule)| {
        old.index == new.index
            && old.matches == new.matches
            && old.answers_preflights() == new.answers_preflights()
    };
    old.created == new.created
        && old.attachments == new.attachments
        && old.rules.len() == new.rules.len()
        && old.rules.iter().zip(&new.rules).all(is_alike)
}

/// Collects the routes of the listener hostnames in `groups`. An index would save this scan, but take memory for each route.
fn members<'c>(
    groups: &'c BTreeMap<Group, u64>,
    plans: &'c SharedMap<ObjectKey, Plan>,
) -> BTreeMap<(&'c ObjectKey, &'c ListenerName, Option<&'c Hostname>), Vec<Member<'c>>> {
    let keys = groups.keys().map(|(gateway, listener, hosts)| (gateway, listener, hosts.as_ref()));
    let mut members = BTreeMap::from_iter(keys.map(|key| (key, Vec::new())));
    for gateway in BTreeSet::from_iter(groups.keys().map(|(gateway, ..)| gateway)) {
        let Some(Plan { config, .. }) = plans.get(gateway) else { continue };
        for (name, route) in &config.routes {
            for seat in seats(config, name, route) {
                if let Some(group) = members.get_mut(&(gateway, seat.name, seat.hosts)) {
                    group.push((name, &**route, seat.own));
                }
            }
        }
    }
    members
}

/// Builds the routing table of one hostname on a listener, and returns the shadowed matches of each route.
fn analyze(config: &Config, (_, name, hosts): &Group, members: &[Member<'_>]) -> BTreeMap<RouteName, Losses> {
    let listener = &config.listeners[name];
    let routes = members.chunk_by(|one, other| one.0 == other.0).map(|of_route| {
        let (route_name, route, _) = of_route[0];
        let hostnames = of_route.iter().filter_map(|(.., own)| own.cloned()).collect();
        let attachments = vec![Attachment { listener: name.clone(), hostnames }];
        (
            route_name.clone(),
            Arc::new(Route { created: route.created, attachments, rules: route.rules.clone() }),
        )
    });
    let listeners = [(name.clone(), Arc::clone(listener))].into();
    let table =
        RouteTable::build(&Config { listeners, routes: routes.collect(), ..Config::default() }, |_, _, _| ());
    let host = hosts
        .as_ref()
        .map_or_else(|| "other.example".into(), |hosts| hosts.to_string().replace('*', "other"));
    let scheme = if listener.protocol.begins_with_tls() { Scheme::Https } else { Scheme::Http };
    let mut found: BTreeMap<RouteName, Losses> = BTreeMap::new();
    let candidates = table.port(listener.port).and_then(|port| port.listener(&host));
    for shadow in candidates.into_iter().flat_map(|candidates| shadows(listener.port, candidates, &host)) {
        let loser = shadow.loser;
        let key = (loser.rule().rule().index, loser.match_index(), loser.hostname().cloned());
        found.entry(loser.route().clone()).or_default().insert(key, describe(&shadow, scheme));
    }
    found
}

/// Describes a shadowed match. Only the name of the winning route is revealed, since it may be in another namespace.
fn describe(Shadow { loser, request, winner }: &Shadow<'_>, scheme: Scheme) -> String {
    let headers = request
        .headers
        .iter()
        .map(|(name, value)| format!(" with `{name}: {}`", String::from_utf8_lossy(value.as_bytes())));
    let advantage = winner.rank().advantage_over(&loser.rank());
    format!(
        "rule {} match {} gets no requests{}: {} `{}` takes `{} {}`{}{}",
        loser.rule().rule().index,
        loser.match_index(),
        loser.hostname().map(|hostname| format!(" for `{hostname}`")).unwrap_or_default(),
        winner.route().kind,
        winner.route().key,
        request.method,
        request.url(scheme),
        String::from_iter(headers),
        advantage.map(|advantage| format!(" (decided by: {advantage})")).unwrap_or_default(),
    )
}

/// Adds `postern.dev/Shadowed` to the accepted parents in `messages`. It gets the generation of their other conditions.
pub fn mark(status: &mut RouteStatus, messages: &[(ParentReference, String)]) {
    for parent in &mut status.parents {
        let message = messages.iter().find(|(reference, _)| *reference == parent.parent_ref);
        let is_accepted = |condition: &&Condition| {
            condition.kind == "Accepted" && condition.status == ConditionStatus::True
        };
        let Some(((_, message), accepted)) = message.zip(parent.conditions.iter().find(is_accepted).cloned())
        else {
            continue;
        };
        parent.conditions.push(Condition {
            kind: SHADOWED.into(),
            reason: REASON.into(),
            message: message.clone(),
            ..accepted
        });
    }
}
