//! The tenant's Helm release: the names of its objects, and the commands that change them.

use std::sync::Arc;

use rcgen::{BasicConstraints, Certificate, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};
use serde_json::json;
use tokio_rustls::TlsConnector;

use super::clients::{Clients, Visit};
use super::{HOST, NAMESPACE};
use crate::certificate::trust;
use crate::cluster::Error;
use crate::script::script;

const CHART: &str = "e2e/src/helm/chart";

/// An object that an upgrade can rename.
#[derive(Clone, Copy, Debug)]
pub enum Part {
    Route,
    Policy,
    Certificate,
}

/// The values of the release. The numbers are the suffixes of names.
pub struct Release {
    route: u32,
    policy: u32,
    certificate: u32,
    ca: CertifiedIssuer<'static, KeyPair>,
    chain: Certificate,
    key: KeyPair,
}

impl Release {
    /// Returns the first values, with a new CA.
    pub fn new() -> Result<Self, Error> {
        let mut params = CertificateParams::default();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.distinguished_name.push(DnType::CommonName, "helm");
        let (ca, key) = (CertifiedIssuer::self_signed(params, KeyPair::generate()?)?, KeyPair::generate()?);
        let chain = CertificateParams::new([HOST.to_owned()])?.signed_by(&key, &ca)?;
        Ok(Self { route: 0, policy: 0, certificate: 0, ca, chain, key })
    }

    /// Returns a client that trusts all certificates of the release.
    pub fn tls(&self) -> Result<TlsConnector, Error> {
        let mut config = trust([self.ca.der().clone()])?.with_no_client_auth();
        // A resumed session would report an earlier certificate.
        config.resumption = rustls::client::Resumption::disabled();
        Ok(Arc::new(config).into())
    }

    /// Renames these objects with `helm upgrade`, which installs the release the first time.
    pub async fn upgrade(&mut self, renamed: &[Part]) -> Result<(), Error> {
        for part in renamed {
            match part {
                Part::Route => self.route += 1,
                Part::Policy => self.policy += 1,
                Part::Certificate => {
                    self.certificate += 1;
                    self.key = KeyPair::generate()?;
                    self.chain = CertificateParams::new([HOST.to_owned()])?.signed_by(&self.key, &self.ca)?;
                }
            }
        }
        let values = json!({
            "route": self.route, "policy": self.policy, "certificate": self.certificate,
            "chain": self.chain.pem(), "key": self.key.serialize_pem(),
        });
        helm(&["upgrade", "--install", "shop", CHART, "--set-json", &values.to_string()]).await
    }

    /// Runs `helm uninstall`.
    pub async fn uninstall(self) -> Result<(), Error> {
        helm(&["uninstall", "shop"]).await
    }

    /// Returns whether a request meets the current certificate, route and policy, and no earlier policy.
    pub async fn is_served(&self, clients: &Clients) -> bool {
        let Ok(stream) = clients.connect_tls().await else { return false };
        let is_current =
            stream.get_ref().1.peer_certificates().and_then(<[_]>::first) == Some(self.chain.der());
        let Ok(response) = Visit::WithKey.send(stream).await else { return false };
        is_current
            && response.header("X-Route") == Some(&self.route.to_string())
            && response.body.contains(&format!("\"X-Policy-{}\"", self.policy))
            && response.body.matches("X-Policy-").count() == 1
    }
}

async fn helm(arguments: &[&str]) -> Result<(), Error> {
    script("charts/helm", &[arguments, &["--namespace", NAMESPACE]].concat()).await.map(drop)
}
