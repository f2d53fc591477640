//! Parses host and port of URLs on the command line (RFC 3986 section 3.2).

use std::net::Ipv6Addr;

/// Splits an authority into host and port, without user information. An IPv6 address keeps its brackets.
///
/// Fails with a message if there is no host, or if the port is not one from 1 to 65535.
pub fn parse(authority: &str) -> Result<(&str, Option<u16>), String> {
    let address = authority.rsplit_once('@').map_or(authority, |(_, address)| address);
    if address.parse::<Ipv6Addr>().is_ok() {
        return Err(format!("an IPv6 address needs brackets: [{address}]"));
    }
    // The colons of an IPv6 address stand in brackets.
    let colon = address.rfind(':').filter(|colon| !address[*colon..].contains(']'));
    let (host, port) = colon.map_or((address, ""), |colon| (&address[..colon], &address[colon + 1..]));
    let is_valid = match host.strip_prefix('[') {
        Some(ip) => ip.strip_suffix(']').is_some_and(|ip| ip.parse::<Ipv6Addr>().is_ok()),
        None => !host.is_empty() && !host.contains([':', ']']),
    };
    if !is_valid {
        return Err(format!("`{address}` has no valid host"));
    }
    let port = match port {
        "" => None,
        digits => {
            let port = digits.parse().ok().filter(|port| *port > 0 && !digits.starts_with('+'));
            Some(port.ok_or_else(|| format!("`{digits}` is not a port: use 1 to 65535"))?)
        }
    };
    Ok((host, port))
}
