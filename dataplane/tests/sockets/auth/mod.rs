//! External authorization, over HTTP and over gRPC.

mod admissions;
mod cookies;
mod envoy;
pub mod external_auth;
pub mod external_auth_grpc;
mod outages;
mod places;
mod prefix;
mod route;
mod spellings;
