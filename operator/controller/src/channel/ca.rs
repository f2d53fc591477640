//! The CA by which data planes trust the operator, and its rotation without interruption.
//!
//! The CA is stored in a Secret in the operator's namespace. The leader creates and rotates it, and every replica reads it. A new
//! CA signs once the ConfigMaps of all Gateways have had it for an hour, which is longer than they take to reach every pod. An
//! old one is trusted until it expires.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use k8s_openapi::ByteString;
use k8s_openapi::api::core::v1::Secret;
use kube::api::{ObjectMeta, PostParams};
use kube::{Api, Client};
use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    KeyUsagePurpose,
};
use rustls::ServerConfig;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use serde::{Deserialize, Serialize};
use tokio::sync::watch;
use tokio::time::Instant;

use crate::channel::session_keys::SessionSecrets;
use crate::translate::DesiredState;
use crate::translate::names::outdated_bundle;

/// Lifetimes of a CA and of the certificates that it signs.
const CA_LIFETIME: Duration = Duration::from_secs(365 * 86_400);
const LEAF_LIFETIME: Duration = Duration::from_secs(30 * 86_400);
/// How long a CA is trusted before it signs.
const TRUST_DELAY: Duration = Duration::from_secs(3600);
/// From this long before a CA expires, the next CA signs even if some Gateway's ConfigMap does not have it yet, so that no tenant
/// can hold up the rotation.
const LAST_HANDOVER: Duration = Duration::from_secs(30 * 86_400);
/// Certificates are valid from this long before they are issued, since clocks differ.
const CLOCK_SKEW: Duration = Duration::from_secs(300);
/// How often the Secret of the CA is read once it exists, and how often until then.
const POLL_INTERVAL: Duration = Duration::from_secs(30);
const FIRST_POLL_INTERVAL: Duration = Duration::from_millis(500);
/// The key in the Secret's data under which the CAs and the operator's certificate are stored.
const DATA_KEY: &str = "authority.json";

/// The CAs and the operator's certificate.
#[derive(Clone, Deserialize, Eq, PartialEq, Serialize)]
pub struct Authority {
    cas: Vec<IssuedCertificate>,
    leaf: IssuedCertificate,
    names: Vec<String>,
}

/// A certificate with its key, both PEM, and its validity in seconds since 1970.
#[derive(Clone, Deserialize, Eq, PartialEq, Serialize)]
struct IssuedCertificate {
    certificate: String,
    key: String,
    since: u64,
    until: u64,
}

/// An error of the channel's certificate authority.
#[derive(Debug, thiserror::Error)]
pub enum AuthorityError {
    /// A certificate cannot be created or signed.
    #[error("cannot create a certificate: {0}")]
    Create(#[from] rcgen::Error),
    /// The stored certificate cannot be loaded.
    #[error(
        "cannot load the certificate of the configuration channel: {0}: delete its Secret to have a new one created"
    )]
    Load(String),
    /// The API server rejected a request.
    #[error("cannot read or write the Secret of the configuration channel: {0}")]
    Api(#[from] kube::Error),
}

impl Authority {
    /// Creates a CA and a certificate for these names of the operator.
    ///
    /// Fails if the system provides no random numbers.
    pub fn new(names: &[String], now: SystemTime) -> Result<Self, AuthorityError> {
        let ca = new_ca(seconds(now))?;
        let leaf = new_leaf(&ca, names, seconds(now), 0)?;
        Ok(Self { cas: vec![ca], leaf, names: names.to_vec() })
    }

    /// Returns the rotated CAs and certificate; `None` if nothing is due. `is_distributed` says whether all pods have the CAs.
    pub(super) fn rotated(
        &self,
        names: &[String],
        now: SystemTime,
        is_distributed: bool,
    ) -> Result<Option<Self>, AuthorityError> {
        let now = seconds(now);
        let mut next = self.clone();
        next.cas.retain(|ca| now < ca.until);
        if next.cas.iter().all(|ca| ca.is_due(now)) {
            next.cas.push(new_ca(now)?);
        }
        let current = next.cas.iter().rfind(|ca| self.leaf.is_signed_by(ca)).or(next.cas.first());
        let current = current.expect("a CA was added above if there was none");
        let may_change = is_distributed || now + LAST_HANDOVER.as_secs() >= current.until;
        let newest = next.cas.last().filter(|ca| may_change && now >= ca.since + TRUST_DELAY.as_secs());
        let signer = newest.unwrap_or(current);
        let is_signed_by_it = next.leaf.until <= signer.until && next.leaf.is_signed_by(signer);
        let is_from_the_future = next.leaf.since > now + CLOCK_SKEW.as_secs();
        if next.leaf.is_due(now) || is_from_the_future || next.names != names || !is_signed_by_it {
            // This replica's clock may be behind, so the new certificate expires no earlier than the one that it replaces.
            next.leaf = new_leaf(signer, names, now, next.leaf.until)?;
            next.names = names.to_vec();
        }
        Ok((next != *self).then_some(next))
    }

    /// Returns the CA certificates to trust, in PEM.
    pub fn bundle(&self) -> String {
        self.cas.iter().map(|ca| ca.certificate.as_str()).collect()
    }

    /// Returns the secrets of session persistence, one for each CA. The current secret belongs to the signing CA.
    pub fn session_secrets(&self) -> SessionSecrets {
        let signs = self.cas.iter().rposition(|ca| self.leaf.is_signed_by(ca));
        let cas = self.cas.iter().enumerate();
        SessionSecrets::new(cas.map(|(at, ca)| (ca.since.to_string(), ca.key.as_bytes(), Some(at) == signs)))
    }

    /// Returns the TLS configuration of the operator's server.
    ///
    /// Fails if the certificate cannot be loaded.
    pub fn server_config(&self) -> Result<Arc<ServerConfig>, AuthorityError> {
        let invalid = |error: &dyn fmt::Display| AuthorityError::Load(error.to_string());
        let chain = CertificateDer::from_pem_slice(self.leaf.certificate.as_bytes());
        let key = PrivateKeyDer::from_pem_slice(self.leaf.key.as_bytes());
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let config = ServerConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
        let config = config.map_err(|error| invalid(&error))?.with_no_client_auth();
        let chain = vec![chain.map_err(|error| invalid(&error))?];
        let mut config = config
            .with_single_cert(chain, key.map_err(|error| invalid(&error))?)
            .map_err(|error| invalid(&error))?;
        config.alpn_protocols = vec![b"h2".to_vec()];
        Ok(Arc::new(config))
    }
}

impl fmt::Debug for Authority {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Authority({} CAs)", self.cas.len())
    }
}

impl IssuedCertificate {
    /// Returns whether two thirds of the certificate's lifetime have passed.
    fn is_due(&self, now: u64) -> bool {
        now >= self.since + (self.until - self.since) / 3 * 2
    }

    /// Returns whether the certificate was signed by `ca`, which is recognized by the start time in its common name.
    fn is_signed_by(&self, ca: &Self) -> bool {
        let der = CertificateDer::from_pem_slice(self.certificate.as_bytes());
        der.is_ok_and(|der| contains(&der, common_name(ca.since).as_bytes()))
    }
}

fn contains(bytes: &[u8], part: &[u8]) -> bool {
    bytes.windows(part.len()).any(|window| window == part)
}

/// Returns a time as a Unix timestamp.
pub(super) fn seconds(time: SystemTime) -> u64 {
    time.duration_since(SystemTime::UNIX_EPOCH).map_or(0, |since| since.as_secs())
}

/// Returns the common name of a CA, which its start time makes unique.
fn common_name(since: u64) -> String {
    format!("Postern channel {since}")
}

fn new_ca(now: u64) -> Result<IssuedCertificate, AuthorityError> {
    let key = postern_common::new_key_pair()?;
    let (parameters, until) = ca_parameters(now);
    let certificate = parameters.self_signed(&key)?.pem();
    Ok(IssuedCertificate { certificate, key: key.serialize_pem(), since: now, until })
}

fn ca_parameters(since: u64) -> (CertificateParams, u64) {
    let until = since + CA_LIFETIME.as_secs();
    let mut parameters = CertificateParams::default();
    parameters.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    parameters.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    parameters.distinguished_name.push(DnType::CommonName, common_name(since));
    set_validity(&mut parameters, since, until);
    (parameters, until)
}

/// Issues the operator's certificate. It lasts at least until `least_until`, but no longer than the CA.
fn new_leaf(
    ca: &IssuedCertificate,
    names: &[String],
    now: u64,
    least_until: u64,
) -> Result<IssuedCertificate, AuthorityError> {
    let until = (now + LEAF_LIFETIME.as_secs()).max(least_until).min(ca.until);
    let key = postern_common::new_key_pair()?;
    let mut parameters = CertificateParams::new(names)?;
    parameters.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    parameters.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    parameters.use_authority_key_identifier_extension = true;
    set_validity(&mut parameters, now, until);
    let issuer = Issuer::new(ca_parameters(ca.since).0, KeyPair::from_pem(&ca.key)?);
    let certificate = parameters.signed_by(&key, &issuer)?.pem();
    Ok(IssuedCertificate { certificate, key: key.serialize_pem(), since: now, until })
}

fn set_validity(parameters: &mut CertificateParams, since: u64, until: u64) {
    let time = |seconds: u64| (SystemTime::UNIX_EPOCH + Duration::from_secs(seconds)).into();
    parameters.not_before = time(since.saturating_sub(CLOCK_SKEW.as_secs()));
    parameters.not_after = time(until);
}

/// Creates, rotates and publishes the channel's CA, which is stored in a Secret.
pub struct CaRotator {
    secrets: Api<Secret>,
    name: String,
    names: Vec<String>,
    leads: watch::Receiver<bool>,
    desired: watch::Receiver<Option<Arc<DesiredState>>>,
    /// The CA bundle that the ConfigMaps of all Gateways hold, and since when this replica has seen that.
    written: Option<(String, Instant)>,
}

impl CaRotator {
    /// Stores the channel's CA in the Secret `name` of `namespace`, for an operator with these DNS names.
    pub fn new(
        client: Client,
        namespace: &str,
        name: &str,
        names: Vec<String>,
        leads: watch::Receiver<bool>,
        desired: watch::Receiver<Option<Arc<DesiredState>>>,
    ) -> Self {
        Self {
            secrets: Api::namespaced(client, namespace),
            name: name.into(),
            names,
            leads,
            desired,
            written: None,
        }
    }

    /// Polls the CA's Secret until the runtime ends, and publishes what it holds. Rotates the CA while this replica leads.
    pub async fn run(
        mut self,
        tls: watch::Sender<Option<Arc<ServerConfig>>>,
        bundle: watch::Sender<Option<String>>,
        sessions: watch::Sender<Option<SessionSecrets>>,
    ) {
        let mut present = None;
        loop {
            match self.load_or_rotate().await {
                Ok(Some(authority)) if present.as_ref() != Some(&authority) => {
                    match authority.server_config() {
                        Ok(server) => {
                            tracing::info!("loaded a new certificate for the channel");
                            bundle.send_replace(Some(authority.bundle()));
                            sessions.send_replace(Some(authority.session_secrets()));
                            tls.send_replace(Some(server));
                            present = Some(authority);
                        }
                        Err(error) => tracing::error!(%error, "keeping the channel's previous certificate"),
                    }
                }
                Ok(_) => {}
                Err(error) => tracing::warn!(%error, "keeping the channel's previous certificate"),
            }
            let pause =
                tokio::time::sleep(if present.is_some() { POLL_INTERVAL } else { FIRST_POLL_INTERVAL });
            tokio::select! {
                () = pause => {}
                changed = self.leads.changed() => if changed.is_err() { return },
            }
        }
    }

    /// Returns whether the ConfigMaps of all Gateways have held a CA bundle for long enough that their pods have it.
    fn is_distributed(&mut self, bundle: String) -> bool {
        let desired = self.desired.borrow().clone();
        let is_written = desired.is_some_and(|desired| {
            let mut gateways = desired.translation.plans.keys();
            gateways.all(|gateway| outdated_bundle(&desired.cluster, gateway, &bundle).is_none())
        });
        let before = self.written.take().filter(|(written, _)| *written == bundle);
        self.written = is_written.then(|| before.unwrap_or((bundle, Instant::now())));
        self.written.as_ref().is_some_and(|(_, since)| since.elapsed() >= TRUST_DELAY)
    }

    /// Returns the stored CAs and certificate, which the leader creates or rotates if that is due.
    async fn load_or_rotate(&mut self) -> Result<Option<Authority>, AuthorityError> {
        let secret = self.secrets.get_opt(&self.name).await?;
        let stored = secret.as_ref().and_then(read);
        let is_distributed = stored.as_ref().is_some_and(|stored| self.is_distributed(stored.bundle()));
        if !*self.leads.borrow() {
            return Ok(stored);
        }
        let now = SystemTime::now();
        let next = match &stored {
            Some(stored) => stored.rotated(&self.names, now, is_distributed)?,
            None => Some(Authority::new(&self.names, now)?),
        };
        let Some(next) = next else { return Ok(stored) };
        let parameters = PostParams::default();
        let written = match secret {
            Some(mut secret) => {
                // Keep the other entries: the same Secret holds the seeds of ticket keys.
                secret.data.get_or_insert_default().extend(data(&next));
                // The resource version is sent along: if another replica wrote meanwhile, this write fails.
                self.secrets.replace(&self.name, &parameters, &secret).await
            }
            None => {
                let labels = BTreeMap::from([("app.kubernetes.io/managed-by".into(), "postern".into())]);
                let metadata = ObjectMeta {
                    name: Some(self.name.clone()),
                    labels: Some(labels),
                    ..ObjectMeta::default()
                };
                let secret = Secret { metadata, data: Some(data(&next)), ..Secret::default() };
                self.secrets.create(&parameters, &secret).await
            }
        };
        written?;
        Ok(Some(next))
    }
}

fn read(secret: &Secret) -> Option<Authority> {
    serde_json::from_slice(&secret.data.as_ref()?.get(DATA_KEY)?.0).ok()
}

fn data(authority: &Authority) -> BTreeMap<String, ByteString> {
    let text = serde_json::to_vec(authority).expect("our types serialize");
    BTreeMap::from([(DATA_KEY.into(), ByteString(text))])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(days: u64, hours: u64) -> SystemTime {
        SystemTime::UNIX_EPOCH + Duration::from_secs(1_800_000_000 + days * 86_400 + hours * 3600)
    }

    #[test]
    fn ca_is_trusted_before_it_signs_and_until_it_expires() {
        let names = vec![String::from("postern.test.svc")];
        let first = Authority::new(&names, at(0, 0)).expect("an authority");
        assert_eq!(first.rotated(&names, at(19, 0), true).expect("rotation"), None, "nothing is due yet");
        let second =
            first.rotated(&names, at(21, 0), true).expect("rotation").expect("the certificate is old");
        assert_eq!(second.bundle(), first.bundle(), "the CA is not");
        let trusted = second.rotated(&names, at(250, 0), true).expect("rotation").expect("the CA is old");
        assert_eq!(trusted.cas.len(), 2);
        assert!(trusted.leaf.is_signed_by(&trusted.cas[0]), "the new CA does not sign yet");
        assert_eq!(trusted.rotated(&names, at(250, 0), true).expect("rotation"), None, "twice is once");
        let signing = trusted.rotated(&names, at(250, 2), true).expect("rotation").expect("the new CA signs");
        assert!(signing.leaf.is_signed_by(&signing.cas[1]) && signing.bundle() == trusted.bundle());
        let alone =
            signing.rotated(&names, at(366, 0), true).expect("rotation").expect("the first CA has ended");
        assert_eq!(alone.cas.len(), 1);
    }

    #[test]
    fn changed_names_get_a_new_certificate_and_keys_are_redacted() {
        let first = Authority::new(&["a.test".into()], at(0, 0)).expect("an authority");
        let second =
            first.rotated(&["b.test".into()], at(0, 0), true).expect("rotation").expect("another name");
        assert!(second.bundle() == first.bundle() && second.leaf != first.leaf);
        assert!(second.server_config().is_ok());
        assert!(!format!("{first:?}").contains("PRIVATE"));
    }
}
