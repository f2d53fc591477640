//! Checks of single values that both the loader of manifests and translation apply to parameters.

/// Returns whether a text is an address with the length of its prefix, such as 10.0.0.0/8.
pub fn is_network(text: &str) -> bool {
    let parts = text.split_once('/').map(|(address, bits)| (address.parse(), bits.parse::<u8>()));
    matches!(parts, Some((Ok(address), Ok(bits))) if bits <= max_bits(address))
}

fn max_bits(address: std::net::IpAddr) -> u8 {
    if address.is_ipv4() { 32 } else { 128 }
}

/// Returns whether pods may have an annotation. No user of the Gateway API may turn AppArmor off, as one annotation can.
pub fn is_safe_for_pods(annotation: &str) -> bool {
    !annotation.starts_with("container.apparmor.security.beta.kubernetes.io/")
}
