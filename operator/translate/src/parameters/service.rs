//! Checks of `service` that its schema cannot make.

use std::collections::BTreeSet;
use std::net::IpAddr;

use postern_api::types::ServiceParameters;

/// Fails with the field and the mistake if an external IP is no address, or a port has two node ports.
pub(super) fn check(service: &ServiceParameters) -> Result<(), String> {
    let mut addresses = service.external_ips.iter().flatten().enumerate();
    if let Some((index, text)) = addresses.find(|(_, text)| text.parse::<IpAddr>().is_err()) {
        return Err(format!("`spec.service.externalIPs[{index}]`: `{text}` is not an IP address"));
    }
    let mut seen = BTreeSet::new();
    let mut entries = service.node_ports.iter().flatten();
    match entries.position(|entry| !seen.insert((entry.port, entry.protocol.unwrap_or_default()))) {
        Some(index) => Err(format!(
            "`spec.service.nodePorts[{index}]` has the port and protocol of an earlier entry: remove one of them"
        )),
        None => Ok(()),
    }
}
