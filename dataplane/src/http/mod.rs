//! Serves HTTP. [`conn`] has the loop of a connection for each version, which reads request heads. [`proxy`] takes each request
//! from there to its line in the access log.

mod conn;
mod context;
mod proxy;

pub(crate) use self::conn::{serve_http1, serve_http2, serve_http3};
pub(crate) use self::context::ConnectionContext;
#[cfg(any(test, feature = "fuzz"))]
pub(crate) use self::proxy::picker_laws;
