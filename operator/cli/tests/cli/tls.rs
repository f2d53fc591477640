//! Sends one request over TLS, trusting any certificate or a given one.

use std::io;
use std::net::{SocketAddr, TcpStream};
use std::sync::Arc;

use postern_dataplane_support::any_certificate::AcceptAnyCertificate;
use rustls::crypto::aws_lc_rs;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, ClientConnection, RootCertStore, StreamOwned};

use postern_support::client::{self, Response, exchange};

/// The server side of the connection.
pub struct Peer {
    /// The certificate that it presented.
    pub certificate: CertificateDer<'static>,
}

/// Sends GET over TLS with `host` as the server name. With `trusted`, the server must present that
/// certificate, and it must be valid for `host`.
pub fn get(
    address: SocketAddr,
    host: &str,
    path: &str,
    trusted: Option<&CertificateDer<'static>>,
) -> io::Result<(Peer, Response)> {
    let mut stream = connect(address, host, trusted)?;
    let response = exchange(&mut stream, host, path, &[])?;
    let certificate =
        stream.conn.peer_certificates().and_then(|all| all.first()).expect("TLS has one").clone();
    Ok((Peer { certificate: certificate.into_owned() }, response))
}

/// Opens the connection for [`get`].
pub fn connect(
    address: SocketAddr,
    host: &str,
    trusted: Option<&CertificateDer<'static>>,
) -> io::Result<StreamOwned<ClientConnection, TcpStream>> {
    let provider = Arc::new(aws_lc_rs::default_provider());
    let builder = ClientConfig::builder_with_provider(provider.clone()).with_safe_default_protocol_versions();
    let builder = builder.expect("the default versions");
    let config = match trusted {
        Some(certificate) => {
            let mut roots = RootCertStore::empty();
            roots.add(certificate.clone()).expect("a certificate");
            builder.with_root_certificates(roots).with_no_client_auth()
        }
        None => {
            let anyone = Arc::new(AcceptAnyCertificate(provider));
            builder.dangerous().with_custom_certificate_verifier(anyone).with_no_client_auth()
        }
    };
    let name = ServerName::try_from(host.to_owned()).expect("a host name");
    let connection = ClientConnection::new(Arc::new(config), name).map_err(io::Error::other)?;
    Ok(StreamOwned::new(connection, client::connect(address)?))
}
