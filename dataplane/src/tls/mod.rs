//! TLS settings, compiled for handshakes with clients and with endpoints.

mod client_auth;
mod client_names;
mod client_verifier;
mod credentials;
mod depth;
mod endpoint;
pub(crate) mod endpoint_failure;
mod endpoint_verifier;
mod failure;
mod host;
mod leaf;
mod leaf_verifier;
mod parameters;
mod revocation;
mod server;
pub(crate) mod sni;
mod tickets;
mod trust;

pub(crate) use self::client_auth::{Validation, Vouched};
pub(crate) use self::client_verifier::validated_intermediates;
pub(crate) use self::credentials::Credentials;
pub use self::credentials::{check_certificate, system_root_store};
pub(crate) use self::endpoint::{EndpointTls, EndpointTlsSettings, HandshakeError, TlsId};
pub(crate) use self::failure::Failure;
pub(crate) use self::host::HostTls;
pub(crate) use self::parameters::negotiated;
pub(crate) use self::server::{Carries, ListenerTls, ServerConfigs, Termination, TlsPort};
pub(crate) use self::tickets::SharedTicketKeys;
