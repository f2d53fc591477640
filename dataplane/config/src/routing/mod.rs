//! The routing table: selects the rule for a request, and explains why.
//!
//! Each port has listeners. The most specific one for the host is chosen ([`PortTable::listener`]), and only its routes are
//! considered. Every match of every rule of every attached route is a [`Candidate`], once for each hostname that the route
//! has on the listener. [`Rank`] orders candidates by the specification's precedence, and the first that matches wins:
//! [`ListenerTable::select`] finds it through an index, [`ListenerTable::explain`] evaluates all of them.
//!
//! Connections that are forwarded as they are have a table of their own, [`Layer4Table`], beside the same listeners.
//!
//! # How conditions are evaluated
//! * **Host**: [`host`] of the request's authority against the route's own hostnames.
//! * **Path**: [`path::normalize`] of the request's path against the normalized path of the match, case-sensitive. A run of
//!   slashes counts as one; the path forwarded to the backend keeps its slashes.
//! * **Method**: case-sensitive. A rule with a CORS filter also takes the preflight requests for its methods.
//! * **Headers**: names ignore case. The lines of a repeated header are joined into one value by `,` (RFC 9110 5.3), those
//!   of `cookie` by `; ` (RFC 9113 8.2.3). `Host` is the request's host, with the same value in every version of HTTP.
//! * **Query**: names and values are percent-decoded, `+` is a space, case-sensitive; the first entry of a name counts.
//! * **Regular expressions**: see [`check_regex`]. They read at most 8 KiB; a request whose rule depends on more is refused
//!   ([`TooLong`]).
//! * **Cost**: a request is refused in the same way if finding its rule takes more work than a few milliseconds allow.

mod ambiguity;
mod attached;
mod bucket;
mod budget;
mod candidate;
mod explain;
pub(crate) mod guarded;
mod header;
mod host;
mod ingresses;
mod layer4;
pub(crate) mod lengths;
mod method;
pub mod path;
mod query;
mod rank;
mod readings;
mod regex;
mod rewrite;
mod scan;
mod table;

pub use candidate::{Candidate, Rule, Selected};
pub use explain::{Condition, ExplainedCandidate, Explanation, Mismatch, Verdict};
pub use host::host;
pub use layer4::{Layer4Candidate, Layer4Table};
pub use rank::{Advantage, HostnameRank, PathRank, Rank};
pub use regex::{DecodedMark, MAX_TEXT, TextMatcher, TextPattern, check_regex};
pub use rewrite::{InvalidRewrite, Redirector, RewriteError, Rewriter};
pub use table::partial::{Part, unknown_of_preflight};
pub use table::{ListenerTable, PortTable, RouteTable, TooLong};

/// The parts of a table that `postern-compare` evaluates, so that it reads conditions exactly as routing does.
pub mod compiled {
    pub use super::bucket::Bucket;
    pub use super::budget::Budget;
    pub use super::candidate::PathCondition;
    pub use super::header::Value;
    pub use super::regex::{RegexCompiler, Search, check_size, parse, read, unanchored};
    pub use super::scan::Scan;
}

/// The parts of a request that routing considers.
#[derive(Clone, Copy, Debug)]
pub struct Request<'a> {
    /// The host, as [`host`] gives it; empty if the request has none.
    pub host: &'a str,
    /// The path, as [`path::normalize`] gives it.
    pub path: &'a str,
    /// The query, without `?`.
    pub query: Option<&'a str>,
    /// The method.
    pub method: &'a http::Method,
    /// The headers.
    pub headers: &'a http::HeaderMap,
}
