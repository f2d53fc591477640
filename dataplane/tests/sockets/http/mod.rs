//! HTTP through a data plane in this process, on real sockets.

mod drain;
mod early;
mod filters;
mod grpc;
mod http1;
mod http2;
mod http2_floods;
pub mod http2_frames;
mod listener_filters;
mod responses;
mod retry;
mod routes;
mod sanitize;
mod sessions;
mod timeouts;
mod validation;
mod websocket;
