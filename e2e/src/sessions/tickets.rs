//! TLS sessions that one data plane of a Gateway begins and another resumes.

use std::net::{IpAddr, SocketAddr};

use rustls::HandshakeKind;
use serde_json::json;
use tokio::net::TcpStream;

use super::{NAMESPACE, TIMEOUT};
use crate::certificate::Certificate;
use crate::cluster::{Cluster, Error};
use crate::manifests::{CLASS, gateway, quick_parameters, with_parameters};
use crate::report::Report;
use crate::request::get_over;

const DATA_PLANE: &str = "secure-postern";
const HOST: &str = "tickets.example.com";

/// Creates a Gateway with two pods, and takes a ticket from one to the other.
pub async fn resume_on_another_pod(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let certificate = Certificate::generate()?;
    cluster.create_one(certificate.secret(NAMESPACE)).await?;
    let (mut gateway, tls) =
        (gateway("secure", CLASS), json!({ "certificateRefs": [{ "name": "certificate" }] }));
    gateway["spec"]["listeners"] = json!([{ "name": "https", "port": 443, "protocol": "HTTPS", "tls": tls }]);
    cluster.apply(NAMESPACE, &with_parameters(gateway, &quick_parameters())).await?;
    cluster.address(NAMESPACE, "secure").await?;
    cluster.scale(NAMESPACE, DATA_PLANE, 2).await?;
    let pods = cluster.pods_of(NAMESPACE, DATA_PLANE).await?;
    let ips = pods.iter().filter_map(|pod| pod.status.as_ref()?.pod_ip.as_ref()).map(|ip| ip.parse());
    let ips: Vec<IpAddr> = ips.collect::<Result<_, _>>()?;
    let [one, other] = ips[..] else { return Err(format!("the pods have the addresses {ips:?}").into()) };
    let is_resumed = async |ip: IpAddr| -> Result<bool, Error> {
        let stream = TcpStream::connect(SocketAddr::new(ip, 443)).await?;
        let stream = certificate.client.connect(HOST.try_into()?, stream).await?;
        let is_resumed = stream.get_ref().1.handshake_kind() == Some(HandshakeKind::Resumed);
        // The ticket arrives with the response.
        get_over(stream, HOST, "/", &[]).await?;
        Ok(is_resumed)
    };
    // The client presents its newest ticket.
    let travel = async || {
        is_resumed(one).await?;
        is_resumed(other).await
    };
    report.eventually("a TLS session of one data plane resumes on another", TIMEOUT, true, travel).await
}
