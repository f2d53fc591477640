//! Backends and their endpoints: load balancing, session persistence, pooled connections, and the exchanges on them.
//!
//! Each of these imports only from those before it: `resolver`, `endpoints`, `selection`, `admission`, `connections`, `lineage`,
//! `peers`.
//! All may read [`Backend`], the record in which each of them keeps its part of one configuration.

mod admission;
mod connections;
mod endpoints;
mod lineage;
mod peers;
mod picker;
pub(crate) mod resolver;
mod selection;
mod version;

pub(crate) use self::admission::{Admission, Admitted, Choice, NotAdmitted};
pub(crate) use self::connections::dial::{Caller, Connection, connect, connect_unpooled, record_failure};
pub(crate) use self::connections::dial_layer4::{Opening, connect_layer4};
pub(crate) use self::connections::login::{LoginRequest, Logins, Purpose, User, begins_login};
pub(crate) use self::connections::pool::{OwnConnections, clear, close_unused, sweep};
pub(crate) use self::connections::upstream;
pub(crate) use self::endpoints::connection_limit::ConnectionLimit;
pub(crate) use self::endpoints::health::{Cause, Checker, Outcome};
pub(crate) use self::endpoints::proxy_protocol::ProxyHeader;
pub(crate) use self::endpoints::{DialError, Dialer, Endpoint, InFlight, milliseconds};
pub(crate) use self::lineage::{Latest, Lineage, Succession};
pub(crate) use self::peers::Peers;
pub(crate) use self::picker::Picker;
pub(crate) use self::selection::algorithm::KeyHash;
pub(crate) use self::selection::connects::Connects;
pub(crate) use self::selection::persistence;
pub(crate) use self::selection::prefix::Placements;
pub(crate) use self::selection::resend::Resends;
pub(crate) use self::selection::retry_budget::RetryBudget;
pub(crate) use self::selection::standby::Protection;
pub(crate) use self::selection::steering::Steering;
pub(crate) use self::selection::weighted::Weighted;
pub(crate) use self::version::{Backend, BackendIndex};
