//! Backends and their endpoints: load balancing, session persistence, pooled connections, and the exchanges on them.

mod algorithm;
mod balance;
mod capacity;
mod connection_limit;
mod connects;
mod dial;
mod dial_layer4;
mod health;
mod keep_alive;
mod login;
pub(crate) mod persistence;
mod pool;
mod preference;
mod proxy_protocol;
mod resend;
pub(crate) mod resolver;
mod retry_budget;
pub(crate) mod upstream;
mod weighted;

pub(crate) use self::algorithm::KeyHash;
pub(crate) use self::balance::{Backend, BackendIndex, Endpoint, InFlight, milliseconds};
pub(crate) use self::capacity::{Admission, Capacity, Choice, Full};
pub(crate) use self::connection_limit::ConnectionLimit;
pub(crate) use self::connects::Connects;
pub(crate) use self::dial::{
    Caller, Connection, DialError, Dialer, connect, connect_unpooled, record_failure,
};
pub(crate) use self::dial_layer4::{Opening, connect_layer4};
pub(crate) use self::health::{Cause, Checker, Outcome};
pub(crate) use self::login::{LoginRequest, Logins, Purpose, User};
pub(crate) use self::pool::{OwnConnections, clear, close_unused, sweep};
pub(crate) use self::proxy_protocol::ProxyHeader;
pub(crate) use self::resend::Resends;
pub(crate) use self::retry_budget::RetryBudget;
pub(crate) use self::weighted::Weighted;
