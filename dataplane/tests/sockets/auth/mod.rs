//! External authorization, over HTTP and over gRPC.

mod cookies;
mod envoy;
mod external_auth;
mod external_auth_grpc;
mod places;
mod spellings;
