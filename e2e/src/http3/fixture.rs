//! A Gateway with one HTTPS listener and a class of its own, and its clients.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use kube::ResourceExt;
use postern_dataplane_support::{CertificateAuthority, Http3, tls_origin};
use rustls::ClientConfig;
use rustls::pki_types::CertificateDer;
use serde_json::{Value, json};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

use super::{NAME, NAMESPACE};
use crate::cluster::{CONTROLLER, Cluster, Error};
use crate::manifests::{cpu_request, echo, gateway, listener};
use crate::{certificate, request};

const HOST: &str = "http3.example.com";
/// What all requests ask for.
pub const URL: &str = "https://http3.example.com/";
/// The time after which a handshake or a request counts as lost.
pub const PATIENCE: Duration = Duration::from_secs(30);

/// The Gateway.
pub struct Fixture {
    pub cluster: Cluster,
    authority: CertificateAuthority,
}

impl Fixture {
    /// Creates everything, with HTTP/3 off.
    pub async fn create(cluster: &Cluster) -> Result<Self, Error> {
        let fixture = Self { cluster: cluster.clone(), authority: CertificateAuthority::new() };
        fixture.renew().await?;
        fixture.set_parameters(false, json!({})).await?;
        fixture.set_route(0).await?;
        let reference = json!({ "group": "postern.dev", "kind": "PosternParameters", "name": "class", "namespace": NAMESPACE });
        let class = json!({
            "apiVersion": "gateway.networking.k8s.io/v1", "kind": "GatewayClass", "metadata": { "name": NAMESPACE },
            "spec": { "controllerName": CONTROLLER, "parametersRef": reference },
        });
        let (mut gateway, mut https) = (gateway("web", NAMESPACE), listener("HTTPS", 443));
        https["tls"] = json!({ "certificateRefs": [{ "name": "certificate" }] });
        gateway["spec"]["listeners"] = json!([https]);
        let backend = echo("echo", 8080, 1) + &cpu_request(100);
        cluster.apply(NAMESPACE, &format!("{class}\n---\n{gateway}\n{backend}")).await?;
        cluster.address(NAMESPACE, "web").await?;
        cluster.wait_for_rollout(NAMESPACE, "echo").await?;
        cluster.wait_for_rollout(NAMESPACE, NAME).await?;
        Ok(fixture)
    }

    /// Replaces the parameters of the class with `spec`, to which it adds HTTP/3 and a quick rollout.
    pub async fn set_parameters(&self, has_http3: bool, mut spec: Value) -> Result<(), Error> {
        spec["dataPlane"] = json!({ "shutdownDelaySeconds": 10 });
        spec["rollout"] = json!({ "minReadySeconds": 0 });
        if has_http3 {
            spec["dataPlane"]["http3"] = json!({});
        }
        let parameters = json!({
            "apiVersion": "postern.dev/v1alpha1", "kind": "PosternParameters", "metadata": { "name": "class" }, "spec": spec,
        });
        self.cluster.apply(NAMESPACE, &parameters.to_string()).await
    }

    /// Lets the route put a number into its responses, which [`edit`] reads.
    pub async fn set_route(&self, edit: usize) -> Result<(), Error> {
        let header = json!({ "set": [{ "name": "x-edit", "value": edit.to_string() }] });
        let rule = json!({
            "filters": [{ "type": "ResponseHeaderModifier", "responseHeaderModifier": header }],
            "backendRefs": [{ "name": "echo", "port": 8080 }],
        });
        let route = json!({
            "apiVersion": "gateway.networking.k8s.io/v1", "kind": "HTTPRoute", "metadata": { "name": "echo" },
            "spec": { "parentRefs": [{ "name": "web" }], "rules": [rule] },
        });
        self.cluster.apply(NAMESPACE, &route.to_string()).await
    }

    /// Gives the listener a new certificate, and returns it.
    pub async fn renew(&self) -> Result<CertificateDer<'static>, Error> {
        let issued = self.authority.certificate(&[HOST]);
        let secret = certificate::secret("certificate", &issued.chain, issued.key.expose());
        self.cluster.apply(NAMESPACE, &secret.to_string()).await?;
        Ok(tls_origin::leaf(&issued))
    }

    /// Returns the names of the Deployment's pods.
    pub async fn pods(&self) -> Result<BTreeSet<String>, Error> {
        Ok(self.cluster.pods_of(NAMESPACE, NAME).await?.iter().map(ResourceExt::name_any).collect())
    }

    /// Returns a client for the address that the Gateway has now.
    pub async fn client(&self) -> Result<Client, Error> {
        let address = SocketAddr::new(self.cluster.address(NAMESPACE, "web").await?.parse()?, 443);
        Ok(Client { address, tls: self.authority.client(&[]) })
    }
}

/// A client that trusts the Gateway's certificates.
#[derive(Clone)]
pub struct Client {
    pub address: SocketAddr,
    tls: Arc<ClientConfig>,
}

impl Client {
    /// Opens an HTTP/3 connection from a new port. It resumes no session, which would keep the earlier certificate.
    pub async fn connect(&self) -> Result<Http3, Error> {
        let mut tls = ClientConfig::clone(&self.tls);
        tls.resumption = rustls::client::Resumption::disabled();
        Ok(timeout(PATIENCE, Http3::connect(self.address, &tls, HOST)).await??)
    }

    /// Sends a request over TCP, and returns the status and `Alt-Svc`.
    pub async fn over_tcp(&self) -> Result<(u16, Option<String>), Error> {
        let stream = TcpStream::connect(self.address).await?;
        let stream = TlsConnector::from(self.tls.clone()).connect(HOST.try_into()?, stream).await?;
        let response = request::get_over(stream, HOST, "/", &[]).await?;
        Ok((response.status, response.header("alt-svc").map(String::from)))
    }
}

/// Sends a request, and returns the number of the route's edit that has served it.
pub async fn edit(connection: &Http3) -> Result<usize, Error> {
    let answer = timeout(PATIENCE, connection.get(URL)).await??;
    let number = answer.headers.get("x-edit").filter(|_| answer.status == 200);
    Ok(number.ok_or_else(|| format!("status {} without a backend", answer.status))?.to_str()?.parse()?)
}
