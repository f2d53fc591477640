//! Runs the `postern` program for tests, and gives it files and requests.

pub mod client;
pub mod folder;
pub mod pages;
pub mod run;
pub mod server;
pub mod transcript;
