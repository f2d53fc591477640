//! Another tenant asks cert-manager for certificates for hosts that are not its own.

use std::net::{IpAddr, SocketAddr};

use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::api::events::v1::Event;
use kube::ResourceExt as _;
use kube::api::{Api, DynamicObject, ListParams};
use serde_json::json;

use super::certificates::api;
use super::{OTHER, await_value, host};
use crate::cluster::{Cluster, Error};
use crate::report::Report;
use crate::request::get;

/// Requests a certificate for each host from an Issuer, and checks that the solver is refused and gets no request.
pub async fn check(
    cluster: &Cluster,
    report: &mut Report,
    address: IpAddr,
    attempts: &[(&str, &str)],
) -> Result<(), Error> {
    for (name, issuer) in attempts {
        let certificate = format!("{name}-{issuer}");
        let spec =
            json!({ "dnsNames": [host(name)], "secretName": certificate, "issuerRef": { "name": issuer } });
        let metadata = json!({ "name": certificate, "namespace": OTHER });
        let object = json!({ "apiVersion": "cert-manager.io/v1", "kind": "Certificate", "metadata": metadata, "spec": spec });
        cluster.create_one(object).await?;
    }
    for (name, issuer) in attempts {
        let (host, certificate) = (host(name), format!("{name}-{issuer}"));
        let challenges = api(cluster, "acme.cert-manager.io", "Challenge", OTHER);
        let challenge = await_value(Option::is_some, async || {
            let all = challenges.list(&ListParams::default()).await?;
            Ok(all.into_iter().find(|it| it.name_any().starts_with(&certificate)))
        });
        let challenge = challenge.await?.ok_or_else(|| format!("{certificate} gets no Challenge"))?;
        let is_refused = await_value(|it: &bool| *it, async || is_refused(cluster, &challenge).await).await?;
        report.equal(
            format_args!("another tenant is told that its solver {issuer} may not answer for {host}"),
            is_refused,
            true,
        );

        // A solver that got the request would answer with the key, or with 503 while its pod starts.
        let [token, key] =
            ["token", "key"].map(|field| challenge.data["spec"][field].as_str().unwrap_or_default());
        let path = format!("/.well-known/acme-challenge/{token}");
        let response = get(SocketAddr::new(address, 80), &host, &path, &[]).await?;
        let is_owners = matches!(response.status, 200 | 302) && !response.body.contains(key);
        let secret = Api::<Secret>::namespaced(cluster.client.clone(), OTHER).get_opt(&certificate).await?;
        report.check(
            "the owner of the host answers that challenge, and the tenant has no certificate",
            is_owners && secret.is_none(),
            format_args!("{response:?}, and a Secret: {}", secret.is_some()),
        );
    }
    Ok(())
}

/// Returns whether the solver of a challenge is refused: an HTTPRoute says so in its status, and an Ingress in an Event.
async fn is_refused(cluster: &Cluster, challenge: &DynamicObject) -> Result<bool, Error> {
    let is_solver = |it: &&DynamicObject| {
        it.owner_references().iter().any(|owner| Some(&owner.uid) == challenge.metadata.uid.as_ref())
    };
    let routes = cluster.gateway_api("HTTPRoute", OTHER).list(&ListParams::default()).await?;
    if let Some(route) = routes.iter().find(is_solver) {
        let conditions = route.data["status"]["parents"][0]["conditions"].as_array();
        return Ok(conditions
            .into_iter()
            .flatten()
            .any(|it| it["type"] == "Accepted" && it["reason"] == "HostnameConflict"));
    }
    let ingresses = api(cluster, "networking.k8s.io", "Ingress", OTHER).list(&ListParams::default()).await?;
    let Some(ingress) = ingresses.iter().find(is_solver) else { return Ok(false) };
    let events = Api::<Event>::namespaced(cluster.client.clone(), OTHER).list(&ListParams::default()).await?;
    Ok(events.iter().any(|event| {
        event.reason.as_deref() == Some("PathConflict")
            && event.regarding.as_ref().is_some_and(|it| it.name == ingress.metadata.name)
    }))
}
