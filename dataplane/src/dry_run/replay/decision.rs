//! What the steps have made of a logged request.

use std::fmt;
use std::sync::Arc;

use postern_config::RouteName;
use postern_config::routing::Part;

use crate::telemetry::report::RuleName;

/// The outcome of a logged request, and what it depends on.
#[derive(Default)]
pub struct Decision {
    /// What happens if unlogged headers were not sent, and every check of an unlogged field passes.
    pub outcome: Outcome,
    /// The rule that takes the request.
    pub rule: Option<RuleRef>,
    /// The index of that rule's match.
    pub match_index: usize,
    /// The number of that rule's backendRefs that have a weight, if the request reaches one.
    pub backend_refs: usize,
    /// The rules that take the request with some values of unlogged fields.
    pub rivals: Vec<RuleRef>,
    /// An unlogged field that could lead to any other outcome.
    pub may_differ: Option<Field>,
    /// An unlogged field that could only get the request refused.
    pub may_refuse: Option<Field>,
    /// Whether it is redirected to HTTPS, although a trusted proxy can have reported that scheme.
    pub may_skip_redirect: bool,
    /// Whether an enforced limit counts the request.
    pub is_limited: bool,
    /// The policy that refuses it, as the access log names it.
    pub policy: Option<String>,
}

/// The end of a request.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub enum Outcome {
    /// The connection or its handshake is refused.
    #[default]
    Closed,
    /// A backend gets it.
    Forward {
        /// The backend, as the access log names it.
        backend: Arc<str>,
        /// The path and the query, if they are rewritten.
        target: Option<String>,
        /// Whether the logged duration exceeds a timeout.
        times_out: bool,
    },
    /// The gateway responds.
    Reply {
        /// The status.
        status: u16,
        /// The reason in the access log; `None` if it is what a filter is meant to respond.
        reason: Option<&'static str>,
        /// The value of `Location`.
        location: Option<String>,
    },
}

/// A rule of a compiled configuration.
#[derive(Clone)]
pub struct RuleRef {
    /// A copy, which is read while the reference count is fetched. A later read would miss the processor's caches again.
    id: u32,
    name: Arc<RuleName>,
}

impl RuleRef {
    pub(super) fn new(name: &Arc<RuleName>) -> Self {
        Self { id: name.id, name: Arc::clone(name) }
    }

    /// Returns the route.
    pub fn route(&self) -> &RouteName {
        &self.name.route
    }

    /// Returns the index of the rule in its object.
    pub fn index(&self) -> usize {
        self.name.index
    }

    /// Returns a number that no other rule of the Gateway has.
    pub fn id(&self) -> u32 {
        self.id
    }
}

/// Something that a log may lack.
#[derive(Clone, Debug, Eq, Hash, PartialEq)]
pub enum Field {
    /// A request header.
    Header(String),
    /// Anything else, by its name in reports.
    Named(&'static str),
}

impl Field {
    pub(super) const CLIENT: Self = Self::Named("client address");
    pub(super) const CREDENTIALS: Self = Self::Named("credentials");
    /// The time of a request, more exactly than the log has it.
    pub const EXACT_TIME: Self = Self::Named("exact time");
    /// How long the backend takes.
    pub const DURATION: Self = Self::Named("duration");
}

impl From<Part<'_>> for Field {
    fn from(part: Part<'_>) -> Self {
        match part {
            Part::Header(name) => Self::Header(name.to_ascii_lowercase()),
            Part::Query => Self::Named("query"),
        }
    }
}

impl fmt::Display for Field {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Header(name) => write!(f, "header {name}"),
            Self::Named(name) => f.write_str(name),
        }
    }
}
