//! Configures quinn, whose defaults are too generous for a server that anyone can reach.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use aws_lc_rs::hmac::{self, HMAC_SHA256};
use quinn_proto::{Endpoint, EndpointConfig, MtuDiscoveryConfig, ServerConfig, TransportConfig};

use super::routing::WorkerIds;
use super::session::Sessions;
use crate::net::quic::Windows;
use crate::settings::{Limits, Settings};

/// QUIC version 1 (RFC 9000), the only one that `h3` stands for in `Alt-Svc`.
const VERSION: u32 = 1;
/// The largest datagram that clients may send, in bytes: what Ethernet carries over IPv4.
pub(super) const MAX_DATAGRAM: u16 = 1472;
/// How many bytes are kept of the further packets of a client whose handshake waits for its turn. It repeats the others.
const MAX_WAITING_BYTES: u64 = 16 * 1024;
/// HTTP/3 needs three. The rest is for streams of unknown types, which clients send to keep servers extensible.
const UNIDIRECTIONAL_STREAMS: u32 = 8;
/// A client has vanished after so long without a packet. It may ask for less.
const SILENCE: Duration = Duration::from_secs(60);
/// A quiet connection gets a PING after so long: a request may outlast the client's idle timeout, and NATs forget flows after 30 s.
const PING_AFTER: Duration = Duration::from_secs(10);
/// The precision of the search for the MTU, in bytes. It takes two probes to find that of Ethernet.
const MTU_STEP: u16 = 64;
/// The shortest time between two stateless resets of a worker. After a crash, every client needs one.
const RESET_INTERVAL: Duration = Duration::from_millis(1);

/// Derives the key for the stateless resets of an address. With a shared key, one port could be made to reset the connections of
/// another (RFC 9000 section 21.11).
pub(super) fn reset_key(settings: &Settings, address: SocketAddr) -> Option<hmac::Tag> {
    let secret = hmac::Key::new(HMAC_SHA256, settings.reset_secret.as_ref()?.expose());
    Some(hmac::sign(&secret, address.to_string().as_bytes()))
}

/// Returns the state machine of an endpoint. Its key for Retry is random, and stays in it.
pub(super) fn endpoint(
    sessions: Arc<Sessions>,
    ids: WorkerIds,
    limits: &Limits,
    finds_mtu: bool,
) -> io::Result<Endpoint> {
    let mut discovery = MtuDiscoveryConfig::default();
    discovery.minimum_change(MTU_STEP);
    let mut transport = TransportConfig::default();
    transport
        .max_concurrent_bidi_streams(limits.streams.into())
        .max_concurrent_uni_streams(UNIDIRECTIONAL_STREAMS.into())
        .max_idle_timeout(Some(SILENCE.try_into().map_err(io::Error::other)?))
        .keep_alive_interval(Some(PING_AFTER))
        .mtu_discovery_config(Some(discovery))
        .datagram_receive_buffer_size(None)
        .allow_spin(false);
    Windows::configure(&mut transport);
    let mut server = ServerConfig::with_crypto(sessions);
    server.incoming_buffer_size(MAX_WAITING_BYTES);
    server.transport_config(Arc::new(transport));
    let mut config = EndpointConfig::default();
    if let Some(key) = ids.reset_key {
        config.reset_key(Arc::new(hmac::Key::new(HMAC_SHA256, key.as_ref())));
        config.min_reset_interval(RESET_INTERVAL);
    }
    // Load balancers recognize QUIC by the bit that greasing clears.
    config.supported_versions(vec![VERSION]).grease_quic_bit(false).cid_generator(move || Box::new(ids));
    config.max_udp_payload_size(MAX_DATAGRAM).map_err(io::Error::other)?;
    Ok(Endpoint::new(Arc::new(config), Some(Arc::new(server)), finds_mtu, None))
}
