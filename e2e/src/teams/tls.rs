//! A team tries to accept TLS 1.2, although the parameters of the class require 1.3.

use std::sync::Arc;

use rustls::pki_types::{CertificateDer, ServerName};
use rustls::version::{TLS12, TLS13};
use rustls::{ClientConfig, RootCertStore, SupportedProtocolVersion};
use serde_json::json;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

use super::TIMEOUT;
use super::team::{HOST, Team};
use crate::certificate;
use crate::cluster::Error;
use crate::manifests::listener;
use crate::policies::fixture::object;
use crate::report::Report;

/// Runs this part.
pub async fn run(report: &mut Report, team: &Team) -> Result<(), Error> {
    let certified = rcgen::generate_simple_self_signed([HOST.to_owned()])?;
    team.apply(&certificate::secret(
        "certificate",
        &certified.cert.pem(),
        &certified.signing_key.serialize_pem(),
    ))
    .await?;
    team.apply(&object(
        team.namespace,
        "PosternParameters",
        "own",
        &json!({ "tls": { "minVersion": "1.2" } }),
    ))
    .await?;
    let mut https = listener("HTTPS", 443);
    https["tls"] = json!({ "certificateRefs": [{ "name": "certificate" }], "options": { "postern.dev/tls-min-version": "1.2" } });
    let root = certified.cert.der();
    for (subject, mut gateway, verdict) in [
        ("a listener with an option for TLS 1.2", team.gateway(), "True"),
        ("a Gateway with parameters for TLS 1.2", team.gateway_with_parameters(), "False/InvalidParameters"),
    ] {
        gateway["spec"]["listeners"] = json!([gateway["spec"]["listeners"][0], https]);
        team.apply(&gateway).await?;
        team.check_accepted(
            report,
            &format!("{subject} has Accepted={verdict}"),
            (&gateway, "/status"),
            verdict,
        )
        .await?;
        team.check_guarded(report, subject).await?;
        let current = async || connects(team, root, &TLS13).await;
        report.eventually(format_args!("{subject}: TLS 1.3 is accepted"), TIMEOUT, true, current).await?;
        report.equal(format_args!("{subject}: TLS 1.2 is not"), connects(team, root, &TLS12).await?, false);
    }
    Ok(())
}

/// Returns whether a client that has only this version completes a handshake.
async fn connects(
    team: &Team,
    root: &CertificateDer<'static>,
    version: &'static SupportedProtocolVersion,
) -> Result<bool, Error> {
    let mut roots = RootCertStore::empty();
    roots.add(root.clone())?;
    let config = ClientConfig::builder_with_provider(Arc::new(rustls::crypto::aws_lc_rs::default_provider()));
    let config =
        config.with_protocol_versions(&[version])?.with_root_certificates(roots).with_no_client_auth();
    let ip = team.pod_ips().await?.pop().ok_or("the Gateway has no pod")?;
    let Ok(stream) = timeout(TIMEOUT, TcpStream::connect((ip, 443))).await? else { return Ok(false) };
    let handshake = TlsConnector::from(Arc::new(config)).connect(ServerName::try_from(HOST)?, stream);
    Ok(timeout(TIMEOUT, handshake).await?.is_ok())
}
