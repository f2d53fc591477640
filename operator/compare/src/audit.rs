//! Finds the matches of a routing table that get no request, and requests for which only route age or name picks the route.

use std::collections::{HashMap, HashSet};

use postern_config::Port;
use postern_config::routing::{Advantage, Candidate, RouteTable};

use crate::explore::{Pair, Search, Undecided, explore};
use crate::{Decision, SampleRequest};

/// The findings about a routing table.
pub struct Audit<'a, A> {
    /// The route matches that get no request, in the order of ports, listeners and precedence.
    pub obscured: Vec<Obscured<'a, A>>,
    /// Matches of different routes that accept the same request, where only the age or name of the routes decides.
    pub ties: Vec<Tie<'a, A>>,
    /// The hosts whose route matches could not be checked for shadowing and ties.
    pub undecided: Vec<Undecided>,
}

/// A match that gets no request.
pub struct Obscured<'a, A> {
    /// The port of the match's listener.
    pub port: Port,
    /// The name of the match's listener.
    pub listener: &'a str,
    /// The route match that gets no request.
    pub candidate: &'a Candidate<A>,
    /// The route matches that get the requests instead of `candidate`. Empty if no host leads to `candidate`, or if one of
    /// its conditions is invalid.
    pub by: Vec<&'a Candidate<A>>,
}

/// Two matches of different routes that have equal precedence, apart from the age or name of the routes.
pub struct Tie<'a, A> {
    /// The match that gets the request.
    pub winner: &'a Candidate<A>,
    /// The match that would get the request if its route came first.
    pub loser: &'a Candidate<A>,
    /// Whether the age or the name of the routes decides.
    pub advantage: Advantage,
    /// A request that both match.
    pub request: SampleRequest,
}

/// Audits a routing table by trying sample requests for all of its matches.
pub fn audit<A>(table: &RouteTable<A>) -> Audit<'_, A> {
    let mut search = Reach {
        table,
        reached: HashSet::new(),
        takers: HashMap::new(),
        tied: HashSet::new(),
        ties: Vec::new(),
    };
    let undecided = explore([Some(table), Some(table)], &mut search);
    let Reach { reached, mut takers, ties, .. } = search;
    let mut obscured = Vec::new();
    for (port, listener) in
        table.ports().flat_map(|(port, table)| table.listeners().map(move |it| (port, it)))
    {
        for candidate in listener.candidates().filter(|it| !reached.contains(&std::ptr::from_ref(*it))) {
            let by = takers.remove(&std::ptr::from_ref(candidate)).unwrap_or_default();
            obscured.push(Obscured { port, listener: listener.name(), candidate, by });
        }
    }
    Audit { obscured, ties, undecided }
}

struct Reach<'a, A> {
    table: &'a RouteTable<A>,
    /// The matches that get a request, or that could not be checked.
    reached: HashSet<*const Candidate<A>>,
    /// For each match, the other matches that get its requests.
    takers: HashMap<*const Candidate<A>, Vec<&'a Candidate<A>>>,
    tied: HashSet<[*const Candidate<A>; 2]>,
    ties: Vec<Tie<'a, A>>,
}

impl<'a, A> Search<'a, A> for Reach<'a, A> {
    const VISITS_OBSCURED: bool = true;

    fn is_settled(&self, _: [&[&'a Candidate<A>]; 2]) -> bool {
        false
    }

    fn is_wanted(&self, pair: &Pair<'a, A>) -> bool {
        match pair {
            [Some(a), Some(b)] => std::ptr::eq(*a, *b) || tie(a, b).is_some(),
            [Some(_), None] => true,
            [None, _] => false,
        }
    }

    fn visit(&mut self, request: &SampleRequest, pair: &Pair<'a, A>) {
        let Some(taker) = Decision::new(self.table, request).taken_by() else { return };
        self.reached.insert(taker);
        match *pair {
            // The sample was built for this match alone, but another match gets it.
            [Some(candidate), other]
                if other.is_none_or(|other| std::ptr::eq(other, candidate))
                    && !std::ptr::eq(candidate, taker) =>
            {
                let takers = self.takers.entry(candidate).or_default();
                if !takers.iter().any(|known| std::ptr::eq(*known, taker)) {
                    takers.push(taker);
                }
            }
            [Some(winner), Some(loser)] if std::ptr::eq(winner, taker) && request.fulfills(loser) => {
                if let Some(advantage) = tie(winner, loser)
                    && self.tied.insert([winner, loser])
                {
                    self.ties.push(Tie { winner, loser, advantage, request: request.clone() });
                }
            }
            _ => {}
        }
    }

    fn give_up(&mut self, [candidates, _]: [&[&'a Candidate<A>]; 2]) {
        self.reached.extend(candidates.iter().map(|candidate| std::ptr::from_ref(*candidate)));
    }
}

/// Returns the reason why `a` precedes `b`, if only the age or name of their routes distinguishes them.
fn tie<A>(a: &Candidate<A>, b: &Candidate<A>) -> Option<Advantage> {
    let advantage = a.rank().advantage_over(&b.rank());
    advantage.filter(|advantage| matches!(advantage, Advantage::OlderRoute | Advantage::Name))
}
