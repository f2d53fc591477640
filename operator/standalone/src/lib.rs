//! The parts of `postern serve`: file watching, reloads, data planes and substitutes for what a cluster provides.

pub mod acme;
pub mod addresses;
pub mod admin;
pub mod backends;
pub mod certificate;
pub mod data_planes;
pub mod echo;
pub mod endpoints;
pub mod held;
pub mod last_valid;
mod listeners;
pub mod metrics;
mod missing;
mod platform;
pub mod poller;
mod raw_targets;
mod reach;
pub mod reload;
mod renewals;
pub mod sources;
pub mod state_folder;
pub mod systemd;
mod texts;
