//! The shutdown delay: the time between the termination signal and the drain, in which load balancers drop this data plane.

use std::time::Duration;

use tokio::sync::watch;
use tokio::time::{Instant, sleep};

use super::Readiness;

/// How long before the drain the kubelet's probe begins to fail, which takes it three attempts to notice. Nodes then move the UDP
/// flows of this pod to others.
const PROBE_LAG: Duration = Duration::from_secs(3);
/// For how long the news that the Gateway is gone counts. A pod that outlives it was orphaned together with its Service, and a
/// load balancer still sends to it.
const GONE_FOR: Duration = Duration::from_secs(60);

/// Waits for `delay`, and updates `readiness` meanwhile.
///
/// `close_connections` is called halfway, and makes busy clients reconnect so that they lose no request to a closing connection.
/// Clients that were told so earlier would come back here.
///
/// Returns at once if there are no clients to wait for: when no configuration was ever served, or when `gone` says that the
/// Gateway has been deleted, and its address with it.
pub async fn delay_shutdown(
    delay: Duration,
    readiness: &watch::Sender<Readiness>,
    mut gone: watch::Receiver<Option<Instant>>,
    close_connections: impl FnOnce(),
) {
    if *readiness.borrow() != Readiness::Starting {
        readiness.send_replace(Readiness::Delaying);
        let close = async {
            sleep(delay / 2).await;
            close_connections();
        };
        let fail_probes = async {
            sleep(delay.saturating_sub(PROBE_LAG)).await;
            readiness.send_replace(Readiness::Leaving);
        };
        let is_gone =
            async { gone.wait_for(|at| at.is_some_and(|at| at.elapsed() < GONE_FOR)).await.is_ok() };
        tokio::select! {
            _ = async { tokio::join!(close, fail_probes, sleep(delay)) } => {}
            true = is_gone => tracing::info!("skipping the shutdown delay: the Gateway is gone"),
        }
    }
    readiness.send_replace(Readiness::Leaving);
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    const DELAY: Duration = Duration::from_secs(44);

    /// Returns how many seconds the delay takes.
    async fn seconds(readiness: Readiness, gone: watch::Receiver<Option<Instant>>) -> u64 {
        let (start, readiness) = (Instant::now(), watch::Sender::new(readiness));
        delay_shutdown(DELAY, &readiness, gone, || ()).await;
        assert_eq!(*readiness.borrow(), Readiness::Leaving);
        start.elapsed().as_secs()
    }

    #[tokio::test(start_paused = true)]
    async fn connections_are_closed_halfway_and_probes_fail_shortly_before_the_drain() {
        let (readiness, mut seen) = watch::channel(Readiness::Ready);
        let (start, closed, (_gone, gone)) = (Instant::now(), Cell::new(0), watch::channel(None));
        let delay = delay_shutdown(DELAY, &readiness, gone, || closed.set(start.elapsed().as_secs()));
        let failing = async {
            assert!(seen.wait_for(|it| *it == Readiness::Delaying).await.is_ok());
            assert!(seen.wait_for(|it| *it == Readiness::Leaving).await.is_ok());
            start.elapsed().as_secs()
        };
        let ((), failing) = tokio::join!(delay, failing);
        assert_eq!((closed.get(), failing, start.elapsed()), (22, 41, DELAY));
    }

    #[tokio::test(start_paused = true)]
    async fn delay_is_skipped_only_where_no_client_can_come() {
        let gone = watch::Sender::new(None);
        assert_eq!(seconds(Readiness::Starting, gone.subscribe()).await, 0);
        let delete = async {
            sleep(Duration::from_secs(2)).await;
            gone.send_replace(Some(Instant::now()));
        };
        assert_eq!(tokio::join!(seconds(Readiness::Ready, gone.subscribe()), delete).0, 2);
        assert_eq!(seconds(Readiness::Ready, gone.subscribe()).await, 0);
        sleep(GONE_FOR).await;
        assert_eq!(seconds(Readiness::Ready, gone.subscribe()).await, 44, "the pod was orphaned");
    }
}
