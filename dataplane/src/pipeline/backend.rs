//! Decides whether a request goes on, and to which backend.

use std::sync::{Arc, LazyLock};

use http::{Version, header};
use postern_config::{AppProtocol, RouteKind, Timeouts};

use super::{Effects, MatchedRoute, Pipeline, Step, Stop};
use crate::backend::persistence::Session;
use crate::backend::{Backend, BackendIndex, KeyHash, Weighted};
use crate::codec::attributes::Attributes;
use crate::codec::fault::{Fault, invalid};
use crate::codec::max_forwards;
use crate::filters::Filters;
use crate::guards::OwnService;
use crate::guards::login::Jar;
use crate::state::{BackendRef, Forward, Primary, State, Target};

/// What is chosen for a request before filters change its headers.
pub(super) struct Choice<'m> {
    /// `None` if no backendRef has a weight.
    backend_ref: Option<&'m BackendRef>,
    hash: Option<KeyHash>,
    session: Option<Box<Session>>,
    standby: Option<Box<Standby>>,
}

impl Choice<'_> {
    /// Returns the sessions with the backend and with its standby.
    pub(super) fn sessions(&mut self) -> impl Iterator<Item = &mut Session> {
        let of_standby = self.standby.as_mut().and_then(|standby| standby.session.as_deref_mut());
        self.session.as_deref_mut().into_iter().chain(of_standby)
    }
}

/// The same for the standby of its backend, in case that gets the request. It has names, since indices are valid in one state.
struct Standby {
    /// The backend that it stands in for.
    primary: Primary,
    name: Arc<str>,
    hash: Option<KeyHash>,
    session: Option<Box<Session>>,
}

/// Where a request goes that has passed all steps.
pub(crate) struct Destination<'m> {
    /// `None` if it goes to an authorization service.
    pub(crate) matched: Option<&'m MatchedRoute>,
    pub(crate) rule: &'m Forward,
    /// The backend of the backendRef, or its standby.
    pub(crate) backend: BackendIndex,
    /// The protocol that its endpoints speak.
    pub(crate) protocol: AppProtocol,
    /// The hash that decides the endpoint, unless a session or a login does.
    pub(crate) hash: Option<KeyHash>,
    /// The client's session, which decides the endpoint.
    pub(crate) session: Option<Box<Session>>,
    /// The backend of the backendRef, once the request has turned to its standby.
    pub(crate) replaced: Option<Box<Primary>>,
    /// The standby that can still take over.
    standby: Option<Box<Standby>>,
}

impl<'m, E: Effects> Pipeline<'_, 'm, E> {
    /// Chooses a backendRef, and reads what decides among its endpoints.
    #[inline]
    pub(super) fn choose_backend(&self, rule: &'m Forward, state: &State) -> Choice<'m> {
        let head = self.effects.head();
        let arrival = &self.passage.filters.arrival;
        let read = |attribute: &_| Attributes { head, arrival: *arrival }.get(attribute);
        let (chosen, hash) = state.choose(
            &rule.backends,
            |backend| &backend.target,
            |attributes| KeyHash::new(attributes, read),
        );
        let backend_ref = self.effects.pinned(rule, state).or(chosen);
        match self.passage.filters.traffic.as_ref().and_then(|traffic| traffic.balancing.as_ref()) {
            Some(settings) => self.rebalance(settings, rule, backend_ref, state),
            None => self.prepare_choice(backend_ref, hash, state),
        }
    }

    /// Reads the session for a backendRef, and prepares its standby.
    #[inline]
    pub(super) fn prepare_choice(
        &self,
        backend_ref: Option<&'m BackendRef>,
        hash: Option<KeyHash>,
        state: &State,
    ) -> Choice<'m> {
        let (head, arrival) = (self.effects.head(), &self.passage.filters.arrival);
        let Some(chosen @ BackendRef { target: Target::Backend(index), .. }) = backend_ref else {
            return Choice { backend_ref, hash, session: None, standby: None };
        };
        let backend = state.backend(*index);
        let standby = match backend.standby {
            Some(standby) if !chosen.has_credential => {
                Some(self.prepare_standby(chosen, *index, state.backend(standby), state))
            }
            _ => None,
        };
        Choice {
            backend_ref,
            hash,
            session: state.session(chosen, backend, &head.headers, arrival.scheme),
            standby,
        }
    }

    /// Returns the hash that decides among the endpoints of a backend which the weights have not chosen.
    pub(super) fn hash_for(&self, backend: &Backend) -> Option<KeyHash> {
        let (head, arrival) = (self.effects.head(), self.passage.filters.arrival);
        let read = |attribute: &_| Attributes { head, arrival }.get(attribute);
        KeyHash::new(backend.hashed_attributes()?, read)
    }

    /// Reads what decides among the endpoints of a standby, which has its own algorithm and sessions.
    #[cold]
    fn prepare_standby(
        &self,
        chosen: &BackendRef,
        primary: BackendIndex,
        standby: &Backend,
        state: &State,
    ) -> Box<Standby> {
        let (head, arrival) = (self.effects.head(), self.passage.filters.arrival);
        Box::new(Standby {
            primary: Primary::new(state, primary),
            name: Arc::clone(&standby.name),
            hash: self.hash_for(standby),
            session: state.session(chosen, standby, &head.headers, arrival.scheme),
        })
    }

    /// Returns the backendRef that was chosen, whose filters the response has to pass from here on.
    #[inline]
    pub(super) fn enter_backend_ref(&mut self, choice: &Choice<'m>) -> Result<&'m BackendRef, Fault> {
        // HTTPBackendRef: "When a HTTPBackendRef is invalid, 500 status codes MUST be returned for requests that would have
        // otherwise been routed to an invalid backend." The same holds when no backendRef has a weight.
        let Some(backend_ref) = choice.backend_ref else { return Err(Fault::InvalidBackend) };
        self.passage.filters.backend_ref = Some(&backend_ref.filters);
        Ok(backend_ref)
    }

    /// Gives a backend that is another Gateway the cookies of its own logins. No filter or mirror has seen them.
    #[cold]
    pub(super) fn pass_cookies(&mut self, backend_ref: &BackendRef, state: &State) {
        let (Target::Backend(index), Some(jar)) =
            (&backend_ref.target, self.passage.filters.extensions.get::<Jar>())
        else {
            return;
        };
        for policy in state.guards.logins_behind(&state.backend(*index).name) {
            jar.give_back(policy, self.effects.head_mut());
        }
    }

    /// Sends a request to the authorization service that owns its path. No filter of a rule sees it or its response.
    #[cold]
    pub(super) fn send_to_service(&mut self, service: OwnService) -> Result<Destination<'m>, Stop> {
        static PLAIN: LazyLock<Forward> = LazyLock::new(|| Forward {
            filters: Filters::default(),
            timeouts: Timeouts::default(),
            retry: None,
            may_wait: false,
            backends: Weighted::new(Vec::new()),
        });
        self.passage.filters.rule = None;
        self.limit_body(&PLAIN)?;
        let is_last_hop = self.count_hop();
        self.answer_as_last_hop(is_last_hop)?;
        Ok(Destination {
            matched: None,
            rule: &PLAIN,
            backend: service.backend,
            protocol: service.protocol,
            hash: None,
            session: None,
            replaced: None,
            standby: None,
        })
    }

    /// Returns the client's version of HTTP if a policy has backends get it. gRPC always needs HTTP/2.
    #[inline]
    pub(super) fn client_protocol(&self, matched: &MatchedRoute) -> Option<AppProtocol> {
        let filters = &self.passage.filters;
        let applies = filters.traffic.as_ref()?.use_client_protocol?
            && !matched.is_grpc_route
            && filters.grpc_web.is_none();
        applies.then(|| match self.effects.head().version {
            Version::HTTP_2 | Version::HTTP_3 => AppProtocol::H2c,
            _ => AppProtocol::Http1,
        })
    }

    /// Counts the gateway in `Max-Forwards`, before mirrors copy the request. Returns whether the request may go no further.
    #[inline]
    pub(super) fn count_hop(&mut self) -> bool {
        let head = self.effects.head();
        if !max_forwards::applies_to(&head.method) || !head.headers.contains_key(header::MAX_FORWARDS) {
            return false;
        }
        self.begin(Step::MaxForwards);
        max_forwards::count(self.effects.head_mut())
    }

    /// Answers a request that may go no further, after the filters that guard its rule.
    #[inline]
    pub(super) fn answer_as_last_hop(&mut self, is_last_hop: bool) -> Result<(), Stop> {
        if !is_last_hop {
            return Ok(());
        }
        self.begin(Step::MaxForwards);
        Err(Stop::Reply(max_forwards::reply(self.effects.head())))
    }
}

impl<'m> Destination<'m> {
    /// Decides between the backend and its standby. Fails if the backendRef is invalid.
    #[inline]
    pub(super) fn new(
        matched: &'m MatchedRoute,
        rule: &'m Forward,
        backend_ref: &'m BackendRef,
        protocol: AppProtocol,
        Choice { hash, session, standby, .. }: Choice<'m>,
        state: &State,
    ) -> Result<Self, Fault> {
        let backend = match &backend_ref.target {
            Target::Backend(backend) => *backend,
            Target::Invalid(cause) => return Err(invalid(Fault::InvalidBackend, cause)),
        };
        let mut destination =
            Self { matched: Some(matched), rule, backend, protocol, hash, session, replaced: None, standby };
        if destination.standby.is_some() {
            destination.fall_back(state);
        }
        Ok(destination)
    }

    /// Turns to the standby if that gets the traffic of the backend in this state, which may be a later one. Returns whether it
    /// did, which it does once at most.
    #[cold]
    pub(crate) fn fall_back(&mut self, state: &State) -> bool {
        let Some((backend, protocol)) = self.active_standby(state) else { return false };
        let Some(standby) = self.standby.take() else { return false };
        (self.backend, self.protocol, self.hash, self.session) =
            (backend, protocol, standby.hash, standby.session);
        self.replaced = Some(Box::new(standby.primary));
        true
    }

    fn active_standby(&self, state: &State) -> Option<(BackendIndex, AppProtocol)> {
        let Standby { primary, name, .. } = self.standby.as_deref()?;
        let primary = primary.find(state)?;
        let index = state.active_standby(primary).filter(|index| state.backend(*index).name == *name)?;
        let kind = if self.matched?.is_grpc_route { RouteKind::Grpc } else { RouteKind::Http };
        Some((index, primary.fallback()?.protocol_for(kind)?))
    }
}

/// A [`Destination`] for a task that may outlive its request. It never turns to a standby.
pub(crate) struct OwnedDestination {
    matched: MatchedRoute,
    backend: BackendIndex,
    protocol: AppProtocol,
    hash: Option<KeyHash>,
    session: Option<Box<Session>>,
    replaced: Option<Box<Primary>>,
}

impl OwnedDestination {
    /// Copies the destination of a request of the rule `matched`.
    pub(crate) fn new(destination: &Destination<'_>, matched: &MatchedRoute) -> Self {
        let Destination { backend, protocol, hash, .. } = *destination;
        let (session, replaced) = (destination.session.clone(), destination.replaced.clone());
        Self { matched: matched.clone(), backend, protocol, hash, session, replaced }
    }

    /// Returns it in the form that a call takes. Fails if the rule is invalid.
    pub(crate) fn get(&self) -> Result<Destination<'_>, Fault> {
        Ok(Destination {
            matched: Some(&self.matched),
            rule: self.matched.rule()?,
            backend: self.backend,
            protocol: self.protocol,
            hash: self.hash,
            session: self.session.clone(),
            replaced: self.replaced.clone(),
            standby: None,
        })
    }
}
