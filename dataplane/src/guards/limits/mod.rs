//! RateLimitPolicies, compiled for use on requests. The counts themselves are in [`counters`](super::counters).

mod clients;
mod headers;
mod key;
mod policy;
mod service;
mod table;
mod usage;

pub(crate) use self::clients::Clients;
pub(crate) use self::key::CountedRequest;
pub(crate) use self::policy::Phase;
pub(crate) use self::table::LimitTable;
pub use self::usage::LoggedArrival;
pub(crate) use self::usage::{Tally, Usage};
