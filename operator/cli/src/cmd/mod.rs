//! One module for each command.

pub mod check;
pub mod completions;
pub mod diff;
pub mod from_envoy_gateway;
pub mod from_ingress;
pub mod init;
pub mod lint;
pub mod man;
pub mod operator;
pub mod policy;
pub mod replay;
pub mod route;
pub mod serve;
pub mod status;
pub mod table;
pub mod test;
pub mod ui;
pub mod watch_request;
