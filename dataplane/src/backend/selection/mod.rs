//! Chooses the backend and the endpoint for each attempt of a request or a connection.

pub(super) mod algorithm;
pub(super) mod balance;
pub(super) mod connects;
pub(crate) mod persistence;
pub(super) mod preference;
pub(super) mod prefix;
pub(super) mod resend;
pub(super) mod retry_budget;
pub(super) mod standby;
pub(super) mod steering;
pub(super) mod weighted;
