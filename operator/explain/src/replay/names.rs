//! Finds the backend that a log names in another proxy's spelling, and the hosts that lead to that backend.

use std::borrow::Cow;
use std::collections::{BTreeSet, HashMap, HashSet};

use foldhash::fast::RandomState;
use k8s_openapi::api::networking::v1::IngressBackend;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use postern_config::{BackendKey, Hostname};
use smol_str::SmolStr;

use crate::input::Input;

/// The most hosts that are tried for a line without one.
const MAX_HOSTS: usize = 32;
/// The host that stands for all hosts that no manifest names.
const OTHER_HOST: &str = "unlisted.invalid";

/// The backends and hosts for each backend name in a log. Most entries are stored inline, because following a pointer would cost
/// another CPU cache miss for each log line.
pub(super) struct Names {
    meanings: HashMap<SmolStr, Meaning, RandomState>,
    aliases: HashSet<String>,
    all_hosts: Few,
}

/// The backends that one name in a log can stand for, and the hosts that lead to them.
#[derive(Default)]
struct Meaning {
    backends: Option<Few>,
    hosts: Option<Few>,
}

/// A list that usually has one item.
enum Few {
    One(SmolStr),
    Any(Box<[SmolStr]>),
}

/// The backends and hosts of the old and the new manifests, by the names that logs use for them.
#[derive(Default)]
struct Indices {
    /// Postern's names of backends, by each name that a proxy logs for them and by the addresses of their endpoints.
    backends: HashMap<String, BTreeSet<String>>,
    /// The ExternalName Services, as `NAMESPACE-NAME`, which is how their backend names begin in other proxies' logs.
    aliases: HashSet<String>,
    /// The hosts that lead to a backend, by each name that a proxy logs for it.
    hosts: HashMap<String, Vec<String>>,
    /// One host for each hostname of the manifests, and [`OTHER_HOST`].
    all_hosts: Vec<String>,
}

impl Indices {
    fn new(source: &Input, new: &Input) -> Self {
        let mut names = Self::default();
        let mut hostnames = BTreeSet::<&Hostname>::new();
        for input in [source, new] {
            for (key, service) in input.snapshot.objects.services.iter() {
                if service.spec.as_ref().is_some_and(|spec| spec.type_.as_deref() == Some("ExternalName")) {
                    names.aliases.insert(format!("{}-{}", key.namespace, key.name));
                }
            }
            for config in input.translation.plans.values().map(|plan| &plan.config) {
                hostnames.extend(config.listeners.values().filter_map(|listener| listener.hostname.as_ref()));
                let attachments = config.routes.values().flat_map(|route| &route.attachments);
                hostnames.extend(attachments.flat_map(|attachment| &attachment.hostnames));
                for (key, backend) in config.backends.iter() {
                    let endpoints = backend.endpoints.iter().filter(|_| std::ptr::eq(input, source));
                    for name in spellings(input, key).into_iter().chain(endpoints.map(ToString::to_string)) {
                        names.backends.entry(name).or_default().insert(key.without_filter().to_string());
                    }
                }
            }
        }
        let host = |hostname: &Hostname| hostname.to_string().replacen('*', "unlisted", 1);
        names.all_hosts = hostnames.into_iter().map(host).chain([OTHER_HOST.to_owned()]).collect();
        names.add_routes(source);
        names.add_ingresses(source);
        names
    }

    fn add_routes(&mut self, input: &Input) {
        for config in input.translation.plans.values().map(|plan| &plan.config) {
            for route in config.routes.values() {
                let mut hostnames = BTreeSet::new();
                for attachment in &route.attachments {
                    let listener = config
                        .listeners
                        .get(&attachment.listener)
                        .filter(|_| attachment.hostnames.is_empty());
                    hostnames.extend(listener.map(|listener| listener.hostname.as_ref()));
                    hostnames.extend(attachment.hostnames.iter().map(Some));
                }
                let backends = BTreeSet::from_iter(route.rules.iter().flat_map(|rule| rule.backends()));
                for name in backends.into_iter().flat_map(|key| spellings(input, key)) {
                    hostnames.iter().for_each(|hostname| self.add_hosts(&name, *hostname));
                }
            }
        }
    }

    /// Adds the hosts of Ingresses, which also name backends that Postern cannot resolve, such as missing Services.
    fn add_ingresses(&mut self, input: &Input) {
        for (key, ingress) in input.snapshot.objects.ingresses.iter() {
            for rule in ingress.spec.iter().flat_map(|spec| spec.rules.iter().flatten()) {
                let hostname = rule.host.as_ref().and_then(|host| host.parse::<Hostname>().ok());
                let paths = rule.http.iter().flat_map(|http| &http.paths);
                for name in paths.filter_map(|path| upstream(&key.namespace, &path.backend)) {
                    self.add_hosts(&name, hostname.as_ref());
                }
            }
        }
    }

    fn add_hosts(&mut self, name: &str, hostname: Option<&Hostname>) {
        let hosts = self.hosts.entry(name.into()).or_default();
        let candidates = match hostname {
            Some(Hostname::Exact(host)) => std::slice::from_ref(host),
            _ => &self.all_hosts[..],
        };
        for host in candidates.iter().filter(|host| hostname.is_none_or(|hostname| hostname.matches(host))) {
            if hosts.len() > MAX_HOSTS {
                break;
            }
            if !hosts.contains(host) {
                hosts.push(host.clone());
            }
        }
    }
}

impl Names {
    /// Indexes the backends of both versions of the manifests. Their endpoints and hosts are taken from `source`: the old
    /// manifests if they are given, and else the new ones.
    pub(super) fn new(source: &Input, new: &Input) -> Self {
        let Indices { backends, aliases, hosts, all_hosts } = Indices::new(source, new);
        let mut meanings = HashMap::<SmolStr, Meaning, RandomState>::default();
        for (name, backends) in backends {
            meanings.entry(name.into()).or_default().backends = Some(Few::new(&Vec::from_iter(backends)));
        }
        for (name, hosts) in hosts {
            meanings.entry(name.into()).or_default().hosts = Some(Few::new(&hosts));
        }
        Self { meanings, aliases, all_hosts: Few::new(&all_hosts) }
    }

    /// Returns the backends that a proxy logs as `name`, or that have an endpoint with this address.
    pub(super) fn backends(&self, name: &str) -> Option<&[SmolStr]> {
        self.meanings.get(&*plain(name))?.backends.as_ref().map(Few::as_slice)
    }

    /// Returns whether a name is that of an ExternalName Service with a port. Postern names such a backend by its target instead.
    pub(super) fn is_alias(&self, name: &str) -> bool {
        name.match_indices('-').any(|(end, _)| self.aliases.contains(&name[..end]))
    }

    /// Returns the hosts of a backend, or else all hosts, and whether the list has all hosts. The list is empty if there are more
    /// than [`MAX_HOSTS`].
    pub(super) fn hosts(&self, backend: Option<&str>) -> (&[SmolStr], bool) {
        let hosts = backend.and_then(|name| self.meanings.get(&*plain(name))?.hosts.as_ref());
        let hosts = hosts.unwrap_or(&self.all_hosts).as_slice();
        (if hosts.len() > MAX_HOSTS { &[] } else { hosts }, hosts.len() == self.all_hosts.as_slice().len())
    }
}

impl Few {
    fn new(items: &[String]) -> Self {
        match items {
            [only] => Self::One(SmolStr::new(only)),
            _ => Self::Any(items.iter().map(SmolStr::new).collect()),
        }
    }

    fn as_slice(&self) -> &[SmolStr] {
        match self {
            Self::One(only) => std::slice::from_ref(only),
            Self::Any(items) => items,
        }
    }
}

/// Removes Traefik's provider from `shop-api-80@kubernetes`, and the filter from Postern's `shop/api@shop.tls:80`. Istio's
/// names become Postern's.
pub(super) fn plain(name: &str) -> Cow<'_, str> {
    if let Some((namespace, service, port)) = of_istio(name) {
        return format!("{namespace}/{service}:{port}").into();
    }
    match name.split_once('@').map(|(first, rest)| (first, rest.rsplit_once(':'))) {
        Some((object, Some((_, port)))) => format!("{object}:{port}").into(),
        Some((service, None)) => service.into(),
        None => name.into(),
    }
}

/// Returns the namespace, the name and the port of the Service in `outbound|80|SUBSET|api.shop.svc.cluster.local`.
pub(super) fn of_istio(cluster: &str) -> Option<(&str, &str, &str)> {
    let (port, rest) = cluster.strip_prefix("outbound|")?.split_once('|')?;
    let (service, namespace) = rest.split_once('|')?.1.split_once(".svc.")?.0.split_once('.')?;
    Some((namespace, service, port))
}

/// Returns Postern's name of a backend, and the names that ingress-nginx and Traefik give it, with the number, name or target of
/// the port.
fn spellings(input: &Input, key: &BackendKey) -> Vec<String> {
    let ((namespace, name), number) = (key.object.parts(), key.port.number);
    let service = input.snapshot.objects.services.get(&key.object).and_then(|service| service.spec.as_ref());
    let ports = service.into_iter().flat_map(|spec| spec.ports.iter().flatten());
    let own = ports.clone().filter(|port| port.port == i32::from(number));
    let targets = own.clone().filter_map(|port| match port.target_port {
        Some(IntOrString::Int(target)) if ports.clone().all(|other| other.port != target) => {
            Some(target.to_string())
        }
        _ => None,
    });
    let named = own.filter_map(|port| port.name.clone()).chain(targets);
    let foreign = named.chain([number.to_string()]).map(|port| format!("{namespace}-{name}-{port}"));
    foreign.chain([key.without_filter().to_string()]).collect()
}

fn upstream(namespace: &str, backend: &IngressBackend) -> Option<String> {
    let service = backend.service.as_ref()?;
    let port = service.port.as_ref()?;
    let port = port.number.map(|number| number.to_string()).or_else(|| port.name.clone())?;
    Some(format!("{namespace}-{}-{port}", service.name))
}
