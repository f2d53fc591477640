//! Visits sample requests for every routing outcome that the matches of one or two tables can have.

use std::collections::BTreeSet;

use http::header::HOST;
use postern_config::Port;
use postern_config::routing::compiled::{Bucket, Value};
use postern_config::routing::{Candidate, ListenerTable, RouteTable};

use crate::automaton::Automata;
use crate::effort::Effort;
use crate::hosts::{HostClass, Hostnames};
use crate::sample::{SampleRequest, Sampler, is_possible};
use crate::{Obstacle, paths};

/// One match from each of two tables; `None` if the request need not fulfill any match of that table.
pub(crate) type Pair<'a, A> = [Option<&'a Candidate<A>>; 2];

/// Hosts whose requests could not all be examined.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Undecided {
    /// The listener port on which the requests for these hosts arrive.
    pub port: Port,
    /// The most specific hostname that matches these hosts; `*` for all other hosts.
    pub hostname: String,
    /// Why the requests for the hosts could not all be examined.
    pub obstacle: Obstacle,
}

/// A search among the sample requests of one or two routing tables.
pub(crate) trait Search<'a, A> {
    /// Whether to also visit requests for a match that comes after another match which gets all requests for the path.
    const VISITS_OBSCURED: bool = false;

    /// Called with the listener of each table that gets the requests of a class of hosts.
    fn meet(&mut self, _port: Port, _listeners: [Option<&'a ListenerTable<A>>; 2]) {}

    /// Returns whether the search needs no sample requests for a host or path, given each routing table's route matches for it.
    fn is_settled(&self, candidates: [&[&'a Candidate<A>]; 2]) -> bool;

    /// Returns whether the search needs sample requests for this pair of matches.
    fn is_wanted(&self, pair: &Pair<'a, A>) -> bool;

    /// Examines a sample request that was built for the conditions of a pair of matches.
    fn visit(&mut self, request: &SampleRequest, pair: &Pair<'a, A>);

    /// Called if some requests for these candidates could not be examined.
    fn give_up(&mut self, _candidates: [&[&'a Candidate<A>]; 2]) {}
}

/// Visits enough sample requests to have one for each pair of matches that can get the same request.
///
/// Requests for the path `*` are left out, as are those that are refused because a regular expression would read too much.
pub(crate) fn explore<'a, A>(
    tables: [Option<&'a RouteTable<A>>; 2],
    search: &mut impl Search<'a, A>,
) -> Vec<Undecided> {
    let mut undecided = Vec::new();
    let mut explorer = Explorer::default();
    let ports: BTreeSet<Port> =
        tables.iter().flatten().flat_map(|table| table.ports()).map(|(port, _)| port).collect();
    for port in ports {
        let tables = tables.map(|table| table.and_then(|table| table.port(port)));
        for host in Hostnames::of(&Vec::from_iter(tables.into_iter().flatten())).classes() {
            let listeners = tables.map(|table| table.and_then(|table| table.listener(&host.sample)));
            search.meet(port, listeners);
            let buckets = listeners.map(|it| it.map_or_else(Vec::new, |it| it.buckets_for(&host.sample)));
            let candidates = [&buckets[0], &buckets[1]]
                .map(|it| it.iter().flat_map(|bucket| bucket.candidates()).collect::<Vec<_>>());
            let candidates = [&candidates[0][..], &candidates[1]];
            if search.is_settled(candidates) {
                continue;
            }
            if let Err(obstacle) = explorer.visit_host(port, &host, &buckets, candidates, search) {
                search.give_up(candidates);
                undecided.push(Undecided { port, hostname: host.hostname, obstacle });
            }
        }
    }
    undecided
}

/// The resources of one analysis of routing tables: its cached DFAs and its time budget.
#[derive(Default)]
pub(crate) struct Explorer {
    pub(crate) automata: Automata,
    pub(crate) effort: Effort,
}

impl Explorer {
    fn visit_host<'a, A, S: Search<'a, A>>(
        &mut self,
        port: Port,
        host: &HostClass,
        buckets: &[Vec<&'a Bucket<A>>; 2],
        candidates: [&[&'a Candidate<A>]; 2],
        search: &mut S,
    ) -> Result<(), Obstacle> {
        if !host.is_single
            && candidates.iter().copied().flatten().any(|candidate| has_host_expression(candidate))
        {
            return Err(Obstacle::HostExpression);
        }
        for path in paths::samples(&candidates.concat(), &mut self.automata, &mut self.effort)? {
            self.effort.spend(Effort::SAMPLE)?;
            let on_path = [&buckets[0], &buckets[1]].map(|it| on_path(it, &path));
            if search.is_settled([&on_path[0], &on_path[1]]) {
                continue;
            }
            let mut sampler = Sampler::new(port, &host.sample, &path, on_path.concat(), &mut self.automata);
            let [first, second] = [&on_path[0], &on_path[1]].map(|it| takers(it));
            let pairs = first.iter().flat_map(|a| second.iter().map(|b| [*a, *b]));
            let obscured = on_path[0].iter().skip(first.len()).filter(|_| S::VISITS_OBSCURED);
            for pair in pairs.chain(obscured.map(|candidate| [Some(*candidate), None])) {
                self.effort.spend(Effort::PAIR)?;
                if search.is_wanted(&pair) {
                    let requests = sampler.requests(&pair)?;
                    self.effort.spend(Effort::SAMPLE * (1 + requests.len() as u64))?;
                    requests.iter().for_each(|request| search.visit(request, &pair));
                }
            }
        }
        Ok(())
    }
}

/// Returns the route matches that a path can lead to, in the order of precedence.
pub(crate) fn on_path<'a, A>(buckets: &[&'a Bucket<A>], path: &str) -> Vec<&'a Candidate<A>> {
    let candidates = buckets.iter().flat_map(|bucket| bucket.on_path(path));
    candidates.filter(|candidate| is_possible(candidate)).collect()
}

/// Returns the route matches for a path that can get a request: all up to the first that has no condition other than the path. If
/// there is no such match, the list ends with `None`, which stands for no match.
pub(crate) fn takers<'a, A>(on_path: &[&'a Candidate<A>]) -> Vec<Option<&'a Candidate<A>>> {
    match on_path.iter().position(|candidate| candidate.other.is_none()) {
        Some(last) => on_path[..=last].iter().copied().map(Some).collect(),
        None => on_path.iter().copied().map(Some).chain([None]).collect(),
    }
}

pub(crate) fn has_host_expression<A>(candidate: &Candidate<A>) -> bool {
    candidate
        .other
        .iter()
        .flat_map(|conditions| &conditions.headers)
        .any(|header| header.name == Some(HOST) && matches!(header.value, Value::RegularExpression(_)))
}
