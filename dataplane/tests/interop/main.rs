//! Tests with clients of others. They need curl and openssl, so they run only when they are named:
//! `cargo t --test interop`.

mod tls_clients;
