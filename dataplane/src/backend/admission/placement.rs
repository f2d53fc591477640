//! Finds an endpoint and a connection for one request, within the limits of its backend.

use std::collections::HashSet;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Instant;

use super::connections::Offer;
use super::demand::Demand;
use super::ledger::Ledger;
use super::vacancies::family;
use crate::backend::endpoints::{Drawbacks, Endpoint, find};
use crate::backend::selection::balance::draw_best_by;
use crate::backend::selection::prefix::Prefix;

impl Ledger {
    /// Takes a connection, or the right to make one; `None` if the request has to wait. `awaited` are the endpoints that requests
    /// with an earlier turn wait for. `since` is when the request began to wait, if the queue is in the order of arrival.
    pub(super) fn place(
        &mut self,
        demand: &Demand,
        since: Option<Instant>,
        awaited: &HashSet<SocketAddr>,
    ) -> Option<(Arc<Endpoint>, Offer)> {
        let is_per_endpoint = self.limits.is_per_endpoint;
        if !is_per_endpoint && !self.has_room(demand, demand.chosen.address, awaited) {
            return None;
        }
        let is_fixed = demand.fixed_address().is_some();
        // While the request has waited, its endpoint may have failed.
        let chosen = match &demand.backend.prefix {
            Some(prefix) if !is_fixed && demand.drawbacks == Drawbacks::NONE => {
                &self.choose_by_prompt(prefix, demand, since, awaited)?
            }
            _ if is_fixed || demand.chosen.drawbacks(&demand.failed) <= demand.drawbacks => &demand.chosen,
            _ => draw_best_by(demand.peers(), |peer| demand.rate(peer)),
        };
        let address = chosen.address;
        // An endpoint with drawbacks may be on trial, so its request must not go elsewhere only to reuse a connection.
        let insists = is_fixed || is_per_endpoint || demand.drawbacks != Drawbacks::NONE;
        if self.has_room(demand, address, awaited) {
            let offer = self.connections.offer(demand, address).or_else(|| match insists {
                true => self.connections.replace(demand, address),
                false => self.connections.rebalance(demand, address),
            });
            if let Some(offer) = offer {
                return Some((Arc::clone(chosen), offer));
            }
        }
        if is_fixed {
            return None;
        }
        match self.place_elsewhere(demand, awaited) {
            None if !insists => Some((Arc::clone(chosen), self.connections.replace(demand, address)?)),
            placed => placed,
        }
    }

    /// Chooses among the endpoints that have room now; `None` if that room is for older requests of other replicas.
    fn choose_by_prompt(
        &self,
        prefix: &Prefix,
        demand: &Demand,
        since: Option<Instant>,
        awaited: &HashSet<SocketAddr>,
    ) -> Option<Arc<Endpoint>> {
        let least = demand.peers().iter().map(|peer| demand.rate(peer)).min()?;
        let is_open = |peer: &&Arc<Endpoint>| {
            demand.rate(peer) <= least && self.has_room(demand, peer.address, awaited)
        };
        let open = Vec::from_iter(demand.peers().iter().filter(is_open).cloned());
        if let Some((limit, since)) = self.shared_limit(demand).zip(since) {
            let room = open.iter().map(|peer| limit.saturating_sub(self.requests_of_gateway(peer)) as usize);
            if room.sum::<usize>() <= prefix.waiting_before(since) {
                return None;
            }
        }
        demand.backend.choose_by_prompt_among(&open, demand.prompt.as_ref(), &demand.failed)
    }

    /// Returns the limit on the requests at each endpoint, if it counts those of all replicas for this request.
    ///
    /// Other replicas leave room only for a request that can take any. One that is bound to an endpoint, or may lack a connection,
    /// would starve behind their queues.
    pub(super) fn shared_limit(&self, demand: &Demand) -> Option<u32> {
        let takes_any =
            demand.is_request() && demand.fixed_address().is_none() && self.limits.connections.is_none();
        self.limits
            .requests
            .filter(|_| self.limits.is_per_endpoint && takes_any && demand.backend.prefix.is_some())
    }

    fn requests_of_gateway(&self, endpoint: &Endpoint) -> u32 {
        self.requests_at(endpoint.address).saturating_add(endpoint.elsewhere.load(Relaxed))
    }

    /// Takes a connection at the next endpoint with room, among the peers of the chosen one that have the least drawbacks.
    fn place_elsewhere(
        &mut self,
        demand: &Demand,
        awaited: &HashSet<SocketAddr>,
    ) -> Option<(Arc<Endpoint>, Offer)> {
        let (peers, is_per_endpoint) = (demand.peers(), self.limits.is_per_endpoint);
        if is_per_endpoint && !demand.is_request() {
            // The limit on requests may have taken these out, and does not apply to a forwarded connection.
            self.requests_at.keys().for_each(|address| self.connections.vacancies.add(*address));
        }
        let mut least = None;
        let mut is_among_best = |endpoint: &Endpoint| {
            let best = || demand.rate(draw_best_by(peers, |peer| demand.rate(peer)));
            let drawbacks = demand.rate(endpoint);
            drawbacks == Drawbacks::NONE || drawbacks <= *least.get_or_insert_with(best)
        };
        for family in family(peers.first()?.address)..=family(peers.last()?.address) {
            for _ in 0..self.connections.vacancies.count(family) {
                let address = self.connections.vacancies.get(family, 0)?;
                if self.has_room(demand, address, awaited)
                    && let Some(peer) = find(peers, address).filter(|peer| is_among_best(peer))
                    && let Some(offer) = (self.connections.offer(demand, address))
                        .or_else(|| is_per_endpoint.then(|| self.connections.replace(demand, address))?)
                {
                    self.connections.vacancies.rotate(family);
                    return Some((Arc::clone(peer), offer));
                }
                let is_busy = is_per_endpoint && !self.has_room_for_request(address);
                match !is_busy && self.connections.is_vacant(address) {
                    true => self.connections.vacancies.rotate(family),
                    false => self.connections.vacancies.remove(family, 0),
                }
            }
        }
        None
    }

    /// Returns whether the requests behind one that has to wait could have streams of an open HTTP/2 connection.
    pub(super) fn holds_back_streams(&self, demand: &Demand) -> bool {
        let has_stream =
            |address| self.has_room_for_request(address) && self.connections.has_free_stream(address);
        match (self.limits.is_per_endpoint, demand.fixed_address()) {
            _ if self.limits.connections.is_none() => false,
            (true, Some(address)) => has_stream(address),
            (false, _) if !self.has_room_for_request(demand.chosen.address) => false,
            _ => self.connections.vacancies.iter().any(has_stream),
        }
    }

    fn has_room(&self, demand: &Demand, address: SocketAddr, awaited: &HashSet<SocketAddr>) -> bool {
        let is_full =
            |limit| demand.backend.find(address).is_some_and(|it| self.requests_of_gateway(it) >= limit);
        !awaited.contains(&address)
            && (!demand.is_request() || self.has_room_for_request(address))
            && !self.shared_limit(demand).is_some_and(is_full)
    }
}
