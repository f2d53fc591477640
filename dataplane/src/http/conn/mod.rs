//! The loops of client connections: they read request heads, pass them to the proxy, and decide when a connection closes.

mod http1;
mod http2;

pub(crate) use self::http1::serve_http1;
pub(crate) use self::http2::serve_http2;
