//! Listeners of one Gateway that cannot be told apart, and those whose TLS settings overlap.
//!
//! The listeners of a Gateway and of its ListenerSets are one list, which may be long: no step here compares all pairs.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_api::types::ProtocolType;
use postern_config::Hostname;

use super::listeners::OurListener;
use super::shared_names;
use crate::inputs::parents::{Exposure, ParentKey};
use crate::kinds::Kind;
use crate::refusal::{Reason, Refusal, quoted};

/// Maximum number of ports of one Gateway. Each port takes sockets in every data plane, and all are in one Service.
const MAX_PORTS: usize = 256;

/// The protocol family of a listener. Listeners can share a port only if they have the same layer.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
enum Layer {
    /// HTTP in cleartext, told apart by Host.
    Http,
    /// TLS, told apart by SNI, whether it is terminated or passed through.
    Tls,
    /// Plain TCP, which has no hostname to tell listeners apart.
    Tcp,
    /// UDP, whose port numbers are independent of TCP's.
    Udp,
}

/// Returns the listeners of a Gateway and of each of its ListenerSets, with their conflicts and overlaps marked. `objects` is in
/// the order of precedence: the Gateway, then its ListenerSets.
pub(crate) fn settle(objects: &[&[Arc<OurListener>]]) -> Vec<Vec<Arc<OurListener>>> {
    let mut claims = Claims::default();
    let mut settled: Vec<_> = objects.iter().map(|listeners| claims.settle(listeners)).collect();
    let overlaps = Overlaps::new(settled.iter().flatten().filter(|listener| is_tls(listener)));
    let all = Vec::from_iter(
        settled.iter().flatten().map(|listener| &**listener).filter(|listener| is_tls(listener)),
    );
    let mut shared_names = shared_names::find(&all).into_iter();
    let mut overlapping = Vec::new();
    for (object, listeners) in settled.iter().enumerate() {
        let tls: Vec<&OurListener> = listeners.iter().map(|it| &**it).filter(|it| is_tls(it)).collect();
        for (index, listener) in listeners.iter().enumerate().filter(|(_, listener)| is_tls(listener)) {
            let overlap = overlaps.of(listener, &tls);
            let shared_name = shared_names.next().flatten().map(String::from);
            if overlap.is_some() || shared_name.is_some() {
                overlapping.push((object, index, overlap, shared_name));
            }
        }
    }
    for (object, index, overlap, shared_name) in overlapping {
        let listener = Arc::make_mut(&mut settled[object][index]);
        (listener.overlap, listener.shared_name) = (overlap, shared_name);
    }
    settled
}

/// The protocol families and hosts that the Gateway and earlier ListenerSets have claimed on each port, by `(is_udp, port)`.
#[derive(Default)]
struct Claims<'a>(BTreeMap<(bool, u16), BTreeMap<Layer, Hosts<'a>>>);

/// Claimed hosts, each with the Gateway or ListenerSet that has it; `None` is all hosts.
type Hosts<'a> = BTreeMap<Option<&'a Hostname>, &'a ParentKey>;

impl<'a> Claims<'a> {
    /// Marks the conflicts of the listeners of the next Gateway or ListenerSet, and records their ports and hosts.
    ///
    /// An earlier object wins ("the first Listener in the precedence list MUST be accepted", GEP-1713). Within one object, all
    /// conflicting listeners lose, since the order of a list should not decide who is served.
    fn settle(&mut self, listeners: &'a [Arc<OurListener>]) -> Vec<Arc<OurListener>> {
        let lost: Vec<Option<Refusal>> = listeners.iter().map(|listener| self.conflict(listener)).collect();
        let others = listeners.iter().zip(&lost).filter(|(_, lost)| lost.is_none());
        let others: Vec<&OurListener> = others.map(|(listener, _)| &**listener).collect();
        let are_distinct = are_distinct(&others);
        let within = |listener| if are_distinct { None } else { conflict_within(listener, &others) };
        let conflicts = listeners.iter().zip(lost).map(|(it, lost)| lost.or_else(|| within(it)));
        let settled: Vec<Arc<OurListener>> = listeners
            .iter()
            .zip(conflicts)
            .map(|(listener, conflict)| match conflict {
                Some(conflict) => Arc::new(listener.displaced(conflict)),
                None => listener.clone(),
            })
            .collect();
        for (listener, settled) in listeners.iter().zip(&settled) {
            // An invalid listener of the Gateway keeps its port and host, so that no ListenerSet takes them over. An invalid
            // listener of a ListenerSet claims nothing.
            let is_of_gateway = listener.offer.key.parent.kind == Kind::Gateway;
            if let Some((port, layer)) = place(listener)
                && (is_of_gateway || settled.offer.exposure != Exposure::None)
            {
                let hosts = self.0.entry(port).or_default().entry(layer).or_default();
                hosts.entry(listener.offer.hostname.as_ref()).or_insert(&listener.offer.key.parent);
            }
        }
        settled
    }

    /// Returns the conflict of a listener with the listeners of a Gateway or ListenerSet of higher precedence.
    fn conflict(&self, listener: &OurListener) -> Option<Refusal> {
        let (port, layer) = place(listener)?;
        let Some(layers) = self.0.get(&port) else {
            let message = format!(
                "the Gateway already has the maximum of {MAX_PORTS} ports: use one of its existing ports"
            );
            return (self.0.len() >= MAX_PORTS).then(|| Reason::TooManyListeners.because(message));
        };
        let reader = &listener.offer.key.parent;
        let mut unlike =
            layers.iter().filter(|(other, _)| **other != layer).flat_map(|(_, hosts)| hosts.values());
        if let Some(parent) = unlike.next() {
            return Some(protocol_conflict(listener, &whose(parent, reader)));
        }
        let parent = layers.get(&layer)?.get(&listener.offer.hostname.as_ref())?;
        Some(hostname_conflict(listener, &whose(parent, reader)))
    }
}

/// Describes the owner of a listener in a message for `reader`, without naming ListenerSets of other namespaces.
fn whose(parent: &ParentKey, reader: &ParentKey) -> String {
    if parent.kind == Kind::Gateway || parent.key.namespace == reader.key.namespace {
        format!("a listener of {parent}")
    } else {
        "a listener of an older ListenerSet in another namespace".into()
    }
}

/// Returns whether no two listeners of one Gateway or ListenerSet conflict. This fast check usually spares a pairwise search.
fn are_distinct(listeners: &[&OurListener]) -> bool {
    let (mut layers, mut hosts) = (BTreeMap::new(), BTreeSet::new());
    let mut claims = listeners.iter().filter_map(|it| Some((place(it)?, it.offer.hostname.as_ref())));
    claims.all(|((port, layer), hostname)| {
        *layers.entry(port).or_insert(layer) == layer && hosts.insert((port, hostname))
    })
}

/// Returns the conflict of a listener with the other listeners of its own Gateway or ListenerSet.
fn conflict_within(listener: &OurListener, others: &[&OurListener]) -> Option<Refusal> {
    let (port, layer) = place(listener)?;
    let others = others.iter().filter(|other| other.offer.key.name != listener.offer.key.name);
    let of_port =
        others.filter_map(|other| place(other).filter(|(it, _)| *it == port).map(|(_, it)| (it, *other)));
    let (like, unlike): (Vec<_>, Vec<_>) = of_port.partition(|(other, _)| *other == layer);
    let named = |listeners: &[(Layer, &OurListener)]| {
        format!("listener {}", quoted(listeners.iter().map(|(_, other)| &other.offer.key.name)))
    };
    if !unlike.is_empty() {
        return Some(protocol_conflict(listener, &named(&unlike)));
    }
    let same: Vec<_> =
        like.into_iter().filter(|(_, other)| other.offer.hostname == listener.offer.hostname).collect();
    (!same.is_empty()).then(|| hostname_conflict(listener, &named(&same)))
}

fn protocol_conflict(listener: &OurListener, others: &str) -> Refusal {
    Reason::ProtocolConflict.because(format!(
        "port {} is used for {} by this listener and for a different protocol by {others}: use another port",
        listener.offer.port, listener.protocol,
    ))
}

fn hostname_conflict(listener: &OurListener, others: &str) -> Refusal {
    let hostname = listener.offer.hostname.as_ref();
    Reason::HostnameConflict.because(format!(
        "port {} with {} is also used by {others}: give each listener its own hostname or port",
        listener.offer.port,
        hostname.map_or_else(|| "no hostname".into(), |host| format!("hostname `{host}`")),
    ))
}

/// Returns the port that a listener claims, as `(is_udp, port)`, and the listener's protocol family.
fn place(listener: &OurListener) -> Option<((bool, u16), Layer)> {
    let layer = match listener.protocol {
        ProtocolType::Http => Layer::Http,
        ProtocolType::Https | ProtocolType::Tls => Layer::Tls,
        ProtocolType::Tcp => Layer::Tcp,
        ProtocolType::Udp => Layer::Udp,
        ProtocolType::Unknown(_) => return None,
    };
    listener.has_valid_hostname.then_some(((layer == Layer::Udp, listener.offer.port), layer))
}

fn is_tls(listener: &OurListener) -> bool {
    listener.protocol == ProtocolType::Https && listener.has_valid_hostname && !listener.conflicted
}

/// The hosts of HTTPS listeners by port and suffix: `.example.com`, or nothing for all hosts.
struct Overlaps<'a> {
    /// The Gateways and ListenerSets with a listener for all hosts with the suffix.
    claimed: BTreeMap<(u16, &'a str), Parents<'a>>,
    /// The Gateways and ListenerSets with a listener for a narrower hostname below the suffix.
    below: BTreeMap<(u16, &'a str), Parents<'a>>,
}

/// The first Gateway or ListenerSet that claims a hostname, and whether another one claims it too.
struct Parents<'a>(&'a ParentKey, bool);

impl<'a> Overlaps<'a> {
    fn new(listeners: impl Iterator<Item = &'a Arc<OurListener>>) -> Self {
        let mut overlaps = Self { claimed: BTreeMap::new(), below: BTreeMap::new() };
        let add = |parents: &mut BTreeMap<(u16, &'a str), Parents<'a>>, place, parent: &'a ParentKey| {
            let known = parents.entry(place).or_insert(Parents(parent, false));
            known.1 |= known.0 != parent;
        };
        for listener in listeners {
            let offer = &listener.offer;
            for suffix in covering(offer.hostname.as_ref()) {
                add(&mut overlaps.below, (offer.port, suffix), &offer.key.parent);
            }
            if let Some(suffix) = covered(offer.hostname.as_ref()) {
                add(&mut overlaps.claimed, (offer.port, suffix), &offer.key.parent);
            }
        }
        overlaps
    }

    /// Names the listeners whose hosts overlap with those of `listener`. `own` are the HTTPS listeners of its parent.
    fn of(&self, listener: &OurListener, own: &[&OurListener]) -> Option<String> {
        let offer = &listener.offer;
        let hostname = offer.hostname.as_ref();
        let above = covering(hostname).filter_map(|suffix| self.claimed.get(&(offer.port, suffix)));
        let below = covered(hostname).and_then(|suffix| self.below.get(&(offer.port, suffix)));
        let others: Vec<&Parents<'_>> = above.chain(below).collect();
        if others.is_empty() {
            return None;
        }
        let elsewhere = others.iter().any(|Parents(first, more)| *more || **first != offer.key.parent);
        let own = own.iter().filter(|other| {
            other.offer.key.name != offer.key.name
                && other.offer.port == offer.port
                && meet(hostname, other.offer.hostname.as_ref())
        });
        let names: Vec<&String> = own.map(|other| &other.offer.key.name).collect();
        match (names.is_empty(), elsewhere) {
            (true, false) => None,
            (true, true) => Some("another listener of this Gateway or its ListenerSets".into()),
            (false, false) => Some(format!("listener {}", quoted(names))),
            (false, true) => Some(format!(
                "listener {} and of other listeners of this Gateway or its ListenerSets",
                quoted(names)
            )),
        }
    }
}

/// Returns the suffix whose hosts a hostname matches completely: `.example.com` for `*.example.com`.
fn covered(hostname: Option<&Hostname>) -> Option<&str> {
    match hostname {
        None => Some(""),
        Some(Hostname::Wildcard(suffix)) => Some(suffix),
        Some(Hostname::Exact(_)) => None,
    }
}

/// Returns the suffixes of all broader hostnames: `.example.com`, `.com` and the empty suffix for `a.example.com`.
fn covering(hostname: Option<&Hostname>) -> impl Iterator<Item = &str> {
    let (name, own) = match hostname {
        None => ("", 0),
        Some(Hostname::Exact(name)) => (name.as_str(), 0),
        Some(Hostname::Wildcard(suffix)) => (suffix.as_str(), 1),
    };
    let suffixes = name.match_indices('.').skip(own).map(|(at, _)| &name[at..]);
    suffixes.chain(hostname.map(|_| ""))
}

fn meet(one: Option<&Hostname>, other: Option<&Hostname>) -> bool {
    match (one, other) {
        (Some(one), Some(other)) => one.intersect(other).is_some(),
        (None, _) | (_, None) => true,
    }
}
