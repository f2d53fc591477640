//! Connections to endpoints that carry the requests of many clients: what may share them, and what they survive.

mod lifetime;
mod logins;
mod resends;
mod upgrades;
mod wire;
