//! The upstream side: backends, load balancing, and pooled connections.

mod balance;
mod budget;
mod connects;
mod dial;
mod keep_alive;
mod pool;
mod proxy_protocol;
mod retry_budget;
mod tls;
mod verifier;

pub(crate) use balance::{Backend, Endpoint, InFlight, Weighted, milliseconds};
pub(crate) use budget::ConnectionBudget;
pub(crate) use connects::Connects;
pub(crate) use dial::{
    Connection, DialError, connect, connect_layer4, connect_unpooled, connection_window, record_failure,
};
pub(crate) use keep_alive::KeepAlive;
pub(crate) use pool::{OwnConnections, PoolKey, check_in, clear, close_unused, sweep};
pub(crate) use proxy_protocol::ProxyHeader;
pub(crate) use retry_budget::RetryBudget;
pub(crate) use tls::{EndpointTls, EndpointTlsSettings, TlsId};
