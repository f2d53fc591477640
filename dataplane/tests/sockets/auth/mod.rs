//! External authorization, over HTTP and over gRPC.

mod external_auth;
mod external_auth_grpc;
