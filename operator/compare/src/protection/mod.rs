//! Determines which access checks protect a request. This is used by the `every` cases of `postern test`, by `postern diff`,
//! `lint` and `replay`, by reloads, and for the warnings in statuses.
//!
//! A [`Place`] is a rule on a listener. Its [`Exit`]s are the outcomes of its requests, such as a backend or a redirect, each
//! with the checks before it. A place is as well protected as its weakest exit.

mod exit;
mod filters;
mod place;
mod rank;

pub use self::exit::{Exit, Kind};
pub use self::filters::{FilterChecks, is_check, requires_token, responds};
pub use self::place::{Check, Place, chooses_by_order};
pub use self::rank::{Protection, can_refuse, is_for_everybody};
