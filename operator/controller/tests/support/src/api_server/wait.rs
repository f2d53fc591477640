//! Waits for the operator to change the fake cluster.

use std::time::Duration;

use tokio::time::{sleep, timeout};

use super::Cluster;

impl Cluster {
    /// Waits until the cluster satisfies a condition, and fails the test if it never does.
    pub async fn until(&self, what: &str, holds: impl Fn(&Cluster) -> bool) {
        let wait = async {
            while !holds(self) {
                sleep(Duration::from_millis(10)).await;
            }
        };
        assert!(timeout(Duration::from_secs(20), wait).await.is_ok(), "timed out waiting until {what}");
    }

    /// Waits until nothing is written any more; returns what was written until then.
    pub async fn at_rest(&self) -> Vec<String> {
        let mut all = Vec::new();
        loop {
            sleep(Duration::from_millis(400)).await;
            let new = self.written();
            if new.is_empty() {
                return all;
            }
            all.extend(new);
        }
    }
}
