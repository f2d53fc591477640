//! `teams`: three teams, each with `admin` and the chart's roles in its namespace, under the policies of one GatewayClass.

mod addresses;
mod commands;
mod edits;
mod fleet;
mod lifting;
mod listeners;
mod load;
mod platform;
mod roles;
mod secrets;
mod team;
mod tls;

use std::time::Duration;

use clap::Args;
use serde_json::json;

use self::platform::{CLASS, HOME};
use self::team::Team;
use crate::cluster::{Cluster, Error};
use crate::manifests::quick_parameters;
use crate::policies::fixture::{IN_EFFECT, object, secret};
use crate::report::Report;
use crate::script::{roll_back, set_values};

/// Options of the suite.
#[derive(Args)]
pub struct Options {
    /// Only time the edits of a class's policy, with this many Gateways in as many namespaces
    #[arg(long, value_name = "GATEWAYS")]
    fleet: Option<usize>,
}

/// The namespaces of the teams.
const RED: &str = "teams-red";
const GREEN: &str = "teams-green";
const BLUE: &str = "teams-blue";
/// The limit for every wait: a busy machine may take long.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Runs the suite.
pub async fn run(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    let suite = async {
        let checks = match options.fleet {
            Some(gateways) => fleet::run(cluster, report, gateways).await,
            None => with_ingresses(cluster, report).await,
        };
        checks.and(cluster.delete_one(platform::class()).await)
    };
    cluster.with_namespace(HOME, suite).await
}

/// Runs the checks while the Gateway of the red team serves Ingresses.
async fn with_ingresses(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let values = format!("ingress.enabled=true,ingress.gateway.name=web,ingress.gateway.namespace={RED}");
    set_values(cluster, &values).await?;
    let checks = Box::pin(run_all(cluster, report));
    let checks = cluster
        .with_namespace(RED, cluster.with_namespace(GREEN, cluster.with_namespace(BLUE, checks)))
        .await;
    // Helm keeps the IngressClass.
    let class = json!({ "apiVersion": "networking.k8s.io/v1", "kind": "IngressClass", "metadata": { "name": "postern" } });
    checks.and(roll_back(cluster).await).and(cluster.delete_one(class).await)
}

async fn run_all(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    platform::check_class_of_chart(cluster, report).await?;
    let mut parameters = quick_parameters();
    parameters["replicas"] = 1.into();
    parameters["tls"] = json!({ "minVersion": "1.3" });
    parameters["locked"] = json!(["tls"]);
    let keys = secret(HOME, "keys", &json!({ platform::KEY_NAME: platform::KEY }));
    for object in
        [object(HOME, "PosternParameters", CLASS, &parameters), platform::class(), keys, platform::login()]
    {
        cluster.apply(HOME, &object.to_string()).await?;
    }
    platform::grant_keys(cluster, RED).await?;
    platform::grant_keys(cluster, BLUE).await?;
    let red = Team::admit(cluster, RED).await?;
    let green = Team::admit(cluster, GREEN).await?;
    let blue = Team::admit(cluster, BLUE).await?;
    for team in [&red, &green] {
        team.apply(&team.gateway()).await?;
    }
    red.check_guarded(report, "a Gateway that a team has created").await?;
    secrets::run(cluster, report, &red, &green).await?;

    let new_gateway = async |report: &mut Report| {
        blue.apply(&blue.gateway()).await?;
        blue.check_guarded(report, "a Gateway that is created under load").await
    };
    load::without_key(report, &[&red, &green, &blue], new_gateway).await?;
    let policy = platform::login();
    platform::expect(cluster, report, "the policy is programmed for the class", &policy, &IN_EFFECT).await?;

    roles::run(cluster, report, &red).await?;
    edits::run(cluster, report).await?;
    commands::run(cluster, report, &red, &blue).await?;
    lifting::empty_policies(report, &red).await?;
    let attempts = async |report: &mut Report| {
        lifting::run(report, &red).await?;
        tls::run(report, &red).await?;
        listeners::add(report, &red).await
    };
    load::without_key(report, &[&red], attempts).await?;
    listeners::check_exempt(cluster, report, &red).await?;
    addresses::run(cluster, report, &green).await
}
