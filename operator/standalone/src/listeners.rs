//! Formats the list of open listeners that `serve` prints.

use std::collections::BTreeMap;

use postern_config::{ListenerName, ListenerParts, MadeUpIngress, ObjectKey, Protocol};
use postern_output::columns::Columns;
use postern_translate::{Plan, Statuses, Translation, listener_set_of};

use super::data_planes::AppliedPlans;

/// Formats one line per open listener: URL, name, hostname and number of routes and Ingresses.
pub(super) fn listeners(translation: &Translation, served: &AppliedPlans) -> String {
    let mut columns = Columns::new(0);
    for (gateway, status) in &translation.statuses.gateways {
        let (Some(plan), Some(applied)) = (translation.plans.get(gateway), served.applied.get(gateway))
        else {
            continue;
        };
        let ingresses = ingresses_by_listener(plan);
        let offers = plan.config.http3_offers();
        let of_sets = plan.config.listeners.keys().filter(|name| listener_set_of(name).is_some());
        for name in status.listeners.iter().map(|listener| &listener.name).chain(of_sets) {
            let Some(spec) = plan.config.listeners.get(name) else { continue };
            let Some(address) = applied.open.get(&spec.port) else { continue };
            let Some(attached_routes) = attached_routes(&translation.statuses, gateway, name) else {
                continue;
            };
            let scheme = match spec.protocol {
                Protocol::Http | Protocol::Reserved => "http",
                Protocol::Https { .. } => "https",
                Protocol::Tls { .. } | Protocol::TlsPassthrough => "tls",
                Protocol::Tcp => "tcp",
                Protocol::Udp => "udp",
            };
            let hostname = spec.hostname.as_ref().map_or("*".into(), ToString::to_string);
            let mut routes = match attached_routes {
                1 => "1 route".into(),
                count => format!("{count} routes"),
            };
            match ingresses.get(name.as_str()).map(Vec::len) {
                None => {}
                Some(1) => routes += ", 1 Ingress",
                Some(count) => routes += &format!(", {count} Ingresses"),
            }
            match offers.of(spec).ok().and(applied.http3.get(&spec.port.number)) {
                Some(udp) if udp.port() == address.port() => routes += ", HTTP/3",
                Some(udp) => routes += &format!(", HTTP/3 on port {}", udp.port()),
                None => {}
            }
            let routes = format!("({routes})");
            columns.row([&format!("{scheme}://{address}"), &format!("{gateway} {name}"), &hostname, &routes]);
        }
    }
    columns.render()
}

/// Returns the Ingresses that each listener serves. The status of a listener does not count them.
fn ingresses_by_listener(plan: &Plan) -> BTreeMap<&str, Vec<ObjectKey>> {
    let mut all = BTreeMap::<_, Vec<ObjectKey>>::new();
    for (name, route) in &plan.config.routes {
        // The synthetic Ingresses for the health check and the default backend are not counted.
        let Some(ingress) = name.key.ingress().filter(|key| MadeUpIngress::of(&key.name).is_none()) else {
            continue;
        };
        for attachment in &route.attachments {
            let served = all.entry(ListenerParts::of(&attachment.listener).origin).or_default();
            // The names of an Ingress's routes share a prefix, so they are adjacent in this order.
            if served.last() != Some(&ingress) {
                served.push(ingress.clone());
            }
        }
    }
    all
}

/// Returns the number of routes that are attached to a listener, by its name in the configuration of its Gateway.
fn attached_routes(statuses: &Statuses, gateway: &ObjectKey, listener: &ListenerName) -> Option<i32> {
    let (listeners, name) = match listener_set_of(listener) {
        Some(set) => (&statuses.listener_sets.get(&set)?.listeners, listener.rsplit_once('/')?.1),
        None => (&statuses.gateways.get(gateway)?.listeners, listener.as_str()),
    };
    listeners.iter().find(|status| status.name == name).map(|status| status.attached_routes)
}
