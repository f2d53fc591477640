//! Finds the requests that two routing tables handle differently, and the matches of a table that get no request.
//!
//! There are infinitely many requests, but a table distinguishes only as many as its matches have conditions for. So requests are
//! partitioned into classes, in turn by port, host, path and everything else, and a sample of each class is routed by the tables
//! themselves. A reported result is therefore true for the sample, and also for its whole class.
//!
//! Regular expressions for the same value are combined into one automaton, whose states show which of them match. If the
//! automaton would be too large, the hosts are reported as [`Undecided`] rather than as equal.

mod audit;
pub mod automaton;
mod combine;
mod connections;
mod effort;
mod explore;
mod find;
mod hosts;
mod obstacle;
mod paths;
pub mod protection;
mod sample;
mod shadows;

use std::collections::{BTreeSet, HashSet};
use std::mem::{Discriminant, discriminant};

use postern_config::Port;
use postern_config::routing::{Candidate, ListenerTable, RouteTable};

pub use audit::{Audit, Obscured, Tie, audit};
pub use combine::{Overlap, RegexCombiner};
pub use connections::{ConnectionDifference, Connections, compare_connections};
pub use explore::Undecided;
use explore::{Pair, Search, explore};
pub use find::{Region, Wanted, connections, find};
pub use obstacle::Obstacle;
pub use paths::{PATHS, Plain, plain_path};
pub use sample::SampleRequest;
pub use shadows::{Shadow, shadows};

/// The differences between two routing tables.
pub struct Comparison<'a, A> {
    /// One sample request for each pair of an old and a new routing decision that differ.
    pub differences: Vec<Difference<'a, A>>,
    /// The pairs of an old and a new listener that get the same requests.
    pub listeners: Vec<ListenerPair<'a>>,
    /// The hosts whose requests could not all be examined, and that may therefore have unreported differences.
    pub undecided: Vec<Undecided>,
}

/// Two listeners, one from each table, that get the same requests.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct ListenerPair<'a> {
    /// The port of both listeners.
    pub port: Port,
    /// The name of the listener in the old routing table; `None` if that table has none for the port and hosts.
    pub old: Option<&'a str>,
    /// The name of the listener in the new routing table.
    pub new: Option<&'a str>,
}

/// A class of requests that the two tables handle differently.
pub struct Difference<'a, A> {
    /// A sample of the requests that are handled differently.
    pub request: SampleRequest,
    /// How the old routing table routes the request.
    pub old: Decision<'a, A>,
    /// How the new routing table routes the request.
    pub new: Decision<'a, A>,
}

/// How a table routes a request.
pub enum Decision<'a, A> {
    /// The rule of this match gets the request.
    Taken(&'a Candidate<A>),
    /// No match accepts the request, or there is no listener for its port and host.
    NotFound,
    /// Backends could read the request's path as that of another rule ([`postern_config::routing::ListenerTable::is_ambiguous`]).
    Refused,
}

/// Compares how two routing tables route all possible requests.
///
/// A request is routed alike if its two rules have equal actions and, where a filter replaces the matched path prefix, equal
/// prefixes. The host of a request over TLS is assumed to be the server name of its connection.
pub fn compare<'a, A: PartialEq>(old: &'a RouteTable<A>, new: &'a RouteTable<A>) -> Comparison<'a, A> {
    let mut changes =
        Changes { tables: [old, new], seen: HashSet::new(), differences: Vec::new(), met: BTreeSet::new() };
    let undecided = explore([Some(old), Some(new)], &mut changes);
    let listeners = changes.met.into_iter().map(|(port, [old, new])| ListenerPair { port, old, new });
    Comparison { differences: changes.differences, listeners: listeners.collect(), undecided }
}

/// The identity of a routing decision: its variant and its match.
type Key<'a, A> = (Discriminant<Decision<'a, A>>, Option<*const Candidate<A>>);

struct Changes<'a, A> {
    tables: [&'a RouteTable<A>; 2],
    /// The pairs of an old and a new routing decision that already have a sample request.
    seen: HashSet<[Key<'a, A>; 2]>,
    differences: Vec<Difference<'a, A>>,
    /// The pairs of an old and a new listener that get the same requests, each as the port and the two listener names.
    met: BTreeSet<(Port, [Option<&'a str>; 2])>,
}

impl<'a, A: PartialEq> Search<'a, A> for Changes<'a, A> {
    fn meet(&mut self, port: Port, listeners: [Option<&'a ListenerTable<A>>; 2]) {
        self.met.insert((port, listeners.map(|listener| listener.map(|listener| &**listener.name()))));
    }

    fn is_settled(&self, [old, new]: [&[&'a Candidate<A>]; 2]) -> bool {
        let is_same = |(old, new): (&&Candidate<A>, &&Candidate<A>)| {
            old.matches() == new.matches()
                && old.takes_preflight() == new.takes_preflight()
                && is_same_answer(old, new)
        };
        old.len() == new.len() && old.iter().zip(new).all(is_same)
    }

    fn is_wanted(&self, pair: &Pair<'a, A>) -> bool {
        match pair {
            [Some(old), Some(new)] => {
                let keys = [Decision::Taken(*old).key(), Decision::Taken(*new).key()];
                !is_same_answer(old, new) && !self.seen.contains(&keys)
            }
            [None, None] => false,
            [Some(_), None] | [None, Some(_)] => true,
        }
    }

    fn visit(&mut self, request: &SampleRequest, _: &Pair<'a, A>) {
        let [old, new] = self.tables.map(|table| Decision::new(table, request));
        if !old.is_same_answer(&new) && self.seen.insert([old.key(), new.key()]) {
            self.differences.push(Difference { request: request.clone(), old, new });
        }
    }
}

impl<'a, A> Decision<'a, A> {
    /// Routes a request in a table.
    fn new(table: &'a RouteTable<A>, request: &SampleRequest) -> Self {
        let listener = table.port(request.port).and_then(|port| port.listener(&request.host));
        let Some(listener) = listener else { return Self::NotFound };
        let request = request.routed();
        match listener.select(&request) {
            Ok(Some(selected)) if !listener.is_ambiguous(&request, selected.candidate) => {
                Self::Taken(selected.candidate)
            }
            Ok(None) => Self::NotFound,
            Ok(Some(_)) | Err(_) => Self::Refused,
        }
    }

    /// Returns the match whose rule takes the request.
    pub fn taken_by(&self) -> Option<&'a Candidate<A>> {
        match self {
            Self::Taken(candidate) => Some(candidate),
            Self::NotFound | Self::Refused => None,
        }
    }

    fn key(&self) -> Key<'a, A> {
        (discriminant(self), self.taken_by().map(std::ptr::from_ref))
    }
}

impl<A: PartialEq> Decision<'_, A> {
    fn is_same_answer(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Taken(a), Self::Taken(b)) => is_same_answer(a, b),
            _ => discriminant(self) == discriminant(other),
        }
    }
}

fn is_same_answer<A: PartialEq>(a: &Candidate<A>, b: &Candidate<A>) -> bool {
    a.rule().action() == b.rule().action() && a.replaced_prefix() == b.replaced_prefix()
}
