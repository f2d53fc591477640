//! Tests of translation and of reading manifests that need nothing but this repository.

mod access_mistakes;
mod access_secrets;
mod access_tokens;
mod annotations;
mod api;
mod attachment;
mod challenges;
mod chart;
mod classes;
mod crds;
mod foreign_guards;
mod golden;
mod incremental;
mod ingress;
mod inputs;
mod invalid_targets;
mod laws;
mod manifest;
mod own_filters;
mod shadows;
mod skew;
mod unreadable_policies;
