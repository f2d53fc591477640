//! Finds routes whose matches lose to other routes. This runs on the leader after each push, with a limited share of CPU time.

use std::sync::Arc;
use std::time::Duration;

use postern_translate::shadows::{Shadowed, Shadows};
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

use crate::translate::DesiredState;

/// How long the search for shadowed routes waits after a change, so that the change's push and status get the CPU first.
const DELAY: Duration = Duration::from_millis(150);
/// The time after which one round of the search for shadowed routes starts on no further hostname.
const PASS: Duration = Duration::from_millis(100);
/// The pause after one round of the search for shadowed routes, as a multiple of the round's duration.
const PAUSE: u32 = 4;

/// Searches for shadowed routes after each change. `results` is `None` until this replica leads and has looked at all routes.
pub async fn run(
    mut desired: watch::Receiver<Option<Arc<DesiredState>>>,
    mut leads: watch::Receiver<bool>,
    results: watch::Sender<Option<Shadowed>>,
) {
    let mut shadows = Shadows::default();
    loop {
        sleep(DELAY).await;
        let is_leader = *leads.borrow_and_update();
        let translation = desired.borrow_and_update().as_ref().map(|state| Arc::clone(&state.translation));
        let began = Instant::now();
        let found;
        (shadows, found) = match translation.filter(|_| is_leader) {
            Some(translation) => {
                let pass = tokio::task::spawn_blocking(move || {
                    let found = shadows.follow(&translation, &|| began.elapsed() < PASS);
                    let found = shadows.has_seen_all().then_some(found);
                    (shadows, found)
                });
                // After a panic, conditions stay as they are, and the next change starts over.
                pass.await.unwrap_or_default()
            }
            None => (Shadows::default(), None),
        };
        if *results.borrow() != found {
            results.send_replace(found);
        }
        sleep(began.elapsed() * PAUSE).await;
        if shadows.is_complete() {
            tokio::select! {
                changed = desired.changed() => if changed.is_err() { return },
                changed = leads.changed() => if changed.is_err() { return },
            }
        }
    }
}
