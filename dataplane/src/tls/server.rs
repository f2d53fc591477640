//! The TLS configurations of listeners: their certificates, client validation and session tickets.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::fmt;
use std::io;
use std::sync::Arc;

use postern_config::{CertificateKey, ClientValidation, Hostname, ListenerName, TlsParameters};
use rustls::client::verify_server_name;
use rustls::pki_types::ServerName;
use rustls::server::{
    ClientHello, NoServerSessionStorage, ParsedCertificate, ProducesTickets, ResolvesServerCert,
    ServerConfig, WebPkiClientVerifier,
};
use rustls::sign::CertifiedKey;

use super::client_auth::{Validation, Validations};
use super::credentials::Credentials;
use super::parameters::{self, BoundTickets};
use super::tickets::{SharedTicketKeys, Tickets};
use crate::net::{Algorithms, TlsSession};

/// The TLS configurations of a port's listeners. A listener without one rejects all handshakes.
#[derive(Default)]
pub(crate) struct TlsPort {
    listeners: HashMap<ListenerName, ListenerTls>,
    /// Their configurations for wildcard hosts, which differ only in the certificates.
    wildcards: HashMap<ListenerName, BTreeMap<Hostname, ListenerTls>>,
    /// Whether any of them validates its clients.
    has_validation: bool,
    /// Whether any of them restricts versions or algorithms.
    has_parameters: bool,
    /// Whether any of them leaves the handshake to its backends.
    has_passthrough: bool,
    /// Those whose clients may begin with the SSLRequest of PostgreSQL.
    postgresql: BTreeSet<ListenerName>,
    /// Those that offer HTTP/3.
    http3: BTreeSet<ListenerName>,
}

/// What a listener does with a TLS connection.
#[derive(Clone)]
pub(crate) enum ListenerTls {
    /// Terminates TLS.
    Terminate(Termination),
    /// Forwards the ClientHello and all that follows.
    Passthrough,
}

/// How a listener terminates TLS.
#[derive(Clone)]
pub(crate) struct Termination {
    pub(crate) config: Arc<ServerConfig>,
    pub(crate) validation: Option<Arc<Validation>>,
    pub(crate) carries: Carries,
    /// The cipher suites and groups that clients may use.
    pub(crate) allowed: Algorithms,
}

/// What is in a TLS connection.
#[derive(Clone, Copy, Debug, Eq, Hash, PartialEq)]
pub(crate) enum Carries {
    /// HTTP, in a version that ALPN chooses.
    Http,
    /// Anything. It is forwarded as it is.
    Any,
}

/// The TLS configurations of listeners, reused across configurations.
pub(crate) struct ServerConfigs {
    /// Shared by all listeners without validation and by all configurations, so that returning clients resume
    /// their sessions after a change. rustls resumes a session only for the same server name.
    tickets: Arc<dyn ProducesTickets>,
    /// The keys that the tickets of all listeners prefer, with validation or without.
    pub(crate) shared_keys: Arc<SharedTicketKeys>,
    validations: Validations,
    /// By certificates, each with its settings. Looking one up copies neither: there may be tens of thousands of listeners.
    made: HashMap<Vec<CertificateKey>, Vec<Made>>,
}

type Made = (Option<ClientValidation>, TlsParameters, Termination);

impl TlsPort {
    /// Adds a listener that terminates TLS. `termination` is `None` if none of its certificates loads.
    pub(crate) fn terminate(
        &mut self,
        name: &ListenerName,
        termination: Option<Termination>,
        has_validation: bool,
    ) {
        self.has_validation |= has_validation;
        if let Some(termination) = termination {
            self.has_parameters |=
                !termination.allowed.contains(parameters::allowed(&TlsParameters::default()));
            self.listeners.insert(name.clone(), ListenerTls::Terminate(termination));
        }
    }

    /// Adds the configuration with which a listener serves a wildcard host of an Ingress.
    pub(crate) fn add_wildcard(&mut self, name: &ListenerName, hostname: Hostname, termination: Termination) {
        self.wildcards.entry(name.clone()).or_default().insert(hostname, ListenerTls::Terminate(termination));
    }

    /// Returns those configurations of a listener, if it has any.
    pub(crate) fn wildcards(&self, name: &str) -> Option<&BTreeMap<Hostname, ListenerTls>> {
        self.wildcards.get(name)
    }

    /// Adds a listener that leaves TLS to its backends.
    pub(crate) fn pass_through(&mut self, name: &ListenerName) {
        self.has_passthrough = true;
        self.listeners.insert(name.clone(), ListenerTls::Passthrough);
    }

    /// Lets the clients of a listener begin with the SSLRequest of PostgreSQL.
    pub(crate) fn add_postgresql(&mut self, name: &ListenerName) {
        self.postgresql.insert(name.clone());
    }

    /// Returns the listeners for PostgreSQL.
    pub(crate) fn postgresql(&self) -> impl Iterator<Item = &str> {
        self.postgresql.iter().map(String::as_str)
    }

    /// Returns whether a listener is for PostgreSQL.
    pub(crate) fn is_postgresql(&self, name: &str) -> bool {
        self.postgresql.contains(name)
    }

    /// Lets a listener offer HTTP/3.
    pub(crate) fn add_http3(&mut self, name: &ListenerName) {
        self.http3.insert(name.clone());
    }

    /// Returns whether a listener offers HTTP/3.
    pub(crate) fn offers_http3(&self, name: &str) -> bool {
        self.http3.contains(name)
    }

    /// Returns whether any listener offers HTTP/3.
    pub(crate) fn has_http3(&self) -> bool {
        !self.http3.is_empty()
    }

    /// Returns whether any listener leaves TLS to its backends.
    pub(crate) fn has_passthrough(&self) -> bool {
        self.has_passthrough
    }

    /// Returns the configuration of a listener.
    pub(crate) fn listener(&self, name: &str) -> Option<&ListenerTls> {
        self.listeners.get(name)
    }

    /// Returns whether a client on an open connection may use a listener, whose validation and parameters may have
    /// changed since the handshake.
    pub(crate) fn admits(&self, client: &TlsSession, listener: &str) -> bool {
        // A port on which none is left is draining. Requests that have crossed its GOAWAY are checked like those over TCP.
        if client.http3 && self.has_http3() && !self.offers_http3(listener) {
            return false;
        }
        if self.has_parameters
            && let Some(ListenerTls::Terminate(termination)) = self.listener(listener)
            && !termination.allowed.contains(client.algorithms)
        {
            return false;
        }
        if !self.has_validation {
            return true;
        }
        // Whom a listener without a certificate would let in is not known.
        let Some(ListenerTls::Terminate(termination)) = self.listener(listener) else { return false };
        termination.validation.as_ref().is_none_or(|validation| match &client.certificate {
            Some(certificate) => validation.admits(certificate),
            None => validation.check(&[]).is_ok(),
        })
    }
}

impl ServerConfigs {
    /// Fails if the operating system provides no random numbers.
    pub(crate) fn new() -> io::Result<Self> {
        let shared_keys = Arc::default();
        let tickets = Arc::new(Tickets::new(&shared_keys, []).map_err(io::Error::other)?);
        Ok(Self { tickets, shared_keys, validations: Validations::default(), made: HashMap::new() })
    }

    /// Drops what was made from credentials that have changed.
    pub(crate) fn update(&mut self, credentials: &Credentials) {
        self.validations.update(credentials);
        self.made.clear();
    }

    /// Returns the TLS configuration for a listener; `None` if none of its certificates loads, or if its parameters allow nothing.
    pub(crate) fn get(
        &mut self,
        certificates: &[CertificateKey],
        client_validation: Option<&ClientValidation>,
        carries: Carries,
        (alpn, parameters): (&[&str], &TlsParameters),
        credentials: &Credentials,
    ) -> Option<Termination> {
        let mut made = self.made.get(certificates).into_iter().flatten();
        let alpn = alpn.iter().map(|name| name.as_bytes());
        let same = made.find(|(settings, with, it)| {
            let has_alpn = it.config.alpn_protocols.iter().map(Vec::as_slice).eq(alpn.clone());
            settings.as_ref() == client_validation && it.carries == carries && has_alpn && with == parameters
        });
        if let Some((_, _, made)) = same {
            return Some(made.clone());
        }
        let keys = certificates.iter().filter_map(|name| credentials.certificate(name));
        let selector = CertificateSelector(keys.map(|key| Arc::clone(&key)).collect());
        if selector.0.is_empty() {
            return None;
        }
        let validation = match client_validation {
            Some(settings) => Some(self.validations.get(settings, credentials, &self.shared_keys).ok()?),
            None => None,
        };
        let (verifier, tickets) = match &validation {
            Some(validation) => (validation.verifier(), &validation.tickets),
            None => (WebPkiClientVerifier::no_client_auth(), &self.tickets),
        };
        let config = parameters::builder(parameters, &credentials.hybrid_provider);
        let config = config.inspect_err(|error| {
            tracing::error!(%error, groups = ?parameters.groups, "a listener refuses all clients: its algorithms do not fit together");
        });
        let config = config.ok()?.with_client_cert_verifier(verifier);
        let mut config = config.with_cert_resolver(Arc::new(selector));
        config.alpn_protocols = alpn.map(Vec::from).collect();
        config.ignore_client_order = true;
        // Each connection brings a new one, also when it is resumed.
        config.send_tls13_tickets = 1;
        let allowed = parameters::allowed(parameters);
        config.ticketer = Arc::new(BoundTickets { keys: Arc::clone(tickets), allowed });
        config.session_storage = Arc::new(NoServerSessionStorage {});
        let made = Termination { config: Arc::new(config), validation, carries, allowed };
        let with_same = self.made.entry(certificates.to_vec()).or_default();
        with_same.push((client_validation.cloned(), parameters.clone(), made.clone()));
        Some(made)
    }
}

/// Selects one of a listener's certificates for each handshake.
struct CertificateSelector(Vec<Arc<CertifiedKey>>);

impl fmt::Debug for CertificateSelector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} certificates", self.0.len())
    }
}

impl ResolvesServerCert for CertificateSelector {
    /// Prefers a certificate that covers the server name and that the client can verify, then one that covers
    /// the name, then one that the client can verify, then the first.
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        if let [only] = self.0.as_slice() {
            return Some(Arc::clone(only));
        }
        let name = hello.server_name().and_then(|name| ServerName::try_from(name).ok());
        let covers = |key: &&Arc<CertifiedKey>| name.as_ref().is_some_and(|name| covers(key, name));
        let signs = |key: &&Arc<CertifiedKey>| key.key.choose_scheme(hello.signature_schemes()).is_some();
        let all = || self.0.iter();
        all()
            .filter(covers)
            .find(signs)
            .or_else(|| all().find(covers))
            .or_else(|| all().find(signs))
            .or_else(|| all().next())
            .cloned()
    }
}

fn covers(key: &CertifiedKey, name: &ServerName<'_>) -> bool {
    let parsed = key.cert.first().and_then(|leaf| ParsedCertificate::try_from(leaf).ok());
    parsed.is_some_and(|leaf| verify_server_name(&leaf, name).is_ok())
}
