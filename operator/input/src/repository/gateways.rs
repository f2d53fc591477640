//! Adds placeholders for the Gateways that routes name and that the files lack, because a chart or another repository has them.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::ObjectKey;
use postern_translate::api::GROUP;
use postern_translate::kinds::{Kind, ObjectSet};
use postern_translate::manifest::{self, Generated, Source};
use serde_json::{Value, json};

/// The name of the GatewayClass and of the TLS Secret of placeholder Gateways. The class need not be created, because a Gateway
/// whose class is not in the files counts as Postern's.
const ASSUMED: &str = "assumed";
/// The first port for listeners whose usual port is taken.
const SPARE_PORT: u16 = 10_000;

/// A listener that a route's `parentRef` asks for: whether `sectionName` is unset, that name, the port, and the protocol.
type Wanted = (bool, String, Option<u16>, &'static str);

/// Adds the Gateways that routes name and `objects` lacks, with a listener for each name and port in use. Returns their names.
pub fn assume(objects: &mut ObjectSet, generated: &mut Generated) -> BTreeSet<ObjectKey> {
    let mut named = BTreeMap::<ObjectKey, BTreeSet<Wanted>>::new();
    for route in objects.routes() {
        for parent in route.parent_refs {
            let Some(key) = parent.gateway(&route.key.namespace) else { continue };
            let name = parent.section_name.clone().unwrap_or_default();
            let protocol = protocol(route.kind.as_str(), &name, parent.port);
            named.entry(key).or_default().insert((name.is_empty(), name, parent.port, protocol));
        }
    }
    named.retain(|key, _| objects.lacks_gateway(key));
    let mut added = BTreeSet::new();
    for (key, wanted) in named {
        let gateway = json!({
            "apiVersion": format!("{GROUP}/v1"),
            "kind": "Gateway",
            "metadata": { "namespace": key.namespace, "name": key.name },
            "spec": { "gatewayClassName": ASSUMED, "listeners": listeners(wanted) },
        });
        let loaded = manifest::load(&[Source { name: String::new(), text: gateway.to_string() }]);
        if let Some(gateway) = loaded.objects.gateways.get(&key) {
            added.insert(key.clone());
            generated.add(Kind::Secret, ObjectKey::new(&*key.namespace, ASSUMED));
            objects.gateways.insert(key, gateway.clone());
        }
    }
    added
}

/// Returns the warning about a Gateway that [`assume`] has added.
pub fn warning(key: &ObjectKey) -> String {
    format!("assumed that Gateway {key} exists: its ports and protocols are guessed")
}

/// Guesses the protocol of a listener from the kind of a route, and from the name and the port by which it refers to the listener.
fn protocol(kind: &str, name: &str, port: Option<u16>) -> &'static str {
    match kind {
        "TCPRoute" => "TCP",
        "TLSRoute" => "TLS",
        "UDPRoute" => "UDP",
        _ if port == Some(443) || ["https", "secure", "tls"].iter().any(|it| name.contains(it)) => "HTTPS",
        _ => "HTTP",
    }
}

fn listeners(wanted: BTreeSet<Wanted>) -> Vec<Value> {
    let mut taken = BTreeSet::from_iter(wanted.iter().filter_map(|(_, _, port, _)| *port));
    let mut listeners: Vec<Value> = Vec::new();
    for (is_unnamed, name, port, protocol) in wanted {
        let fits = |it: &Value| match (is_unnamed, port) {
            (false, _) => it["name"] == name,
            (true, Some(port)) => it["port"] == port,
            (true, None) => it["protocol"] == protocol || protocol == "HTTP" && it["protocol"] == "HTTPS",
        };
        if listeners.iter().any(fits) {
            continue;
        }
        let usual = [("HTTP", 80), ("HTTPS", 443)].into_iter().filter(|it| it.0 == protocol).map(|it| it.1);
        let port = port.or_else(|| usual.chain(SPARE_PORT..=u16::MAX).find(|it| taken.insert(*it)));
        let port = port.unwrap_or(SPARE_PORT);
        let name = if is_unnamed { format!("{}-{port}", protocol.to_lowercase()) } else { name };
        let mut listener = json!({
            "name": name, "port": port, "protocol": protocol, "allowedRoutes": { "namespaces": { "from": "All" } },
        });
        match protocol {
            "HTTPS" => listener["tls"] = json!({ "certificateRefs": [{ "name": ASSUMED }] }),
            "TLS" => listener["tls"] = json!({ "mode": "Passthrough" }),
            _ => {}
        }
        listeners.push(listener);
    }
    listeners
}
