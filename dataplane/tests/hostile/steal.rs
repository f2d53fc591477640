//! The time for which the host of a virtual machine ran something else. Every request that is under way then is late.

/// The time of all processors since the machine started, as in `/proc/stat` (proc_stat(5)).
pub struct Ticks {
    all: u64,
    stolen: u64,
}

/// The place of `steal` among the numbers. Those after it count some of the time twice.
const STEAL: usize = 7;

impl Ticks {
    pub fn now() -> Self {
        let text = std::fs::read_to_string("/proc/stat").expect("the kernel's statistics");
        let numbers = text.split_whitespace().skip(1).take(STEAL + 1);
        let numbers: Vec<u64> = numbers.map(|it| it.parse().expect("a number")).collect();
        Self { all: numbers.iter().sum(), stolen: numbers[STEAL] }
    }

    /// Returns the share of the time since then that was stolen, from 0 to 1.
    pub fn stolen_since(&self) -> f64 {
        let now = Self::now();
        now.stolen.saturating_sub(self.stolen) as f64 / now.all.saturating_sub(self.all).max(1) as f64
    }
}
