//! The parsers of HTTP/1: request heads, response heads and bodies.

pub(crate) mod body_reader;
pub(crate) mod chunked;
pub(crate) mod downstream;
pub(crate) mod head_scanner;
pub(crate) mod header_case;
mod header_name;
mod request_head;
pub(crate) mod response_head;
mod response_repair;
