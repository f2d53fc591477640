//! The Gateway under load: a route to a Service with a BackendTLSPolicy, whose only endpoint is one of two backends.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::api::discovery::v1::EndpointSlice;
use kube::api::{Api, Patch, PatchParams};
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};
use rustls::ServerConfig;
use rustls::pki_types::PrivatePkcs8KeyDer;
use serde_json::json;
use tokio_rustls::TlsAcceptor;

use super::backend::{Backend, MARKER};
use crate::cluster::{Cluster, Error, FIELD_MANAGER, poll};
use crate::load::{Target, request_once};
use crate::manifests::{CLASS, gateway};

/// The namespace of the Gateway.
pub const NAMESPACE: &str = "postern-outages";
/// The limit for every wait: a busy machine may take long.
pub const TIMEOUT: Duration = Duration::from_secs(180);
/// The host of the route, and the name in the certificate of the backends.
pub const HOST: &str = "outages.example.com";
/// So many new connections in a row reach every data plane of the Gateway.
pub const STEADY_REQUESTS: usize = 20;

/// The Gateway and its backends.
pub struct Fixture {
    pub cluster: Cluster,
    address: SocketAddr,
    backends: [Backend; 2],
    /// The index of the backend that the EndpointSlice names.
    current: usize,
}

impl Fixture {
    /// Creates everything in [`NAMESPACE`], and waits until the route answers.
    pub async fn create(cluster: &Cluster) -> Result<Self, Error> {
        let (ip, (authority, tls)) = (cluster.node_address().await?, credentials()?);
        let backends =
            [Backend::start("blue", ip, tls.clone()).await?, Backend::start("green", ip, tls).await?];
        let ca = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "ca" }, "data": { "ca.crt": authority } });
        let manifests =
            format!("{ca}\n---\n{}\n---\n{}", gateway("web", CLASS), include_str!("fixture.yaml"));
        cluster.apply(NAMESPACE, &manifests).await?;
        let gateways = cluster.gateway_api("Gateway", NAMESPACE);
        crate::cluster::wait_for(TIMEOUT, &gateways, "web", crate::cluster::is_programmed).await?;
        let address = SocketAddr::new(cluster.address(NAMESPACE, "web").await?.parse()?, 80);
        let mut fixture = Self { cluster: cluster.clone(), address, backends, current: 0 };
        fixture.change_endpoint().await?;
        fixture.wait_for_endpoint().await?;
        Ok(fixture)
    }

    /// Returns the target of the load, for which both backends are right.
    pub fn target(&self) -> Target {
        Target { marker: MARKER.into(), ..Target::new(self.address, HOST, NAMESPACE) }
    }

    /// Makes the other backend the Service's only endpoint. The former one keeps answering.
    pub async fn change_endpoint(&mut self) -> Result<(), Error> {
        self.write_slice("secure", self.backends[1 - self.current].address).await?;
        self.current = 1 - self.current;
        Ok(())
    }

    /// Creates another Service for one of the backends, without a policy.
    pub async fn create_service(&self, name: &str) -> Result<(), Error> {
        let service = json!({
            "apiVersion": "v1", "kind": "Service", "metadata": { "name": name, "namespace": NAMESPACE },
            "spec": { "ports": [{ "port": 443 }] },
        });
        self.cluster.create_one(service).await?;
        self.write_slice(name, self.backends[self.current].address).await
    }

    async fn write_slice(&self, service: &str, address: SocketAddr) -> Result<(), Error> {
        let slice = json!({
            "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4",
            "metadata": { "name": service, "labels": { "kubernetes.io/service-name": service } },
            "ports": [{ "name": "", "port": address.port() }], "endpoints": [{ "addresses": [address.ip()] }],
        });
        let slices = Api::<EndpointSlice>::namespaced(self.cluster.client.clone(), NAMESPACE);
        slices.patch(service, &PatchParams::apply(FIELD_MANAGER).force(), &Patch::Apply(slice)).await?;
        Ok(())
    }

    /// Returns whether all data planes send to the backend that the EndpointSlice names.
    pub async fn has_endpoint(&self) -> bool {
        let target = Target { marker: self.backends[self.current].name.into(), ..self.target() };
        for _ in 0..STEADY_REQUESTS {
            if request_once(&target).await.is_err() {
                return false;
            }
        }
        true
    }

    /// Waits until they do.
    pub async fn wait_for_endpoint(&self) -> Result<(), Error> {
        match poll(TIMEOUT, async || Ok(self.has_endpoint().await)).await? {
            true => Ok(()),
            false => Err(format!("the new endpoint gets no requests within {TIMEOUT:?}").into()),
        }
    }

    /// Returns how many connections have reached the backends in cleartext.
    pub fn cleartext_connections(&self) -> u32 {
        self.backends.iter().map(Backend::cleartext_connections).sum()
    }
}

/// Returns a new CA in PEM, and a server with a certificate from it.
fn credentials() -> Result<(String, TlsAcceptor), Error> {
    let mut params = CertificateParams::default();
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    params.distinguished_name.push(DnType::CommonName, "outages");
    let (authority, key) =
        (CertifiedIssuer::self_signed(params, KeyPair::generate()?)?, KeyPair::generate()?);
    let certificate = CertificateParams::new([HOST.to_owned()])?.signed_by(&key, &authority)?;
    let config = ServerConfig::builder_with_provider(Arc::new(rustls::crypto::aws_lc_rs::default_provider()))
        .with_safe_default_protocol_versions()?
        .with_no_client_auth()
        .with_single_cert(
            vec![certificate.der().clone()],
            PrivatePkcs8KeyDer::from(key.serialize_der()).into(),
        )?;
    Ok((authority.pem(), TlsAcceptor::from(Arc::new(config))))
}
