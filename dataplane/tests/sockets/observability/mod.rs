//! The access log, metrics and traces of requests.

mod telemetry;
mod traces;
