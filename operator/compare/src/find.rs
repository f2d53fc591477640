//! Finds requests that a given route match gets, and that are inside some `Region`s and outside others. A region is a set of
//! requests, described by hostnames and match conditions.
//!
//! Removing a header never makes more conditions hold. So if such a request exists, there is also one that has only what the
//! match and the required regions ask for.

use std::ptr;
use std::rc::Rc;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use http::{HeaderMap, Method};
use postern_config::routing::compiled::{PathCondition, RegexCompiler};
use postern_config::routing::{Advantage, Candidate, Layer4Table, ListenerTable, RouteTable, Rule};
use postern_config::{
    Guards, Hostname, ObjectKey, Port, Route, RouteKind, RouteMatch, RouteName, RouteRule, RuleAction,
    Timeouts,
};

use crate::effort::Effort;
use crate::explore::{Explorer, has_host_expression, on_path, takers};
use crate::hosts::{HostClass, Hostnames};
use crate::sample::{Sampler, is_possible};
use crate::{Obstacle, SampleRequest, Undecided, paths};

/// A set of requests: those for some hosts that fulfill a match, evaluated as in routing.
pub struct Region {
    /// The region's hostnames; empty for all hosts.
    hostnames: Vec<Hostname>,
    conditions: Candidate<()>,
}

/// A description of the requests to find, among those that one match gets.
pub struct Wanted<T> {
    /// A request must be in at least one region of each of these lists.
    pub within: Vec<Vec<Rc<Region>>>,
    /// A request must be in none of these regions.
    pub outside: Vec<Rc<Region>>,
    /// A caller-defined value that is passed back with each request that is found.
    pub tag: T,
}

/// A match on a listener. `None` stands for the requests that no match takes.
type Taker = (*const ListenerTable<()>, Option<*const Candidate<()>>);

impl Region {
    /// Compiles a match into a region. Without hostnames, the region covers all hosts. An invalid condition matches nothing.
    pub fn new(hostnames: Vec<Hostname>, wanted: RouteMatch) -> Rc<Self> {
        let action = RuleAction::Forward {
            filters: Vec::new(),
            backends: Vec::new(),
            timeouts: Timeouts::default(),
            retry: None,
        };
        let rule =
            RouteRule { index: 0, name: None, matches: vec![wanted], action, guards: Guards::default() };
        let route = Route { created: 0, attachments: Vec::new(), rules: vec![rule] };
        let name = RouteName { key: ObjectKey::new("", ""), kind: RouteKind::Http };
        let rule = Arc::new(Rule::new(Arc::new(name), Arc::new(route), 0, ()));
        let conditions = Candidate::of_rule(&rule, None, &mut RegexCompiler::default()).next();
        Rc::new(Self { hostnames, conditions: conditions.expect("the rule has a match") })
    }

    /// Returns whether a request is in the region.
    pub fn contains(&self, request: &SampleRequest) -> bool {
        self.has_host(&request.host) && request.fulfills(&self.conditions)
    }

    fn has_host(&self, host: &str) -> bool {
        self.hostnames.is_empty() || self.hostnames.iter().any(|hostname| hostname.matches(host))
    }
}

/// Calls `visit` with requests that fit the descriptions from `wanted`, until `visit` returns `true`. If `visit` is never called
/// and no host is returned as `Undecided`, no such request exists.
///
/// `wanted` is called once for each match of each listener, and with `None` for the requests that no match takes. Requests that
/// routing refuses as ambiguous or too long are visited too, and so is `OPTIONS *`. If two routes tie and their creation times
/// are unknown, the requests count for both, since either route could win.
pub fn find<'a, T>(
    table: &'a RouteTable<()>,
    mut wanted: impl FnMut(&'a str, Option<&'a Candidate<()>>) -> Vec<Wanted<T>>,
    visit: &mut dyn FnMut(&SampleRequest, &T) -> bool,
) -> Vec<Undecided> {
    let options =
        Region::new(Vec::new(), RouteMatch { method: Some("OPTIONS".into()), ..RouteMatch::default() });
    let mut finder = Finder { explorer: Explorer::default(), options: &options.conditions, visit };
    let mut undecided = Vec::new();
    for (port, listeners) in table.ports() {
        let (mut all, mut hostnames) = (HashMap::default(), Hostnames::default());
        let mut is_on_named_hosts = true;
        for listener in listeners.listeners() {
            // Not `candidates`, whose sorting would take most of the time of a small search.
            for candidate in listener.buckets().flat_map(|bucket| bucket.candidates()).map(Some).chain([None])
            {
                candidate.inspect(|candidate| hostnames.add_conditions(candidate));
                let own = wanted(listener.name(), candidate);
                if own.is_empty() {
                    continue;
                }
                match candidate.and_then(Candidate::hostname) {
                    Some(hostname @ Hostname::Exact(_)) => hostnames.add(hostname),
                    _ => is_on_named_hosts = false,
                }
                all.insert(taker(listener, candidate), own);
            }
        }
        // A search for one application need not visit the hosts of all others.
        if !is_on_named_hosts {
            hostnames = Hostnames::of(&[listeners]);
        }
        for region in regions(all.values().flatten()) {
            region.hostnames.iter().for_each(|hostname| hostnames.add(hostname));
            hostnames.add_conditions(&region.conditions);
        }
        // Try exact hostnames first, because they make the best examples.
        let mut hosts = hostnames.classes();
        hosts.sort_by_key(|host| !host.is_single);
        for host in hosts {
            let Some(listener) = listeners.listener(&host.sample) else { continue };
            match finder.on_host(port, &host, listener, &all) {
                Ok(true) => return undecided,
                Ok(false) => {}
                Err(obstacle) => undecided.push(Undecided { port, hostname: host.hostname, obstacle }),
            }
        }
    }
    undecided
}

/// Returns a sample for each class of connections that layer 4 routes get, with its listener and its route. The host of a sample
/// is the server name. The hostnames in `named` split the classes further.
pub fn connections<'a>(
    table: &'a RouteTable<()>,
    routes: &'a Layer4Table<()>,
    named: &[&Hostname],
) -> Vec<(SampleRequest, &'a str, &'a RouteName)> {
    let mut found = Vec::new();
    for (port, listeners) in table.ports() {
        let mut hostnames = Hostnames::of(&[listeners]);
        let candidates = listeners.listeners().flat_map(|listener| routes.candidates(listener.name()));
        candidates.filter_map(|route| route.hostname()).for_each(|hostname| hostnames.add(hostname));
        named.iter().for_each(|hostname| hostnames.add(hostname));
        for HostClass { sample: host, .. } in hostnames.classes() {
            let Some(listener) = listeners.listener(&host) else { continue };
            let Some(route) = routes.select(listener.name(), &host) else { continue };
            let (path, method, headers) = ("/".into(), Method::GET, HeaderMap::new());
            found.push((
                SampleRequest { port, host, path, query: None, method, headers },
                &**listener.name(),
                &*route.name,
            ));
        }
    }
    found
}

fn taker(listener: &ListenerTable<()>, candidate: Option<&Candidate<()>>) -> Taker {
    (ptr::from_ref(listener), candidate.map(ptr::from_ref))
}

/// Returns the route matches that can get a request for a path. This includes matches that lose only because their routes have no
/// creation time yet, and that could win in a cluster.
fn takers_at_any_age<'a>(on_path: &[&'a Candidate<()>]) -> Vec<Option<&'a Candidate<()>>> {
    let mut all = takers(on_path);
    if let Some(&Some(last)) = all.last() {
        let later = &on_path[all.len()..];
        let count = later.iter().rposition(|loser| may_swap(last, loser)).map_or(0, |index| index + 1);
        all.extend(later[..count].iter().copied().map(Some));
    }
    all
}

/// Returns whether `winner` precedes `loser` only because its route has no creation time, as in files. That is never so for the
/// routes made from Ingresses: their conflicts are already settled, and they are ordered by name on purpose.
fn may_swap(winner: &Candidate<()>, loser: &Candidate<()>) -> bool {
    let rank = winner.rank();
    rank.created == 0
        && matches!(rank.advantage_over(&loser.rank()), Some(Advantage::Name | Advantage::OlderRoute))
        && !winner.rule().provenance().is_converted()
}

/// Drops the matches that have no path in common with any of a few `takers`, and so cannot divide their requests.
fn keep_overlapping(cutting: &mut Vec<&Candidate<()>>, takers: &[Option<&Candidate<()>>]) {
    /// With more, the comparisons would take longer than they save.
    const FEW: usize = 64;
    fn literal(candidate: &Candidate<()>) -> &str {
        match &candidate.path {
            PathCondition::Exact(path) | PathCondition::Prefix(path) => path,
            PathCondition::RegularExpression(_) => "",
        }
    }
    if takers.len() <= FEW {
        let paths = Vec::from_iter(takers.iter().map(|taker| taker.map_or("", literal)));
        cutting.retain(|other| {
            paths.iter().any(|path| path.starts_with(literal(other)) || literal(other).starts_with(path))
        });
    }
}

/// Returns each region of the `Wanted` values once.
fn regions<'w, T: 'w>(wanted: impl Iterator<Item = &'w Wanted<T>>) -> Vec<&'w Region> {
    let mut seen = HashSet::default();
    let all = wanted.flat_map(|wanted| wanted.within.iter().flatten().chain(&wanted.outside));
    all.filter(|region| seen.insert(Rc::as_ptr(region))).map(|region| &**region).collect()
}

/// Returns the conditions of the regions that cover a host and a path.
fn present<'r>(regions: &'r [Rc<Region>], host: &str, path: &str) -> Vec<&'r Candidate<()>> {
    let on_host = regions.iter().filter(|region| region.has_host(host)).map(|region| &region.conditions);
    on_host.filter(|conditions| conditions.path.holds(path) && is_possible(conditions)).collect()
}

struct Finder<'f, T> {
    explorer: Explorer,
    /// A match for the method `OPTIONS`. It is required of requests for the path `*`, which no other method can have.
    options: &'f Candidate<()>,
    visit: &'f mut dyn FnMut(&SampleRequest, &T) -> bool,
}

/// The requests for one host and path that one match takes, or that none takes.
struct Class<'c> {
    port: Port,
    host: &'c str,
    path: &'c str,
    taker: Option<&'c Candidate<()>>,
    /// The route matches that have precedence over `taker`.
    earlier: &'c [&'c Candidate<()>],
}

impl<T> Finder<'_, T> {
    /// Calls `visit` with the requests to `host` that fit a description in `all`. Returns whether `visit` has ended the search.
    fn on_host(
        &mut self,
        port: Port,
        host: &HostClass,
        listener: &ListenerTable<()>,
        all: &HashMap<Taker, Vec<Wanted<T>>>,
    ) -> Result<bool, Obstacle> {
        let buckets = listener.buckets_for(&host.sample);
        let mut cutting = Vec::from_iter(buckets.iter().flat_map(|bucket| bucket.candidates()));
        self.explorer.effort.spend(Effort::CONDITION * cutting.len() as u64)?;
        let of_taker = |candidate| all.get(&taker(listener, candidate)).into_iter().flatten();
        let candidates = cutting.iter().copied().map(Some).chain([None]);
        let wanted =
            candidates.flat_map(|candidate| of_taker(candidate).map(move |wanted| (candidate, wanted)));
        let (takers, wanted): (Vec<_>, Vec<_>) = wanted
            .filter(|(_, wanted)| {
                wanted.within.iter().all(|choice| choice.iter().any(|region| region.has_host(&host.sample)))
            })
            .unzip();
        if wanted.is_empty() {
            return Ok(false);
        }
        let on_host = regions(wanted.into_iter()).into_iter().filter(|region| region.has_host(&host.sample));
        cutting.extend(on_host.map(|region| &region.conditions));
        if !host.is_single && cutting.iter().any(|candidate| has_host_expression(candidate)) {
            return Err(Obstacle::HostExpression);
        }
        let lookup = Effort::of_lookup(&cutting);
        keep_overlapping(&mut cutting, &takers);
        let paths = paths::samples(&cutting, &mut self.explorer.automata, &mut self.explorer.effort)?;
        for path in paths.iter().map(String::as_str).chain(["*"]) {
            let on_path = on_path(&buckets, path);
            self.explorer.effort.spend(lookup + Effort::CONDITION * on_path.len() as u64)?;
            for (position, candidate) in takers_at_any_age(&on_path).into_iter().enumerate() {
                let class =
                    Class { port, host: &host.sample, path, taker: candidate, earlier: &on_path[..position] };
                for wanted in all.get(&taker(listener, candidate)).into_iter().flatten() {
                    if self.in_class(&class, wanted)? {
                        return Ok(true);
                    }
                }
            }
        }
        Ok(false)
    }

    /// Visits the requests of `class` that fit `wanted`. Returns whether `visit` has ended the search.
    fn in_class(&mut self, class: &Class<'_>, wanted: &Wanted<T>) -> Result<bool, Obstacle> {
        let Class { port, host, path, taker, earlier } = *class;
        let Explorer { automata, effort } = &mut self.explorer;
        effort.spend(
            Effort::CONDITION * (wanted.within.iter().flatten().count() + wanted.outside.len()) as u64,
        )?;
        let choices = Vec::from_iter(wanted.within.iter().map(|choice| present(choice, host, path)));
        let mut avoided = present(&wanted.outside, host, path);
        if choices.iter().any(Vec::is_empty) || avoided.iter().any(|region| region.other.is_none()) {
            return Ok(false);
        }
        effort.spend(Effort::CONDITION * earlier.len() as u64)?;
        avoided.extend(
            earlier.iter().copied().filter(|winner| !taker.is_some_and(|loser| may_swap(winner, loser))),
        );
        let involved = Vec::from_iter(choices.iter().flatten().chain(&avoided).copied().chain(taker));
        let cost = Effort::of_request(&involved);
        let mut sampler = Sampler::new(port, host, path, involved, automata);
        let combinations = choices.iter().try_fold(1_usize, |count, choice| count.checked_mul(choice.len()));
        for mut combination in 0..combinations.ok_or(Obstacle::ManyConditions)? {
            let mut required = vec![taker, (path == "*").then_some(self.options)];
            for choice in &choices {
                required.push(Some(choice[combination % choice.len()]));
                combination /= choice.len();
            }
            effort.spend(cost)?;
            for request in sampler.requests(&required)? {
                effort.spend(cost)?;
                if required.iter().flatten().all(|conditions| request.fulfills(conditions))
                    && !avoided.iter().any(|conditions| request.fulfills(conditions))
                    && (self.visit)(&request, &wanted.tag)
                {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }
}
