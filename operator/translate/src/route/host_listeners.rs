//! Dedicated listeners for the hosts of Ingresses. Each has its host's certificate, and hides its requests from other routes.

use std::collections::BTreeMap;
use std::sync::Arc;

use postern_config::{
    Attachment, CertificateKey, Config, Hostname, Listener, ListenerName, ListenerParts, Port, Protocol,
    Resource, Route, TlsParameters,
};

use crate::ingress::live::clients::HostClients;
use crate::ingress::live::handshakes;
use crate::inputs::parents::ParentListener;
use crate::tls::certificates::Pair;

/// Moves the attachments of an Ingress's route to the dedicated listeners of its hosts. The Ingress's catch-all route, which has
/// no hostname, is attached to the dedicated listeners of `hosts`, for their unmatched paths. Of the Gateway's listeners it keeps
/// only those without a hostname, because a host that a listener names may belong to another tenant.
pub(crate) fn attach(
    attachments: &mut Vec<Attachment>,
    listeners: &[Arc<ParentListener>],
    hosts: &[Hostname],
) {
    let own = |listener: &ListenerName, host: &Hostname| {
        let found = listeners.iter().find(|it| it.key.name == *listener)?;
        match &found.hostname {
            Some(all) if all == host => Some(listener.clone()),
            Some(all) if !all.is_wildcard() || all.intersect(host).is_none() => None,
            _ => Some(ListenerParts::join(listener, host)),
        }
    };
    let mut further = Vec::new();
    for attachment in attachments.iter_mut() {
        match attachment.hostnames.as_slice() {
            [] => further.extend(hosts.iter().filter_map(|host| {
                Some(Attachment { listener: own(&attachment.listener, host)?, hostnames: Vec::new() })
            })),
            [host @ Hostname::Exact(_)] => {
                if let Some(name) = own(&attachment.listener, host) {
                    attachment.listener = name;
                }
            }
            _ => {}
        }
    }
    let is_for_all =
        |name: &ListenerName| listeners.iter().any(|it| it.key.name == *name && it.hostname.is_none());
    attachments.retain(|attachment| !attachment.hostnames.is_empty() || is_for_all(&attachment.listener));
    attachments.extend(further);
    attachments.sort_by(|a, b| a.listener.cmp(&b.listener));
}

/// Returns the dedicated listeners of Ingress hosts that a route is attached to.
pub(crate) fn of_route(route: &Route) -> impl Iterator<Item = &ListenerName> {
    route
        .attachments
        .iter()
        .map(|attachment| &attachment.listener)
        .filter(|name| ListenerParts::of(name).hostname().is_some())
}

/// Returns the listener names, each made of a Gateway's listener and a host, for which the route of an Ingress adds something to
/// the configuration: a dedicated listener for an exact host, or certificates for a wildcard host.
pub(crate) fn additions(attachments: &[Attachment]) -> impl Iterator<Item = ListenerName> {
    attachments.iter().filter_map(|Attachment { listener, hostnames }| match hostnames.as_slice() {
        [host] if host.is_wildcard() => Some(ListenerParts::join(listener, host)),
        _ => ListenerParts::of(listener).hostname().map(|_| listener.clone()),
    })
}

/// Returns the certificates of a wildcard host, also as resources. A listener that names the wildcard keeps its own.
pub(crate) fn of_wildcard<'a>(
    gateway: &Config,
    name: &ListenerName,
    offered: impl Iterator<Item = &'a (CertificateKey, Pair)>,
) -> Option<(Arc<Vec<CertificateKey>>, Vec<Resource>)> {
    let parts = ListenerParts::of(name);
    let (listener, wildcard) = (gateway.listeners.get(parts.origin)?, parts.hostname()?);
    listener.protocol.termination()?;
    let is_wider =
        listener.hostname.as_ref().is_none_or(|own| wildcards_above(&wildcard).any(|above| above == *own));
    let all = BTreeMap::from_iter(offered.map(|(key, pair)| (key.clone(), pair.certificate.clone())));
    let resources = all.iter().map(|(key, content)| Resource::Certificate(key.clone(), content.clone()));
    (is_wider && !all.is_empty()).then(|| (Arc::new(all.keys().cloned().collect()), resources.collect()))
}

/// Returns a host's dedicated listener, derived from a listener of the Gateway, with the certificates and CAs that it adds. It
/// validates `clients` unless the Gateway's listener has a validation, which no tenant may replace.
pub(crate) fn listener<'a>(
    gateway: &Config,
    name: &ListenerName,
    offered: impl Iterator<Item = &'a (CertificateKey, Pair)>,
    clients: Option<&HostClients>,
    tls: Option<&TlsParameters>,
) -> Option<(Arc<Listener>, Vec<Resource>)> {
    let parts = ListenerParts::of(name);
    let mut listener =
        Listener { hostname: parts.hostname(), ..Listener::clone(gateway.listeners.get(parts.origin)?) };
    let mut added = Vec::new();
    for (key, pair) in offered {
        if let Protocol::Https { certificates, .. } = &mut listener.protocol
            && !certificates.contains(key)
        {
            certificates.insert(0, key.clone());
            added.push(Resource::Certificate(key.clone(), pair.certificate.clone()));
        }
    }
    if let (Protocol::Https { client_validation: validation @ None, .. }, Some(clients)) =
        (&mut listener.protocol, clients)
    {
        *validation = Some(clients.validation.clone());
        added.extend(clients.authorities.iter().cloned().map(|(key, it)| Resource::Authority(key, it)));
    }
    if let (Protocol::Https { .. }, Some(wanted)) = (&listener.protocol, tls) {
        listener.tls = handshakes::narrowed(&listener.tls, wanted);
    }
    Some((Arc::new(listener), added))
}

/// An index of the listeners of a configuration, before the dedicated listeners of hosts are added.
pub(crate) struct Listeners<'a> {
    config: &'a Config,
    /// The listener names by port and hostname.
    names: BTreeMap<(Port, Option<&'a Hostname>), &'a ListenerName>,
}

/// A port and hostname for which a route asks to get requests.
#[derive(Debug, Eq, PartialEq)]
pub(crate) struct Place {
    /// The port.
    pub(crate) port: Port,
    /// The hosts; `None` is all.
    pub(crate) hosts: Option<Hostname>,
}

impl<'a> Listeners<'a> {
    /// Returns the listeners of a configuration.
    pub(crate) fn new(config: &'a Config) -> Self {
        let mut names = BTreeMap::new();
        for (name, listener) in &config.listeners {
            names.entry((listener.port, listener.hostname.as_ref())).or_insert(name);
        }
        Self { config, names }
    }

    /// Returns the port and the hosts that one hostname of a route stands for on a listener, and whether requests for them reach
    /// that listener. They do not if another listener on the port has a more specific hostname.
    pub(crate) fn place(&self, listener: &str, hostname: Option<&Hostname>) -> Option<(Place, bool)> {
        let parts = ListenerParts::of(listener);
        let (name, own) = (parts.origin, parts.hostname());
        let found = self.config.listeners.get(name)?;
        let hosts = own.or_else(|| match (hostname, &found.hostname) {
            (Some(hostname), Some(of_listener)) => hostname.intersect(of_listener),
            (hostname, of_listener) => hostname.or(of_listener.as_ref()).cloned(),
        });
        let is_reached = self.taker(found.port, hosts.as_ref()).is_some_and(|taker| taker == name);
        Some((Place { port: found.port, hosts }, is_reached))
    }

    /// Returns the listener that requests for all of these hosts reach: the one with the most specific hostname.
    pub(crate) fn taker(&self, port: Port, hosts: Option<&Hostname>) -> Option<&'a ListenerName> {
        let named = |hostname: Option<&Hostname>| self.names.get(&(port, hostname)).copied();
        let above =
            || hosts.into_iter().flat_map(wildcards_above).find_map(|wildcard| named(Some(&wildcard)));
        named(hosts).or_else(above).or_else(|| named(None))
    }
}

/// Returns the wildcards that cover all hosts of a hostname, from the most specific one on.
pub(crate) fn wildcards_above(hostname: &Hostname) -> impl Iterator<Item = Hostname> {
    let name = match hostname {
        Hostname::Exact(name) => name.as_str(),
        Hostname::Wildcard(suffix) => suffix.trim_start_matches('.'),
    };
    name.match_indices('.').map(|(dot, _)| Hostname::Wildcard(name[dot..].into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wildcards_above_a_hostname_cover_it() {
        let above = |hostname: &str| {
            let hostname: Hostname = hostname.parse().expect("a hostname");
            wildcards_above(&hostname).map(|it| it.to_string()).collect::<Vec<_>>()
        };
        assert_eq!(above("a.b.example"), ["*.b.example", "*.example"]);
        assert_eq!(above("*.b.example"), ["*.example"]);
        assert_eq!(above("localhost"), [""; 0]);
    }
}
