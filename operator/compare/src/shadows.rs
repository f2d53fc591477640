//! Finds the matches of one hostname that lose all their requests to other routes. This is cheap enough to run in the operator.

use std::ptr;

use http::header::HOST;
use postern_config::Port;
use postern_config::routing::compiled::Bucket;
use postern_config::routing::{Candidate, ListenerTable};

use crate::automaton::Automata;
use crate::effort::Effort;
use crate::explore::{Explorer, on_path};
use crate::sample::Sampler;
use crate::{Obstacle, SampleRequest, paths};

/// The time budget for finding the shadowed matches of one hostname, in estimated nanoseconds.
const MAX_EFFORT: u64 = 300_000_000;
/// The most bytes for one DFA of regular expressions, and for all DFAs together.
const MAX_AUTOMATON: usize = 1 << 20;
const MAX_AUTOMATA: usize = 8 << 20;

/// A match that gets no request.
pub struct Shadow<'a> {
    /// The route match that gets no request.
    pub loser: &'a Candidate<()>,
    /// A sample request, built from the shadowed match's conditions alone, so that it reveals nothing about other routes.
    pub request: SampleRequest,
    /// The match of another route that gets the sample request instead.
    pub winner: &'a Candidate<()>,
}

/// Returns the matches that get no request for a host, because other routes get them all.
///
/// Matches on the header `Host` are ignored, so the result holds for all hosts with the same hostnames. A match that would take
/// too much effort to judge is not returned.
pub fn shadows<'a>(port: Port, listener: &'a ListenerTable<()>, host: &str) -> Vec<Shadow<'a>> {
    let buckets = listener.buckets_for(host);
    let all = buckets.iter().copied().flat_map(Bucket::candidates);
    let all = Vec::from_iter(all.filter(|candidate| !reads_host(candidate)));
    let explorer =
        Explorer { automata: Automata::within(MAX_AUTOMATON, MAX_AUTOMATA), effort: Effort::of(MAX_EFFORT) };
    let mut search =
        Search { port, host, buckets, all: &all, lookup: Effort::of_lookup(&all), paths: None, explorer };
    all.iter().filter_map(|candidate| search.shadow(candidate).ok().flatten()).collect()
}

fn reads_host(candidate: &Candidate<()>) -> bool {
    candidate.matches().headers.iter().any(|header| header.name == HOST.as_str())
}

struct Search<'s, 'a> {
    port: Port,
    host: &'s str,
    buckets: Vec<&'a Bucket<()>>,
    all: &'s [&'a Candidate<()>],
    /// The cost of finding the route matches for a path, in estimated nanoseconds.
    lookup: u64,
    /// A sample path of each class, computed when first needed.
    paths: Option<Result<Vec<String>, Obstacle>>,
    explorer: Explorer,
}

impl<'a> Search<'_, 'a> {
    fn shadow(&mut self, loser: &'a Candidate<()>) -> Result<Option<Shadow<'a>>, Obstacle> {
        let Explorer { automata, effort } = &mut self.explorer;
        effort.spend(Effort::of_request(&[loser]))?;
        let own = paths::samples(&[loser], automata, effort)?;
        let Some(path) = own.iter().find(|path| loser.path.holds(path)) else { return Ok(None) };
        let requests =
            Sampler::new(self.port, self.host, path, vec![loser], automata).requests(&[Some(loser)])?;
        let Some(request) = requests.into_iter().find(|request| request.fulfills(loser)) else {
            return Ok(None);
        };
        let earlier = self.earlier(loser, path)?;
        self.explorer.effort.spend(Effort::of_request(&earlier))?;
        let winner = earlier.into_iter().find(|other| request.fulfills(other));
        let Some(winner) = winner.filter(|winner| winner.route() != loser.route()) else { return Ok(None) };
        let is_copy = winner.matches() == loser.matches() && !loser.takes_preflight();
        Ok((is_copy || !self.is_reached(loser)?).then_some(Shadow { loser, request, winner }))
    }

    /// Returns the route matches for a path that precede `loser`, up to the first one that gets all requests for the path.
    fn earlier(&mut self, loser: &Candidate<()>, path: &str) -> Result<Vec<&'a Candidate<()>>, Obstacle> {
        let mut earlier = on_path(&self.buckets, path);
        self.explorer.effort.spend(self.lookup + Effort::PAIR * earlier.len() as u64)?;
        let last = earlier.iter().position(|other| ptr::eq(*other, loser) || other.other.is_none());
        earlier.truncate(last.map_or(0, |last| last + 1));
        earlier.retain(|other| !ptr::eq(*other, loser) && !reads_host(other));
        Ok(earlier)
    }

    fn is_reached(&mut self, loser: &'a Candidate<()>) -> Result<bool, Obstacle> {
        let (all, Explorer { automata, effort }) = (self.all, &mut self.explorer);
        let paths = self.paths.get_or_insert_with(|| paths::samples(all, automata, effort));
        let paths = paths.as_ref().map_err(|obstacle| *obstacle)?;
        effort.spend(Effort::CONDITION * paths.len() as u64)?;
        let own = Vec::from_iter(paths.iter().filter(|path| loser.path.holds(path)).cloned());
        for path in own {
            let earlier = self.earlier(loser, &path)?;
            let involved = Vec::from_iter(earlier.iter().copied().chain([loser]));
            let cost = Effort::of_request(&involved);
            let Explorer { automata, effort } = &mut self.explorer;
            for request in
                Sampler::new(self.port, self.host, &path, involved, automata).requests(&[Some(loser)])?
            {
                effort.spend(cost)?;
                if request.fulfills(loser) && !earlier.iter().any(|other| request.fulfills(other)) {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }
}
