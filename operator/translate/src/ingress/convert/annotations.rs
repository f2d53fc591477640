//! Reads annotations and their values as ingress-nginx does.

use std::collections::BTreeMap;
use std::net::IpAddr;

use ipnet::IpNet;

pub(super) use crate::inputs::annotated::{NGINX as PREFIX, boolean};

/// The annotations that ingress-nginx ignores on an Ingress without rules, whose backend is for all hosts that no Ingress names.
const OF_RULES: [&str; 13] = [
    "app-root",
    "force-ssl-redirect",
    "from-to-www-redirect",
    "permanent-redirect",
    "permanent-redirect-code",
    "preserve-trailing-slash",
    "relative-redirects",
    "rewrite-target",
    "server-snippet",
    "ssl-redirect",
    "temporal-redirect",
    "temporal-redirect-code",
    "use-regex",
];

/// The annotations of an Ingress that are ingress-nginx's, without [`PREFIX`].
pub(super) struct Annotations<'a>(BTreeMap<&'a str, &'a str>);

impl<'a> Annotations<'a> {
    pub(super) fn new(all: Option<&'a BTreeMap<String, String>>) -> Self {
        let all = all.into_iter().flatten();
        Self(all.filter_map(|(name, value)| Some((name.strip_prefix(PREFIX)?, value.as_str()))).collect())
    }

    /// Takes out what is ignored on an Ingress without rules, and returns the names.
    pub(super) fn take_those_of_rules(&mut self) -> Vec<&'a str> {
        OF_RULES.iter().filter_map(|name| Some(self.0.remove_entry(name)?.0)).collect()
    }

    /// Returns the value of an annotation that is there and not empty.
    pub(super) fn get(&self, name: &str) -> Option<&'a str> {
        self.0.get(name).map(|value| value.trim()).filter(|value| !value.is_empty())
    }

    /// Returns whether an annotation is there, even with an empty value.
    pub(super) fn has(&self, name: &str) -> bool {
        self.0.contains_key(name)
    }

    /// Returns whether an annotation is there and not the empty string. Unlike for [`Self::get`], white space counts.
    pub(super) fn has_text(&self, name: &str) -> bool {
        self.0.get(name).is_some_and(|value| !value.is_empty())
    }

    /// Returns whether an annotation is true. As in ingress-nginx, a value that is no boolean means the default.
    pub(super) fn is_on(&self, name: &str, default: bool) -> bool {
        self.get(name).and_then(boolean).unwrap_or(default)
    }

    /// Returns all names with their values.
    pub(super) fn iter(&self) -> impl Iterator<Item = (&'a str, &'a str)> + '_ {
        self.0.iter().map(|(name, value)| (*name, value.trim()))
    }
}

/// Returns whether a value asks for nothing.
pub(super) fn is_off(value: &str) -> bool {
    ["", "0", "false", "off"].contains(&value)
}

/// Returns the items of a list with commas.
pub(super) fn items(list: &str) -> impl Iterator<Item = &str> {
    list.split(',').map(str::trim).filter(|item| !item.is_empty())
}

/// Parses a network or a single address. Fails with what to do.
pub(super) fn network(text: &str) -> Result<IpNet, String> {
    let network = text.parse::<IpNet>().ok().or_else(|| text.parse::<IpAddr>().ok().map(IpNet::from));
    network
        .map(|network| network.trunc())
        .ok_or_else(|| format!("`{text}` is not an address or a network: correct it"))
}

/// Parses a list of networks. Fails with what to do.
pub(super) fn networks(list: &str) -> Result<Vec<IpNet>, String> {
    items(list).map(network).collect()
}

/// Returns whether a list of networks admits every client. `0.0.0.0/0` alone keeps out those that come by IPv6.
pub(super) fn admits_everybody(list: &str) -> bool {
    networks(list).is_ok_and(|networks| everywhere().iter().all(|all| networks.contains(all)))
}

/// Returns the networks that have all addresses of IPv4 and IPv6.
pub(super) fn everywhere() -> [IpNet; 2] {
    [IpNet::V4(ipnet::Ipv4Net::default()), IpNet::V6(ipnet::Ipv6Net::default())]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_valid_ranges_with_all_addresses_of_both_families_admit_everybody() {
        for ranges in ["0.0.0.0/0,::/0", "::/0, 192.0.2.1, 0.0.0.0/0"] {
            assert!(admits_everybody(ranges), "{ranges}");
        }
        for ranges in [
            "0.0.0.0/0",
            "::/0",
            "0.0.0.0,::",
            "0.0.0.0/1,::/0",
            "0.0.0.0/0,::/0,office",
            "0.0.0.0/0,::/0,::/129",
        ] {
            assert!(!admits_everybody(ranges), "{ranges}");
        }
    }
}
