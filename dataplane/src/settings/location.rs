//! Where a data plane runs, which decides the zone whose endpoints it prefers.

use postern_config::Config;

/// Where a data plane runs.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub enum Location {
    /// In no known zone: it prefers none.
    #[default]
    Unknown,
    /// In this zone.
    Zone(String),
    /// In the pod of this name. The configuration says which zone that is in.
    Pod(String),
}

impl Location {
    /// Returns the pod that this process runs in. Kubernetes gives a pod its name as the hostname. `Unknown` if that cannot be read.
    pub fn own_pod() -> Self {
        let hostname = std::fs::read_to_string("/proc/sys/kernel/hostname");
        hostname.map_or(Self::Unknown, |name| Self::Pod(name.trim_end().into()))
    }

    /// Returns the zone, if it is known.
    pub(crate) fn zone<'a>(&'a self, config: &'a Config) -> Option<&'a str> {
        match self {
            Self::Unknown => None,
            Self::Zone(zone) => Some(zone),
            Self::Pod(pod) => config.zones.values().find_map(|zones| zones.get(pod)).map(String::as_str),
        }
    }
}
