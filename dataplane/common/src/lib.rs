//! Small tools that the operator and the data plane share. None of them knows about Gateways.

mod backoff;
mod key_exchange;
mod key_pair;
mod keys;
mod lock;
mod log_filter;
pub mod otlp;
mod process;
mod sockets;
mod token_bucket;

pub use backoff::Backoff;
pub use key_exchange::without_post_quantum;
pub use key_pair::new_key_pair;
pub use keys::{SUPPORTED_KEYS, der_content, unsupported_key};
pub use lock::lock;
pub use log_filter::{log_filter, log_variable};
pub use process::ProcessStats;
pub use sockets::{file_limit, raise_file_limit, with_ipv4_fallback};
pub use token_bucket::TokenBucket;
