//! Finds the connections and datagrams that two routing tables forward differently.

use std::collections::{BTreeSet, HashSet};

use postern_config::Port;
use postern_config::routing::{Layer4Candidate, Layer4Table, RouteTable};

use crate::hosts::Hostnames;

/// The TCP, TLS and UDP routes of a Gateway, together with the table that has its listeners.
pub struct Connections<'a, A, B> {
    /// The routing table that has the Gateway's listeners.
    pub listeners: &'a RouteTable<A>,
    /// The Gateway's TCP, TLS and UDP routes.
    pub routes: &'a Layer4Table<B>,
}

/// Connections or datagrams that are forwarded differently by two routing tables.
pub struct ConnectionDifference<'a, B> {
    /// The listener port that the connections or datagrams arrive at.
    pub port: Port,
    /// The server name (SNI) of one such connection. It only matters where connections begin with TLS.
    pub server_name: String,
    /// The route that gets the connections in the old routing table.
    pub old: Option<&'a Layer4Candidate<B>>,
    /// The route that gets the connections in the new routing table.
    pub new: Option<&'a Layer4Candidate<B>>,
}

/// Compares where two Gateways forward connections and datagrams to. Routes are the same if their actions are.
pub fn compare_connections<'a, A, B: PartialEq>(
    old: &Connections<'a, A, B>,
    new: &Connections<'a, A, B>,
) -> Vec<ConnectionDifference<'a, B>> {
    let mut differences = Vec::new();
    let mut seen = HashSet::new();
    let ports = [old, new].into_iter().flat_map(|side| side.listeners.ports());
    for port in ports.map(|(port, _)| port).collect::<BTreeSet<Port>>() {
        let tables: Vec<_> = [old, new].iter().filter_map(|side| side.listeners.port(port)).collect();
        let mut hostnames = Hostnames::of(&tables);
        for side in [old, new] {
            let listeners = side.listeners.port(port).into_iter().flat_map(|table| table.listeners());
            let candidates = listeners.flat_map(|listener| side.routes.candidates(listener.name()));
            candidates
                .filter_map(|candidate| candidate.hostname())
                .for_each(|hostname| hostnames.add(hostname));
        }
        for class in hostnames.classes() {
            let [old, new] = [old, new].map(|side| side.select(port, &class.sample));
            let is_same = old.map(|route| &route.action) == new.map(|route| &route.action);
            if !is_same && seen.insert([old, new].map(|route| route.map(std::ptr::from_ref))) {
                differences.push(ConnectionDifference { port, server_name: class.sample, old, new });
            }
        }
    }
    differences
}

impl<'a, A, B> Connections<'a, A, B> {
    fn select(&self, port: Port, server_name: &str) -> Option<&'a Layer4Candidate<B>> {
        let listener = self.listeners.port(port)?.listener(server_name)?;
        self.routes.select(listener.name(), server_name)
    }
}
