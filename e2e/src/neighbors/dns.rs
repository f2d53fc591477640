//! The addresses that external-dns publishes for routes and Ingresses.

use std::net::{IpAddr, Ipv4Addr};
use std::time::Duration;

use kube::api::DeleteParams;
use tokio::net::UdpSocket;
use tokio::time::timeout;

use super::programs::DNS;
use super::{OTHER, await_value, host};
use crate::cluster::{Cluster, Error};
use crate::report::Report;

/// The length of a message's header, and that of an A record without its name, in bytes.
const HEADER: usize = 12;
const RECORD: usize = 14;

/// Checks the records of the fixture, whose Gateways `web` and `own` have these addresses.
pub async fn check(cluster: &Cluster, report: &mut Report, web: IpAddr, own: IpAddr) -> Result<(), Error> {
    report.check("the two Gateways have different addresses", web != own, web);
    let cases = [
        ("own", vec![own], "the address of its Gateway for an HTTPRoute"),
        ("shop", vec![web], "only the address of the Gateway that accepts a route for the host"),
        ("wiki", vec![web], "the address of the Gateway for an HTTPRoute of a ListenerSet"),
        ("docs", vec![web], "the address of the Gateway for an Ingress"),
        ("refused", vec![], "nothing for an HTTPRoute that is not accepted"),
    ];
    for (name, expected, what) in cases {
        published(report, name, expected, what).await?;
    }
    cluster.gateway_api("HTTPRoute", OTHER).delete("own", &DeleteParams::default()).await?;
    published(report, "own", Vec::new(), "nothing for an HTTPRoute that is deleted").await
}

async fn published(report: &mut Report, name: &str, expected: Vec<IpAddr>, what: &str) -> Result<(), Error> {
    let is_wanted = |found: &Result<Vec<IpAddr>, Error>| found.as_ref().is_ok_and(|it| *it == expected);
    let found = await_value(is_wanted, async || Ok(resolve(&host(name)).await)).await??;
    report.equal(format_args!("external-dns publishes {what}"), found, expected);
    Ok(())
}

/// Asks for the A records of a host. The server compresses no names, so all records have the same length.
async fn resolve(host: &str) -> Result<Vec<IpAddr>, Error> {
    let labels = host.split('.').flat_map(|label| {
        std::iter::once(u8::try_from(label.len()).unwrap_or_default()).chain(label.bytes())
    });
    let name = Vec::from_iter(labels.chain([0]));
    let header: [u8; HEADER] = [0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0];
    let query = [&header[..], &name[..], &[0, 1, 0, 1][..]].concat();
    let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).await?;
    socket.connect(DNS).await?;
    socket.send(&query).await?;
    let mut response = [0; 512];
    let length = timeout(Duration::from_secs(5), socket.recv(&mut response)).await??;
    let records = response.get(query.len()..length).ok_or("the response lacks the question")?;
    let addresses = records.chunks(name.len() + RECORD).filter_map(|record| record.last_chunk::<4>());
    Ok(addresses.map(|bytes| IpAddr::from(*bytes)).collect())
}
