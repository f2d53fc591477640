//! Values indexed by hostname: exact names first, then wildcards from the longest, then all hosts.

use std::borrow::Cow;
use std::collections::HashMap;

use foldhash::fast::RandomState;
use smol_str::SmolStr;

use super::lengths::Lengths;
use crate::Hostname;

/// Returns the host of an authority or `Host` header as routing compares it: in lower case, without port and without the
/// trailing dot of the DNS root. IPv6 addresses keep their brackets. Allocates only if there are upper-case letters.
pub fn host(authority: &str) -> Cow<'_, str> {
    // Most hosts are plain names, which one pass shows.
    let mut rest = authority.as_bytes();
    while let [b'a'..=b'z' | b'-'..=b'9', after @ ..] = rest {
        rest = after;
    }
    let name = &authority[..authority.len() - rest.len()];
    let is_whole =
        rest.is_empty() || matches!(rest, [b':', port @ ..] if port.iter().all(u8::is_ascii_digit));
    if is_whole && !matches!(name.as_bytes(), [.., b'.']) {
        return Cow::Borrowed(name);
    }
    let host = without_port(authority);
    let host = host.strip_suffix('.').unwrap_or(host);
    if host.bytes().any(|b| b.is_ascii_uppercase()) {
        Cow::Owned(host.to_ascii_lowercase())
    } else {
        Cow::Borrowed(host)
    }
}

fn without_port(authority: &str) -> &str {
    if authority.starts_with('[') {
        return authority.find(']').map_or(authority, |end| &authority[..=end]);
    }
    match authority.split_once(':') {
        // A second colon makes it an IPv6 address without brackets, which cannot have a port.
        Some((host, port)) if port.bytes().all(|b| b.is_ascii_digit()) => host,
        Some(_) | None => authority,
    }
}

/// Values indexed by hostname, where `None` means all hosts.
#[derive(Clone, Debug)]
pub(super) struct HostMap<T> {
    exact: HashMap<SmolStr, T, RandomState>,
    /// Indexed by suffix, with its leading dot.
    wildcard: HashMap<SmolStr, T, RandomState>,
    suffixes: Lengths,
    all: Option<T>,
}

impl<T> Default for HostMap<T> {
    fn default() -> Self {
        Self {
            exact: HashMap::default(),
            wildcard: HashMap::default(),
            suffixes: Lengths::default(),
            all: None,
        }
    }
}

impl<T> HostMap<T> {
    /// Inserts a value, unless the hostname has one.
    pub(super) fn insert(&mut self, hostname: Option<&Hostname>, value: T) {
        match hostname {
            Some(Hostname::Exact(name)) => {
                self.exact.entry(name.as_str().into()).or_insert(value);
            }
            Some(Hostname::Wildcard(suffix)) => {
                self.suffixes.insert(suffix.len());
                self.wildcard.entry(suffix.as_str().into()).or_insert(value);
            }
            None => {
                self.all.get_or_insert(value);
            }
        }
    }

    /// Removes the value of exactly this hostname. The length of a wildcard stays known, which costs a lookup at most.
    pub(super) fn remove(&mut self, hostname: Option<&Hostname>) -> Option<T> {
        match hostname {
            Some(Hostname::Exact(name)) => self.exact.remove(name.as_str()),
            Some(Hostname::Wildcard(suffix)) => self.wildcard.remove(suffix.as_str()),
            None => self.all.take(),
        }
    }

    /// Returns all values, in no particular order.
    pub(super) fn values(&self) -> impl Iterator<Item = &T> {
        self.exact.values().chain(self.wildcard.values()).chain(&self.all)
    }

    /// Calls `f` with the values that apply to `host`, from the most specific hostname on, until it returns a value.
    #[inline]
    pub(super) fn find_map<'a, R>(&'a self, host: &str, mut f: impl FnMut(&'a T) -> Option<R>) -> Option<R> {
        if let Some(found) = self.exact.get(host).and_then(&mut f) {
            return Some(found);
        }
        // A wildcard matches at least one character before the dot.
        for length in self.suffixes.descending_from(host.len().saturating_sub(1)) {
            let at = host.len() - length;
            if host.as_bytes().get(at) == Some(&b'.')
                && let Some(found) = self.wildcard.get(&host[at..]).and_then(&mut f)
            {
                return Some(found);
            }
        }
        self.all.as_ref().and_then(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn host_is_compared_without_port_case_and_root_dot() {
        for (authority, expected) in [
            ("example.com", "example.com"),
            ("Example.COM:8080", "example.com"),
            ("example.com.", "example.com"),
            ("example.com.:80", "example.com"),
            ("example.com:", "example.com"),
            ("[::1]:8080", "[::1]"),
            ("[2001:DB8::1]", "[2001:db8::1]"),
            ("2001:db8::1", "2001:db8::1"),
            ("127.0.0.1:80", "127.0.0.1"),
            ("", ""),
        ] {
            assert_eq!(host(authority), expected, "{authority}");
        }
        assert!(matches!(host("example.com:80"), Cow::Borrowed(_)));
    }

    #[test]
    fn exact_hostnames_precede_wildcards_from_the_longest_and_all_hosts() {
        let mut map = HostMap::default();
        for text in ["*.com", "a.example.com", "*.example.com", "*.a.example.com"] {
            map.insert(Some(&text.parse().expect(text)), text);
        }
        map.insert(None, "all");
        let order = |host: &str| {
            let mut seen = Vec::new();
            map.find_map(host, |value| {
                seen.push(*value);
                None::<()>
            });
            seen
        };
        assert_eq!(order("a.example.com"), ["a.example.com", "*.example.com", "*.com", "all"]);
        assert_eq!(order("b.a.example.com"), ["*.a.example.com", "*.example.com", "*.com", "all"]);
        assert_eq!(order("example.com"), ["*.com", "all"]);
        assert_eq!(order("com"), ["all"]);
        assert_eq!(order(".com"), ["all"]);
        assert_eq!(order(""), ["all"]);
    }
}
