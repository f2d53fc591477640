//! The settings of TrafficPolicies, compiled for use on requests and responses.

mod table;

use std::sync::Arc;

use postern_config::{self as config, DefaultRetry, DefaultTimeouts, TrafficField, TrafficPolicy, inherit};

pub(crate) use self::table::TrafficTable;
use crate::backend::BackendIndex;

/// The settings of one policy, or those that a request inherits from all of its policies. See [`TrafficPolicy`].
#[derive(Debug, Default)]
pub(crate) struct Traffic {
    enforce: Vec<TrafficField>,
    pub(crate) compression: Option<Arc<config::Compression>>,
    pub(crate) timeouts: Option<DefaultTimeouts>,
    pub(crate) retry: Option<DefaultRetry>,
    pub(crate) request_body: Option<u64>,
    pub(crate) request_buffer: Option<u64>,
    pub(crate) response_headers: Option<Arc<config::HeaderModifier>>,
}

impl Traffic {
    /// Compiles a policy. `backend` finds the services that provide its error pages.
    fn compile(
        policy: &TrafficPolicy,
        _backend: &mut dyn FnMut(&config::BackendKey) -> BackendIndex,
    ) -> Self {
        Self {
            enforce: policy.enforce.clone(),
            compression: policy.compression.clone().map(Arc::new),
            timeouts: policy.timeouts,
            retry: policy.retry.clone(),
            request_body: policy.request_body,
            request_buffer: policy.request_buffer,
            response_headers: policy.response_headers.clone().map(Arc::new),
        }
    }

    /// Returns what is inherited from levels of policies, which go from the highest to the lowest.
    fn inherited(levels: &[Vec<&Self>]) -> Self {
        fn of<T: Clone>(
            levels: &[Vec<&Traffic>],
            field: TrafficField,
            get: fn(&Traffic) -> &Option<T>,
        ) -> Option<T> {
            let found =
                inherit(levels, |policy| Some((get(policy).as_ref()?, policy.enforce.contains(&field))));
            found.map(|it| it.value.clone())
        }
        Self {
            enforce: Vec::new(),
            compression: of(levels, TrafficField::Compression, |it| &it.compression),
            timeouts: of(levels, TrafficField::Timeouts, |it| &it.timeouts),
            retry: of(levels, TrafficField::Retry, |it| &it.retry),
            request_body: of(levels, TrafficField::RequestBody, |it| &it.request_body),
            request_buffer: of(levels, TrafficField::RequestBuffer, |it| &it.request_buffer),
            response_headers: of(levels, TrafficField::ResponseHeaders, |it| &it.response_headers),
        }
    }
}
