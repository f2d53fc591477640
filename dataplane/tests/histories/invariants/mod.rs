//! The six invariants, and what a cache adds to them. None presumes the order of a queue or the choice of an endpoint.

/// Returns from a check with `RULE: DETAILS` unless a condition holds. Shrinking keeps the rule the same.
macro_rules! ensure {
    ($holds:expr, $($violation:tt)+) => {
        let holds: bool = $holds;
        if !holds {
            return Err(format!($($violation)+));
        }
    };
}

mod configuration;
pub mod healing;
pub mod memory;
pub mod neighbor;
pub mod outcomes;
mod progress;
mod sharing;

use std::time::Duration;

use crate::world::World;
use crate::world::journal::{Journal, Purpose, Request};

/// A little more than the time for which the data plane watches a pooled connection before it sends an upload over it.
const CLOSE_TIME: Duration = Duration::from_millis(110);

/// Waits for the effects of a step, and checks what has to hold whenever everything is at rest.
pub async fn settle(world: &World) {
    let check = |journal: &Journal| {
        // Waiting could only hide these.
        configuration::check(journal).unwrap_or_else(|violation| panic!("{violation}"));
        progress::check(journal)?;
        memory::check(journal, world)
    };
    world.until(check).await;
    // An upload that seems to wait for memory may wait for this timer instead, and would then reach its pod in a later step.
    if has_unsent_upload(&world.journal.borrow()) {
        tokio::time::sleep(CLOSE_TIME).await;
        world.until(check).await;
    }
}

fn has_unsent_upload(journal: &Journal) -> bool {
    let is_unsent =
        |request: &Request| journal.calls_of(request).all(|call| call.purpose != Purpose::Forward);
    journal.open_requests().any(|request| request.order.upload > 0 && is_unsent(request))
}

/// Returns the sum of all series of a metric. Panics if there is none.
fn gauge(metrics: &str, name: &str) -> usize {
    let start = memchr::memmem::find(metrics.as_bytes(), format!("\n{name}").as_bytes()).expect(name);
    let series = metrics[start + 1..].lines().take_while(|line| line.starts_with(name));
    series
        .map(|line| line.rsplit(' ').next().and_then(|value| value.parse::<f64>().ok()).expect(name) as usize)
        .sum()
}
