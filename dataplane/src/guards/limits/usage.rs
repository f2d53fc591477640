//! What one request takes from the limits that cover it.

use std::sync::Arc;
use std::time::{Duration, Instant};

use http::{HeaderName, HeaderValue};
use postern_config::{Limit, OnFailure, Quota};

use super::headers::{self, Standing};
use super::key::CountedRequest;
use super::policy::{Attached, CompiledLimit, LimitPolicy, Phase};
use super::service::Decision;
use super::table::Covering;
use crate::codec::fault::Fault;
use crate::filters::FilterContext;
use crate::guards::Refusal;
use crate::guards::counters::{Counter, Permit};
use crate::telemetry::metrics::Metrics;

/// The limits of a request while they are applied. If one refuses it, the local counters get back what it has taken.
pub(crate) struct Usage<'t> {
    covering: Covering<'t>,
    metrics: &'t Metrics,
    taken: Vec<Taken<'t>>,
    /// The number of entries of `taken` that the response knows of.
    told: usize,
    /// The headers for a refusal, once there is one.
    refused: Option<Vec<(HeaderName, HeaderValue)>>,
    /// Its places in limits on concurrent requests.
    pub(crate) permits: Vec<Permit>,
    /// `None` unless the request can pass the limits again.
    pub(crate) tally: Option<Tally>,
}

/// The limits that have counted a request, each with the key. They skip it when a backend redirects it.
#[derive(Clone, Default)]
pub(crate) struct Tally(Vec<(Arc<Counter>, u64)>);

/// When and where a logged request has arrived.
#[derive(Clone, Copy)]
pub struct LoggedArrival {
    /// The logged time, moved to after the creation of the counters.
    pub time: Instant,
    /// How much later it may have come.
    pub slack: Duration,
    /// A hash that stands for the replica.
    pub replica: u64,
}

/// A limit that has admitted the request.
struct Taken<'t> {
    standing: Standing<'t>,
    has_headers: bool,
    /// Its key, if a local rate has counted it.
    key: Option<u64>,
}

impl<'t> Usage<'t> {
    pub(crate) fn new(covering: Covering<'t>, metrics: &'t Metrics) -> Self {
        Self {
            covering,
            metrics,
            taken: Vec::new(),
            told: 0,
            refused: None,
            permits: Vec::new(),
            tally: None,
        }
    }

    /// Applies the limits of a phase that data planes count. Returns whether [`Self::ask_services`] has to follow. Services come
    /// last, because they give nothing back.
    pub(crate) fn take(
        &mut self,
        phase: Phase,
        request: &CountedRequest<'_>,
        refusal: &mut Refusal,
    ) -> Result<bool, Fault> {
        let mut has_remote = false;
        for attached in self.covering.iter() {
            let request = &request.seen_by(attached);
            for limit in attached.policy.limits(phase) {
                if limit.is_remote {
                    has_remote = true;
                } else if self.is_due(attached, limit, request) {
                    self.count(attached, limit, request, refusal)?;
                }
            }
        }
        Ok(has_remote)
    }

    /// Calls `counts` with the names of the policy and of each limit of a phase that would count a request, and takes nothing.
    /// Fails if one of them refuses all requests.
    pub(crate) fn assume(
        &self,
        phase: Phase,
        request: &CountedRequest<'_>,
        mut counts: impl FnMut(&str, &str),
    ) -> Result<(), Fault> {
        for attached in self.covering.iter() {
            let policy = &*attached.policy;
            for limit in policy.limits(phase).filter(|limit| request.seen_by(attached).is_counted_by(limit)) {
                counts(&policy.name, &limit.name);
                if !policy.audits
                    && (limit.settings.is_invalid() || limit.is_remote && policy.service.is_none())
                {
                    return Err(Fault::InvalidLimit);
                }
            }
        }
        Ok(())
    }

    /// Counts a logged request locally in the enforced rates of a phase. `when` is told whether a limit selects the request, and
    /// returns `None` to skip that limit. Returns `false` if the request is only admitted at a later time than the logged one.
    pub(crate) fn replay(
        &mut self,
        phase: Phase,
        request: &CountedRequest<'_>,
        refusal: &mut Refusal,
        when: &mut dyn FnMut(&Limit, bool) -> Option<LoggedArrival>,
    ) -> Result<bool, Fault> {
        let mut is_exact = true;
        for attached in self.covering.iter() {
            let (policy, request) = (&*attached.policy, &request.seen_by(attached));
            for limit in policy.limits(phase).filter(|_| !policy.audits) {
                let Some(LoggedArrival { time, slack, replica }) =
                    when(&limit.settings, request.is_counted_by(limit))
                else {
                    continue;
                };
                let key = request.key(attached, limit) ^ if policy.is_per_replica { replica } else { 0 };
                let mut verdict = limit.counter.take(key, time);
                if !verdict.is_admitted && verdict.retry_after <= slack {
                    is_exact = false;
                    verdict = limit.counter.take(key, time + verdict.retry_after + Duration::from_micros(1));
                }
                if !verdict.is_admitted {
                    self.refuse(policy, Fault::RateLimited(policy.status), None, refusal)?;
                }
                let standing = Standing { limit, described: None, remaining: None, reset: None };
                self.taken.push(Taken { standing, has_headers: false, key: Some(key) });
            }
        }
        Ok(is_exact)
    }

    /// Returns whether any limit belongs to a phase.
    pub(crate) fn has(&self, phase: Phase) -> bool {
        self.covering.iter().any(|it| it.policy.limits(phase).next().is_some())
    }

    /// Applies the limits of a phase that services count, for each policy on each target. A service counts all limits of a call
    /// even if one refuses, so those without a key get a second call: a client that is over its own limit must not use up the total.
    pub(crate) async fn ask_services(
        &mut self,
        phase: Phase,
        request: &CountedRequest<'_>,
        context: &FilterContext<'_>,
        refusal: &mut Refusal,
    ) -> Result<(), Fault> {
        for attached in self.covering.iter() {
            let (policy, request) = (&*attached.policy, &request.seen_by(attached));
            let remote = policy.limits(phase).filter(|it| it.is_remote);
            let mut limits = Vec::from_iter(remote.filter(|it| self.is_due(attached, it, request)));
            if limits.is_empty() {
                continue;
            }
            let Some(service) = &policy.service else {
                self.metrics.limit_service_failed(&policy.name);
                self.refuse(policy, Fault::InvalidLimit, None, refusal)?;
                continue;
            };
            limits.sort_by_key(|it| it.settings.key.is_empty());
            let mut open = limits.as_slice();
            for asked in limits.chunk_by(|a, b| a.settings.key.is_empty() == b.settings.key.is_empty()) {
                let Some(decisions) = service.ask(attached, asked, request, context).await else {
                    self.metrics.limit_service_failed(&policy.name);
                    match service.on_failure {
                        OnFailure::Local => {
                            open.iter().try_for_each(|it| self.count(attached, it, request, refusal))?
                        }
                        OnFailure::Allow => {}
                        OnFailure::Deny => self.refuse(policy, Fault::LimitService, None, refusal)?,
                    }
                    break;
                };
                open = &open[asked.len()..];
                for (limit, decision) in asked.iter().zip(decisions) {
                    match decision {
                        Decision::Admitted(standing) => self.admit(policy, standing, None),
                        Decision::Refused(standing) => self.exceed(policy, &standing, refusal)?,
                        Decision::NoLimit => self.count(attached, limit, request, refusal)?,
                    }
                }
            }
        }
        Ok(())
    }

    /// Brings the headers that the response gets up to date.
    pub(crate) fn tell(&mut self, response: &mut Vec<(HeaderName, HeaderValue)>) {
        let mut headers = if let Some(headers) = self.refused.take() {
            headers
        } else if std::mem::replace(&mut self.told, self.taken.len()) < self.taken.len() {
            headers::of_admission(self.taken.iter().filter(|it| it.has_headers).map(|it| &it.standing))
        } else {
            return;
        };
        headers.extend(response.pop_if(|(name, _)| *name == http::header::ALT_SVC));
        *response = headers;
    }

    /// Returns whether a limit has yet to count the request, and notes that it does.
    fn is_due(&mut self, attached: &Attached, limit: &CompiledLimit, request: &CountedRequest<'_>) -> bool {
        if !request.is_counted_by(limit) {
            return false;
        }
        let Some(Tally(counted)) = &mut self.tally else { return true };
        let key = request.key(attached, limit);
        let is_new = !counted.iter().any(|it| it.1 == key && Arc::ptr_eq(&it.0, &limit.counter));
        if is_new {
            counted.push((Arc::clone(&limit.counter), key));
        }
        is_new
    }

    /// Counts the request in the local counter of a limit.
    fn count(
        &mut self,
        attached: &Attached,
        limit: &'t CompiledLimit,
        request: &CountedRequest<'_>,
        refusal: &mut Refusal,
    ) -> Result<(), Fault> {
        let (policy, key) = (&*attached.policy, request.key(attached, limit));
        let standing = |remaining, reset| Standing { limit, described: None, remaining, reset };
        if let Quota::Concurrent(_) = limit.settings.quota {
            if limit.settings.is_invalid() {
                return self.refuse(policy, Fault::InvalidLimit, None, refusal);
            }
            let Some(permit) = limit.counter.enter(key) else {
                return self.exceed(policy, &standing(Some(0), None), refusal);
            };
            self.permits.push(permit);
            self.admit(policy, standing(None, None), None);
            return Ok(());
        }
        let verdict = limit.counter.take(key, Instant::now());
        if !verdict.is_admitted {
            return self.exceed(policy, &standing(Some(0), Some(verdict.retry_after)), refusal);
        }
        self.admit(policy, standing(Some(verdict.remaining), Some(verdict.reset)), Some(key));
        Ok(())
    }

    fn admit(&mut self, policy: &LimitPolicy, standing: Standing<'t>, key: Option<u64>) {
        self.taken.push(Taken { standing, has_headers: policy.has_headers, key });
    }

    /// Records that the request is over a limit. Fails unless the policy only audits.
    fn exceed(
        &mut self,
        policy: &LimitPolicy,
        standing: &Standing<'_>,
        refusal: &mut Refusal,
    ) -> Result<(), Fault> {
        let (limit, audits) = (&standing.limit.name, policy.audits);
        self.metrics.limit_exceeded(&policy.name, limit, audits);
        tracing::debug!(policy = &*policy.name, limit = &**limit, audits, "request is over a rate limit");
        let fault = match standing.limit.settings.quota {
            Quota::Rate { .. } => Fault::RateLimited(policy.status),
            Quota::Concurrent(_) => Fault::ConcurrencyLimited(policy.status),
        };
        self.refuse(policy, fault, Some(standing), refusal)
    }

    /// Fails with `fault` unless the policy only audits.
    fn refuse(
        &mut self,
        policy: &LimitPolicy,
        fault: Fault,
        standing: Option<&Standing<'_>>,
        refusal: &mut Refusal,
    ) -> Result<(), Fault> {
        refusal.name(&policy.logged_name, policy.audits);
        if policy.audits {
            return Ok(());
        }
        for Taken { standing, key, .. } in self.taken.drain(..) {
            if let Some(key) = key {
                standing.limit.counter.give_back(key);
            }
        }
        self.permits.clear();
        self.refused =
            Some(standing.filter(|_| policy.has_headers).map(headers::of_refusal).unwrap_or_default());
        Err(fault)
    }
}
