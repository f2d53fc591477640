//! `explain`: what `postern` says of the cluster with `--cluster`, to its administrator and to the users of one namespace.

use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::Output;
use std::time::Duration;
use std::{env, fs};

use clap::Args;
use futures::future::join_all;
use kube::config::Kubeconfig;
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};

use crate::channel::request_token;
use crate::cluster::{Cluster, Error, observe};
use crate::manifests::{CLASS, echo, gateway};
use crate::report::Report;
use crate::request;
use crate::script::{command, postern};

/// Options of the suite.
#[derive(Args)]
pub struct Options {
    /// The program `postern`; by default the one beside this program
    #[arg(long, value_name = "FILE")]
    program: Option<PathBuf>,
}

const NAMESPACE: &str = "postern-explain";
const HOST: &str = "explain.example.com";
/// The accounts that may change the namespace, and read a part of it.
const ADMINISTRATOR: &str = "administrator";
const VIEWER: &str = "viewer";
/// The limit for a status to say what is expected: a busy machine may take long.
const TIMEOUT: Duration = Duration::from_secs(30);
const PAUSE: Duration = Duration::from_millis(500);

const ROUTE: &str = "route --cluster --gateway postern-explain/web GET http://explain.example.com/menu";
const WATCH: &str = "watch-request postern-explain/web --path /menu --requests 1";
/// What it prints with `--header`. `*` stands for times and addresses.
const WATCHED: &str = "\
* GET http://explain.example.com/menu 200 in * ms for *
x-tenant: blue
postern-explain/app rule 0 (PathPrefix /menu)
postern-explain/menu:8080 at * first byte after * ms
";
const COMMANDS: [&str; 5] = [
    "table --cluster postern-explain/web",
    ROUTE,
    "status --cluster --namespace postern-explain",
    "lint --cluster --namespace postern-explain",
    "check --cluster --namespace postern-explain --output json",
];
/// What they print. With `UPDATE=1`, the suite writes it.
const EXPECTED: &str = include_str!("expected.txt");

/// Runs the suite.
pub async fn run(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    cluster.with_namespace(NAMESPACE, run_all(cluster, report, options)).await
}

async fn run_all(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    // `check` looks at the Gateways of all namespaces.
    cluster.wait_for_terminating_namespaces().await?;
    let manifests = format!("{}\n---\n{}", gateway("web", CLASS), include_str!("manifests.yaml"));
    cluster.apply(NAMESPACE, &(manifests + &echo("menu", 8080, 1))).await?;
    let address = SocketAddr::new(cluster.address(NAMESPACE, "web").await?.parse()?, 80);
    cluster.wait_for_rollout(NAMESPACE, "menu").await?;

    let program = match &options.program {
        Some(program) => program.clone(),
        None => postern()?,
    };
    let mut found = String::new();
    for line in COMMANDS {
        let transcript = settled(&program, line).await?;
        let is_expected = EXPECTED.contains(&transcript);
        report.check(format_args!("`postern {line}` prints what is expected"), is_expected, &transcript);
        found += &transcript;
    }
    if env::var_os("UPDATE").is_some() {
        fs::write(concat!(env!("CARGO_MANIFEST_DIR"), "/src/explain/expected.txt"), found)?;
    }
    own_namespace(cluster, report, &program).await?;
    few_rights(cluster, report, &program).await?;
    watched(cluster, report, &program, address).await
}

/// Runs a command until it prints what is expected, or the time for it is over.
async fn settled(program: &Path, line: &str) -> Result<String, Error> {
    let is_expected = |found: &String| EXPECTED.contains(found);
    let look = async || -> Result<_, Error> {
        let found = transcript(line, &execute(program, line, None).await?)?;
        if !is_expected(&found) {
            sleep(PAUSE).await;
        }
        Ok(found)
    };
    observe(TIMEOUT, is_expected, look).await
}

/// Writes a kubeconfig for an account of a namespace, and returns its path.
pub async fn kubeconfig_of(cluster: &Cluster, namespace: &str, account: &str) -> Result<PathBuf, Error> {
    let token = request_token(cluster, (namespace, account), None, None).await?;
    let mut config = serde_json::to_value(Kubeconfig::read()?)?;
    config["users"] = json!([{ "name": account, "user": { "token": token } }]);
    for context in config["contexts"].as_array_mut().into_iter().flatten() {
        context["context"]["user"] = account.into();
        context["context"]["namespace"] = namespace.into();
    }
    let file = env::temp_dir().join(format!("postern-explain-{}.json", std::process::id()));
    fs::write(&file, config.to_string())?;
    Ok(file)
}

/// Returns whether a command has said exactly once that it can read only the namespace.
fn is_told_once(says: &str) -> bool {
    let limits = Vec::from_iter(says.lines().filter(|line| line.contains("permission to list")));
    matches!(limits[..], [line] if line.contains(&format!("only in namespace {NAMESPACE}")))
}

/// The administrator of the namespace gets the answers of the cluster's administrator. `check` skips what is outside of it.
async fn own_namespace(cluster: &Cluster, report: &mut Report, program: &Path) -> Result<(), Error> {
    let file = kubeconfig_of(cluster, NAMESPACE, ADMINISTRATOR).await?;
    let outputs = join_all(COMMANDS.map(|line| execute(program, line, Some(&file)))).await;
    fs::remove_file(&file)?;
    for (line, output) in COMMANDS.into_iter().zip(outputs) {
        let output = output?;
        let (found, says) = (transcript(line, &output)?, String::from_utf8_lossy(&output.stderr));
        let is_told = is_told_once(&says) && says.contains("you lack permission to list GatewayClass");
        let is_right = if line.starts_with("check") {
            found.lines().filter(|it| it.ends_with("failed")).eq(["routes and policies: failed"])
        } else if line.starts_with("lint") {
            // Another namespace may need the unused ReferenceGrant.
            let (_, findings) = found.split_once('\n').unwrap_or_default();
            findings.starts_with("HTTPRoute") && EXPECTED.contains(findings) && is_told
        } else {
            EXPECTED.contains(&found) && is_told
        };
        report.check(
            format_args!("the namespace's administrator gets the answer of `postern {line}`"),
            is_right,
            format_args!("{found}{says}"),
        );
    }
    Ok(())
}

/// A user who may read one namespace gets the same answer for it, and is told what is missing.
async fn few_rights(cluster: &Cluster, report: &mut Report, program: &Path) -> Result<(), Error> {
    let file = kubeconfig_of(cluster, NAMESPACE, VIEWER).await?;
    let output = execute(program, ROUTE, Some(&file)).await;
    let watched = timeout(TIMEOUT, execute(program, WATCH, Some(&file))).await;
    fs::remove_file(&file)?;
    let watched = watched??;
    let is_refused = !watched.status.success() && watched.stdout.is_empty();
    report.check(
        "who may not read the data planes watches no request",
        is_refused,
        format_args!("{watched:?}"),
    );
    let output = output?;
    let says = String::from_utf8_lossy(&output.stderr);
    let found = transcript(ROUTE, &output)?;
    report.check(
        "who may read one namespace gets the same answer",
        EXPECTED.contains(&found),
        format_args!("{found}{says}"),
    );
    let is_told = is_told_once(&says) && says.contains("you lack permission to list");
    report.check("and is told once what cannot be read", is_told, &says);
    Ok(())
}

/// A request is shown as it is served, with its rule, its backend, and no header but the one that is asked for.
async fn watched(
    cluster: &Cluster,
    report: &mut Report,
    program: &Path,
    address: SocketAddr,
) -> Result<(), Error> {
    let mut web = gateway("web", CLASS);
    web["spec"]["infrastructure"] =
        json!({ "parametersRef": { "group": "postern.dev", "kind": "PosternParameters", "name": "logged" } });
    cluster.apply(NAMESPACE, &web.to_string()).await?;
    let line = format!("{WATCH} --header x-tenant:blue");
    let output = tokio::select! {
        output = timeout(TIMEOUT, execute(program, &line, None)) => output??,
        () = ask(address) => return Ok(()),
    };
    let varies = |word: &str| word.starts_with(|first: char| first.is_ascii_digit()) && word.contains('.');
    let found = replace_words(&String::from_utf8_lossy(&output.stdout), varies, "*")
        .replace("connected in * ms, ", "");
    let says = String::from_utf8_lossy(&output.stderr);
    report.check("a request is shown as it is served", found == WATCHED, format_args!("{found}{says}"));
    Ok(())
}

/// Sends requests until nobody waits for it.
async fn ask(address: SocketAddr) {
    loop {
        // A failed request is none that is shown.
        for tenant in ["green", "blue"] {
            let headers = [("x-tenant", tenant), ("x-other", "unasked"), ("cookie", "secret")];
            let _ = request::get(address, HOST, "/menu?secret", &headers).await;
        }
        sleep(PAUSE).await;
    }
}

/// Runs the program with the words of `line`, as the user of a kubeconfig or else of KUBECONFIG.
pub async fn execute(program: &Path, line: &str, kubeconfig: Option<&Path>) -> Result<Output, Error> {
    let mut command = command(program, line);
    if let Some(kubeconfig) = kubeconfig {
        command.arg("--kubeconfig").arg(kubeconfig);
    }
    let output = command.output().await;
    output.map_err(|error| format!("cannot run {}: {error}", program.display()).into())
}

/// Formats a command with its exit code and what it prints to standard output.
fn transcript(line: &str, output: &Output) -> Result<String, Error> {
    let printed = if line.ends_with("json") {
        let found = serde_json::from_slice(&output.stdout);
        checks(&found.map_err(|_| String::from_utf8_lossy(&output.stderr).into_owned())?)
    } else {
        without_addresses(&String::from_utf8_lossy(&output.stdout))
    };
    Ok(format!("$ postern {line}\n{printed}exit code: {}\n\n", output.status.code().unwrap_or(-1)))
}

/// Formats checks without what they have seen, which depends on the cluster.
fn checks(checks: &Value) -> String {
    let mut text = String::new();
    for check in checks.as_array().into_iter().flatten() {
        text += &format!("{}: {}\n", check["name"], check["result"]);
        for problem in check["problems"].as_array().into_iter().flatten() {
            text += &format!("    {}: {}\n", problem["subject"], problem["message"]);
        }
    }
    text.replace('"', "")
}

/// Replaces addresses, and the spaces that follow from their length.
fn without_addresses(text: &str) -> String {
    let is_address = |word: &str| word.parse::<IpAddr>().is_ok() || word.parse::<SocketAddr>().is_ok();
    replace_words(text, is_address, "ADDRESS")
}

fn replace_words(text: &str, which: impl Fn(&str) -> bool, with: &str) -> String {
    let mut replaced = String::new();
    for line in text.lines() {
        let words = line.split_whitespace().map(|word| if which(word) { with } else { word });
        replaced += &(Vec::from_iter(words).join(" ") + "\n");
    }
    replaced
}
