//! The waits before an attempt: in the queue of the backend, and after a failure.

use tokio::time::{Instant, sleep_until, timeout_at};

use super::{DISCARD_TIME, UpstreamCall};
use crate::backend::upstream::Upstream;
use crate::backend::{Admission, Admitted, Backend, Choice, InFlight, Resends};
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;
use crate::http::proxy::retry::Retries;
use crate::state::local::Local;

impl UpstreamCall<'_> {
    /// Waits until the limits of the backend allow an attempt, for no longer than an attempt may take. Returns the version of the
    /// backend and the endpoint for it, and whether the wait has used most of the request's timeout. No endpoint is blamed for a
    /// failure here, nor for the timeout of such a request.
    pub(super) async fn admit(
        &mut self,
        backend: Local<Backend>,
        endpoint: InFlight,
        is_pinned: bool,
        resends: &mut Resends,
        downstream: &mut Downstream,
    ) -> Result<(Local<Backend>, InFlight, bool), Fault> {
        let (began, backend) = (Instant::now(), backend.into_shared());
        self.deadlines.start_attempt(self.limit);
        if self.options.idle.is_none()
            && let Some(until) = backend.pending_timeout().and_then(|time| began.checked_add(time))
        {
            // The default idle timeout must not cut short a wait that the policy allows.
            self.deadlines.pause(until);
        }
        let is_new = resends.needs_own_connection(self.protocol);
        let (connects, previous) = (&mut resends.connects, self.admission.take());
        let choice = Choice { backend, endpoint, is_pinned, connects, may_wait: true, previous };
        let Admitted { backend, endpoint, admission } = tokio::select! {
            biased;
            admitted = self.caller().admit(choice, self.protocol, is_new) => admitted?,
            () = downstream.abandoned() => return Err(Fault::ClientGone),
            () = self.deadlines.attempt_expired(), if self.limit.is_some() => return Err(Fault::Timeout),
        };
        if admission.as_deref().is_some_and(Admission::has_waited) && downstream.is_abandoned() {
            return Err(Fault::ClientGone);
        }
        if self.steering.is_some() {
            self.context.shared.metrics.queued(&backend.name, began.elapsed());
        }
        self.deadlines.record_activity();
        self.admission = admission;
        Ok((backend.into(), endpoint, self.deadlines.has_less_left_than_since(began)))
    }

    /// Waits before a retry, or fails at once if there is none. `unwanted` is the response that is retried. Its rest is read,
    /// so that its connection can be used again, and kept in case no later attempt gets a response.
    pub(super) async fn pause(
        &mut self,
        retries: &mut Retries<'_>,
        unwanted: Option<Upstream>,
        downstream: &mut Downstream,
    ) -> Result<(), Fault> {
        let mut admission = self.admission.take();
        if let Some(admission) = &mut admission {
            admission.conclude();
        }
        let pause = retries.take();
        let until = Instant::now() + pause.unwrap_or(DISCARD_TIME);
        self.deadlines.pause(until);
        let waiting = async {
            if let Some(upstream) = unwanted {
                // A connection whose response is too long is closed.
                let _ = timeout_at(until, retries.keep(upstream, self.context.limits())).await;
            }
            // Other requests can use the backend during the pause.
            drop(admission);
            if pause.is_none() {
                return Err(Fault::RetryBudget);
            }
            sleep_until(until).await;
            Ok(())
        };
        tokio::select! {
            biased;
            () = downstream.abandoned() => Err(Fault::ClientGone),
            waited = waiting => waited,
        }
    }
}
