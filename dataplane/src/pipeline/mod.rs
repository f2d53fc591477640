//! The steps of a request and of its response. Traffic and explanations both run them, so they touch no socket.
//!
//! [`Pipeline::run`] lists the steps of a request, and [`response::Response::run`] those of a response. Whatever needs the
//! outside goes through [`Effects`].

mod access;
mod backend;
mod balancing;
mod cache;
mod cleared;
mod effects;
mod filters;
mod head;
mod identity;
mod ingresses;
mod limits;
mod lingering;
mod login;
mod model;
pub(crate) mod response;
mod select;
mod standing;
mod trace;
mod traffic;

use std::sync::Arc;

pub(crate) use self::backend::{Destination, OwnedDestination};
pub(crate) use self::cache::CacheRequest;
pub(crate) use self::effects::{Effects, Proof};
pub(crate) use self::identity::ConnectionIdentity;
pub(crate) use self::ingresses::redirect::{ACCEL_REDIRECT, OUTSIDE_OF_INGRESS};
pub(crate) use self::limits::Counting;
pub(crate) use self::model::{MODEL_HEADER, check_json};
pub(crate) use self::select::MatchedRoute;
pub use self::trace::Step;
pub(crate) use self::trace::{Event, Waiver};
use crate::codec::arrival::Arrival;
use crate::codec::fault::Fault;
use crate::codec::forwarding::Forwarding;
use crate::codec::local_reply::LocalReply;
use crate::codec::target::Rewrites;
use crate::filters::{MirrorCopy, PassedFilters};
use crate::guards::Refusal;
use crate::guards::counters::Permit;
use crate::net::Inbound;
use crate::state::{Shared, State};
use crate::telemetry::report::Sender;

/// The configuration that a request has loaded.
pub(crate) type StateGuard = arc_swap::Guard<Arc<State>>;

/// One request on its way through the steps.
pub(crate) struct Pipeline<'r, 'm, E> {
    pub(crate) effects: E,
    pub(crate) shared: &'r Shared,
    pub(crate) inbound: &'r Inbound,
    pub(crate) forwarding: &'r Forwarding,
    /// `None` if the connection says all that there is to know about who sends its requests.
    pub(crate) identity: Option<&'r ConnectionIdentity>,
    pub(crate) passage: &'r mut Passage<'m>,
}

/// What the steps find out about a request. Its response and its report need that, however far it gets.
pub(crate) struct Passage<'m> {
    pub(crate) filters: PassedFilters<'m>,
    /// What replaces parts of the head.
    pub(crate) rewrites: Rewrites,
    /// How many bytes at the end of the path follow the matched prefix. A filter that replaces the path changes that.
    after_prefix: Option<usize>,
    /// The copies that mirrors have taken.
    pub(crate) mirrors: Vec<MirrorCopy>,
    /// The listener, if the request has reached its filters, or its policies without a rule.
    pub(crate) listener: Option<Arc<str>>,
    pub(crate) matched: Option<&'m MatchedRoute>,
    pub(crate) refusal: Refusal,
    pub(crate) sender: Option<Box<Sender>>,
    /// Its places in limits on concurrent requests, which it keeps until its response or its tunnel has ended.
    permits: Vec<Permit>,
    /// Whether the settings of the response have read the request.
    is_prepared: bool,
}

/// Why the client does not get the response of a backend as it arrives.
pub(crate) enum Stop {
    Fault(Fault),
    Reply(LocalReply),
}

impl<'m, E: Effects> Pipeline<'_, 'm, E> {
    /// Takes a request from its head to its backend. `slot` gets the rule, which has to outlive the response.
    ///
    /// Steps that can wait stand behind their condition, so that other requests do not pay for their futures.
    pub(crate) async fn run(
        &mut self,
        state: &mut StateGuard,
        slot: &'m mut Option<MatchedRoute>,
    ) -> Result<Destination<'m>, Stop> {
        if state.waits_before_routing {
            hold_for_long(state);
        }
        // These two come first, since a refused request has its ID, its client and the settings of its listener too.
        self.identify(state);
        let mut listener = self.enter_listener(state);
        self.check_head(state, listener)?;
        if let Some(filters) = self.listener_filters(state, listener) {
            self.filter(Step::ListenerFilters, filters, state).await?;
            self.follow_listener_filters();
        }
        if self.routes_by_model() {
            Box::pin(self.read_model(state)).await?;
        }
        let Some(matched) = self.select(state, &mut listener, slot)? else {
            let chain = self.guards_of_listener(state, listener).ok_or(Fault::NoRoute)?;
            hold_for_long(state);
            self.prepare_response(Some(&chain));
            let service = self.guard(&chain, None, state).await?.ok_or(Fault::NoRoute)?;
            return self.send_to_service(service);
        };
        if matched.may_wait(state) {
            hold_for_long(state);
        }
        self.prepare_response(matched.guards.as_deref());
        if self.forwarding.follows_nginx {
            self.forward_as_nginx();
        }
        if state.lingering.is_some() {
            hold_for_long(state);
            if let Some(service) = Box::pin(self.check_lingering(matched, state)).await? {
                return self.send_to_service(service);
            }
        }
        if let Some(chain) = &matched.guards
            && let Some(service) = self.guard(chain, Some(&matched.action), state).await?
        {
            return self.send_to_service(service);
        }
        let rule = matched.rule()?;
        let choice = self.choose_backend(rule, state);
        self.enter_rule(matched, rule)?;
        self.limit_body(rule)?;
        let is_last_hop = self.count_hop();
        if !rule.filters.is_empty() {
            self.filter(Step::RuleFilters, &rule.filters, state).await?;
        }
        let backend_ref = self.enter_backend_ref(&choice)?;
        if !backend_ref.filters.is_empty() {
            self.filter(Step::BackendFilters, &backend_ref.filters, state).await?;
        }
        self.answer_as_last_hop(is_last_hop)?;
        if state.guards.passes_cookies {
            self.pass_cookies(backend_ref, state);
        }
        let protocol = self.client_protocol(matched).unwrap_or(backend_ref.protocol);
        Ok(Destination::new(matched, rule, backend_ref, protocol, choice, state)?)
    }
}

impl Passage<'_> {
    /// Starts a request of a connection.
    #[inline]
    pub(crate) fn new(inbound: &Inbound) -> Self {
        Self {
            filters: PassedFilters::new(Arrival::of(inbound)),
            rewrites: Rewrites::default(),
            after_prefix: None,
            mirrors: Vec::new(),
            listener: None,
            matched: None,
            refusal: Refusal::default(),
            sender: None,
            permits: Vec::new(),
            is_prepared: false,
        }
    }
}

impl From<Fault> for Stop {
    fn from(fault: Fault) -> Self {
        Self::Fault(fault)
    }
}

/// Stops with a reply, if there is one.
#[inline]
pub(crate) fn stop_with(reply: Option<LocalReply>) -> Result<(), Stop> {
    reply.map_or(Ok(()), |reply| Err(Stop::Reply(reply)))
}

/// Prepares a state for a wait. Each thread has few slots for guards, and without a free one, loading the state costs all
/// requests more.
fn hold_for_long(state: &mut StateGuard) {
    *state = StateGuard::from_inner(Arc::clone(state));
}
