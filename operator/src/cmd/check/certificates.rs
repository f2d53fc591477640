//! Checks the certificates that listeners show to clients: until when they are valid, and for which names.

use std::collections::{BTreeMap, BTreeSet};

use futures::{StreamExt, stream};
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::jiff::{SignedDuration, Timestamp};
use kube::{Api, Client};
use postern_config::{CertificateKey, Listener, ObjectKey};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use x509_parser::prelude::{FromDer, X509Certificate};

use super::report::{Check, Problem, count};
use crate::describe::certificate::covers;
use crate::input::Input;
use crate::input::live::access::Connection;
use crate::input::live::unread;

const NAME: &str = "certificates";
/// Whoever renews certificates by itself has done so by then.
const RENEWED_BEFORE_END: SignedDuration = SignedDuration::from_hours(14 * 24);
/// Requests for Secrets at a time.
const MAX_CONCURRENT: usize = 16;

/// The certificates of all listeners, or why one cannot be seen.
#[derive(Default)]
pub struct Certificates(BTreeMap<CertificateKey, Result<Leaf, String>>);

/// A certificate, and until when it is valid.
struct Leaf {
    der: CertificateDer<'static>,
    until: Timestamp,
}

impl Certificates {
    /// Loads the certificates of files, or of a cluster if there is a connection. `shows` selects the Gateways of a cluster by their
    /// namespace.
    pub fn load(connection: Option<&Connection>, input: &Input, shows: impl Fn(&str) -> bool) -> Self {
        match connection {
            Some(Connection { runtime, client, .. }) => runtime.block_on(Self::read(client, input, shows)),
            None => Self::of(input),
        }
    }

    /// Returns the certificates of files.
    pub fn of(input: &Input) -> Self {
        let plans = input.translation.plans.values();
        let certificates = plans.flat_map(|plan| &plan.config.certificates);
        let read = |key: &CertificateKey, chain: &[u8]| match input.assumed.contains(&("Secret", key.clone()))
        {
            true => Err(format!("Secret {key} is encrypted or generated")),
            false => leaf(chain),
        };
        Self(certificates.map(|(key, it)| (key.clone(), read(key, it.chain.as_bytes()))).collect())
    }

    /// Gets the certificates of a cluster's Gateways. Everything else in their Secrets is dropped at once.
    async fn read(client: &Client, input: &Input, shows: impl Fn(&str) -> bool) -> Self {
        let shown = listeners(input).filter(|(gateway, ..)| shows(&gateway.namespace));
        let keys: BTreeSet<&CertificateKey> = shown.flat_map(|(_, _, certificates)| certificates).collect();
        let get = |key: &CertificateKey| {
            let (secrets, key) = (Api::<Secret>::namespaced(client.clone(), &key.namespace), key.clone());
            async move {
                let secret = secrets.get(&key.name).await;
                let certificate = secret.map_err(|error| unread(&format!("get Secret {key}"), &error));
                let certificate = certificate.and_then(|secret| {
                    leaf(
                        secret.data.as_ref().and_then(|data| data.get("tls.crt")).map_or(&[][..], |it| &it.0),
                    )
                });
                (key, certificate)
            }
        };
        Self(stream::iter(keys).map(get).buffer_unordered(MAX_CONCURRENT).collect().await)
    }

    /// Returns those of a listener; nothing if it has none, or if one cannot be seen.
    pub fn of_listener(&self, keys: &[CertificateKey]) -> Option<Vec<&CertificateDer<'static>>> {
        let leaves = keys.iter().map(|key| Some(&self.0.get(key)?.as_ref().ok()?.der));
        leaves.collect::<Option<Vec<_>>>().filter(|leaves| !leaves.is_empty())
    }

    /// Returns why the first of those that cannot be seen cannot.
    pub fn unread(&self) -> Option<&str> {
        self.0.values().find_map(|it| it.as_ref().err()).map(String::as_str)
    }

    /// Checks them, given the time.
    pub fn check(&self, input: &Input, now: Timestamp) -> Check {
        let read = self.0.iter().filter_map(|(key, it)| Some((key, it.as_ref().ok()?)));
        let mut problems = Vec::from_iter(read.filter_map(|(key, leaf)| ending(key, leaf, now)));
        for (gateway, listener, certificates) in listeners(input) {
            problems.extend(self.uncovered(gateway, listener, certificates));
        }
        match self.unread() {
            Some(why) if problems.is_empty() => Check::skipped(NAME, why),
            _ => Check::new(NAME, count(self.0.len(), "certificate"), problems),
        }
    }

    /// Returns a problem if no certificate of a listener is for its hostname.
    fn uncovered(
        &self,
        gateway: &ObjectKey,
        (name, listener): (&str, &Listener),
        certificates: &[CertificateKey],
    ) -> Option<Problem> {
        let hostname = listener.hostname.as_ref()?;
        let leaves = self.of_listener(certificates)?;
        let is_covered = leaves.iter().any(|leaf| covers(leaf, hostname));
        (!is_covered).then(|| {
            let message = format!(
                "none of its certificates covers its hostname `{hostname}`, so clients reject them: add a matching one to `tls.certificateRefs`"
            );
            Problem::new(format!("Gateway {gateway} listener {name}"), message)
        })
    }
}

/// Returns the listeners that terminate TLS, with their Gateways and certificates.
fn listeners(input: &Input) -> impl Iterator<Item = (&ObjectKey, (&str, &Listener), &[CertificateKey])> {
    input.translation.plans.iter().flat_map(|(gateway, plan)| {
        plan.config.listeners.iter().filter_map(move |(name, listener)| {
            let (certificates, _) = listener.protocol.termination()?;
            Some((gateway, (name.as_str(), &**listener), certificates))
        })
    })
}

/// Returns a problem if a certificate has expired, or expires soon.
fn ending(key: &CertificateKey, leaf: &Leaf, now: Timestamp) -> Option<Problem> {
    let fact = match leaf.until.duration_since(now) {
        left if left.is_negative() => "expired at",
        left if left < RENEWED_BEFORE_END => "expires at",
        _ => return None,
    };
    let message =
        format!("its certificate {fact} {}: renew it, or find out why automatic renewal failed", leaf.until);
    Some(Problem::new(format!("Secret {key}"), message))
}

/// Reads the first certificate of a chain. Fails with the reason.
fn leaf(chain: &[u8]) -> Result<Leaf, String> {
    let der = CertificateDer::from_pem_slice(chain)
        .map_err(|error| format!("cannot parse a certificate: {error}"))?;
    let (_, certificate) =
        X509Certificate::from_der(&der).map_err(|error| format!("cannot parse a certificate: {error}"))?;
    let until = Timestamp::from_second(certificate.validity().not_after.timestamp());
    Ok(Leaf { der, until: until.unwrap_or(Timestamp::MAX) })
}
