//! RateLimitPolicies, compiled for use on requests. The counts themselves are in [`counters`](super::counters).

mod headers;
mod key;
mod policy;
mod service;
mod table;
mod usage;

pub(crate) use self::key::{CountedRequest, Principal};
pub(crate) use self::policy::Phase;
pub(crate) use self::table::LimitTable;
pub(crate) use self::usage::Usage;
