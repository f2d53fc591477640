//! Reads annotations and their values as ingress-nginx does.

use std::collections::BTreeMap;
use std::net::IpAddr;

use ipnet::IpNet;
pub use postern_api::annotations::{annotation, reference};
use postern_api::types::Ingress;

/// The prefix of ingress-nginx's annotations.
pub(super) const PREFIX: &str = postern_api::annotations::NGINX_PREFIX;

/// The annotations that ingress-nginx ignores on an Ingress without rules, whose backend serves all hosts that no Ingress names.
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
#[derive(PartialEq)]
pub(super) struct Annotations<'a>(BTreeMap<&'a str, &'a str>);

impl<'a> Annotations<'a> {
    pub(super) fn new(all: Option<&'a BTreeMap<String, String>>) -> Self {
        let all = all.into_iter().flatten();
        Self(all.filter_map(|(name, value)| Some((name.strip_prefix(PREFIX)?, value.as_str()))).collect())
    }

    /// Removes the annotations that ingress-nginx ignores on an Ingress without rules, and returns their names.
    pub(super) fn take_those_of_rules(&mut self) -> Vec<&'a str> {
        OF_RULES.iter().filter_map(|name| Some(self.0.remove_entry(name)?.0)).collect()
    }

    /// Keeps the annotations that `is_kept` accepts by name and value.
    pub(super) fn retain(&mut self, mut is_kept: impl FnMut(&str, &str) -> bool) {
        self.0.retain(|name, value| is_kept(name, value.trim()));
    }

    /// Returns the value of an annotation that is present and not empty.
    pub(super) fn get(&self, name: &str) -> Option<&'a str> {
        self.0.get(name).map(|value| value.trim()).filter(|value| !value.is_empty())
    }

    /// Returns whether an annotation is present, even with an empty value.
    pub(super) fn has(&self, name: &str) -> bool {
        self.0.contains_key(name)
    }

    /// Returns whether an annotation is present and not the empty string. Unlike for [`Self::get`], white space counts.
    pub(super) fn has_text(&self, name: &str) -> bool {
        self.0.get(name).is_some_and(|value| !value.is_empty())
    }

    /// Returns whether an annotation is true. As in ingress-nginx, a value that is not a boolean means the default.
    pub(super) fn is_on(&self, name: &str, default: bool) -> bool {
        self.get(name).and_then(boolean).unwrap_or(default)
    }

    /// Returns whether `backend-protocol` may ask for TLS. An unknown value counts as asking for TLS.
    pub(super) fn wants_backend_tls(&self) -> bool {
        self.get("backend-protocol").is_some_and(|protocol| !is_cleartext(protocol))
    }

    /// Returns the names and values of all ingress-nginx annotations.
    pub(super) fn iter(&self) -> impl Iterator<Item = (&'a str, &'a str)> + '_ {
        self.0.iter().map(|(name, value)| (*name, value.trim()))
    }
}

/// Returns whether an annotation is true, in any spelling that ingress-nginx accepts.
pub fn is_set(ingress: &Ingress, name: &str) -> bool {
    annotation(ingress, name).and_then(boolean).unwrap_or(false)
}

/// Returns the most intermediate CAs that `auth-tls-verify-depth` allows. As in ingress-nginx, 0 and invalid values mean 1.
pub fn verify_depth(value: Option<&str>) -> u8 {
    let depth = value.and_then(|text| text.parse::<u64>().ok()).unwrap_or(1);
    u8::try_from(depth.max(1)).unwrap_or(u8::MAX)
}

/// Parses a boolean as Go does.
pub(super) fn boolean(value: &str) -> Option<bool> {
    match value {
        "1" | "t" | "T" | "true" | "TRUE" | "True" => Some(true),
        "0" | "f" | "F" | "false" | "FALSE" | "False" => Some(false),
        _ => None,
    }
}

/// Returns whether a value turns its setting off.
pub(super) fn is_off(value: &str) -> bool {
    ["", "0", "false", "off"].contains(&value)
}

/// Returns whether a value of `backend-protocol` is one without TLS.
pub(super) fn is_cleartext(protocol: &str) -> bool {
    ["HTTP", "GRPC"].iter().any(|known| known.eq_ignore_ascii_case(protocol))
}

/// Returns the items of a comma-separated list.
pub(super) fn items(list: &str) -> impl Iterator<Item = &str> {
    list.split(',').map(str::trim).filter(|item| !item.is_empty())
}

/// A size in nginx's notation, such as `8m`.
#[derive(Clone, Debug, PartialEq)]
pub struct Size {
    pub(super) bytes: u64,
    /// The size as a Kubernetes quantity, in the unit that the user chose.
    pub quantity: String,
}

/// Parses a size such as `8m`.
pub fn size(text: &str) -> Option<Size> {
    let (number, unit) = text.split_at(text.find(|char: char| !char.is_ascii_digit()).unwrap_or(text.len()));
    let (unit, factor) = match unit {
        "" => ("", 1),
        "k" | "K" => ("Ki", 1 << 10),
        "m" | "M" => ("Mi", 1 << 20),
        "g" | "G" => ("Gi", 1 << 30),
        _ => return None,
    };
    let number: u64 = number.parse().ok()?;
    let quantity = if number == 0 { "0".into() } else { format!("{number}{unit}") };
    Some(Size { bytes: number.saturating_mul(factor), quantity })
}

/// Parses `on` or `off`.
pub(super) fn switch(text: &str) -> Option<bool> {
    ["on", "off"].contains(&text).then_some(text == "on")
}

/// Returns whether a value is not a valid boolean, but may have been meant as true.
pub(super) fn is_unclear(value: &str) -> bool {
    boolean(value).is_none() && !means_no(value)
}

/// Returns whether a value was plainly meant as false, even if ingress-nginx cannot parse it.
pub(super) fn means_no(value: &str) -> bool {
    is_off(&value.to_ascii_lowercase()) || value.eq_ignore_ascii_case("no")
}

/// Checks that a header name has no `*`. nginx would treat such a pattern as a literal name that no header has.
pub(super) fn header_name(name: &str) -> Result<&str, String> {
    if name.contains('*') {
        return Err(format!(
            "`{name}` is a pattern, which ingress-nginx does not expand here: name each header"
        ));
    }
    Ok(name)
}

/// Parses a network or a single address. The error tells the user what to do.
pub(super) fn network(text: &str) -> Result<IpNet, String> {
    let network = text.parse::<IpNet>().ok().or_else(|| text.parse::<IpAddr>().ok().map(IpNet::from));
    network
        .map(|network| network.trunc())
        .ok_or_else(|| format!("`{text}` is not an address or a network: correct it"))
}

/// Parses a list of networks. The error tells the user what to do.
pub(super) fn networks(list: &str) -> Result<Vec<IpNet>, String> {
    items(list).map(network).collect()
}

/// Returns whether a list of networks admits every client. `0.0.0.0/0` alone keeps out those that come by IPv6.
pub fn admits_everybody(list: &str) -> bool {
    networks(list).is_ok_and(|networks| everywhere().iter().all(|all| networks.contains(all)))
}

/// Returns the networks that have all addresses of IPv4 and IPv6.
pub(super) fn everywhere() -> [IpNet; 2] {
    [IpNet::V4(ipnet::Ipv4Net::default()), IpNet::V6(ipnet::Ipv6Net::default())]
}
