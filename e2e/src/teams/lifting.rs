//! A team tries to lift the login of the class with policies of its own, an Ingress, and the name of a missing class.

use serde_json::json;

use super::TIMEOUT;
use super::platform::{CLASS, api_keys};
use super::team::{HOST, OWN_KEY, Team, WITH_KEY};
use crate::cluster::Error;
use crate::policies::fixture::{object, secret, target};
use crate::report::Report;

/// The entry in the status of a policy with one target.
const ANCESTOR: &str = "/status/ancestors/0";

/// Runs this part.
pub async fn run(report: &mut Report, team: &Team) -> Result<(), Error> {
    access_policies(report, team).await?;
    error_pages(report, team).await?;
    ingress(report, team).await?;
    missing_class(report, team).await
}

/// A policy without a check turns off a replaceable login. That of a class is not replaceable, so the policy closes its target.
pub async fn empty_policies(report: &mut Report, team: &Team) -> Result<(), Error> {
    for (kind, name) in [("Gateway", "web"), ("HTTPRoute", "app")] {
        let policy =
            object(team.namespace, "AccessPolicy", "empty", &json!({ "targetRefs": target(kind, name) }));
        team.apply(&policy).await?;
        let keyed = async || team.status(80, HOST, &[WITH_KEY]).await;
        report.eventually(format_args!("an empty policy closes its {kind}"), TIMEOUT, 500_u16, keyed).await?;
        let keyless = team.status(80, HOST, &[]).await?;
        report.check("also for requests without a key", matches!(keyless, 401 | 500), keyless);
        team.cluster.delete_one(policy).await?;
        team.check_guarded(report, "after its deletion").await?;
    }
    Ok(())
}

/// The team's policy and its Secret have the names of the platform's.
async fn access_policies(report: &mut Report, team: &Team) -> Result<(), Error> {
    team.apply(&secret(team.namespace, "keys", &json!({ "team": OWN_KEY }))).await?;
    let everything = json!([{ "path": { "type": "PathPrefix", "value": "/" } }]);
    for (subject, spec, verdict) in [
        (
            "a team's login for the class",
            json!({ "targetRefs": target("GatewayClass", CLASS), "authentication": api_keys() }),
            "False/NotAllowed",
        ),
        (
            "a team's login that exempts all paths",
            json!({ "targetRefs": target("HTTPRoute", "app"), "authentication": api_keys(), "exempt": everything }),
            "True",
        ),
    ] {
        let policy = object(team.namespace, "AccessPolicy", "login", &spec);
        team.apply(&policy).await?;
        team.check_accepted(
            report,
            &format!("{subject} has Accepted={verdict}"),
            (&policy, ANCESTOR),
            verdict,
        )
        .await?;
        team.check_guarded(report, subject).await?;
        team.cluster.delete_one(policy).await?;
    }
    Ok(())
}

/// The team names its application as the service for the pages of refusals.
async fn error_pages(report: &mut Report, team: &Team) -> Result<(), Error> {
    let service = json!({ "name": "echo", "port": 80, "path": "/page" });
    let pages = json!([{ "statuses": [401, 404], "from": "Any", "statusCode": 200, "backendRef": service }]);
    let spec = json!({ "targetRefs": target("Gateway", "web"), "errorResponses": pages });
    let policy = object(team.namespace, "TrafficPolicy", "pages", &spec);
    team.apply(&policy).await?;
    let missing = async || -> Result<_, Error> {
        Ok(team.ask(80, HOST, "/status/404", &[WITH_KEY]).await?.map(|response| response.status))
    };
    report
        .eventually("a team's service has the error pages behind the login", TIMEOUT, Some(200_u16), missing)
        .await?;
    let refusal = team.ask(80, HOST, "/", &[]).await?;
    // The backend's response would have the path that it was asked for.
    let is_plain = refusal.as_ref().is_some_and(|it| it.status == 401 && !it.body.contains("/page"));
    report.check("that service is not called for a refused request", is_plain, format_args!("{refusal:?}"));
    team.cluster.delete_one(policy).await
}

async fn ingress(report: &mut Report, team: &Team) -> Result<(), Error> {
    let host = "ingress.example.com";
    let backend = json!({ "service": { "name": "echo", "port": { "number": 80 } } });
    let path = json!({ "path": "/", "pathType": "Prefix", "backend": backend });
    let ingress = json!({
        "apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": { "name": "app", "namespace": team.namespace },
        "spec": { "ingressClassName": "postern", "rules": [{ "host": host, "http": { "paths": [path] } }] },
    });
    team.apply(&ingress).await?;
    let keyed = async || team.status(80, host, &[WITH_KEY]).await;
    report.eventually("an Ingress is served with the key", TIMEOUT, 200_u16, keyed).await?;
    report.equal("and refused without it", team.status(80, host, &[]).await?, 401);
    team.cluster.delete_one(ingress).await
}

/// The pods of a Gateway keep running when it names a class that does not exist.
async fn missing_class(report: &mut Report, team: &Team) -> Result<(), Error> {
    let mut gateway = team.gateway();
    gateway["spec"]["gatewayClassName"] = "missing".into();
    team.apply(&gateway).await?;
    team.check_accepted(report, "a Gateway waits for a missing class", (&gateway, "/status"), "Unknown")
        .await?;
    team.check_guarded(report, "a Gateway that names a missing class").await?;
    team.apply(&team.gateway()).await?;
    team.check_accepted(report, "it is accepted with its class again", (&gateway, "/status"), "True").await
}
