//! The TLS handshake of a QUIC connection, with the configuration of the listener that its server name selects.
//!
//! quinn's own session needs a configuration before the ClientHello, and does not tell which algorithms were negotiated.

use std::any::Any;
use std::io;
use std::sync::{Arc, Mutex};

use postern_common::lock;
use quinn_proto::crypto::rustls::QuicServerConfig;
use quinn_proto::crypto::{
    self, ExportKeyingMaterialError, HeaderKey, KeyPair, Keys, PacketKey, UnsupportedVersion,
};
use quinn_proto::transport_parameters::TransportParameters;
use quinn_proto::{ConnectionId, Side, TransportError, TransportErrorCode};
use rustls::crypto::aws_lc_rs::{cipher_suite, default_provider};
use rustls::quic::{KeyChange, Secrets, ServerConnection, Suite, Version};
use rustls::server::{Acceptor, ResolvesServerCertUsingSni};
use rustls::{AlertDescription, InvalidMessage, ServerConfig};

use crate::listen::handshake::HandshakeError;
use crate::net::{Algorithms, MAX_HELLO, TlsSession};
use crate::state::Shared;
use crate::tls::{negotiated, sni};

/// Starts the TLS sessions of one endpoint.
pub(super) struct Sessions {
    shared: Arc<Shared>,
    port: u16,
    /// Protects Initial packets, whatever a listener allows.
    initial: Suite,
    /// For the packets before a session. It has no certificate.
    stateless: QuicServerConfig,
    /// Why the last datagram has ended a handshake. quinn passes on only a text.
    failure: Mutex<Option<HandshakeError>>,
}

struct Session {
    sessions: Arc<Sessions>,
    /// Our transport parameters and the ClientHello, until that is complete.
    parameters: Vec<u8>,
    hello: Vec<u8>,
    /// With the algorithms that its listener allows.
    tls: Option<(ServerConnection, Algorithms)>,
    next_secrets: Option<Secrets>,
}

impl Sessions {
    pub(super) fn new(shared: Arc<Shared>, port: u16) -> io::Result<Arc<Self>> {
        let initial = cipher_suite::TLS13_AES_128_GCM_SHA256.tls13().and_then(|suite| suite.quic_suite());
        let initial = initial.ok_or(io::ErrorKind::Unsupported)?;
        let config = ServerConfig::builder_with_provider(Arc::new(default_provider()));
        let config = config.with_safe_default_protocol_versions().map_err(io::Error::other)?;
        let config =
            config.with_no_client_auth().with_cert_resolver(Arc::new(ResolvesServerCertUsingSni::new()));
        let stateless =
            QuicServerConfig::with_initial(Arc::new(config), initial).map_err(io::Error::other)?;
        Ok(Arc::new(Self { shared, port, initial, stateless, failure: Mutex::default() }))
    }

    /// Returns why TLS has just refused a client, if it has.
    pub(super) fn take_failure(&self) -> Option<HandshakeError> {
        lock(&self.failure).take()
    }

    fn refuse(&self, alert: AlertDescription, failure: HandshakeError) -> TransportError {
        *lock(&self.failure) = Some(failure);
        TransportErrorCode::crypto(alert.into()).into()
    }
}

impl crypto::ServerConfig for Sessions {
    fn initial_keys(&self, version: u32, id: &ConnectionId) -> Result<Keys, UnsupportedVersion> {
        self.stateless.initial_keys(version, id)
    }

    fn retry_tag(&self, version: u32, id: &ConnectionId, packet: &[u8]) -> [u8; 16] {
        self.stateless.retry_tag(version, id, packet)
    }

    fn start_session(self: Arc<Self>, _version: u32, own: &TransportParameters) -> Box<dyn crypto::Session> {
        let mut parameters = Vec::with_capacity(128);
        own.write(&mut parameters);
        Box::new(Session { sessions: self, parameters, hello: Vec::new(), tls: None, next_secrets: None })
    }
}

impl Session {
    /// Collects the ClientHello. Returns it when it is complete.
    fn collect(&mut self, bytes: &[u8]) -> Result<Option<Vec<u8>>, TransportError> {
        if self.hello.len() + bytes.len() > MAX_HELLO {
            let error = invalid(InvalidMessage::HandshakePayloadTooLarge.into());
            return Err(self.sessions.refuse(AlertDescription::DecodeError, error.into()));
        }
        self.hello.extend_from_slice(bytes);
        let [_type, high, middle, low, ref body @ ..] = self.hello[..] else { return Ok(None) };
        let is_complete = body.len() >= u32::from_be_bytes([0, high, middle, low]) as usize;
        Ok(is_complete.then(|| std::mem::take(&mut self.hello)))
    }

    /// Starts TLS with the configuration of the listener that a ClientHello names.
    fn start(&mut self, hello: &[u8]) -> Result<(), TransportError> {
        let sessions = &self.sessions;
        let host = server_name(hello)
            .map_err(|error| sessions.refuse(AlertDescription::DecodeError, error.into()))?;
        let state = sessions.shared.state.load();
        let Some(termination) = state.http3_tls(sessions.port, &host) else {
            return Err(
                sessions.refuse(AlertDescription::UnrecognisedName, HandshakeError::UnrecognizedName(host))
            );
        };
        let mut config = ServerConfig::clone(&termination.config);
        config.alpn_protocols = vec![b"h3".to_vec()];
        let tls = ServerConnection::new(Arc::new(config), Version::V1, std::mem::take(&mut self.parameters));
        let tls =
            tls.map_err(|error| sessions.refuse(AlertDescription::HandshakeFailure, invalid(error).into()))?;
        self.tls = Some((tls, termination.allowed));
        Ok(())
    }
}

impl crypto::Session for Session {
    fn initial_keys(&self, id: &ConnectionId, side: Side) -> Keys {
        convert(self.sessions.initial.keys(id, side.into(), Version::V1))
    }

    /// Returns a [`TlsSession`].
    fn handshake_data(&self) -> Option<Box<dyn Any>> {
        let (tls, allowed) = self.tls.as_ref()?;
        Some(Box::new(TlsSession {
            server_name: tls.server_name().map(|name| sni::host(Some(name)).into()),
            version: "1.3",
            http2: false,
            http3: true,
            certificate: None,
            algorithms: negotiated(tls, *allowed),
        }))
    }

    fn is_handshaking(&self) -> bool {
        self.tls.as_ref().is_none_or(|(tls, _)| tls.is_handshaking())
    }

    fn read_handshake(&mut self, bytes: &[u8]) -> Result<bool, TransportError> {
        let hello = if self.tls.is_none() { self.collect(bytes)? } else { None };
        if let Some(hello) = &hello {
            self.start(hello)?;
        }
        if let Some((tls, _)) = &mut self.tls
            && let Err(error) = tls.read_hs(hello.as_deref().unwrap_or(bytes))
        {
            let alert = tls.alert().unwrap_or(AlertDescription::UnexpectedMessage);
            return Err(self.sessions.refuse(alert, invalid(error).into()));
        }
        Ok(hello.is_some())
    }

    fn write_handshake(&mut self, buffer: &mut Vec<u8>) -> Option<Keys> {
        match self.tls.as_mut()?.0.write_hs(buffer)? {
            KeyChange::Handshake { keys } => Some(convert(keys)),
            KeyChange::OneRtt { keys, next } => {
                self.next_secrets = Some(next);
                Some(convert(keys))
            }
        }
    }

    fn transport_parameters(&self) -> Result<Option<TransportParameters>, TransportError> {
        let sent = self.tls.as_ref().and_then(|(tls, _)| tls.quic_transport_parameters());
        Ok(sent.map(|mut bytes| TransportParameters::read(Side::Server, &mut bytes)).transpose()?)
    }

    fn next_1rtt_keys(&mut self) -> Option<KeyPair<Box<dyn PacketKey>>> {
        let keys = self.next_secrets.as_mut()?.next_packet_keys();
        Some(KeyPair { local: Box::new(keys.local), remote: Box::new(keys.remote) })
    }

    // The rest is for client certificates, 0-RTT, clients and exporters.

    fn peer_identity(&self) -> Option<Box<dyn Any>> {
        None
    }

    fn early_crypto(&self) -> Option<(Box<dyn HeaderKey>, Box<dyn PacketKey>)> {
        None
    }

    fn early_data_accepted(&self) -> Option<bool> {
        None
    }

    fn is_valid_retry(&self, _: &ConnectionId, _: &[u8], _: &[u8]) -> bool {
        false
    }

    fn export_keying_material(
        &self,
        _: &mut [u8],
        _: &[u8],
        _: &[u8],
    ) -> Result<(), ExportKeyingMaterialError> {
        Err(ExportKeyingMaterialError)
    }
}

/// Returns the normalized server name of a complete ClientHello. rustls shows it only to a reader of TLS records.
fn server_name(hello: &[u8]) -> io::Result<String> {
    const HANDSHAKE_RECORD: &[u8] = &[22, 3, 1];
    let record = [HANDSHAKE_RECORD, &(hello.len() as u16).to_be_bytes()[..], hello].concat();
    let (mut acceptor, mut unread) = (Acceptor::default(), &record[..]);
    while !unread.is_empty() && acceptor.read_tls(&mut unread)? > 0 {}
    let accepted =
        acceptor.accept().map_err(|(error, _)| invalid(error))?.ok_or(io::ErrorKind::InvalidData)?;
    Ok(sni::host(accepted.client_hello().server_name()).into_owned())
}

/// Wraps an error as a TLS stream does.
fn invalid(error: rustls::Error) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, error)
}

fn convert(rustls::quic::Keys { local, remote }: rustls::quic::Keys) -> Keys {
    Keys {
        header: KeyPair { local: Box::new(local.header), remote: Box::new(remote.header) },
        packet: KeyPair { local: Box::new(local.packet), remote: Box::new(remote.packet) },
    }
}
