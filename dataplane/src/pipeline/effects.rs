//! All that the steps need of the outside. The proxy implements it with I/O, and explanations with assumptions.

use std::net::IpAddr;
use std::num::NonZeroU64;
use std::sync::Arc;

use http::HeaderValue;
use postern_config::routing::Candidate;

use super::{Counting, Event, MatchedRoute, Passage};
use crate::codec::RequestHeader;
use crate::codec::fault::Fault;
use crate::codec::identity::Identity;
use crate::codec::local_reply::LocalReply;
use crate::codec::transform::grpc_web::Call;
use crate::filters::{FilteredRequest, HttpFilter, PassedFilters};
use crate::guards::authentication::{Authenticator, Verified};
use crate::guards::limits::Usage;
use crate::guards::login::{Login, OwnPath};
use crate::guards::{Policy, Refusal};
use crate::state::local::{self, Local};
use crate::state::{Action, BackendRef, Forward, State};

/// What the credentials of a request prove to a policy.
pub(crate) enum Proof {
    Verified(Verified),
    /// Nothing, and a login would not help.
    Refused,
    /// Nothing, but a login would help if the policy has one.
    Missing,
}

/// The client's side of one request, and the services, credentials and counters that decide about it.
pub(crate) trait Effects: Send {
    /// Returns the head of the request.
    fn head(&self) -> &RequestHeader;

    /// Returns the head of the request, to change it.
    fn head_mut(&mut self) -> &mut RequestHeader;

    /// Observes a step.
    #[inline(always)]
    fn note(&mut self, _event: Event<'_>) {}

    /// Returns who has sent the request, given what its connection and its headers say.
    #[inline]
    fn identified(&self, identity: Identity) -> Identity {
        identity
    }

    /// Returns the address of the client, unless it only stands for one that is not known.
    #[inline]
    fn known(&self, client: IpAddr) -> Option<IpAddr> {
        Some(client)
    }

    /// Begins to serve a request whose head has passed its checks.
    fn accepted(&mut self, state: &State);

    /// Returns the reference by which the request holds its rule.
    #[inline(always)]
    fn hold(action: &Arc<Action>) -> Local<Action> {
        local::action(action)
    }

    /// Starts what depends on the rule, such as its timeouts.
    fn matched(&mut self, matched: &MatchedRoute, candidate: &Candidate<Arc<Action>>, passage: &Passage<'_>);

    /// Fails if a policy is invalid, or does not admit the address of the client.
    #[inline]
    fn screen(&self, policy: &Policy, client: IpAddr) -> Result<(), Fault> {
        policy.screen(client)
    }

    /// Returns whether a request that the rules of a policy refuse passes nevertheless, because they read what is not known.
    #[inline]
    fn assumes_authorization(&self, _policy: &Policy) -> bool {
        false
    }

    /// Verifies the credentials for the `methods` of a policy. Fails if that is not possible at present.
    fn authenticate(
        &mut self,
        policy: &Policy,
        methods: &Authenticator,
        state: &State,
        filters: &mut PassedFilters<'_>,
    ) -> impl Future<Output = Result<Proof, Fault>> + Send;

    /// Has the login of a policy answer one of its own paths, or else send the browser to its provider.
    fn log_in(
        &mut self,
        policy: &Policy,
        login: &Login,
        path: Option<OwnPath>,
        state: &State,
        filters: &mut PassedFilters<'_>,
    ) -> impl Future<Output = Result<LocalReply, Fault>> + Send;

    /// Counts the request in the limits of one phase. Fails if one of them refuses it.
    fn count(
        &mut self,
        usage: &mut Usage<'_>,
        counting: &Counting<'_>,
        state: &State,
        refusal: &mut Refusal,
    ) -> impl Future<Output = Result<(), Fault>> + Send;

    /// Runs the part of a filter that waits for a service. Returns its response, if it refuses the request.
    fn ask(
        &mut self,
        filter: &dyn HttpFilter,
        request: &mut FilteredRequest<'_>,
        state: &State,
    ) -> impl Future<Output = Result<Option<LocalReply>, Fault>> + Send;

    /// Returns the model that the body names; `None` if there is no body. Fails if the body names none beyond doubt.
    fn model(&mut self) -> impl Future<Output = Result<Option<HeaderValue>, Fault>> + Send;

    /// Returns the backendRef that the request has to take, whatever the weights say.
    fn pinned<'m>(&self, rule: &'m Forward, state: &State) -> Option<&'m BackendRef>;

    /// Sets the size of the largest body in bytes, or lifts the limit.
    fn limit_body(&mut self, max: Option<NonZeroU64>);

    /// Fails if the body is known to be larger than its limit.
    fn check_body(&self) -> Result<(), Fault>;

    /// Has the body of a gRPC-Web call translated. Fails if it was read already, and is not base64 although it should be.
    fn translate_body(&mut self, call: &Call) -> Result<(), Fault>;
}
