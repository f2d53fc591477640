//! Metrics, the access log and traces.
//!
//! Every request or connection ends in one [`report`], which is plain data. [`metrics`], [`access_log`] and [`traces`] each
//! record it, and [`otlp`] exports spans and log records to a collector.

pub(crate) mod access_log;
pub(crate) mod cache;
pub(crate) mod flush;
pub(crate) mod grpc;
pub(crate) mod log_level;
pub(crate) mod metrics;
pub(crate) mod observation;
pub(crate) mod otlp;
pub(crate) mod refusals;
pub(crate) mod report;
pub(crate) mod traces;
