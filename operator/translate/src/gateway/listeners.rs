//! Translates the listeners of Gateways and ListenerSets: which routes each can serve, or why it is refused.

use std::collections::BTreeSet;
use std::sync::Arc;

use postern_api::kinds::routes_over;
use postern_api::types::{CertificateMode, GROUP, GatewaySpec, Listener, ProtocolType};
use postern_config::{
    self as config, Authority, AuthorityKey, CertificateKey, ClientValidation, Filter, Hostname, ObjectKey,
    Port, Protocol, RouteKind, TlsVersion,
};

use super::tls_options::{self, TlsOptions};
use super::tls_parameters::CIPHER_SUITES;
use super::{clients, drop_in, unsupported};
use crate::conditions::UNCOVERED_HOST;
use crate::filters::PreRoutingFilters;
use crate::filters::own::{self, OwnFilters};
use crate::inputs::foreign::ParentGuards;
use crate::inputs::grants::Referrer;
use crate::inputs::namespaces::AllowedNamespaces;
use crate::inputs::parents::{Exposure, ListenerKey, ParentKey, ParentListener};
use crate::refusal::{Reason, Refusal, one_of};
use crate::stage::Context;
use crate::tls::certificates;
use crate::tls::certificates::{Certificates, Pair};
use crate::{filters, policy};

/// A listener of a Gateway of ours, or of a ListenerSet of such a Gateway.
#[derive(Clone, Debug, Eq, PartialEq)]
pub(crate) struct OurListener {
    /// The listener as routes see it when they attach.
    pub(crate) offer: Arc<ParentListener>,
    /// The protocol as the user wrote it.
    pub(crate) protocol: ProtocolType,
    /// Whether backends terminate the TLS of the listener's connections.
    pub(crate) is_passthrough: bool,
    /// Whether the hostname is valid or absent.
    pub(crate) has_valid_hostname: bool,
    /// Why the listener is not accepted, which may be a conflict.
    pub(crate) refusal: Option<Refusal>,
    /// Whether `refusal` is a conflict with other listeners.
    pub(crate) conflicted: bool,
    /// Why a reference of the listener cannot be resolved, or a route kind is not supported.
    pub(crate) unresolved: Option<Refusal>,
    /// The certificates that could be resolved, in the order of the object.
    pub(crate) certificates: Vec<(CertificateKey, Pair)>,
    /// How the listener validates clients; `None` asks them for no certificate.
    pub(crate) client_validation: Option<ClientValidation>,
    /// The CAs that may have issued the certificates of clients, and their revocation lists.
    pub(crate) authorities: Vec<(AuthorityKey, Arc<Authority>)>,
    /// The filters that run before a route is selected.
    pub(crate) filters: Vec<Filter>,
    /// The listener's parsed `tls.options`.
    pub(crate) options: TlsOptions,
    /// A warning about listener settings that are valid, but may not do what their author expects.
    pub(crate) warning: Option<String>,
    /// The HTTPS listeners on the same port whose hostnames overlap with this one's, as text: "listener `a`".
    pub(crate) overlap: Option<String>,
    /// A DNS name in the listener's certificates that overlaps with a certificate of another listener on the same port.
    pub(crate) shared_name: Option<String>,
}

/// Translates the listeners of a Gateway or of an allowed ListenerSet, each in isolation. Keeps their order, and skips repeated
/// names.
pub(crate) fn resolve(
    context: &Context<'_>,
    parent: &ParentKey,
    key: &ObjectKey,
    gateway: &GatewaySpec,
    specs: &[Listener],
) -> Vec<Arc<OurListener>> {
    let inputs = &context.inputs;
    let mut names = BTreeSet::new();
    let specs: Vec<&Listener> = specs.iter().filter(|spec| names.insert(&spec.name)).collect();
    let from = Referrer { kind: parent.kind, namespace: &parent.key.namespace };
    let https = specs.iter().filter(|spec| spec.protocol == ProtocolType::Https).map(|spec| spec.port);
    let clients = clients::resolve(inputs, parent, key, gateway, https.collect());
    let foreign_guards = ParentGuards::new(inputs, parent, key);
    let listeners = specs.into_iter().enumerate().map(|(place, spec)| {
        let (hostname, bad_hostname) = split(hostname(spec), None);
        let has_valid_hostname = bad_hostname.is_none();
        let unserved = unsupported::protocol(&spec.protocol)
            .or(bad_hostname)
            .or_else(|| inputs.admit(parent.kind, &parent.key, place).err());
        let (kinds, unknown_kinds) = kinds(spec);
        let namespaces = AllowedNamespaces::of_routes(spec.allowed_routes.as_ref(), &parent.key.namespace);
        let (namespaces, bad_namespaces) = split(namespaces, AllowedNamespaces::None);
        let of_port = clients.get(&spec.port).filter(|_| spec.protocol == ProtocolType::Https);
        let own_clients = clients::of_listener(inputs, from, spec, of_port.is_some());
        let clients = own_clients.as_ref().or(of_port);
        let untrusted = clients.and_then(|clients| clients.validation.as_ref().err()).cloned();
        let extensions = own::extensions(inputs, context.results::<OwnFilters>(), from.namespace);
        let PreRoutingFilters { mut filters, refusal: bad_filter, unresolved: unresolved_filter, warning } =
            filters::of_listener(
                spec,
                &|reference| policy::backend::resolve(inputs, from, reference),
                &extensions,
            );
        let (failing, refusing) = foreign_guards.close(spec);
        filters.splice(0..0, failing.iter().map(|refusal| Filter::Fail(refusal.into())));
        let insecure =
            unsupported::settings(gateway, spec).or(bad_namespaces).or(untrusted).or(bad_filter).or(refusing);
        let mode = spec.tls.as_ref().and_then(|tls| tls.mode.as_ref());
        let is_passthrough =
            spec.protocol == ProtocolType::Tls && mode == Some(&CertificateMode::Passthrough);
        let mut certificates = match spec.protocol {
            ProtocolType::Https | ProtocolType::Tls if !is_passthrough => {
                certificates::resolve(inputs, from, spec.tls.as_ref())
            }
            _ => Certificates::default(),
        };
        let replacement = drop_in::replace_default_certificate(context, parent, spec, &mut certificates);
        let Certificates { found, refusal: no_certificate } = certificates;
        let keys: Vec<bool> = found.iter().map(|(_, pair)| pair.is_rsa).collect();
        let (options, bad_option) =
            split(tls_options::read(spec, &keys, clients.is_some()), TlsOptions::default());
        let has_lists = clients.is_some_and(|clients| clients.authorities.has_revocation_lists());
        let checks_revocation = own_clients.is_some() || options.checks_revocation.unwrap_or(has_lists);
        let lists = clients.filter(|_| checks_revocation).map(|it| it.revocation_lists.clone());
        let (lists, no_lists) = split(lists.unwrap_or(Ok(Vec::new())), Vec::new());
        let unchecked = no_lists.as_ref().map(|why| Reason::NoValidCACertificate.because(&*why.message));
        let insecure = insecure.or(bad_option).or(unchecked);
        let uncovered = hostname.as_ref().and_then(|hostname| uncovered(hostname, &found));
        let warnings = warning.into_iter().chain(replacement).chain(uncovered);
        let warnings = Vec::from_iter(warnings.chain(options.warnings.iter().cloned()));
        let exposure = match (&unserved, &insecure) {
            (Some(_), _) => Exposure::None,
            (None, None) if !kinds.is_empty() => Exposure::Full,
            (None, _) => Exposure::Claim,
        };
        let offer = ParentListener {
            key: ListenerKey { parent: parent.clone(), name: spec.name.clone() },
            gateway: key.clone(),
            port: spec.port,
            hostname,
            kinds,
            namespaces,
            exposure,
        };
        Arc::new(OurListener {
            offer: Arc::new(offer),
            protocol: spec.protocol.clone(),
            is_passthrough,
            has_valid_hostname,
            refusal: unserved.or(insecure),
            conflicted: false,
            unresolved: failing
                .or(no_certificate)
                .or_else(|| clients?.authorities.refusal.clone())
                .or(no_lists)
                .or(unresolved_filter)
                .or(unknown_kinds),
            certificates: found,
            client_validation: clients.and_then(|clients| clients.validation.clone().ok()).map(
                |validation| ClientValidation {
                    revocation_lists: lists.iter().map(|(key, _)| key.clone()).collect(),
                    verify_depth: options.verify_depth,
                    ..validation
                },
            ),
            authorities: clients.iter().flat_map(|it| it.authorities.found.clone()).chain(lists).collect(),
            filters,
            options,
            warning: (!warnings.is_empty()).then(|| warnings.join("; ")),
            overlap: None,
            shared_name: None,
        })
    });
    listeners.collect()
}

/// Returns a warning if a listener has certificates, and all of them are for other hosts.
fn uncovered(hostname: &Hostname, certificates: &[(CertificateKey, Pair)]) -> Option<String> {
    let (first, _) = certificates.first()?;
    let misses =
        |(key, pair): &(CertificateKey, Pair)| key.name != config::SELF_SIGNED && pair.misses(hostname);
    certificates.iter().all(misses).then(|| {
        format!("{UNCOVERED_HOST} `{hostname}`, so clients refuse it: add that name to the certificate in `{first}`")
    })
}

impl OurListener {
    /// Returns the listener's configuration for data planes; `None` if they do not get the listener.
    pub(crate) fn config(&self) -> Option<config::Listener> {
        let ParentListener { port, hostname, exposure, .. } = &*self.offer;
        let certificates = self.certificates.iter().map(|(key, _)| key.clone()).collect();
        let protocol = match (&self.protocol, exposure) {
            (_, Exposure::None) => return None,
            (ProtocolType::Http, _) => Protocol::Http,
            (ProtocolType::Https, Exposure::Claim) => {
                Protocol::Https { certificates: Vec::new(), client_validation: None }
            }
            (ProtocolType::Https, Exposure::Full) => {
                Protocol::Https { certificates, client_validation: self.client_validation.clone() }
            }
            (ProtocolType::Tls, Exposure::Claim) => Protocol::Tls { certificates: Vec::new() },
            (ProtocolType::Tls, Exposure::Full) if self.is_passthrough => Protocol::TlsPassthrough,
            (ProtocolType::Tls, Exposure::Full) => Protocol::Tls { certificates },
            (ProtocolType::Tcp, Exposure::Full) => Protocol::Tcp,
            (ProtocolType::Udp, Exposure::Full) => Protocol::Udp,
            // A refused TCP or UDP listener needs no placeholder: its port stays closed, so no other listener gets its traffic.
            (ProtocolType::Tcp | ProtocolType::Udp, Exposure::Claim) | (ProtocolType::Unknown(_), _) => {
                return None;
            }
        };
        let (filters, TlsOptions { alpn, starttls, parameters: tls, .. }) = match exposure {
            Exposure::Full => (self.filters.clone(), self.options.clone()),
            _ => Default::default(),
        };
        let port = if protocol == Protocol::Udp { Port::udp(*port) } else { Port::from(*port) };
        let plain = config::Listener::new(port, protocol, hostname.clone());
        Some(config::Listener { filters, alpn, starttls, tls, ..plain })
    }

    /// Returns why data planes serve nothing on the listener, although it is accepted.
    pub(crate) fn idle(&self) -> Option<&'static str> {
        if self.offer.kinds.is_empty() {
            return Some(
                "none of the route kinds in `allowedRoutes.kinds` is supported by this listener: see the condition ResolvedRefs",
            );
        }
        if self.unresolved.as_ref().is_some_and(|it| it.reason == Reason::ForeignGuard) {
            return Some(
                "the listener has a guard of another implementation, so requests get status 500: see the condition ResolvedRefs",
            );
        }
        if self.filters.iter().any(|filter| matches!(filter, Filter::Fail(_))) {
            return Some(
                "a filter of the listener is invalid, so requests get status 500: see the condition ResolvedRefs",
            );
        }
        let needs_certificate = match self.protocol {
            ProtocolType::Https => true,
            ProtocolType::Tls => !self.is_passthrough,
            _ => false,
        };
        (needs_certificate && self.certificates.is_empty()).then_some(
            "the listener has no certificate, so it refuses every connection: see the condition ResolvedRefs",
        )
    }

    /// Returns whether the listener is accepted and can serve something.
    pub(crate) fn is_valid(&self) -> bool {
        self.refusal.is_none() && self.idle().is_none()
    }

    /// Returns a refused copy of the listener, for when it conflicts with others or exceeds the limit on ports.
    pub(crate) fn displaced(&self, refusal: Refusal) -> Self {
        let conflicted = refusal.reason != Reason::TooManyListeners;
        Self { refusal: Some(refusal), conflicted, ..self.withdrawn() }
    }

    /// Returns a copy of the listener that has this refusal and serves nothing. It still claims its hostname, so that the
    /// requests for it do not reach a less specific listener.
    pub(crate) fn closed(&self, refusal: &Refusal) -> Self {
        let exposure = if self.offer.exposure == Exposure::None { Exposure::None } else { Exposure::Claim };
        let offer = Arc::new(ParentListener { exposure, ..ParentListener::clone(&self.offer) });
        Self { offer, refusal: Some(refusal.clone()), ..self.clone() }
    }

    /// Returns a copy of the listener that accepts only TLS 1.3, if it terminates TLS. The copy is refused if no suite is left.
    pub(super) fn with_tls13(&self) -> Self {
        let mut raised = self.clone();
        if matches!(self.protocol, ProtocolType::Https | ProtocolType::Tls) && !self.is_passthrough {
            raised.options.parameters.min_version = Some(TlsVersion::Tls13);
        }
        if raised.refusal.is_some() || raised.options.parameters.usable_suites().next().is_some() {
            return raised;
        }
        raised.closed(&Reason::UnsupportedValue.because(format!(
            "`{CIPHER_SUITES}` leaves no suite of TLS 1.3, which `tls.minVersion` of the parameters requires: add one, such as {}",
            config::CipherSuite::Aes128
        )))
    }

    /// Returns a copy of the listener that is left out of the data planes' configuration.
    pub(crate) fn withdrawn(&self) -> Self {
        let offer = ParentListener { exposure: Exposure::None, ..ParentListener::clone(&self.offer) };
        Self { offer: Arc::new(offer), ..self.clone() }
    }
}

/// Splits a result into its value, or `otherwise` after an error, and the error if there is one.
pub(super) fn split<T>(result: Result<T, Refusal>, otherwise: T) -> (T, Option<Refusal>) {
    match result {
        Ok(value) => (value, None),
        Err(refusal) => (otherwise, Some(refusal)),
    }
}

/// Parses the hostname of a listener. An absent or empty hostname matches all hosts.
fn hostname(spec: &Listener) -> Result<Option<Hostname>, Refusal> {
    match spec.hostname.as_deref() {
        None | Some("") => Ok(None),
        Some(text) => text.parse().map(Some).map_err(|e| Reason::UnsupportedValue.because(format!("{e}"))),
    }
}

/// Returns the route kinds that a listener accepts, and a refusal for the listed kinds that its protocol does not support.
fn kinds(spec: &Listener) -> (BTreeSet<RouteKind>, Option<Refusal>) {
    let carried = routes_over(&spec.protocol);
    let wanted = spec.allowed_routes.as_ref().map(|allowed| allowed.kinds.as_slice()).unwrap_or_default();
    if wanted.is_empty() {
        return (carried, None);
    }
    let mut kinds = BTreeSet::new();
    let mut unknown = Vec::new();
    for wanted in wanted {
        let is_ours = wanted.group.as_deref().is_none_or(|group| group == GROUP);
        match wanted.kind.parse() {
            Ok(kind) if is_ours && carried.contains(&kind) => _ = kinds.insert(kind),
            _ => unknown.push(wanted.kind.as_str()),
        }
    }
    let refusal = (!unknown.is_empty()).then(|| {
        let hint = if carried.is_empty() { String::new() } else { format!(": use {}", one_of(carried)) };
        Reason::InvalidRouteKinds.because(format!(
            "a listener with protocol {} does not support routes of kind {}{hint}",
            spec.protocol,
            unknown.join(", "),
        ))
    });
    (kinds, refusal)
}
