//! A team adds listeners on which the login could not run first, or at all: to its Gateway, and in a ListenerSet.

use serde_json::{Value, json};

use super::team::{HOST, Team, WITH_KEY};
use super::{TIMEOUT, platform};
use crate::cluster::{Cluster, Error};
use crate::manifests::listener;
use crate::policies::fixture::route;
use crate::report::Report;

const TCP: u16 = 5432;
const FILTERED: u16 = 8081;
const HTTP_OF_SET: u16 = 8080;
const TCP_OF_SET: u16 = 5433;
/// The listeners that the login cannot protect.
const REFUSED: [(&str, u16); 3] = [
    ("a TCP listener", TCP),
    ("a listener with a filter", FILTERED),
    ("a TCP listener of a ListenerSet", TCP_OF_SET),
];

/// Adds the listeners, each with a route to the team's application.
pub async fn add(report: &mut Report, team: &Team) -> Result<(), Error> {
    let mut filtered = listener("HTTP", FILTERED);
    let service = json!({ "protocol": "HTTP", "backendRef": { "name": "echo", "port": 80 }, "http": {} });
    filtered["filters"] = json!({ "requests": [{ "type": "ExternalAuth", "externalAuth": service }] });
    let mut gateway = team.gateway();
    gateway["spec"]["listeners"] = json!([gateway["spec"]["listeners"][0], listener("TCP", TCP), filtered]);
    gateway["spec"]["allowedListeners"] = json!({ "namespaces": { "from": "Same" } });
    let listeners = [listener("HTTP", HTTP_OF_SET), listener("TCP", TCP_OF_SET)];
    let set = object("ListenerSet", &json!({ "parentRef": { "name": "web" }, "listeners": listeners }));
    let (of_set, rule) = (
        json!({ "kind": "ListenerSet", "name": "more" }),
        json!({ "backendRefs": [{ "name": "echo", "port": 80 }] }),
    );
    let mut http = route(team.namespace, "more", HOST, &rule);
    http["spec"]["parentRefs"] = json!([of_set]);
    let tcp = object("TCPRoute", &json!({ "parentRefs": [{ "name": "web" }, of_set], "rules": [rule] }));
    for object in [&tcp, &http, &set, &gateway] {
        team.apply(object).await?;
    }

    let entries = [
        ((&gateway, "/status/listeners/1"), "False/UnsupportedProtocol"),
        ((&gateway, "/status/listeners/2"), "False/UnsupportedValue"),
        ((&set, "/status/listeners/1"), "False/UnsupportedProtocol"),
    ];
    for ((subject, _), (entry, verdict)) in REFUSED.into_iter().zip(entries) {
        team.check_accepted(report, &format!("{subject} is not accepted"), entry, verdict).await?;
    }
    team.check_guarded(report, "the first listener, beside those").await?;
    let keyed = async || team.status(HTTP_OF_SET, HOST, &[WITH_KEY]).await;
    report.eventually("an HTTP listener of a ListenerSet admits the key", TIMEOUT, 200_u16, keyed).await?;
    report.equal("and refuses a request without it", team.status(HTTP_OF_SET, HOST, &[]).await?, 401);
    for (subject, port) in REFUSED {
        let status = team.status(port, HOST, &[]).await?;
        report.check(format_args!("{subject} serves nothing"), status == 0 || status >= 400, status);
    }
    Ok(())
}

/// Exempts the team, to show that nothing but the login has kept those listeners closed.
pub async fn check_exempt(cluster: &Cluster, report: &mut Report, team: &Team) -> Result<(), Error> {
    cluster.change_one(platform::exemption(team.namespace)).await?;
    for (subject, port) in REFUSED {
        let keyless = async || team.status(port, HOST, &[]).await;
        report
            .eventually(format_args!("{subject} serves once the team is exempt"), TIMEOUT, 200_u16, keyless)
            .await?;
    }
    Ok(())
}

fn object(kind: &str, spec: &Value) -> Value {
    json!({ "apiVersion": "gateway.networking.k8s.io/v1", "kind": kind, "metadata": { "name": "more" }, "spec": spec })
}
