//! ClusterTrustBundle (GEP-5075): a backend and clients are trusted by one bundle, and by nothing once it is gone.

use std::net::SocketAddr;
use std::sync::Arc;

use kube::api::{Api, DeleteParams, DynamicObject, Patch, PatchParams};
use kube::core::discovery::ApiResource;
use kube::discovery::Discovery;
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, KeyPair};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use serde_json::json;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;

use super::{TIMEOUT, reasons};
use crate::certificate::{secret, trust};
use crate::cluster::{Cluster, Error, FIELD_MANAGER};
use crate::manifests::echo;
use crate::report::Report;
use crate::request::{get, get_over};

const HOST: &str = "bundles.example.com";
/// In no namespace.
const BUNDLE: &str = "postern-features";
const GROUP: &str = "certificates.k8s.io";
const KIND: &str = "ClusterTrustBundle";

/// Runs the case.
pub async fn run(cluster: &Cluster, report: &mut Report, namespace: &str) -> Result<(), Error> {
    let discovery = Discovery::new(cluster.client.clone()).filter(&[GROUP]).run().await?;
    // The group's preferred version may not have the kind yet.
    let resources = discovery.get(GROUP).map(|group| group.resources_by_stability()).unwrap_or_default();
    let found = resources.into_iter().find(|(resource, _)| resource.kind == KIND);
    let (resource, _) =
        found.ok_or("the cluster does not serve ClusterTrustBundles: see docs/reference/tls.md")?;
    let bundle = Bundle { api: cluster.api(&resource, None), resource };
    let result = run_all(cluster, report, namespace, &bundle).await;
    bundle.delete().await?;
    result
}

async fn run_all(
    cluster: &Cluster,
    report: &mut Report,
    namespace: &str,
    bundle: &Bundle,
) -> Result<(), Error> {
    bundle.delete().await?;
    let (authority, other) = (authority()?, authority()?);
    let key = KeyPair::generate()?;
    let certificate = CertificateParams::new([HOST.to_owned()])?.signed_by(&key, &authority)?;
    let secret = secret("certificate", &certificate.pem(), &key.serialize_pem());
    let manifests = include_str!("cluster_trust_bundle.yaml");
    cluster
        .apply(namespace, &format!("{secret}\n---\n{manifests}{}{SPEAKS_TLS}", echo("echo", 80, 1)))
        .await?;
    let ip = cluster.address(namespace, "web").await?.parse()?;
    // A new address refuses connections for a moment.
    let status = async || Ok(get(SocketAddr::new(ip, 80), HOST, "/", &[]).await.map_or(0, |it| it.status));
    let conditions = async || -> Result<_, Error> {
        let policy = cluster.gateway_api("BackendTLSPolicy", namespace).get("secure").await?;
        Ok(reasons(&policy.data["status"]["ancestors"][0]["conditions"], ["Accepted", "ResolvedRefs"]))
    };
    let refused = ["False/NoValidCACertificate", "False/InvalidCACertificateRef"];
    report.eventually("a policy without its bundle is refused", TIMEOUT, refused, &conditions).await?;
    report.eventually("its backend gets no requests", TIMEOUT, 503, &status).await?;

    bundle.apply(&authority.pem()).await?;
    report.eventually("the backend is trusted by the bundle", TIMEOUT, 200, &status).await?;
    let trusted = client(&authority, Some((certificate.der().clone(), &key)))?;
    let strange = client(&authority, None)?;
    let over_tls = async |client: &TlsConnector| Ok(status_over_tls(client, SocketAddr::new(ip, 443)).await);
    let what = "and so are clients with a certificate of its authority";
    report.eventually(what, TIMEOUT, Some(200_u16), async || over_tls(&trusted).await).await?;
    report.equal("others are not", over_tls(&strange).await?, None::<u16>);

    bundle.apply(&other.pem()).await?;
    report.eventually("a bundle with another authority takes effect", TIMEOUT, 502, &status).await?;
    let what = "also for clients";
    report.eventually(what, TIMEOUT, None::<u16>, async || over_tls(&trusted).await).await?;
    bundle.apply(&authority.pem()).await?;
    report.eventually("the first one is trusted again", TIMEOUT, 200, &status).await?;

    bundle.delete().await?;
    report.eventually("a bundle that is deleted trusts nobody", TIMEOUT, 503, &status).await?;
    report.eventually("the policy says so", TIMEOUT, refused, &conditions).await?;
    report.equal("no client is let in", over_tls(&trusted).await?, None::<u16>);
    bundle.apply(&authority.pem()).await?;
    report.eventually("one that is created again does", TIMEOUT, 200, &status).await
}

/// Follows the manifest of an echo server, to which it gives a certificate.
const SPEAKS_TLS: &str = "          envFrom: [{ configMapRef: { name: tls } }]
          volumeMounts: [{ name: tls, mountPath: /tls, readOnly: true }]
      volumes: [{ name: tls, secret: { secretName: certificate } }]
";

/// The bundle that the fixture refers to.
struct Bundle {
    api: Api<DynamicObject>,
    resource: ApiResource,
}

impl Bundle {
    async fn apply(&self, authorities: &str) -> Result<(), Error> {
        let bundle = json!({ "apiVersion": self.resource.api_version, "kind": KIND, "metadata": { "name": BUNDLE },
            "spec": { "trustBundle": authorities } });
        self.api.patch(BUNDLE, &PatchParams::apply(FIELD_MANAGER).force(), &Patch::Apply(&bundle)).await?;
        Ok(())
    }

    /// One that does not exist is no error.
    async fn delete(&self) -> Result<(), Error> {
        match self.api.delete(BUNDLE, &DeleteParams::default()).await {
            Err(kube::Error::Api(status)) if status.is_not_found() => Ok(()),
            other => Ok(other.map(drop)?),
        }
    }
}

type Authority = CertifiedIssuer<'static, KeyPair>;

fn authority() -> Result<Authority, Error> {
    let mut params = CertificateParams::new(Vec::new())?;
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    Ok(CertifiedIssuer::self_signed(params, KeyPair::generate()?)?)
}

/// Returns a client that trusts an authority, and presents a certificate if it has one.
fn client(
    authority: &Authority,
    certificate: Option<(CertificateDer<'static>, &KeyPair)>,
) -> Result<TlsConnector, Error> {
    let config = trust([authority.der().clone()])?;
    let config = match certificate {
        Some((certificate, key)) => {
            let key = PrivateKeyDer::from_pem_slice(key.serialize_pem().as_bytes())?;
            config.with_client_auth_cert(vec![certificate], key)?
        }
        None => config.with_no_client_auth(),
    };
    Ok(TlsConnector::from(Arc::new(config)))
}

/// Returns the status of a request over TLS, or `None` if the client is refused, which it may notice only after the handshake.
async fn status_over_tls(client: &TlsConnector, address: SocketAddr) -> Option<u16> {
    let answer = async {
        let stream = TcpStream::connect(address).await?;
        let stream = client.connect(ServerName::try_from(HOST)?, stream).await?;
        get_over(stream, HOST, "/", &[]).await
    };
    answer.await.ok().map(|response| response.status)
}
