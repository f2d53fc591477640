//! Chooses an endpoint as the BackendPolicy of a backend says: in turn, by load, by a hash or by the prompt, with slow start and a floor.
//!
//! A backend whose policies set none of this has no [`Selection`], and takes the shorter way of [`super::balance`].

mod floor;
mod key;
mod ring;
mod slow_start;
#[cfg(test)]
mod tests;

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use postern_config::{Algorithm, BackendSettings, RequestAttribute};

use self::floor::Floor;
pub(crate) use self::key::KeyHash;
use self::ring::Ring;
use self::slow_start::SlowStart;
use super::balance::{draw_best_by, draw_two};
use super::preference::is_working;
use super::prefix::{Prefix, Prompt};
use crate::backend::Backend;
use crate::backend::endpoints::{Drawbacks, Endpoint, InFlight, find, milliseconds};

/// How the endpoints of one backend are chosen.
#[derive(Debug)]
pub(in crate::backend) struct Selection {
    method: Method,
    slow_start: Option<SlowStart>,
    floor: Option<Floor>,
    subset_size: Option<u8>,
    /// Counts the turns of all workers.
    turn: AtomicUsize,
    turn_of_copies: AtomicUsize,
}

#[derive(Debug)]
enum Method {
    LeastRequest,
    RoundRobin,
    /// See [`Backend::prefix`].
    Prefix,
    Hash {
        attributes: Box<[RequestAttribute]>,
        /// One for the IP family in use, and one for the other family.
        rings: [Arc<Ring>; 2],
    },
}

/// The choice of an endpoint for one attempt.
struct Choice<'a> {
    selection: &'a Selection,
    turn: &'a AtomicUsize,
    backend: &'a Backend,
    /// The endpoints at which the same request has failed, in that order.
    failed: &'a [SocketAddr],
    /// Whether so few endpoints are healthy that ejections and checks are ignored.
    is_below_floor: bool,
}

/// How many endpoints may be passed over one by one, before all are searched.
const MAX_SKIPPED: usize = 16;

impl Backend {
    /// Puts its settings for load balancing and health into effect. `before` is the backend that it replaces.
    ///
    /// This has to be the last step in building it, since it depends on the settings and on the preference.
    pub(crate) fn succeeding(mut self, before: &Self) -> Self {
        self.adopt_ejection_policy(before);
        self.selection = self.settings.as_ref().and_then(|it| Selection::new(it, &self, before));
        if self.selection.as_ref().is_some_and(|it| it.slow_start.is_some()) {
            slow_start::mark_new_endpoints(&self, before, milliseconds());
        }
        self
    }

    /// Returns the request attributes whose hash chooses the endpoint; `None` with any other algorithm.
    #[inline]
    pub(crate) fn hashed_attributes(&self) -> Option<&[RequestAttribute]> {
        match &self.selection.as_ref()?.method {
            Method::Hash { attributes, .. } => Some(attributes),
            Method::LeastRequest | Method::RoundRobin | Method::Prefix => None,
        }
    }

    /// Returns the endpoint that gets the requests with this hash, without beginning a trial. `None` if there are several, or
    /// if no healthy one is found.
    pub(crate) fn endpoint_of(&self, hash: KeyHash) -> Option<SocketAddr> {
        let selection =
            self.selection.as_deref().filter(|selection| selection.subset_size.unwrap_or(1) == 1)?;
        let Method::Hash { rings: [ring, _], .. } = &selection.method else { return None };
        let choice = Choice {
            selection,
            turn: &selection.turn,
            backend: self,
            failed: &[],
            is_below_floor: self.is_below_floor(),
        };
        let mut walk = ring.walk(hash).take(MAX_SKIPPED).filter_map(|address| find(ring.members(), address));
        Some(walk.find(|endpoint| choice.drawbacks(endpoint) == Drawbacks::NONE)?.address)
    }

    /// Chooses an endpoint for a request with this prompt, as [`Self::choose_for`] does for others.
    pub(in crate::backend) fn choose_for_prompt(
        &self,
        prompt: &Prompt,
        hash: Option<KeyHash>,
        failed: &[SocketAddr],
    ) -> Option<InFlight> {
        match &self.selection {
            Some(it) => it.choose_in(&it.turn, self, failed, hash, Some(prompt)).cloned().map(InFlight::new),
            None => self.choose(failed),
        }
    }

    /// Does the same among some of its endpoints; `None` if there are none, or it has another algorithm than `Prefix`.
    pub(in crate::backend) fn choose_by_prompt_among(
        &self,
        group: &[Arc<Endpoint>],
        prompt: Option<&Prompt>,
        failed: &[SocketAddr],
    ) -> Option<Arc<Endpoint>> {
        let (selection, is_below_floor) = (self.selection.as_deref()?, self.is_below_floor());
        let choice = Choice { selection, turn: &selection.turn, backend: self, failed, is_below_floor };
        choice.by_prompt(group, self.prefix.as_ref()?, prompt).cloned()
    }

    /// Returns whether so few endpoints are healthy that all of them get traffic.
    pub(in crate::backend) fn is_below_floor(&self) -> bool {
        self.selection.as_ref().and_then(|it| it.floor.as_ref()).is_some_and(|floor| floor.is_below(self))
    }
}

impl Selection {
    /// Returns `None` if the settings ask for nothing but the default.
    fn new(settings: &BackendSettings, backend: &Backend, before: &Backend) -> Option<Box<Self>> {
        let balancing = settings.load_balancing.as_ref();
        let method = match balancing.map(|it| &it.algorithm) {
            None | Some(Algorithm::LeastRequest) => Method::LeastRequest,
            Some(Algorithm::RoundRobin) => Method::RoundRobin,
            Some(Algorithm::Prefix) => Method::Prefix,
            Some(Algorithm::ConsistentHash(attributes)) => {
                let old: &[Arc<Ring>] = match before.selection.as_ref().map(|it| &it.method) {
                    Some(Method::Hash { rings, .. }) => rings,
                    _ => &[],
                };
                let rings = backend.peer_groups().map(|endpoints| Ring::new(endpoints, old));
                Method::Hash { attributes: attributes.as_slice().into(), rings }
            }
        };
        let slow_start = balancing.and_then(|it| SlowStart::new(it.slow_start?));
        let floor = settings.health.as_ref().and_then(|it| Floor::new(it.min_healthy_percent));
        let subset_size = balancing.and_then(|balancing| balancing.subset_size);
        let is_default = matches!(method, Method::LeastRequest) && slow_start.is_none() && floor.is_none();
        // A random beginning keeps frequent changes, and replicas that start together, from favoring the first endpoint.
        let [turn, turn_of_copies] = [(); 2].map(|()| AtomicUsize::new(fastrand::u16(..).into()));
        (!is_default).then(|| Box::new(Self { method, slow_start, floor, subset_size, turn, turn_of_copies }))
    }

    /// Chooses an endpoint for a request with this hash that has failed at `failed`. Returns `None` if there are no endpoints.
    #[inline(never)]
    pub(in crate::backend) fn choose<'a>(
        &'a self,
        backend: &'a Backend,
        failed: &'a [SocketAddr],
        hash: Option<KeyHash>,
    ) -> Option<&'a Arc<Endpoint>> {
        self.choose_in(&self.turn, backend, failed, hash, None)
    }

    /// Chooses an endpoint for the copy of a request. Copies take their own turns: if a rule mirrors to its own backend, they
    /// would otherwise take every second turn, and leave all real requests to half of the endpoints.
    pub(in crate::backend) fn choose_for_copy<'a>(
        &'a self,
        backend: &'a Backend,
    ) -> Option<&'a Arc<Endpoint>> {
        self.choose_in(&self.turn_of_copies, backend, &[], None, None)
    }

    fn choose_in<'a>(
        &'a self,
        turn: &'a AtomicUsize,
        backend: &'a Backend,
        failed: &'a [SocketAddr],
        hash: Option<KeyHash>,
        prompt: Option<&Prompt>,
    ) -> Option<&'a Arc<Endpoint>> {
        let choice =
            Choice { selection: self, turn, backend, failed, is_below_floor: backend.is_below_floor() };
        let preference = backend.preference.as_deref();
        if let (Method::Hash { rings, .. }, Some(hash)) = (&self.method, hash) {
            // Zones are ignored, so that the data planes of all zones agree.
            let on_ring = |family: usize| choice.on_ring(&rings[family], hash);
            return preference.map_or_else(|| on_ring(0), |it| it.choose_family(failed, on_ring));
        }
        if let Some(prefix) = backend.prefix.as_ref().filter(|_| !choice.is_below_floor) {
            // Zones are ignored here too: a cache in another zone saves more than the way there costs.
            let by_prompt = |family: usize| choice.by_prompt(backend.peer_groups()[family], prefix, prompt);
            return preference.map_or_else(|| by_prompt(0), |it| it.choose_family(failed, by_prompt));
        }
        let Some(preference) = preference else { return choice.among(backend.endpoints()) };
        let zone = preference.zone(failed);
        if !choice.is_below_floor && is_working(zone, failed) {
            return choice.among(zone);
        }
        preference.choose_family(failed, |family| choice.among(preference.families()[family]))
    }
}

impl<'a> Choice<'a> {
    /// Chooses one of a group without a hash; `None` if the group is empty.
    fn among(&self, group: &'a [Arc<Endpoint>]) -> Option<&'a Arc<Endpoint>> {
        if group.len() < 2 {
            return group.first();
        }
        // An endpoint that fails fast is never busy, so load is no guide while health is ignored.
        if matches!(self.selection.method, Method::RoundRobin) || self.is_below_floor {
            return Some(self.in_turn(group));
        }
        let drawn = draw_two(group).map(|drawn| {
            let others = std::iter::repeat_with(|| &group[fastrand::usize(..group.len())]);
            let mut candidates = std::iter::once(drawn).chain(others).take(MAX_SKIPPED);
            candidates.find(|it| self.passes_slow_start(it)).unwrap_or(drawn)
        });
        Some(self.backend.choose_of_two(group, drawn, self.failed))
    }

    /// Chooses among those of a group that have the least drawbacks, unless the trial of another one begins now.
    fn by_prompt(
        &self,
        group: &'a [Arc<Endpoint>],
        prefix: &Prefix,
        prompt: Option<&Prompt>,
    ) -> Option<&'a Arc<Endpoint>> {
        if let Some(on_trial) = group.iter().find(|it| it.health.is_ejected() && self.accepts(it)) {
            return Some(on_trial);
        }
        let rated =
            Vec::from_iter(group.iter().map(|it| (it, (self.drawbacks(it), !self.passes_slow_start(it)))));
        let least = rated.iter().map(|(_, rating)| rating).min()?;
        prefix.choose(
            rated.iter().filter(|(_, rating)| rating == least).map(|(endpoint, _)| *endpoint),
            &prompt.cloned().unwrap_or_default(),
        )
    }

    /// Chooses the next endpoint that can take the request. One that cannot uses up its turn, so that all others share its load.
    fn in_turn(&self, group: &'a [Arc<Endpoint>]) -> &'a Arc<Endpoint> {
        // A retry takes no turn. If it did, a failing endpoint of two would be next for every first attempt.
        let next = || match self.failed {
            [] => self.turn.fetch_add(1, Relaxed) % group.len(),
            _ => fastrand::usize(..group.len()),
        };
        let mut candidates = std::iter::repeat_with(|| &group[next()]).take(MAX_SKIPPED);
        let found = candidates.find(|it| self.passes_slow_start(it) && self.accepts(it));
        found.unwrap_or_else(|| draw_best_by(group, |it| self.drawbacks(it)))
    }

    /// Chooses the first endpoint on the ring that has no drawbacks, or else the first of those with the least.
    fn on_ring(&self, ring: &'a Ring, hash: KeyHash) -> Option<&'a Arc<Endpoint>> {
        let members = ring.members();
        let walk = || ring.walk(hash).filter_map(|address| find(members, address));
        if let Some(size) = self.selection.subset_size {
            let size = usize::from(size).min(members.len());
            let mut seen = std::collections::BTreeSet::new();
            let mut subset = walk().take(size * MAX_SKIPPED).filter(|endpoint| seen.insert(endpoint.address));
            if let Some(drawn) =
                subset.nth(fastrand::usize(..size.max(1))).filter(|endpoint| self.accepts(endpoint))
            {
                return Some(drawn);
            }
        }
        walk().take(MAX_SKIPPED).find(|it| self.accepts(it)).or_else(|| {
            let best = members.iter().min_by_key(|it| self.drawbacks(it))?;
            let least = self.drawbacks(best);
            // The ring has no end, and the health of `best` may change meanwhile.
            let mut walk = walk().take(members.len() * MAX_SKIPPED);
            Some(walk.find(|it| self.drawbacks(it) <= least).unwrap_or(best))
        })
    }

    /// Returns whether the request goes to this endpoint, because it has no drawbacks or because its trial begins now.
    fn accepts(&self, endpoint: &Endpoint) -> bool {
        // A retry is no trial: it may be the last chance of its request.
        let may_be_trial = self.failed.is_empty() && endpoint.health.is_ejected();
        (may_be_trial && endpoint.health.begin_trial(&self.backend.ejection, milliseconds()))
            || self.drawbacks(endpoint) == Drawbacks::NONE
    }

    fn passes_slow_start(&self, endpoint: &Endpoint) -> bool {
        self.selection.slow_start.is_none_or(|it| it.admits(endpoint, milliseconds))
    }

    fn drawbacks(&self, endpoint: &Endpoint) -> Drawbacks {
        let drawbacks = endpoint.drawbacks(self.failed);
        if self.is_below_floor { drawbacks.without_health() } else { drawbacks }
    }
}
