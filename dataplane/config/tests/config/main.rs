//! Tests of the configuration, its routing table and its encoding for the channel.

mod access;
mod claims;
mod combine;
mod compare;
mod cost;
mod delta;
mod expressions;
mod htpasswd;
mod laws;
mod layer4;
mod limits;
mod precedence;
mod refusal;
mod rewrite;
mod secrets;
mod support;
mod untrusted;
mod wire;
