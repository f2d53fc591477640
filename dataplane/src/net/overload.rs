//! Sheds load as the process approaches its memory limit. At the limit, the kernel would kill it, and with it all connections.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU8, Ordering::Relaxed};
use std::sync::{Arc, Weak};
use std::time::Duration;

use super::budget::BodyBudget;
use super::limits::Connections;
use super::log_limit::LogLimit;

/// How far a data plane is overloaded, which every request asks.
#[derive(Debug, Default)]
pub(crate) struct Overload(AtomicU8);

/// What an overloaded data plane stops doing, one after another.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Step {
    /// To keep connections for further requests.
    KeepAlive = 1,
    /// To serve requests, and to wait for backends that have stopped reading an upload.
    Requests = 2,
    /// To accept connections, and to keep the largest request bodies.
    Connections = 3,
}

/// The percentages of the memory limit at which the steps begin.
const BOUNDS: [u64; 3] = [80, 90, 95];
/// How often the use of memory is read.
const INTERVAL: Duration = Duration::from_millis(250);

impl Overload {
    /// Starts a thread that watches these control groups, and ends after this is dropped. `on_reading` gets the percentage of
    /// the memory limit that is in use, and that limit in bytes. If the groups `are_shared`, both leave out other processes.
    pub(crate) fn watch(
        groups: Vec<PathBuf>,
        are_shared: bool,
        connections: &Arc<Connections>,
        bodies: &Arc<BodyBudget>,
        on_reading: impl Fn(u64, u64) + Send + 'static,
    ) -> io::Result<Arc<Self>> {
        let overload = Arc::new(Self::default());
        if !groups.is_empty() {
            let (watched, connections) = (Arc::downgrade(&overload), Arc::clone(connections));
            let bodies = Arc::clone(bodies);
            let thread = std::thread::Builder::new().name("postern-memory".into());
            thread
                .spawn(move || update(&watched, &groups, are_shared, &connections, &bodies, &on_reading))?;
        }
        Ok(overload)
    }

    /// Returns whether a data plane has stopped doing something.
    pub(crate) fn stops(&self, what: Step) -> bool {
        self.step() >= what as u8
    }

    /// Returns the number of the step that has been reached; 0 if there is no overload.
    pub(crate) fn step(&self) -> u8 {
        self.0.load(Relaxed)
    }
}

// The counts of instructions recognize this thread by the function's symbol.
#[inline(never)]
fn update(
    overload: &Weak<Overload>,
    groups: &[PathBuf],
    are_shared: bool,
    connections: &Connections,
    bodies: &BodyBudget,
    on_reading: &dyn Fn(u64, u64),
) {
    let log_limit = LogLimit::default();
    loop {
        std::thread::sleep(INTERVAL);
        let Some(overload) = overload.upgrade() else { return };
        let own = are_shared.then(own_memory).flatten();
        let usages = Vec::from_iter(groups.iter().filter_map(|group| usage(group, own)));
        let percent = usages.iter().map(Usage::percent).max().unwrap_or(0);
        // A limit that cannot be read, as when file descriptors have run out, stays in force.
        if let Some(limit) = memory_limit(groups) {
            let limit = usages.iter().map(|usage| usage.limit).fold(limit, u64::min);
            on_reading(percent, limit);
        }
        // Without clients, memory is used by something that refusing them does not change.
        let is_idle = connections.open() == 0;
        let step = if is_idle { 0 } else { BOUNDS.partition_point(|bound| *bound <= percent) as u8 };
        if overload.0.swap(step, Relaxed) < step && log_limit.permits() {
            tracing::warn!(
                percent,
                step,
                "memory is running out: step 1 disables keep-alive, step 2 also refuses requests, step 3 also refuses connections"
            );
        }
        if overload.stops(Step::Connections) {
            bodies.shed();
        }
    }
}

/// The memory of a group in bytes, without what the kernel can take back.
struct Usage {
    used: u64,
    limit: u64,
}

impl Usage {
    fn percent(&self) -> u64 {
        self.used.saturating_mul(100) / self.limit.max(1)
    }
}

/// Where a version of control groups says what.
struct Version {
    root: &'static str,
    /// The second field of its line in `/proc/self/cgroup`.
    controller: &'static str,
    limit: &'static str,
    used: &'static str,
    /// The fields of `memory.stat` with what the kernel can take back.
    reclaimable: &'static [&'static str],
    /// Those with the memory of processes, and with files that are only in memory.
    anonymous: &'static [&'static str],
    /// The file with the kernel's own memory, if `memory.stat` does not say how much of that it can take back.
    kernel: Option<&'static str>,
}

const VERSIONS: [Version; 2] = [
    Version {
        root: "/sys/fs/cgroup",
        controller: "",
        limit: "memory.max",
        used: "memory.current",
        reclaimable: &["active_file", "inactive_file", "slab_reclaimable"],
        anonymous: &["anon", "shmem"],
        kernel: None,
    },
    Version {
        root: "/sys/fs/cgroup/memory",
        controller: "memory",
        limit: "memory.limit_in_bytes",
        used: "memory.usage_in_bytes",
        reclaimable: &["total_active_file", "total_inactive_file"],
        anonymous: &["total_rss", "total_shmem"],
        kernel: Some("memory.kmem.usage_in_bytes"),
    },
];

impl Version {
    /// Returns the memory limit of a group in bytes, if it has one.
    fn limit(&self, group: &Path) -> Option<u64> {
        // No limit is `max` in version 2, and almost 2^63 in version 1.
        read_bytes(&group.join(self.limit)).filter(|limit| *limit < 1 << 62)
    }

    /// Returns what a group uses; `None` if it has no limit. Given the `own` memory of this process, that of others is left out.
    fn usage(&self, group: &Path, own: Option<u64>) -> Option<Usage> {
        let limit = self.limit(group)?;
        let stat = fs::read_to_string(group.join("memory.stat")).ok()?;
        let sum = |names: &[&str]| -> u64 {
            let fields = stat.lines().filter_map(|line| line.split_once(' '));
            let named = fields.filter(|(name, _)| names.contains(name));
            named.filter_map(|(_, bytes)| bytes.parse::<u64>().ok()).sum()
        };
        let others = own.map_or(0, |own| sum(self.anonymous).saturating_sub(own));
        // Another process that walks a file system fills the kernel's caches of names, up to the limit.
        let kernel = own.and(self.kernel).and_then(|file| read_bytes(&group.join(file))).unwrap_or(0);
        Some(Usage {
            used: read_bytes(&group.join(self.used))?.saturating_sub(sum(self.reclaimable) + others + kernel),
            // With swap, others can fill a group for good.
            limit: limit.saturating_sub(others).max(limit / 4),
        })
    }

    /// Returns the group of a process and those above it, given its file `cgroup`. In a container, the root is its own group.
    fn groups(&self, of_process: &str) -> Vec<PathBuf> {
        let own = of_process
            .lines()
            .find_map(|line| line.split_once(':')?.1.strip_prefix(self.controller)?.strip_prefix(":/"));
        let own = own.map(|own| Path::new(self.root).join(own));
        let with_parents =
            own.iter().flat_map(|own| own.ancestors()).take_while(|group| group.starts_with(self.root));
        with_parents.filter(|group| group.join(self.limit).exists()).map(Path::to_owned).collect()
    }
}

fn read_bytes(file: &Path) -> Option<u64> {
    fs::read_to_string(file).ok()?.trim().parse().ok()
}

/// Returns the lowest memory limit of these control groups in bytes, if any has one.
pub fn memory_limit(groups: &[PathBuf]) -> Option<u64> {
    groups.iter().filter_map(|group| VERSIONS.iter().find_map(|version| version.limit(group))).min()
}

fn usage(group: &Path, own: Option<u64>) -> Option<Usage> {
    VERSIONS.iter().find_map(|version| version.usage(group, own))
}

/// Returns the anonymous memory of this process in bytes.
fn own_memory() -> Option<u64> {
    let status = fs::read_to_string("/proc/self/status").ok()?;
    let size = status.lines().find_map(|line| line.strip_prefix("RssAnon:")?.strip_suffix("kB"))?;
    size.trim().parse::<u64>().ok()?.checked_mul(1024)
}

/// Returns the control groups of this process that can have a memory limit, of either version.
pub fn own_cgroups() -> Vec<PathBuf> {
    let of_process = fs::read_to_string("/proc/self/cgroup").unwrap_or_default();
    VERSIONS.iter().flat_map(|version| version.groups(&of_process)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kernel_memory_of_version_1_counts_only_in_a_group_that_is_not_shared() {
        let group = std::env::temp_dir().join(format!("postern-cgroup-v1-{}", std::process::id()));
        fs::create_dir_all(&group).expect("a folder for temporary files");
        let percents = |of_processes: u64, of_kernel: u64| {
            for (file, text) in [
                ("memory.limit_in_bytes", "1000".to_owned()),
                ("memory.usage_in_bytes", (of_processes + of_kernel).to_string()),
                ("memory.kmem.usage_in_bytes", of_kernel.to_string()),
                ("memory.stat", format!("total_rss {of_processes}\n")),
            ] {
                fs::write(group.join(file), text).expect("it can be written");
            }
            [None, Some(of_processes)].map(|own| usage(&group, own).expect("it has a limit").percent())
        };
        assert_eq!(percents(100, 880), [98, 10]);
        assert_eq!(percents(960, 20), [98, 96]);
        fs::remove_dir_all(&group).expect("it can be removed");
    }
}
