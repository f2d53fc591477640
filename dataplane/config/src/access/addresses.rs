//! Allowed and denied networks, flattened into sorted ranges that do not overlap.

use std::net::IpAddr;

use ipnet::IpNet;

use crate::AddressList;

/// A compiled [`AddressList`]. An IPv6 network such as `::/0` contains no IPv4 client.
#[derive(Debug)]
pub(super) struct Addresses {
    v4: Ranges,
    v6: Ranges,
}

/// The first address of each range, and whether it is admitted. Of ranges with the same start, only the last one has addresses.
#[derive(Debug)]
struct Ranges(Box<[(u128, bool)]>);

struct Network {
    first: u128,
    last: u128,
    is_denied: bool,
}

impl Addresses {
    pub(super) fn new(list: &AddressList) -> Result<Self, String> {
        let (mut v4, mut v6) = (Vec::new(), Vec::new());
        let allowed = list.allow.as_deref().unwrap_or_default();
        for (field, texts, is_denied) in [("allow", allowed, false), ("deny", &list.deny[..], true)] {
            for (index, text) in texts.iter().enumerate() {
                let network = text.parse::<IpNet>().or_else(|_| text.parse::<IpAddr>().map(IpNet::from));
                let network = network.map_err(|_| {
                    format!(
                        "addresses.{field}[{index}]: `{text}` is not a network; write one like 192.0.2.0/24"
                    )
                })?;
                let (first, last) = (network.network(), network.broadcast());
                // Only a network that is IPv4-mapped as a whole begins with such an address.
                let (family, first, last) = match first.to_canonical() {
                    first @ IpAddr::V4(_) => (&mut v4, first, last.to_canonical()),
                    IpAddr::V6(_) => (&mut v6, first, last),
                };
                family.push(Network { first: number(first), last: number(last), is_denied });
            }
        }
        let admits_others = list.allow.is_none();
        Ok(Self { v4: Ranges::new(v4, admits_others), v6: Ranges::new(v6, admits_others) })
    }

    /// Compiles the networks of a field, which admit only their own addresses; `None` if there are none.
    pub(super) fn only(field: &str, networks: &[String]) -> Result<Option<Self>, String> {
        let list =
            (!networks.is_empty()).then(|| AddressList { allow: Some(networks.into()), deny: Vec::new() });
        list.as_ref().map(Self::new).transpose().map_err(|error| error.replacen("addresses.allow", field, 1))
    }

    pub(super) fn admit(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        let Ranges(ranges) = if address.is_ipv4() { &self.v4 } else { &self.v6 };
        let number = number(address);
        ranges[..ranges.partition_point(|(first, _)| *first <= number)]
            .last()
            .is_some_and(|(_, admits)| *admits)
    }
}

/// Returns whether networks cover all addresses of IPv4 or of IPv6.
pub fn has_everybody(networks: &[String]) -> bool {
    // A list can have thousands of networks, and few begin at the first address.
    if !networks.iter().any(|network| network.starts_with(['0', ':']) || network.ends_with("/0")) {
        return false;
    }
    let parsed = Vec::from_iter(networks.iter().filter_map(|network| network.parse().ok()));
    IpNet::aggregate(&parsed).iter().any(|network| network.prefix_len() == 0)
}

fn number(address: IpAddr) -> u128 {
    match address {
        IpAddr::V4(address) => address.to_bits().into(),
        IpAddr::V6(address) => address.to_bits(),
    }
}

impl Ranges {
    fn new(mut networks: Vec<Network>, admits_others: bool) -> Self {
        // Two networks are nested or apart. In this order, each comes after those that it overrides.
        networks.sort_unstable_by_key(|it| (it.first, std::cmp::Reverse(it.last), it.is_denied));
        let mut ranges = vec![(0, admits_others)];
        let mut open: Vec<&Network> = Vec::new();
        for next in networks.iter().map(Some).chain([None]) {
            while let Some(ended) = open.pop_if(|it| next.is_none_or(|next| it.last < next.first)) {
                let admits = open.last().map_or(admits_others, |outer| !outer.is_denied);
                ranges.extend(ended.last.checked_add(1).map(|first| (first, admits)));
            }
            ranges.extend(next.map(|it| (it.first, !it.is_denied)));
            open.extend(next);
        }
        ranges.dedup_by_key(|(_, admits)| *admits);
        Self(ranges.into())
    }
}
