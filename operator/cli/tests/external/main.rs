//! Tests of `postern` that need other programs, such as curl, git and nginx. They run only when named: `cargo t --test external`.

mod certificates;
mod deployers;
mod examples;
mod ingress_nginx;
mod ingress_scale;
mod kustomizations;
mod monitoring;
mod pull_request;
mod readme;
mod render;
mod revisions;
mod server;
mod sources;
mod system_tools;
mod witnesses;
