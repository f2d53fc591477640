//! HTTP/2 on top of the crate `h2`: handshakes, the limit on control frames, and the streams of clients.

pub(crate) mod conn;
pub(crate) mod downstream;
pub(crate) mod frame_limit;
mod pingora_stream;
