//! What the steps tell an observer. Events only borrow, and traffic ignores them, so they compile to nothing there.

use postern_config::access::Denied;
use serde::Serialize;

use super::{Passage, Stop};
use crate::codec::target::Rewrites;
use crate::guards::authentication::Verified;
use crate::guards::{Chain, Policy};

/// A step of a request, in the order in which they run.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Step {
    /// Checks the head, removes the headers that its sender may not send, and adds those about the client.
    Head,
    /// Runs the filters of the listener.
    ListenerFilters,
    /// Writes the model of the body into a header.
    Model,
    /// Selects the rule.
    Routing,
    /// Applies AccessPolicies and RateLimitPolicies.
    Guards,
    /// Translates a gRPC-Web request.
    GrpcWeb,
    /// Applies the limit on the body.
    BodyLimit,
    /// Counts the gateway in `Max-Forwards`.
    MaxForwards,
    /// Runs the filters of the rule.
    RuleFilters,
    /// Runs the filters of the backendRef, and adds credentials.
    BackendFilters,
}

/// Something that happens to a request.
#[derive(Clone, Copy)]
pub(crate) enum Event<'a> {
    /// A step begins.
    Step(Step, &'a Rewrites),
    /// These AccessPolicies are about to be checked.
    Policies(&'a Chain, &'a Passage<'a>),
    /// Policies check nothing but the address.
    Waived(Waiver),
    /// A policy admits the request, from this client if it has authenticated one.
    Admitted(&'a Policy, Option<&'a Verified>),
    /// The request goes to the authorization service of a policy, which owns its path.
    SentToService(&'a Policy),
    /// The rules of a policy do not authorize the request. [`Event::Refused`] follows.
    Denied(&'a Denied),
    /// A policy refuses the request, or would if it did not only audit.
    Refused(&'a Policy, &'a Stop),
}

/// Why a request needs no credentials.
#[derive(Clone, Copy)]
pub(crate) enum Waiver {
    /// Browsers send none with a preflight request.
    Preflight,
    /// Nobody must be asked for them in cleartext.
    RedirectToHttps,
    /// No policy asks for more than an address.
    NothingToCheck,
}
