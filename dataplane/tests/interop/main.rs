//! Tests with clients and servers of others. They need curl, openssl, nginx and HAProxy, so they run only when they are
//! named: `cargo t --test interop`.

mod haproxy_failures;
mod nginx_backend;
mod nginx_filters;
mod nginx_limits;
mod tls_clients;
