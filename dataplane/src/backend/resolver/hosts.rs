//! The file `hosts`, by which `hostAliases` of pods and `extra_hosts` of containers give names their addresses.

use std::collections::HashMap;
use std::fs;
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::Mutex;
use std::time::SystemTime;

use postern_common::lock;

/// The file, which is read again when it has changed.
pub(super) struct HostsFile {
    path: PathBuf,
    content: Mutex<Content>,
}

#[derive(Default)]
struct Content {
    /// The size and the time of the last change; `None` without a file.
    version: Option<(u64, Option<SystemTime>)>,
    by_name: HashMap<String, Vec<IpAddr>>,
}

impl HostsFile {
    pub(super) fn new(path: PathBuf) -> Self {
        Self { path, content: Mutex::default() }
    }

    /// Returns the addresses of both families that the file has for a name in lower case.
    pub(super) fn addresses(&self, name: &str) -> Vec<IpAddr> {
        let version = fs::metadata(&self.path).ok().map(|file| (file.len(), file.modified().ok()));
        let mut content = lock(&self.content);
        if content.version != version {
            let bytes = fs::read(&self.path).unwrap_or_default();
            *content = Content { version, by_name: parse(&String::from_utf8_lossy(&bytes)) };
        }
        content.by_name.get(name).cloned().unwrap_or_default()
    }
}

fn parse(text: &str) -> HashMap<String, Vec<IpAddr>> {
    let mut by_name = HashMap::<_, Vec<_>>::new();
    for line in text.lines() {
        let mut words = line.split('#').next().unwrap_or_default().split_whitespace();
        let Some(Ok(address)) = words.next().map(str::parse::<IpAddr>) else { continue };
        for name in words {
            by_name.entry(name.trim_end_matches('.').to_ascii_lowercase()).or_default().push(address);
        }
    }
    by_name
}
