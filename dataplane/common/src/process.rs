//! The resources that this process uses, under the metric names of the Prometheus client libraries.

use std::fs;

/// What this process uses. All is 0 where there is no `/proc`.
#[derive(Clone, Copy, Debug)]
pub struct ProcessStats {
    /// Name without `_total`, help and value of the counter of CPU time.
    pub cpu: (&'static str, &'static str, f64),
    /// Name, help and value of each gauge.
    pub gauges: [(&'static str, &'static str, f64); 5],
}

/// The unit of times in `/proc`: `USER_HZ`.
const TICKS_PER_SECOND: f64 = 100.0;

impl ProcessStats {
    /// Reads the present values.
    pub fn read() -> Self {
        let [own, status, system] = ["/proc/self/stat", "/proc/self/status", "/proc/stat"]
            .map(|path| fs::read_to_string(path).unwrap_or_default());
        // Count as proc(5) does. The second field is the command in parentheses, which may contain anything.
        let field = |number: usize| number_after(&own, ")", number - 3);
        let open = fs::read_dir("/proc/self/fd").map_or(0, Iterator::count);
        let max = rlimit::Resource::NOFILE.get_soft().unwrap_or_default();
        let started = number_after(&system, "btime", 0) + field(22) / TICKS_PER_SECOND;
        Self {
            cpu: (
                "process_cpu_seconds",
                "CPU time in user space and in the kernel",
                (field(14) + field(15)) / TICKS_PER_SECOND,
            ),
            gauges: [
                (
                    "process_resident_memory_bytes",
                    "Resident memory of the process",
                    number_after(&status, "VmRSS:", 0) * 1024.0,
                ),
                ("process_open_fds", "Open file descriptors", open as f64),
                ("process_max_fds", "Maximum number of open file descriptors", max as f64),
                ("process_threads", "Threads of the process", field(20)),
                ("process_start_time_seconds", "Start time of the process, as a Unix timestamp", started),
            ],
        }
    }
}

/// Returns the word at a place after the last `mark`, as a number.
fn number_after(text: &str, mark: &str, place: usize) -> f64 {
    text.rsplit_once(mark)
        .and_then(|(_, rest)| rest.split_whitespace().nth(place)?.parse().ok())
        .unwrap_or_default()
}
