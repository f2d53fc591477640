//! A builder for configurations.

use std::net::SocketAddr;
use std::sync::Arc;

use super::CertificateAuthority;
use postern_config::{
    AppProtocol, Attachment, Authority, Backend, BackendRef, BackendTls, Certificate, ClientValidation,
    Config, ExternalHostname, Layer4Route, Listener, ObjectKey, PathMatch, Port, Protocol, ProxyProtocol,
    Route, RouteKind, RouteMatch, RouteName, RouteRule, RuleAction, SecretKey, SessionKey, Target, Timeouts,
    WeightedTarget,
};

/// Builds a configuration. All objects are in the namespace `test`.
#[derive(Clone, Default)]
pub struct ConfigBuilder(Config);

impl ConfigBuilder {
    /// Starts with an empty configuration.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds an HTTP listener for all hosts.
    pub fn http(self, listener: &str, port: u16) -> Self {
        self.listener(listener, Listener::new(port, Protocol::Http, None))
    }

    /// Adds a listener that forwards connections or datagrams as they are. The hostname `""` stands for all server names.
    pub fn layer4(self, listener: &str, port: impl Into<Port>, hostname: &str, protocol: Protocol) -> Self {
        let hostname = (!hostname.is_empty()).then(|| hostname.parse().expect("a hostname"));
        self.listener(listener, Listener::new(port, protocol, hostname))
    }

    /// Adds a TLSRoute for a server name, or for all if it is `""`, to port 80 of Services with their weights.
    pub fn layer4_route(
        mut self,
        name: &str,
        listeners: &[&str],
        hostname: &str,
        services: &[(&str, u32)],
    ) -> Self {
        let hostnames: Vec<_> = Some(hostname)
            .filter(|it| !it.is_empty())
            .map(|it| it.parse().expect("a hostname"))
            .into_iter()
            .collect();
        let attachment =
            |listener: &&str| Attachment { listener: (*listener).into(), hostnames: hostnames.clone() };
        let backend = |(service, weight): &(&str, u32)| WeightedTarget {
            target: Target::Backend(key(service)),
            weight: *weight,
        };
        let route = Layer4Route {
            created: 0,
            attachments: listeners.iter().map(attachment).collect(),
            backends: services.iter().map(backend).collect(),
            guards: Default::default(),
        };
        let name = RouteName { key: ObjectKey::new("test", name), kind: RouteKind::Tls };
        self.0.layer4_routes.insert(name, Arc::new(route));
        self
    }

    /// Adds an HTTPS listener. The hostname `""` stands for all hosts.
    pub fn https(self, listener: &str, port: u16, hostname: &str, certificates: &[&str]) -> Self {
        let certificates = certificates.iter().map(|name| ObjectKey::new("test", *name)).collect();
        let hostname = (!hostname.is_empty()).then(|| hostname.parse().expect("a hostname"));
        self.listener(
            listener,
            Listener::new(port, Protocol::Https { certificates, client_validation: None }, hostname),
        )
    }

    /// Adds the same, with validation of its clients by these authorities.
    pub fn mutual_https(
        self,
        listener: &str,
        port: u16,
        hostname: &str,
        certificates: &[&str],
        authorities: &[&str],
    ) -> Self {
        let authorities = authorities.iter().map(|name| (*name).into()).collect();
        let validation = ClientValidation { authorities, insecure_fallback: false, ..Default::default() };
        self.https(listener, port, hostname, certificates).validation(listener, validation)
    }

    /// Sets how an HTTPS listener validates its clients.
    pub fn validation(mut self, listener: &str, validation: ClientValidation) -> Self {
        let listener = self.0.listeners.get_mut(listener).expect("a listener");
        let Protocol::Https { client_validation, .. } = &mut Arc::make_mut(listener).protocol else {
            panic!("it has no clients to validate")
        };
        *client_validation = Some(validation);
        self
    }

    /// Adds a listener as it is.
    pub fn listener(mut self, name: &str, listener: Listener) -> Self {
        self.0.listeners.insert(name.into(), Arc::new(listener));
        self
    }

    /// Adds a certificate that listeners can name.
    pub fn certificate(mut self, name: &str, certificate: Certificate) -> Self {
        self.0.certificates.insert(ObjectKey::new("test", name), Arc::new(certificate));
        self
    }

    /// Adds an HTTPRoute for all hosts of the listeners.
    pub fn route(
        mut self,
        name: &str,
        listeners: &[&str],
        rules: impl IntoIterator<Item = RouteRule>,
    ) -> Self {
        let attachment = |listener: &&str| Attachment { listener: (*listener).into(), hostnames: Vec::new() };
        let rules = rules.into_iter().enumerate().map(|(index, rule)| RouteRule { index, ..rule });
        let route = Route {
            created: 0,
            attachments: listeners.iter().map(attachment).collect(),
            rules: rules.collect(),
        };
        let name = RouteName { key: ObjectKey::new("test", name), kind: RouteKind::Http };
        self.0.routes.insert(name, Arc::new(route));
        self
    }

    /// Sets the endpoints of port 80 of a Service.
    pub fn backend(mut self, service: &str, endpoints: impl IntoIterator<Item = SocketAddr>) -> Self {
        let mut endpoints: Vec<_> = endpoints.into_iter().collect();
        endpoints.sort_unstable();
        self.0.backends.insert(key(service), Arc::new(Backend { endpoints, ..Backend::default() }));
        self
    }

    /// Sets the endpoints of port 80 of a Service, and how to speak TLS with them.
    pub fn tls_backend(
        mut self,
        service: &str,
        endpoints: impl IntoIterator<Item = SocketAddr>,
        tls: BackendTls,
    ) -> Self {
        self = self.backend(service, endpoints);
        let backend = self.0.backends.get_mut(&key(service)).expect("it was just added");
        Arc::make_mut(backend).tls = Some(tls);
        self
    }

    /// Has connections to port 80 of a Service begin with a header that names the client.
    pub fn proxy_protocol(mut self, service: &str, version: ProxyProtocol) -> Self {
        let backend = self.0.backends.get_mut(&key(service)).expect("a backend");
        Arc::make_mut(backend).proxy_protocol = Some(version);
        self
    }

    /// Makes port 80 of a Service stand for a port of an external host.
    pub fn external_backend(mut self, service: &str, hostname: &str, port: u16) -> Self {
        let hostname = hostname.parse().expect("a hostname");
        let external_hostname = Some(ExternalHostname { hostname, port });
        self.0.backends.insert(key(service), Arc::new(Backend { external_hostname, ..Backend::default() }));
        self
    }

    /// Adds the authorities of a bundle.
    pub fn authority(mut self, name: &str, authorities: &[&CertificateAuthority]) -> Self {
        let certificates = authorities.iter().map(|authority| authority.pem()).collect();
        self.0.authorities.insert(name.into(), Arc::new(Authority { certificates, ..Default::default() }));
        self
    }

    /// Adds the key of session tokens. Data planes with the same one accept the tokens of each other.
    pub fn session_key(mut self, byte: u8) -> Self {
        let key = SessionKey { secret: SecretKey::new([byte; 32]), is_current: true };
        self.0.session_keys.insert("key".into(), Arc::new(key));
        self
    }

    /// Returns the configuration.
    pub fn build(&self) -> Arc<Config> {
        Arc::new(self.0.clone())
    }
}

/// Returns a rule that forwards a path prefix to port 80 of a Service. [`ConfigBuilder::route`] sets its
/// index.
pub fn rule(prefix: &str, service: &str) -> RouteRule {
    rule_to(prefix, service, AppProtocol::Http1)
}

/// Returns the same with an application protocol.
pub fn rule_to(prefix: &str, service: &str, protocol: AppProtocol) -> RouteRule {
    let path = PathMatch::PathPrefix(prefix.into());
    let target = Target::Backend(key(service));
    RouteRule {
        index: 0,
        name: None,
        matches: vec![RouteMatch { path, ..RouteMatch::default() }],
        action: RuleAction::Forward {
            filters: Vec::new(),
            backends: vec![BackendRef {
                target,
                protocol,
                weight: 1,
                filters: Vec::new(),
                session_persistence: None,
            }],
            timeouts: Timeouts::default(),
            retry: None,
        },
        guards: Default::default(),
    }
}

fn key(service: &str) -> postern_config::BackendKey {
    format!("test/{service}:80").parse().expect("a backend key")
}
