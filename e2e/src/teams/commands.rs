//! What `postern --cluster` says to the platform team and to a team, before and after an exemption.

use std::path::Path;
use std::{env, fs};

use super::TIMEOUT;
use super::platform::{self, CLASS, HOME};
use super::team::{HOST, MEMBER, Team};
use crate::cluster::{Cluster, Error};
use crate::explain::{execute, kubeconfig_of};
use crate::report::Report;
use crate::script::postern;

/// Runs this part, at whose end the team `public` is exempt from the login.
pub async fn run(cluster: &Cluster, report: &mut Report, team: &Team, public: &Team) -> Result<(), Error> {
    let policy = format!("{HOME}/login");
    let route = format!("route --cluster --gateway {}/web GET http://{HOST}/", team.namespace);
    let (_, says) = said(&route, None).await?;
    let is_complete = says.contains(&policy) && says.contains("401") && !says.contains("cannot be read");
    report.check("`postern route` shows the platform team the refusal", is_complete, &says);
    let kubeconfig = kubeconfig_of(cluster, team.namespace, MEMBER).await?;
    let answer = said(&route, Some(&kubeconfig)).await;
    fs::remove_file(&kubeconfig)?;
    let (_, says) = answer?;
    let is_told = says.lines().any(|line| line.contains(&policy) && line.contains("cannot be read"));
    report.check("it tells a team which policy it could not read", is_told, &says);

    let (code, says) = prove(&policy).await?;
    let is_proven = code == Some(0) && says.contains("proven") && says.contains(&policy);
    report.check("`postern test` proves the login for the class", is_proven, &says);

    cluster.change_one(platform::exemption(public.namespace)).await?;
    let keyless = async || public.status(80, HOST, &[]).await;
    report.eventually("the platform exempts a team by a label", TIMEOUT, 200_u16, keyless).await?;
    team.check_guarded(report, "another team, meanwhile").await?;
    let (code, says) = prove(&policy).await?;
    let is_refuted = code == Some(1)
        && says.contains("curl")
        && says.contains(&format!("at Gateway {}/web", public.namespace));
    report.check("`postern test` then has a request and the team that refute it", is_refuted, &says);
    Ok(())
}

/// Runs the test that every request at a Gateway of the class needs the login of this policy.
async fn prove(policy: &str) -> Result<(Option<i32>, String), Error> {
    let file = env::temp_dir().join(format!("postern-teams-{}.yaml", std::process::id()));
    fs::write(
        &file,
        format!("- every: {{ class: {CLASS} }}\n  expect: {{ protection: login, policy: {policy} }}\n"),
    )?;
    let answer = said(&format!("test --cluster {}", file.display()), None).await;
    fs::remove_file(&file)?;
    answer
}

/// Returns the exit code of a command, and all that it prints.
async fn said(line: &str, kubeconfig: Option<&Path>) -> Result<(Option<i32>, String), Error> {
    let output = execute(&postern()?, line, kubeconfig).await?;
    Ok((output.status.code(), String::from_utf8([output.stdout, output.stderr].concat())?))
}
