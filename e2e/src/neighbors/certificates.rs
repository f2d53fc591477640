//! The certificates that cert-manager issues and renews, and whether clients get them.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use k8s_openapi::api::core::v1::Secret;
use kube::api::{Api, DeleteParams, DynamicObject, ListParams, Patch, PatchParams};
use kube::core::GroupVersionKind;
use kube::core::discovery::ApiResource;
use rustls::client::Resumption;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName};
use serde_json::{Value, json};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

use super::programs::ACME_PORT;
use super::{CERTS, CLASS, INFRA, TEAM, await_value, host};
use crate::certificate::trust;
use crate::cluster::{Cluster, Error};
use crate::report::Report;
use crate::request::get_over;

/// A certificate that the fixture asks for.
struct Case {
    /// The name of the Certificate and its Secret, and the first label of the host.
    name: &'static str,
    namespace: &'static str,
    /// The status of a response for `/`.
    status: u16,
    what: &'static str,
}

const CASES: [Case; 6] = [
    Case { name: "shop", namespace: INFRA, status: 200, what: "a Gateway's listener, past a redirect" },
    Case { name: "wiki", namespace: CERTS, status: 200, what: "a ListenerSet with a listener on port 80" },
    Case { name: "blog", namespace: CERTS, status: 200, what: "a ListenerSet, by the Gateway's port 80" },
    Case { name: "docs", namespace: TEAM, status: 200, what: "an Ingress, by a solver Ingress" },
    Case { name: "help", namespace: TEAM, status: 200, what: "an Ingress, by a solver HTTPRoute" },
    Case { name: "login", namespace: TEAM, status: 500, what: "a protected Ingress, edited in place" },
];

/// A client of the Gateway that trusts nothing but Pebble's root.
pub struct Client {
    address: IpAddr,
    connector: TlsConnector,
}

impl Client {
    /// Returns a client of the Gateway at an address.
    pub fn new(address: IpAddr, root: CertificateDer<'static>) -> Result<Self, Error> {
        let mut config = trust([root])?.with_no_client_auth();
        // A resumed session would show the certificate of an earlier one.
        config.resumption = Resumption::disabled();
        Ok(Self { address, connector: TlsConnector::from(Arc::new(config)) })
    }

    /// Returns the certificate that a host is served with, and the status of a response for `/`.
    async fn visit(&self, host: &str) -> Result<(CertificateDer<'static>, u16), Error> {
        let connect = async {
            let stream = TcpStream::connect((self.address, 443)).await?;
            self.connector.connect(ServerName::try_from(host.to_owned())?, stream).await.map_err(Error::from)
        };
        let stream = timeout(Duration::from_secs(5), connect).await??;
        let chain = stream.get_ref().1.peer_certificates();
        let certificate =
            chain.and_then(|it| it.first()).ok_or("there is no certificate")?.clone().into_owned();
        Ok((certificate, get_over(stream, host, "/", &[]).await?.status))
    }
}

/// Returns three Issuers as YAML. The solver of `by-route` attaches to the object that wants the certificate, and that of `by-gateway` to
/// the Gateway. `authority` is the certificate of Pebble's API, in PEM.
pub fn issuers(authority: &str) -> String {
    let solvers = [
        ("by-route", json!({ "gatewayHTTPRoute": {} })),
        (
            "by-gateway",
            json!({ "gatewayHTTPRoute": { "parentRefs": [{ "name": "web", "namespace": INFRA }] } }),
        ),
        ("by-ingress", json!({ "ingress": { "ingressClassName": CLASS } })),
    ];
    solvers.map(|(name, solver)| issuer(name, &solver, authority)).join("\n---\n")
}

/// Returns an Issuer with an HTTP-01 solver as YAML.
pub fn issuer(name: &str, solver: &Value, authority: &str) -> String {
    let acme = json!({
        "server": format!("https://localhost:{ACME_PORT}/dir"), "caBundle": BASE64_STANDARD.encode(authority),
        "privateKeySecretRef": { "name": name }, "solvers": [{ "http01": solver }],
    });
    json!({ "apiVersion": "cert-manager.io/v1", "kind": "Issuer", "metadata": { "name": name }, "spec": { "acme": acme } })
        .to_string()
}

/// Returns the API of a kind of the version `v1`.
pub fn api(cluster: &Cluster, group: &str, kind: &str, namespace: &str) -> Api<DynamicObject> {
    cluster.api(&ApiResource::from_gvk(&GroupVersionKind::gvk(group, "v1", kind)), Some(namespace))
}

/// Waits until all hosts are served with their first certificates, has these renewed, and waits for the new ones.
pub async fn issue_and_renew(cluster: &Cluster, report: &mut Report, client: &Client) -> Result<(), Error> {
    let mut first = Vec::new();
    for case in &CASES {
        let issued = served(cluster, client, case, None).await.map(|certificate| first.push(certificate));
        report.succeeded(format_args!("a certificate is issued and served for {}", case.what), issued);
    }
    if first.len() < CASES.len() {
        return Err("what is not issued cannot be renewed".into());
    }
    for case in &CASES {
        renew(cluster, case.namespace, case.name).await?;
    }
    for (case, first) in CASES.iter().zip(&first) {
        let renewed = served(cluster, client, case, Some(first)).await.map(drop);
        report.succeeded(format_args!("it is renewed, and the new one is served for {}", case.what), renewed);
    }
    Ok(())
}

/// Deletes the Secrets, so that the next issuance finds none, like the first.
pub async fn delete_secrets(cluster: &Cluster) -> Result<(), Error> {
    for case in &CASES {
        Api::<Secret>::namespaced(cluster.client.clone(), case.namespace)
            .delete(case.name, &DeleteParams::default())
            .await?;
    }
    Ok(())
}

/// Waits until a host is served with the certificate of its Secret, which must be Pebble's and not the `earlier` one, and returns it.
///
/// Fails with what the challenges of the namespace say when that takes too long.
async fn served(
    cluster: &Cluster,
    client: &Client,
    case: &Case,
    earlier: Option<&CertificateDer<'static>>,
) -> Result<CertificateDer<'static>, Error> {
    let secrets = Api::<Secret>::namespaced(cluster.client.clone(), case.namespace);
    let look = async || -> Result<CertificateDer<'static>, Error> {
        let data = secrets.get(case.name).await?.data.unwrap_or_default();
        let issued =
            CertificateDer::from_pem_slice(&data.get("tls.crt").ok_or("the Secret has no certificate")?.0)?;
        if earlier == Some(&issued) {
            return Err("the Secret has the earlier certificate".into());
        }
        match client.visit(&host(case.name)).await? {
            (certificate, _) if certificate != issued => Err("another certificate is served".into()),
            (_, status) if status != case.status => Err(format!("the status is {status}").into()),
            _ => Ok(issued),
        }
    };
    match await_value(Result::is_ok, async || Ok(look().await)).await? {
        Ok(certificate) => Ok(certificate),
        Err(error) => {
            let challenges = challenges(cluster, case.namespace).await?;
            Err(format!("{}: {error}, and the challenges say {challenges}", host(case.name)).into())
        }
    }
}

/// Returns the statuses of the challenges of a namespace.
pub async fn challenges(cluster: &Cluster, namespace: &str) -> Result<Value, Error> {
    let all =
        api(cluster, "acme.cert-manager.io", "Challenge", namespace).list(&ListParams::default()).await?;
    Ok(all.iter().map(|it| it.data["status"].clone()).collect())
}

/// Starts a renewal as `cmctl renew` does: by the condition that cert-manager sets itself when the time has come.
pub async fn renew(cluster: &Cluster, namespace: &str, name: &str) -> Result<(), Error> {
    let certificates = api(cluster, "cert-manager.io", "Certificate", namespace);
    let conditions = async || -> Result<_, Error> {
        let certificate = certificates.get(name).await?;
        Ok(certificate.data["status"]["conditions"].as_array().cloned().unwrap_or_default())
    };
    // The Secret is written before the condition of the last issuance is removed.
    let is_at_rest = |all: &Vec<Value>| all.iter().all(|it| it["type"] == "Ready" && it["status"] == "True");
    let mut conditions = await_value(is_at_rest, conditions).await?;
    conditions.push(json!({ "type": "Issuing", "status": "True", "reason": "ManuallyTriggered" }));
    let patch = Patch::Merge(json!({ "status": { "conditions": conditions } }));
    certificates.patch_status(name, &PatchParams::default(), &patch).await?;
    Ok(())
}
