//! Memory and CPU time of the processes of pods, read from /proc where the node is this machine.

use std::fmt;
use std::fs;
use std::path::Path;
use std::time::Duration;

use k8s_openapi::api::core::v1::Pod;
use kube::Api;
use kube::api::ListParams;

use crate::cluster::{Cluster, Error};

/// The labels of the operator's pods.
pub const OPERATOR_LABELS: &str = "app.kubernetes.io/name=postern,app.kubernetes.io/component=operator";

/// The memory and CPU time of some pods, their pause processes included.
#[derive(Clone, Copy, Debug, Default)]
pub struct Usage {
    pods: usize,
    /// Resident memory of the largest pod, in KiB.
    resident: u64,
    /// Its anonymous part, in KiB.
    anonymous: u64,
    /// The most that any of the pods has had resident since its processes started, in KiB.
    peak: u64,
    /// CPU time of all pods in our code and in the kernel, in hundredths of a second.
    user: u64,
    system: u64,
}

impl Usage {
    /// Reads the usage of the data planes of a Gateway.
    pub async fn of_gateway(cluster: &Cluster, namespace: &str, gateway: &str) -> Result<Self, Error> {
        let label = format!("gateway.networking.k8s.io/gateway-name={gateway}");
        Self::of_pods(&Api::namespaced(cluster.client.clone(), namespace), &label).await
    }

    /// Reads the usage of the replicas of the operator.
    pub async fn of_operator(cluster: &Cluster) -> Result<Self, Error> {
        Self::of_pods(&Api::all(cluster.client.clone()), OPERATOR_LABELS).await
    }

    /// Reads the usage of the processes of this machine that have one of these words in their command line.
    pub fn of_commands(words: &[&str]) -> Self {
        of_processes(|process| read(process, "cmdline").split('\0').any(|word| words.contains(&word)))
    }

    /// Reads the usage of the pods with these labels.
    pub async fn of_pods(pods: &Api<Pod>, labels: &str) -> Result<Self, Error> {
        let mut all = Self::default();
        for pod in pods.list(&ListParams::default().labels(labels)).await? {
            let uid = pod.metadata.uid.unwrap_or_default();
            let one = of_pod(&uid);
            all.pods += usize::from(one.resident > 0);
            all.user += one.user;
            all.system += one.system;
            all.peak = all.peak.max(one.peak);
            if one.resident > all.resident {
                (all.resident, all.anonymous) = (one.resident, one.anonymous);
            }
        }
        Ok(all)
    }

    /// Returns the resident MiB of the largest pod, or `None` when its processes run on another machine.
    #[expect(clippy::cast_precision_loss, reason = "far below 2^52 KiB")]
    pub fn resident_mib(&self) -> Option<f64> {
        (self.pods > 0).then_some(self.resident as f64 / 1024.0)
    }

    /// Returns the anonymous part of that: the memory that other pods of the same image cannot share.
    #[expect(clippy::cast_precision_loss, reason = "far below 2^52 KiB")]
    pub fn anonymous_mib(&self) -> Option<f64> {
        (self.pods > 0).then_some(self.anonymous as f64 / 1024.0)
    }

    /// Returns the most MiB that any of the pods has had resident since its processes started.
    #[expect(clippy::cast_precision_loss, reason = "far below 2^52 KiB")]
    pub fn peak_mib(&self) -> Option<f64> {
        (self.pods > 0).then_some(self.peak as f64 / 1024.0)
    }

    /// Returns the CPU time since an earlier reading. That of pods which have ended meanwhile is missing.
    pub fn cpu_time_since(&self, earlier: &Self) -> Duration {
        let ticks = (self.user + self.system).saturating_sub(earlier.user + earlier.system);
        Duration::from_millis(10 * ticks)
    }

    /// Describes the CPU time per change since an earlier reading.
    #[expect(clippy::cast_precision_loss, reason = "small numbers")]
    pub fn cpu_since(&self, earlier: &Self, changes: usize) -> String {
        let each = |now: u64, before: u64| now.saturating_sub(before) as f64 * 10.0 / changes.max(1) as f64;
        let (user, system) = (each(self.user, earlier.user), each(self.system, earlier.system));
        let all = user + system;
        format!("{all:.1} ms of CPU time for each of {changes} changes, {system:.1} of them in the kernel")
    }
}

impl fmt::Display for Usage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some((resident, anonymous)) = self.resident_mib().zip(self.anonymous_mib()) else {
            return write!(f, "not measured, it runs on another machine");
        };
        write!(f, "{} pod(s), {resident:.1} MiB resident ({anonymous:.1} anonymous)", self.pods)
    }
}

/// Sums up the processes in the cgroups of a pod.
fn of_pod(uid: &str) -> Usage {
    // The systemd cgroup driver replaces the dashes of the UID.
    let names = [uid.to_owned(), uid.replace('-', "_")];
    of_processes(|process| {
        let cgroup = read(process, "cgroup");
        !uid.is_empty() && names.iter().any(|name| cgroup.contains(name.as_str()))
    })
}

/// Sums up the processes whose folders `is_wanted` selects.
fn of_processes(is_wanted: impl Fn(&Path) -> bool) -> Usage {
    let mut sum = Usage::default();
    let processes = fs::read_dir("/proc").into_iter().flatten().flatten();
    for process in processes.map(|entry| entry.path()).filter(|process| is_wanted(process)) {
        sum.resident += kib(&process, "VmRSS:");
        sum.anonymous += kib(&process, "RssAnon:");
        sum.peak += kib(&process, "VmHWM:");
        let [user, system] = ticks(&process);
        sum.user += user;
        sum.system += system;
    }
    sum
}

/// Returns a file of a process; nothing if the process has ended.
fn read(process: &Path, file: &str) -> String {
    fs::read_to_string(process.join(file)).unwrap_or_default()
}

fn kib(process: &Path, field: &str) -> u64 {
    let status = read(process, "status");
    let line = status.lines().find_map(|line| line.strip_prefix(field));
    line.and_then(|line| line.trim().trim_end_matches(" kB").parse().ok()).unwrap_or_default()
}

/// Returns the user and system time: fields 14 and 15 of `stat`, see proc(5).
fn ticks(process: &Path) -> [u64; 2] {
    let stat = read(process, "stat");
    // The second field is the command in parentheses, which may contain spaces and parentheses.
    let after = stat.rsplit_once(')').map_or("", |(_, after)| after);
    let mut fields = after.split_whitespace().skip(11).map(|field| field.parse().unwrap_or_default());
    [fields.next().unwrap_or_default(), fields.next().unwrap_or_default()]
}
