//! The certificates of listeners: until when they are valid, and which hosts they are for.

use std::collections::BTreeMap;

use k8s_openapi::jiff::Timestamp;
use postern_config::{CertificateKey, Hostname, ListenerParts};
use postern_translate::kinds::Kind;
use rustls::client::verify_server_name;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::server::ParsedCertificate;
use x509_parser::prelude::{FromDer, GeneralName, X509Certificate};

use crate::describe::sample;
use crate::input::Input;

/// The name of the placeholder Secret for the default certificate of Ingresses, and of the ReferenceGrant for a configured one.
pub const SUPPLIED_CERTIFICATE: &str = "ingress-default-certificate";

/// The certificates of all listeners, or why one cannot be seen.
#[derive(Default)]
pub struct Certificates(pub BTreeMap<CertificateKey, Result<Leaf, String>>);

/// A certificate.
pub struct Leaf {
    der: CertificateDer<'static>,
    /// When the certificate expires.
    pub until: Timestamp,
}

impl Certificates {
    /// Returns the certificates of all listeners, from the Secrets in manifest files.
    pub fn of(input: &Input) -> Self {
        let plans = input.translation.plans.values();
        let certificates = plans
            .flat_map(|plan| &plan.config.certificates)
            .filter(|(key, _)| key.name != postern_config::SELF_SIGNED);
        let read =
            |key: &CertificateKey, chain: &[u8]| match input.assumed.contains(&(Kind::Secret, key.clone())) {
                true => Err(format!("Secret {key} is only assumed to exist")),
                false => leaf(chain),
            };
        Self(certificates.map(|(key, it)| (key.clone(), read(key, it.chain.as_bytes()))).collect())
    }

    /// Returns the certificates of a listener; `None` if it has none, or if one cannot be seen.
    pub fn of_listener(&self, keys: &[CertificateKey]) -> Option<Vec<&CertificateDer<'static>>> {
        let leaves = keys.iter().map(|key| Some(&self.0.get(key)?.as_ref().ok()?.der));
        leaves.collect::<Option<Vec<_>>>().filter(|leaves| !leaves.is_empty())
    }

    /// Returns the reason for the first certificate that cannot be read.
    pub fn unread(&self) -> Option<&str> {
        self.0.values().find_map(|it| it.as_ref().err()).map(String::as_str)
    }
}

impl Leaf {
    /// Returns the DNS names that the certificate is valid for.
    pub(crate) fn names(&self) -> Vec<String> {
        let Ok((_, certificate)) = X509Certificate::from_der(&self.der) else { return Vec::new() };
        let all = certificate
            .subject_alternative_name()
            .ok()
            .flatten()
            .into_iter()
            .flat_map(|found| &found.value.general_names);
        all.filter_map(
            |name| if let GeneralName::DNSName(name) = name { Some(String::from(*name)) } else { None },
        )
        .collect()
    }
}

/// Reads the first certificate of a chain. Fails with the reason.
pub fn leaf(chain: &[u8]) -> Result<Leaf, String> {
    let der = CertificateDer::from_pem_slice(chain)
        .map_err(|error| format!("cannot parse a certificate: {error}"))?;
    let (_, certificate) =
        X509Certificate::from_der(&der).map_err(|error| format!("cannot parse a certificate: {error}"))?;
    let until = Timestamp::from_second(certificate.validity().not_after.timestamp());
    Ok(Leaf { der, until: until.unwrap_or(Timestamp::MAX) })
}

/// Returns whether a listener was generated for an Ingress host for which no Ingress asks for TLS. Like ingress-nginx, Postern
/// serves such a host over HTTPS too, with a default certificate that need not be valid for the host.
pub fn is_unasked(input: &Input, listener: &str) -> bool {
    let Some(host) = ListenerParts::of(listener).host else { return false };
    let specs = input.snapshot.objects.ingresses.values().filter_map(|ingress| ingress.spec.as_ref());
    let mut of_host = specs
        .filter(|spec| spec.rules.iter().flatten().any(|rule| rule.host.as_deref() == Some(host)))
        .peekable();
    of_host.peek().is_some() && of_host.all(|spec| spec.tls.as_ref().is_none_or(Vec::is_empty))
}

/// Returns whether clients accept a certificate for a hostname. A wildcard is tested with a host one label below it.
pub fn covers(leaf: &CertificateDer<'_>, hostname: &Hostname) -> bool {
    let name = ServerName::try_from(sample::host(hostname));
    let leaf = ParsedCertificate::try_from(leaf);
    name.is_ok_and(|name| leaf.is_ok_and(|leaf| verify_server_name(&leaf, &name).is_ok()))
}
