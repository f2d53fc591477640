//! Generates the keys of the certificates that Postern creates or orders.

/// Returns a new ECDSA key on the curve P-256. rcgen's default is P-384, which makes handshakes slower.
pub fn new_key_pair() -> Result<rcgen::KeyPair, rcgen::Error> {
    rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)
}
