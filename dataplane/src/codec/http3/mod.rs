//! HTTP/3 for clients, as an adapter between QUIC streams and the crate `h3`.
//!
//! h3 buffers up to 1 MiB of a head whatever our limit is, and takes an empty DATA frame for the end of a body. So it gets no
//! QUIC stream. [`frames`] splits the streams, and [`session`] hands h3 whole frames of bounded size, in memory. Bodies bypass it.

pub(crate) mod connection;
mod control;
pub(crate) mod downstream;
pub(crate) mod fields;
pub(crate) mod frames;
mod incoming;
mod memory;
pub(crate) mod request;
pub(crate) mod session;
pub(crate) mod writer;

pub(crate) use h3::error::Code;
