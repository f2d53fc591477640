//! Decides how many worker threads a data plane has where nobody has set their number.

use std::fs;
use std::path::Path;

/// The most workers without a CPU request or limit. Each has its own connections to endpoints and its own timers, so that a
/// worker for each core of a large node would cost more than it gives.
const MAX_UNASKED: usize = 8;
/// The fewest workers for a CPU request. A request is no limit, and a busy worker must not hold up all connections.
const MIN_REQUESTED: usize = 2;

/// Returns the number of workers on this machine. `request` and `limit` are whole cores, rounded up; the limit of the process's
/// control group applies as well.
pub(super) fn count(request: Option<usize>, limit: Option<usize>) -> usize {
    let read = |path: &Path| fs::read_to_string(path).ok();
    let own_limit = cgroup_limit(read);
    // This is the smaller of the cores and the limit rounded down, so the cores have to be read apart where there is a limit.
    let available = std::thread::available_parallelism().map_or(1, usize::from);
    let cores = own_limit.and_then(|_| allowed_cores(&read(Path::new("/proc/self/status"))?));
    choose(cores.unwrap_or(available), request, limit.into_iter().chain(own_limit).min())
}

fn choose(cores: usize, request: Option<usize>, limit: Option<usize>) -> usize {
    let wanted = request.map(|request| request.max(MIN_REQUESTED)).or(limit).unwrap_or(MAX_UNASKED);
    wanted.min(limit.unwrap_or(cores)).min(cores).max(1)
}

/// Returns the number of cores that a process may run on, given its file `status`.
fn allowed_cores(status: &str) -> Option<usize> {
    let mask = status.lines().find_map(|line| line.strip_prefix("Cpus_allowed:"))?;
    let allowed = mask.chars().filter_map(|digit| digit.to_digit(16)).map(|bits| bits.count_ones() as usize);
    // The mask may also name cores that could be plugged in.
    let online = fs::read_to_string("/sys/devices/system/cpu/online").ok().and_then(|list| listed(&list));
    Some(allowed.sum::<usize>().min(online.unwrap_or(usize::MAX)))
}

/// Returns the length of a list of cores such as `0-3,8`.
fn listed(list: &str) -> Option<usize> {
    let length = |range: &str| {
        let (first, last) = range.split_once('-').unwrap_or((range, range));
        Some(last.parse::<usize>().ok()?.checked_sub(first.parse().ok()?)? + 1)
    };
    list.trim().split(',').map(length).sum()
}

/// Returns the lowest CPU limit of this process's control group and those above it, in cores and rounded up.
fn cgroup_limit(read: impl Fn(&Path) -> Option<String>) -> Option<usize> {
    let of_group = |group: &Path| {
        let version_1 =
            || Some(read(&group.join("cpu.cfs_quota_us"))? + " " + &read(&group.join("cpu.cfs_period_us"))?);
        let text = read(&group.join("cpu.max")).or_else(version_1)?;
        // No limit is `max` in version 2, and -1 in version 1.
        let mut numbers = text.split_whitespace().map(|number| number.parse::<usize>().ok());
        let (quota, period) = (numbers.next()??, numbers.next()??);
        Some(quota.div_ceil(period.max(1)))
    };
    let of_hierarchy = |line: &str| {
        let (controllers, own) = line.split_once(':')?.1.split_once(":/")?;
        let root = match controllers {
            "" => "/sys/fs/cgroup",
            _ if controllers.split(',').any(|name| name == "cpu") => "/sys/fs/cgroup/cpu",
            _ => return None,
        };
        Path::new(root)
            .join(own)
            .ancestors()
            .take_while(|group| group.starts_with(root))
            .filter_map(of_group)
            .min()
    };
    read(Path::new("/proc/self/cgroup"))?.lines().filter_map(of_hierarchy).min()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn workers_follow_the_request_within_cores_and_limit() {
        for (cores, request, limit, workers) in [
            (64, None, None, 8),
            (4, None, None, 4),
            (64, Some(1), None, 2),
            (64, Some(3), None, 3),
            (64, Some(24), None, 24),
            (16, Some(24), None, 16),
            (1, Some(1), None, 1),
            (64, Some(1), Some(1), 1),
            (64, Some(3), Some(12), 3),
            (64, None, Some(12), 12),
            (2, None, Some(12), 2),
        ] {
            assert_eq!(choose(cores, request, limit), workers, "{cores} cores, {request:?}, {limit:?}");
        }
    }

    #[test]
    fn limit_of_a_control_group_is_rounded_up() {
        let limit = |files: &[(&str, &str)]| {
            cgroup_limit(|path| {
                files.iter().find(|(name, _)| path == Path::new(name)).map(|(_, text)| (*text).into())
            })
        };
        let own = ("/proc/self/cgroup", "0::/pod/container\n");
        let unlimited = ("/sys/fs/cgroup/pod/container/cpu.max", "max 100000\n");
        assert_eq!(limit(&[own, unlimited]), None);
        assert_eq!(limit(&[own, unlimited, ("/sys/fs/cgroup/pod/cpu.max", "150000 100000\n")]), Some(2));
        let own = ("/proc/self/cgroup", "5:cpuset:/\n4:cpu,cpuacct:/pod\n");
        let period = ("/sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000\n");
        assert_eq!(limit(&[own, period, ("/sys/fs/cgroup/cpu/cpu.cfs_quota_us", "250000\n")]), Some(3));
        assert_eq!(limit(&[own, period, ("/sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1\n")]), None);
    }

    #[test]
    fn cores_are_counted_in_masks_and_lists() {
        assert_eq!(allowed_cores("Name:\tpostern\nCpus_allowed:\t00000000,00000010\n"), Some(1));
        assert_eq!((listed("0-3,8\n"), listed("")), (Some(5), None));
    }
}
