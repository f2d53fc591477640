//! TLS clients and certificates.

use rustls::pki_types::ServerName;
use serde_json::{Value, json};
use tokio::net::TcpStream;
use tokio_rustls::client::TlsStream;

use crate::any_certificate;

/// Makes a self-signed certificate for `names`, as it appears in a configuration.
pub fn certificate(names: &[&str]) -> Value {
    let names: Vec<_> = names.iter().map(ToString::to_string).collect();
    let key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key");
    let made =
        rcgen::CertificateParams::new(names).expect("host names").self_signed(&key).expect("a certificate");
    json!({ "chain": made.pem(), "key": key.serialize_pem() })
}

/// Opens a TLS connection with a server name and ALPN protocols.
pub async fn handshake(
    address: std::net::SocketAddr,
    name: &str,
    protocols: &[&str],
) -> TlsStream<TcpStream> {
    let tcp = TcpStream::connect(address).await.expect("the gateway listens");
    tcp.set_nodelay(true).expect("a socket");
    let name = ServerName::try_from(name.to_owned()).expect("a name");
    tokio_rustls::TlsConnector::from(any_certificate::client(protocols))
        .connect(name, tcp)
        .await
        .expect("a handshake")
}
