//! The connection to the operator: TLS with its private CA, authenticated by a token.

use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt;
use futures::stream::FuturesUnordered;
use http::Uri;
use hyper_util::rt::TokioIo;
use postern_config::wire::{ConfigClient, MAX_MESSAGE_SIZE};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tonic::metadata::{Ascii, MetadataValue};
use tonic::transport::Endpoint;

/// How to reach the operator.
#[derive(Clone, Debug)]
pub struct Channel {
    /// Its address, as `https://HOST:PORT`. The certificate must be valid for the host.
    pub address: Uri,
    /// The CA bundle that signed the operator's certificate. Read for every connection, because it is
    /// rotated.
    pub ca: PathBuf,
    /// The service account token. Read for every connection, because it expires.
    pub token: PathBuf,
}

/// Why there is no stream of updates.
#[derive(Debug, thiserror::Error)]
pub enum ChannelError {
    /// A file cannot be used.
    #[error("cannot use {}: {error}: check the pod's volumes, which the operator and the kubelet fill", path.display())]
    File {
        /// The file.
        path: PathBuf,
        /// The cause.
        error: io::Error,
    },
    /// The connection failed.
    #[error("cannot connect: {0}: is the operator running, and can this pod reach it?")]
    Connection(#[from] io::Error),
    /// The operator responded with an error, or the stream was interrupted.
    #[error("{}: {}", .0.code(), .0.message())]
    Refused(#[from] tonic::Status),
    /// The replica would take back changes.
    #[error(
        "the replica's view of the cluster is {0:?} old, which is older than the served configuration: see its log"
    )]
    Stale(Duration),
    /// An update could not be decoded.
    #[error("{0}: the operator may run an incompatible version")]
    Malformed(#[from] postern_config::wire::Malformed),
}

/// A connection to one replica.
pub type Client = ConfigClient<tonic::transport::Channel>;

/// How long one replica may take to answer before the next one is tried beside it.
const ATTEMPT_DELAY: Duration = Duration::from_millis(500);
/// Time to connect, TLS included.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// How often a silent peer is pinged, and how long it may take to respond.
const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(10);
const KEEPALIVE_TIMEOUT: Duration = Duration::from_secs(5);

impl Channel {
    /// Resolves the operator's host name.
    pub(crate) async fn addresses(&self) -> io::Result<Vec<SocketAddr>> {
        let host = self.address.host().unwrap_or_default().trim_matches(['[', ']']);
        let port = self.address.port_u16().unwrap_or(443);
        Ok(tokio::net::lookup_host((host, port)).await?.collect())
    }

    /// Returns the token as an `authorization` header value.
    ///
    /// Fails if the file cannot be read or does not hold a token.
    pub fn credential(&self) -> Result<MetadataValue<Ascii>, ChannelError> {
        let wrong = |error| ChannelError::File { path: self.token.clone(), error };
        let token = std::fs::read_to_string(&self.token).map_err(wrong)?;
        let value = MetadataValue::try_from(format!("Bearer {}", token.trim()));
        let mut value =
            value.map_err(|_| wrong(io::Error::other("the file does not contain a valid token")))?;
        value.set_sensitive(true);
        Ok(value)
    }

    /// Connects to one of the operator's addresses.
    ///
    /// Fails if nothing listens there, or if its certificate is not signed by the CA bundle.
    pub async fn connect(&self, address: SocketAddr) -> Result<Client, ChannelError> {
        let tls = TlsConnector::from(Arc::new(self.tls_config()?));
        let name = self.address.host().unwrap_or_default().trim_matches(['[', ']']).to_owned();
        let name = ServerName::try_from(name).map_err(io::Error::other)?;
        let open = tower::service_fn(move |_: Uri| {
            let (tls, name) = (tls.clone(), name.clone());
            async move {
                let stream = TcpStream::connect(address).await?;
                stream.set_nodelay(true)?;
                Ok::<_, io::Error>(TokioIo::new(tls.connect(name, stream).await?))
            }
        });
        // The connector does TLS itself, so that it trusts the CA bundle as it is now.
        let authority = self.address.authority().map_or("operator", |authority| authority.as_str());
        let endpoint = Endpoint::from_shared(format!("http://{authority}")).map_err(io::Error::other)?;
        let endpoint = endpoint
            .http2_keep_alive_interval(KEEPALIVE_INTERVAL)
            .keep_alive_timeout(KEEPALIVE_TIMEOUT)
            .keep_alive_while_idle(true);
        let connected = tokio::time::timeout(CONNECT_TIMEOUT, endpoint.connect_with_connector(open)).await;
        let connected = connected.map_err(|_| io::Error::from(io::ErrorKind::TimedOut))?;
        let connection = connected.map_err(|error| io::Error::other(root_cause(&error)))?;
        Ok(ConfigClient::new(connection).max_decoding_message_size(MAX_MESSAGE_SIZE))
    }

    fn tls_config(&self) -> Result<ClientConfig, ChannelError> {
        let wrong = |error| ChannelError::File { path: self.ca.clone(), error };
        let bundle = std::fs::read(&self.ca).map_err(wrong)?;
        let mut roots = RootCertStore::empty();
        for certificate in CertificateDer::pem_slice_iter(&bundle) {
            let certificate = certificate.map_err(|error| wrong(io::Error::other(error)))?;
            roots.add(certificate).map_err(|error| wrong(io::Error::other(error)))?;
        }
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let config = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
        let config = config.map_err(io::Error::other)?;
        let mut config = config.with_root_certificates(roots).with_no_client_auth();
        config.alpn_protocols = vec![b"h2".to_vec()];
        Ok(config)
    }
}

/// Tries one address after the other without waiting for the earlier ones to fail, as in RFC 8305, and resolves the name anew
/// meanwhile. After a rollout, DNS names pods that are gone for a while, and nobody refuses a connection to those.
///
/// The order is random, with `last` after the others. Fails if none can be reached.
pub(super) async fn first_to_answer<T, A, C>(
    last: Option<SocketAddr>,
    addresses: impl Fn() -> A,
    connect: impl Fn(SocketAddr) -> C,
) -> Result<(SocketAddr, T), ChannelError>
where
    A: Future<Output = io::Result<Vec<SocketAddr>>>,
    C: Future<Output = Result<T, ChannelError>>,
{
    let (mut tried, mut attempts) = (Vec::new(), FuturesUnordered::new());
    let mut known = addresses().await?;
    let mut failure = io::Error::other("the operator's hostname does not resolve to any address").into();
    loop {
        fastrand::shuffle(&mut known);
        let untried = known.iter().copied().filter(|address| !tried.contains(address));
        if let Some(address) = untried.min_by_key(|address| Some(*address) == last) {
            tried.push(address);
            let connecting = connect(address);
            attempts.push(async move { Ok((address, connecting.await?)) });
        }
        let later = async {
            tokio::time::sleep(ATTEMPT_DELAY).await;
            addresses().await
        };
        tokio::select! {
            attempt = attempts.next() => match attempt {
                Some(Ok(connected)) => return Ok(connected),
                Some(Err(error)) => failure = error,
                None => return Err(failure),
            },
            resolved = later => known = resolved.unwrap_or(known),
        }
    }
}

/// Returns the root cause behind tonic's "transport error".
fn root_cause(error: &dyn std::error::Error) -> String {
    let mut error = error;
    while let Some(source) = error.source() {
        error = source;
    }
    error.to_string()
}

#[cfg(test)]
mod tests {
    use tokio::time::{Instant, sleep};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn replica_that_is_gone_delays_no_connection_to_its_successor() {
        let [gone, new] = [1, 2].map(|host| SocketAddr::from(([10, 0, 0, host], 15_010)));
        let (began, time_to_live) = (Instant::now(), Duration::from_secs(1));
        let addresses = || async { Ok(vec![if began.elapsed() < time_to_live { gone } else { new }]) };
        let connect = |address| async move {
            if address == new {
                return Ok(());
            }
            sleep(CONNECT_TIMEOUT).await;
            Err(io::Error::from(io::ErrorKind::TimedOut).into())
        };
        assert_eq!(first_to_answer(None, addresses, connect).await.ok(), Some((new, ())));
        assert!(began.elapsed() <= time_to_live + ATTEMPT_DELAY);
        assert!(first_to_answer(None, || async { Ok(vec![gone]) }, connect).await.is_err());
    }
}
