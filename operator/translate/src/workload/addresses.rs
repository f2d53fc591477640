//! Compares the addresses that a Gateway requests in `spec.addresses` with those that it has (GEP-5093).

use std::collections::BTreeMap;
use std::net::IpAddr;

use postern_api::types::{GatewayAddress, GatewayStatusAddress};

use crate::refusal::{Reason, Refusal};
use crate::snapshot::ObservedGateway;

/// The address type of IP addresses.
pub(crate) const IP_ADDRESS: &str = "IPAddress";
/// The address type of DNS names, which some load balancers have in place of IP addresses.
pub(crate) const HOSTNAME: &str = "Hostname";
/// The routability of an address that is the cluster IP of a Service.
pub(crate) const CLUSTER: &str = "Cluster";
/// The routability that is reserved for conformance tests. It guarantees nothing, so an address of the cluster will do.
const SENTINEL: &str = "testing.x-k8s.io/sentinel";
/// The most addresses that the API server accepts in the status of a Gateway.
const MAX_ADDRESSES: usize = 16;

/// An address that a Gateway asks for.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum Wanted<'a> {
    /// Any hostname.
    Hostname,
    /// An address of the kind that the Gateway's Service type provides: a specific one, or any if `None`.
    Default(Option<&'a str>),
    /// A cluster IP: a specific one, or any if `None`.
    Cluster(Option<&'a str>),
    /// A type or routability that no cluster can provide.
    Unsupported,
}

impl<'a> Wanted<'a> {
    /// Returns what an entry of `spec.addresses` asks for.
    pub fn new(request: &'a GatewayAddress) -> Self {
        let value = request.value.as_deref().filter(|value| !value.is_empty());
        let routability = request.routability.as_deref().unwrap_or_default();
        match (request.kind.as_deref().unwrap_or(IP_ADDRESS), routability) {
            (HOSTNAME, "") => Self::Hostname,
            (IP_ADDRESS, "") => Self::Default(value),
            (IP_ADDRESS, CLUSTER | SENTINEL) => Self::Cluster(value),
            _ => Self::Unsupported,
        }
    }

    /// Returns whether the Service type of the Gateway decides which address this request gets.
    pub(crate) fn is_default(self) -> bool {
        matches!(self, Self::Hostname | Self::Default(_))
    }

    /// Returns the specific address that is requested, if any.
    pub(crate) fn value(self) -> Option<&'a str> {
        match self {
            Self::Default(value) | Self::Cluster(value) => value,
            Self::Hostname | Self::Unsupported => None,
        }
    }

    fn fits(self, address: &GatewayStatusAddress) -> bool {
        let kind = if self == Self::Hostname { HOSTNAME } else { IP_ADDRESS };
        address.kind.as_deref() == Some(kind)
            && self.value().is_none_or(|value| same_address(&address.value, value))
    }
}

/// The result of matching a Gateway's requested addresses with those that it has.
#[derive(Debug)]
pub(crate) struct Assignment {
    /// The addresses for the Gateway's status.
    pub(crate) addresses: Vec<GatewayStatusAddress>,
    /// Whether a cluster has assigned the addresses.
    is_assigned: bool,
    /// Whether any entry of `spec.addresses` is satisfied.
    is_partial: bool,
    /// The entries of `spec.addresses` that are not satisfied.
    missing: Vec<Missing>,
}

/// An entry of a Gateway's `spec.addresses` that is not satisfied.
#[derive(Debug)]
struct Missing {
    /// The index of the request in `spec.addresses`.
    index: usize,
    /// Whether the request names a specific address and no routability.
    is_static: bool,
    /// The problem, followed by the fix.
    why: String,
}

impl Assignment {
    /// Finds the addresses of a Gateway whose `spec.addresses` are `requests`.
    pub(crate) fn new(requests: &[GatewayAddress], observed: &ObservedGateway) -> Self {
        let own = in_order_of_listing(observed.addresses.clone());
        let (mut addresses, missing) = match &observed.requested {
            Some(requested) if !requests.is_empty() => assign(requests, own, requested.further.clone()),
            _ => keep(requests, own),
        };
        addresses.truncate(MAX_ADDRESSES);
        let is_partial = missing.len() < requests.len();
        let missing = missing.into_iter().map(|index| {
            let wanted = Wanted::new(&requests[index]);
            let obstacle = observed.requested.as_ref().and_then(|requested| requested.obstacles.get(&index));
            let why = obstacle.cloned().unwrap_or_else(|| why(wanted, &requests[index], &observed.addresses));
            Missing { index, is_static: matches!(wanted, Wanted::Default(Some(_))), why }
        });
        Self {
            is_assigned: observed.requested.is_some() && !addresses.is_empty(),
            is_partial,
            missing: missing.collect(),
            addresses,
        }
    }

    /// Returns why the Gateway is not programmed: it lacks a specific requested address, or has no address at all.
    pub(crate) fn not_programmed(&self) -> Option<Refusal> {
        if let Some(unusable) = self.missing.iter().find(|missing| missing.is_static) {
            return Some(Reason::AddressNotUsable.because(unusable.why.as_str()));
        }
        let first = self.missing.first().filter(|_| self.addresses.is_empty())?;
        Some(Reason::AddressNotAssigned.because(first.why.as_str()))
    }

    /// Returns the condition `AddressesAssigned`, with the unsatisfied requests as its error; `None` before any assignment.
    pub(crate) fn condition(&self) -> Option<Result<(), Refusal>> {
        if self.missing.is_empty() {
            return self.is_assigned.then_some(Ok(()));
        }
        let reason = if self.is_partial { Reason::PartiallyAssigned } else { Reason::NotAssigned };
        let all =
            self.missing.iter().map(|Missing { index, why, .. }| format!("`addresses[{index}]`: {why}"));
        Some(Err(reason.because(Vec::from_iter(all).join("; "))))
    }
}

/// Sorts the addresses if the status has no room for all of them, as when a load balancer lists every node. The status then lists
/// the same ones however the load balancer orders them. IPv4 addresses, IPv6 addresses and hostnames alternate, so that each kind
/// appears.
fn in_order_of_listing(mut addresses: Vec<GatewayStatusAddress>) -> Vec<GatewayStatusAddress> {
    if addresses.len() <= MAX_ADDRESSES {
        return addresses;
    }
    let ip = |address: &GatewayStatusAddress| address.value.parse::<IpAddr>().ok();
    addresses.sort_by_cached_key(|address| (ip(address), address.value.clone()));
    let mut counts = BTreeMap::<_, usize>::new();
    let with_turn = |address: GatewayStatusAddress| {
        let count = counts.entry(ip(&address).map(|ip| ip.is_ipv6())).or_default();
        *count += 1;
        (*count, address)
    };
    let mut turns = Vec::from_iter(addresses.into_iter().map(with_turn));
    turns.sort_by_key(|(turn, _)| *turn);
    turns.into_iter().map(|(_, address)| address).collect()
}

/// Finds an address for each entry of `spec.addresses`. Returns the addresses for the status, and the indexes of the entries that
/// got none. `own` are the Gateway's default addresses, such as those of its load balancer, and `further` its additional cluster
/// IPs.
fn assign(
    requests: &[GatewayAddress],
    mut own: Vec<GatewayStatusAddress>,
    mut further: Vec<GatewayStatusAddress>,
) -> (Vec<GatewayStatusAddress>, Vec<usize>) {
    let mut order = Vec::from_iter(0..requests.len());
    // Requests for a specific address go first, since they cannot use any other.
    order.sort_by_key(|index| Wanted::new(&requests[*index]).value().is_none());
    let mut found = BTreeMap::new();
    for index in order {
        found.extend(take(&requests[index], &mut own, &mut further).map(|address| (index, address)));
    }
    let missing = Vec::from_iter((0..requests.len()).filter(|index| !found.contains_key(index)));
    let mut addresses = Vec::from_iter(found.into_values());
    // If a load balancer has assigned another address than the requested one, clients can still reach the Gateway there, so the
    // status lists it.
    if missing.iter().any(|index| Wanted::new(&requests[*index]).is_default()) {
        addresses.append(&mut own);
    }
    (addresses, missing)
}

/// Takes the address for an entry of `spec.addresses` out of the Gateway's unassigned addresses.
fn take(
    request: &GatewayAddress,
    own: &mut Vec<GatewayStatusAddress>,
    further: &mut Vec<GatewayStatusAddress>,
) -> Option<GatewayStatusAddress> {
    let wanted = Wanted::new(request);
    let fits = |address: &GatewayStatusAddress| wanted.fits(address);
    match wanted {
        Wanted::Unsupported => None,
        Wanted::Hostname | Wanted::Default(None) => remove(own, fits),
        Wanted::Default(Some(_)) => remove(own, fits).or_else(|| remove(further, fits)),
        Wanted::Cluster(_) => {
            let is_inside = |address: &GatewayStatusAddress| address.routability.as_deref() == Some(CLUSTER);
            let found = remove(further, fits)
                .or_else(|| remove(own, |address| is_inside(address) && fits(address)))?;
            // The status repeats the requested routability instead of `Cluster`. The two differ for `SENTINEL`, which conformance
            // tests request.
            Some(GatewayStatusAddress { routability: request.routability.clone(), ..found })
        }
    }
}

fn remove(
    from: &mut Vec<GatewayStatusAddress>,
    fits: impl Fn(&GatewayStatusAddress) -> bool,
) -> Option<GatewayStatusAddress> {
    Some(from.remove(from.iter().position(fits)?))
}

/// Returns the Gateway's `own` addresses, for when it has no `spec.addresses` or no cluster assigns any. Also returns the indexes
/// of the unsupported requests, the only ones that count as unsatisfied. If all requests are unsupported, no address is returned.
fn keep(
    requests: &[GatewayAddress],
    mut own: Vec<GatewayStatusAddress>,
) -> (Vec<GatewayStatusAddress>, Vec<usize>) {
    let is_missing = |index: &usize| Wanted::new(&requests[*index]) == Wanted::Unsupported;
    let missing = Vec::from_iter((0..requests.len()).filter(is_missing));
    own.retain(|_| requests.is_empty() || missing.len() < requests.len());
    (own, missing)
}

/// Returns why an entry of `spec.addresses` is not satisfied, and what to do, given the Gateway's default addresses.
fn why(wanted: Wanted<'_>, request: &GatewayAddress, own: &[GatewayStatusAddress]) -> String {
    let has = |kind: &str| own.iter().any(|address| address.kind.as_deref() == Some(kind));
    match wanted {
        Wanted::Unsupported if request.kind.as_deref() == Some(HOSTNAME) => {
            "`routability` is not supported for the type Hostname: remove it, or use the type IPAddress"
                .into()
        }
        Wanted::Unsupported => {
            let routability = request.routability.as_deref().unwrap_or_default();
            format!("the routability `{routability}` is not supported: use `{CLUSTER}`, or remove it")
        }
        Wanted::Default(Some(value)) | Wanted::Cluster(Some(value)) => {
            format!(
                "the address `{value}` was not assigned: request an address that is available to the cluster's Services or \
                 load balancer"
            )
        }
        Wanted::Hostname if has(IP_ADDRESS) => {
            "the Gateway's Service has IP addresses but no hostname: use the type IPAddress".into()
        }
        Wanted::Default(None) if has(IP_ADDRESS) => format!(
            "the Gateway's Service has no additional IP address: remove the entry, or ask for the routability `{CLUSTER}`"
        ),
        Wanted::Default(None) if has(HOSTNAME) => {
            "the Gateway's Service has a hostname but no IP address: use the type Hostname".into()
        }
        Wanted::Hostname | Wanted::Default(None) | Wanted::Cluster(None) => {
            "no address has been assigned yet".into()
        }
    }
}

/// Returns whether two texts are the same address. IPv6 addresses have several spellings.
fn same_address(one: &str, other: &str) -> bool {
    let ip = |text: &str| text.parse::<IpAddr>().ok();
    one == other || ip(one).is_some_and(|one| ip(other) == Some(one))
}
