//! The certificates of the example, which cert-manager gets from Pebble with a solver for the class `nginx`.

use k8s_openapi::api::core::v1::Secret;
use kube::api::Api;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use serde_json::json;

use super::client::{Client, OFFICE};
use super::{LOGIN, SHOP, ZONE};
use crate::certificate::Certificate;
use crate::cluster::{Cluster, Error};
use crate::neighbors::programs::Programs;
use crate::neighbors::{await_value, certificates};

/// The namespace and the name of each Secret, and the first label of its host.
const SECRETS: [(&str, &str, &str); 3] =
    [(SHOP, "web", "shop"), (SHOP, "admin", "admin"), (LOGIN, "login", "login")];

/// A certificate for each of them.
type Issued = Vec<CertificateDer<'static>>;

/// Creates the Secrets as from the time of ingress-nginx, with certificates that clients do not trust.
pub async fn create_secrets(cluster: &Cluster) -> Result<(), Error> {
    let earlier = Certificate::generate()?;
    cluster.create_all(SECRETS.iter().map(|(namespace, name, _)| earlier.named_secret(namespace, name))).await
}

/// Creates the Issuers that the Ingresses name.
pub async fn create_issuers(cluster: &Cluster, programs: &Programs) -> Result<(), Error> {
    let solver = json!({ "ingress": { "ingressClassName": "nginx" } });
    let issuer = certificates::issuer("acme", &solver, &programs.pebble_certificate);
    cluster.apply(SHOP, &issuer).await?;
    cluster.apply(LOGIN, &issuer).await
}

/// Has all certificates renewed, and waits until the new ones are served.
pub async fn renew(cluster: &Cluster, client: &Client, earlier: &Issued) -> Result<Issued, Error> {
    for (namespace, name, _) in SECRETS {
        certificates::renew(cluster, namespace, name).await?;
    }
    served(cluster, client, earlier).await
}

/// Waits until each host is served with the certificate of its Secret, which must be Pebble's and none of the `earlier` ones.
///
/// Fails with what the challenges say when that takes too long.
pub async fn served(
    cluster: &Cluster,
    client: &Client,
    earlier: &[CertificateDer<'static>],
) -> Result<Issued, Error> {
    let mut all = Vec::new();
    for (namespace, name, label) in SECRETS {
        let secrets = Api::<Secret>::namespaced(cluster.client.clone(), namespace);
        let look = async || -> Result<CertificateDer<'static>, Error> {
            let data = secrets.get(name).await?.data.unwrap_or_default();
            let issued = CertificateDer::from_pem_slice(&data.get("tls.crt").ok_or("no certificate")?.0)?;
            let url = format!("https://{label}.{ZONE}/").parse()?;
            match client.connect(OFFICE, &url, false).await?.certificate {
                _ if earlier.contains(&issued) => Err("the Secret has the earlier certificate".into()),
                Some(shown) if shown == issued => Ok(issued),
                _ => Err("another certificate is served".into()),
            }
        };
        match await_value(Result::is_ok, async || Ok(look().await)).await? {
            Ok(certificate) => all.push(certificate),
            Err(error) => {
                let challenges = certificates::challenges(cluster, namespace).await?;
                return Err(format!("{label}.{ZONE}: {error}, and the challenges say {challenges}").into());
            }
        }
    }
    Ok(all)
}
