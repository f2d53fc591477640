//! An `every` test as it is written in a test file.

use std::collections::BTreeSet;
use std::fmt;
use std::net::IpAddr;

use ipnet::IpNet;
use postern_config::{BackendKey, Hostname, ObjectKey, PathMatch, RouteMatch};
use postern_dataplane::dry_run::normalized_path;
use serde::Deserialize;

use super::survey::Survey;
use crate::describe::access::Protection;
use crate::describe::destination::Destination;
use crate::input::Input;
use crate::route::method;

/// An `every` test: a statement about all requests that a selector chooses.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Entry {
    pub(super) every: Selector,
    #[serde(default)]
    pub(super) except: Vec<Selector>,
    #[serde(default)]
    pub(super) except_clients: Vec<Network>,
    pub(super) expect: Expected,
}

/// Selects the requests that fulfill all of the fields below.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
pub(super) struct Selector {
    /// The name of a GatewayClass.
    pub class: Option<String>,
    pub gateway: Option<ObjectKey>,
    pub port: Option<u16>,
    pub host: Option<Hostname>,
    pub method: Option<String>,
    pub path: Option<String>,
    pub path_prefix: Option<String>,
    pub backend: Option<BackendName>,
}

#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
pub(super) struct Expected {
    /// The minimum protection.
    pub protection: Option<Protection>,
    /// An AccessPolicy that checks the requests, as `NAMESPACE/NAME`.
    pub policy: Option<String>,
    pub scheme: Option<String>,
    pub namespace: Option<String>,
    pub rate_limit: Option<bool>,
}

/// `NAMESPACE/NAME[:PORT]`, of any kind of backend.
#[derive(Clone, Debug, Deserialize)]
#[serde(try_from = "String")]
pub(super) struct BackendName {
    pub object: ObjectKey,
    port: Option<u16>,
    /// The other backends that may lead to the same endpoints.
    aliases: BTreeSet<BackendKey>,
}

/// A network in CIDR notation, or an address.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(try_from = "String")]
pub(super) struct Network(pub IpNet);

impl Entry {
    /// Fails with a message if the test states nothing, or if no request could fulfill one of its fields.
    pub fn check(&self) -> Result<(), String> {
        let Expected { protection, policy, scheme, rate_limit, .. } = &self.expect;
        let mistake = if self.expect == Expected::default() {
            Some(
                "it expects nothing: set `protection`, `policy`, `scheme`, `namespace` or `rateLimit` under `expect`"
                    .into(),
            )
        } else if matches!(protection, Some(Protection::Open | Protection::Closed)) {
            Some("`protection` is the least that requests need: use restricted, external or login".into())
        } else if policy.as_ref().is_some_and(|name| !name.contains('/')) {
            Some("`policy` names an AccessPolicy: write NAMESPACE/NAME".into())
        } else if scheme.as_ref().is_some_and(|scheme| scheme != "https") {
            Some("`scheme` can only be https".into())
        } else if *rate_limit == Some(false) {
            Some("`rateLimit` can only be true".into())
        } else {
            self.except.iter().chain([&self.every]).find_map(Selector::mistake)
        };
        mistake.map_or(Ok(()), |mistake| Err(format!("`{self}`: {mistake}")))
    }

    /// Returns whether all clients of these networks are excepted from the test.
    pub(super) fn excepts_all(&self, networks: &[String]) -> bool {
        networks.iter().all(|text| Network::parse(text).is_some_and(|network| self.excepts(network.0)))
    }

    pub(super) fn excepts(&self, network: IpNet) -> bool {
        self.except_clients.iter().any(|excepted| excepted.0.contains(&network))
    }
}

/// Names the test, as in `every {backend: shop/admin}`.
impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Selector { class, gateway, port, host, method, path, path_prefix, backend } = &self.every;
        let fields = [
            class.as_ref().map(|class| format!("class: {class}")),
            gateway.as_ref().map(|gateway| format!("gateway: {gateway}")),
            port.map(|port| format!("port: {port}")),
            host.as_ref().map(|host| format!("host: {host}")),
            method.as_ref().map(|method| format!("method: {method}")),
            path.as_ref().map(|path| format!("path: {path}")),
            path_prefix.as_ref().map(|prefix| format!("pathPrefix: {prefix}")),
            backend.as_ref().map(|BackendName { object, port, .. }| {
                format!("backend: {object}{}", port.map(|port| format!(":{port}")).unwrap_or_default())
            }),
        ];
        write!(f, "every {{{}}}", Vec::from_iter(fields.into_iter().flatten()).join(", "))
    }
}

impl Selector {
    fn mistake(&self) -> Option<String> {
        if self.path.is_some() && self.path_prefix.is_some() {
            return Some("set either `path` or `pathPrefix`".into());
        }
        let is_path = |path: &str| {
            path.starts_with('/') && !path.contains(['?', '#', '*']) && normalized_path(path).is_some()
        };
        match self.path.iter().chain(&self.path_prefix).find(|path| !is_path(path)) {
            Some(path) => Some(format!(
                "`{path}` is not a path: begin with `/`, and leave out wildcards, spaces and the query"
            )),
            None => method(self.method.as_ref()?).err(),
        }
    }

    /// Returns whether the selector can select requests at a Gateway of a class.
    pub fn has_gateway(&self, gateway: &ObjectKey, class: &str) -> bool {
        self.gateway.as_ref().is_none_or(|own| own == gateway)
            && self.class.as_ref().is_none_or(|own| own == class)
    }

    pub fn has_path(&self) -> bool {
        self.path.is_some() || self.path_prefix.is_some()
    }

    /// Returns the selector's conditions on the path and the method.
    pub fn conditions(&self) -> RouteMatch {
        let exact = self.path.as_deref().and_then(normalized_path).map(PathMatch::Exact);
        let prefix = self.path_prefix.as_deref().and_then(normalized_path).map(PathMatch::PathPrefix);
        let method = self.method.as_deref().map(str::to_ascii_uppercase);
        RouteMatch { path: exact.or(prefix).unwrap_or_default(), method, ..RouteMatch::default() }
    }
}

impl BackendName {
    /// Returns whether a backend has this name, or may lead to the same endpoints.
    pub fn is(&self, backend: &BackendKey) -> bool {
        self.names(backend) || self.aliases.contains(backend)
    }

    /// Returns a note that `backend` is selected only because it may share endpoints with the named backend; `None` if it has
    /// that name.
    pub fn condition_for(&self, backend: &BackendKey) -> Option<String> {
        (!self.names(backend)).then(|| {
            format!("{backend} can have the endpoints of {}; if it has not, add it to `except`", self.object)
        })
    }

    /// Finds the backends of all Gateways that may lead to the same endpoints.
    pub(super) fn find_aliases<'s, 'i: 's>(
        &mut self,
        input: &Input,
        surveys: impl Iterator<Item = &'s Survey<'i>>,
    ) {
        let configs = input.translation.plans.values().map(|plan| &*plan.config);
        let mut named =
            Vec::from_iter(configs.flat_map(|config| Destination::all_of(input, config, &self.object)));
        named.retain(|destination| self.names(destination.key()));
        for (key, destination) in surveys.flat_map(Survey::destinations) {
            if named.iter().any(|own| own.may_overlap(destination)) {
                self.aliases.insert((*key).clone());
            }
        }
    }

    fn names(&self, backend: &BackendKey) -> bool {
        self.object == backend.object && self.port.is_none_or(|port| port == backend.port.number)
    }
}

impl TryFrom<String> for BackendName {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let (object, port) =
            text.split_once(':').map_or((&*text, None), |(object, port)| (object, Some(port)));
        match (object.parse(), port.map(str::parse).transpose()) {
            (Ok(object), Ok(port)) => Ok(Self { object, port, aliases: BTreeSet::new() }),
            _ => Err(format!("`{text}` is not a backend: write NAMESPACE/NAME or NAMESPACE/NAME:PORT")),
        }
    }
}

impl Network {
    pub fn parse(text: &str) -> Option<Self> {
        text.parse().ok().or_else(|| text.parse::<IpAddr>().ok().map(IpNet::from)).map(Self)
    }
}

impl TryFrom<String> for Network {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        Self::parse(&text).ok_or_else(|| format!("`{text}` is not a network: write one like 192.0.2.0/24"))
    }
}
