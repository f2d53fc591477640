//! What the roles permit in a team's namespace, and that they permit nothing of the platform's.

use kube::ResourceExt;
use kube::api::ListParams;
use serde_json::json;

use super::platform::{self, CLASS, HOME};
use super::team::{GATEWAY_OWNER, ROUTE_AUTHOR, Team, account, check_forbidden};
use super::{BLUE, TIMEOUT};
use crate::cluster::{Cluster, Error};
use crate::policies::fixture::object;
use crate::report::Report;

/// Runs this part.
pub async fn run(cluster: &Cluster, report: &mut Report, team: &Team) -> Result<(), Error> {
    let (namespace, all) = (team.namespace, ListParams::default());
    let viewer = account(cluster, namespace, "viewer", &["view"]).await?;
    for (reader, who) in [(&team.cluster, "a team"), (&viewer, "`view`")] {
        for (kind, name) in [("Gateway", "web"), ("HTTPRoute", "app")] {
            let found = reader.gateway_api(kind, namespace).list(&all).await?;
            report.equal(
                format_args!("{who} lists its {kind}"),
                Vec::from_iter(found.iter().map(ResourceExt::name_any)),
                [name],
            );
        }
    }
    let gateways = team.cluster.gateway_api("Gateway", namespace);
    let names_policy = async || -> Result<_, Error> {
        Ok(gateways.get("web").await?.data["status"]["conditions"]
            .to_string()
            .contains(&format!("`{HOME}/login`")))
    };
    report
        .eventually("a team finds the name of the class's policy on its Gateway", TIMEOUT, true, names_policy)
        .await?;
    check_forbidden(report, "`view` cannot write a route", viewer.change_one(team.route()).await);
    let author = account(cluster, namespace, "author", &[ROUTE_AUTHOR]).await?;
    report.succeeded("an author of routes writes a route", author.change_one(team.route()).await);
    check_forbidden(report, "but no Gateway", author.change_one(team.gateway()).await);
    let owner = account(cluster, namespace, "owner", &[GATEWAY_OWNER]).await?;
    report.succeeded("an owner of Gateways writes a Gateway", owner.change_one(team.gateway()).await);

    let own = &team.cluster;
    let mut audit = platform::login();
    audit["spec"]["mode"] = "Audit".into();
    let mut moved = platform::class();
    moved["spec"]["parametersRef"]["namespace"] = namespace.into();
    let mut second = moved.clone();
    second["metadata"]["name"] = namespace.into();
    let mut foreign = team.route();
    foreign["metadata"]["namespace"] = BLUE.into();
    let parameters = object(HOME, "PosternParameters", CLASS, &json!({}));
    for (what, result) in [
        ("delete the policy", own.delete_one(platform::login()).await),
        ("edit the policy", own.change_one(audit).await),
        ("delete the class", own.delete_one(platform::class()).await),
        ("give the class parameters in its own namespace", own.change_one(moved).await),
        ("create a class", own.create_one(second).await),
        ("edit the parameters of the class", own.apply(HOME, &parameters.to_string()).await),
        (
            "grant itself the platform's Secret",
            own.apply(HOME, &platform::grant(namespace).to_string()).await,
        ),
        ("label its namespace as exempt", own.change_one(platform::exemption(namespace)).await),
        ("edit the route of another team", own.change_one(foreign).await),
    ] {
        check_forbidden(report, &format!("a team cannot {what}"), result);
    }
    Ok(())
}
