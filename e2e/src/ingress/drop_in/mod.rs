//! `drop-in`: nginx stands for ingress-nginx behind a LoadBalancer Service. With the commands of docs/guides/ingress-nginx.md, its
//! traffic moves to Postern, back, and to Postern again, while clients send requests that have to be served or refused.

mod traffic;

use std::cell::Cell;
use std::time::Duration;

use kube::ResourceExt as _;
use kube::api::LogParams;
use tokio::time::sleep;

use self::traffic::{FORBIDDEN, Traffic};
use super::guide::Guide;
use super::https;
use super::migration::client::{Client, OFFICE, STRANGER};
use crate::cluster::{Cluster, Error, poll};
use crate::manifests::{cpu_request, echo};
use crate::report::{Report, print_line};
use crate::script::{return_to, revision, script};

/// The namespace of both proxies, and those of the Ingresses.
const EDGE: &str = "ingress-nginx";
const TENANTS: [&str; 2] = ["shop", "team"];
/// The Deployments of nginx, whose Service has the same name, and of Postern.
const OLD: &str = "ingress-nginx-controller";
const NEW: &str = "nginx-postern-nginx";
/// The least number of requests.
const REQUESTS: usize = 50_000;
/// How long it is observed which proxy responds.
const STAY: Duration = Duration::from_secs(3);
/// The limit for every wait: a busy machine may take long.
const TIMEOUT: Duration = Duration::from_secs(300);
/// Makes an image of this machine's nginx.
const IMAGE: &str = r#"
nginx=$(command -v nginx) own=e2e/src/ingress/drop_in
libraries=$(ldd "$nginx" /bin/sh | grep -o '/[^ ]*\.so[^ ]*' | sort -u | sed 's/.*/&=&/')
e2e/cluster image localhost/nginx:e2e /bin/sh /bin/sh=/bin/sh "$nginx=/nginx" $libraries $own/start.sh=/nginx-ingress-controller \
  /usr/lib/nginx/modules/ngx_stream_module.so=/stream.so $own/nginx.conf=/nginx.conf $own/passwords=/passwords
"#;

/// Runs the suite, and leaves the installation as it was.
pub async fn run(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let revision = revision().await?;
    let result = run_all(cluster, report).await;
    return_to(cluster, &revision).await?;
    for namespace in TENANTS.into_iter().chain([EDGE]) {
        cluster.delete_namespace(namespace).await?;
    }
    kubectl("delete ingressclass nginx --ignore-not-found").await?;
    result
}

async fn run_all(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let mut guide = Guide::open("drop-in")?;
    let blocks: [String; 3] = guide.take("3. Move the traffic")?;
    report.equal("the suite runs all commands of the page", guide.left(), [""; 0]);
    report.equal("the move takes five commands", blocks.concat().lines().count(), 5);
    let (client, address) = create_installation(cluster).await?;
    let versions =
        format!("get service/{OLD} ingressclass/nginx -o jsonpath={{.items[*].metadata.resourceVersion}}");
    let unedited = kubectl(&versions).await?;

    let traffic = Traffic::default();
    let steps = async {
        let result = move_traffic(report, &guide, &blocks, &traffic).await;
        traffic.is_ending.set(true);
        result
    };
    let (moved, ()) = tokio::join!(steps, traffic.run(&client));
    judge(cluster, report, &traffic).await?;
    moved?;
    report.equal("the Service and the IngressClass are unedited", kubectl(&versions).await?, unedited);
    report.succeeded("`check` finds no problem", guide.run("postern check --cluster").await);
    report.succeeded("nor does `status`", guide.run("postern status --cluster --ingress-drop-in").await);
    check_neighbors(report, &address).await
}

/// Runs kubectl in the namespace of the proxies, unless the words name another.
async fn kubectl(words: &str) -> Result<String, Error> {
    script("e2e/cluster", &Vec::from_iter(["kubectl", "-n", EDGE].into_iter().chain(words.split(' ')))).await
}

/// Starts nginx and its backends. Returns a client, and the address of the load balancer.
async fn create_installation(cluster: &Cluster) -> Result<(Client, String), Error> {
    script("bash", &["-euo", "pipefail", "-c", IMAGE]).await?;
    for address in [OFFICE, STRANGER] {
        script("ip", &["address", "replace", &format!("{address}/32"), "dev", "cni0"]).await?;
    }
    let (certificate, secret) = https::certificate("certificate", "*.example.com".into())?;
    for namespace in TENANTS {
        cluster.recreate_namespace(namespace).await?;
        cluster.apply(namespace, &format!("{secret}{}{}", echo("web", 80, 1), cpu_request(20))).await?;
        cluster.wait_for_rollout(namespace, "web").await?;
    }
    cluster.recreate_namespace(EDGE).await?;
    let manifests =
        [secret.to_string(), include_str!("controller.yaml").into(), include_str!("ingresses.yaml").into()];
    cluster.apply(EDGE, &manifests.join("\n---\n")).await?;
    cluster.wait_for_rollout(EDGE, OLD).await?;
    let address =
        kubectl(&format!("get service/{OLD} -o jsonpath={{.status.loadBalancer.ingress[0].ip}}")).await?;
    let (client, url) = (Client::new(address.parse()?, certificate)?, "https://shop.example.com/".parse()?);
    if !poll(TIMEOUT, async || Ok(client.connect(OFFICE, &url, false).await.is_ok())).await? {
        return Err(format!("nginx does not respond at {address}").into());
    }
    Ok((client, address))
}

async fn move_traffic(
    report: &mut Report,
    guide: &Guide,
    [read, apply, shift]: &[String; 3],
    traffic: &Traffic,
) -> Result<(), Error> {
    traffic.step.set("applying the values");
    let verdicts = guide.run(&format!("exec 2>&1\n{} || [ $? = 1 ]", read.trim_end())).await?;
    let is_expected = verdicts.contains("--validating-webhook: changed")
        && verdicts.contains(" 1 changed, 0 not supported");
    report.check("only the admission webhook differs", is_expected, verdicts);
    guide.run(apply).await?;
    kubectl(&format!("wait deployment/{NEW} --for=create --timeout=120s")).await?;
    report.equal("the values move no traffic", responding(traffic).await, [true, false]);
    let back = Vec::from_iter(shift.split(OLD).map(|part| part.replace(NEW, OLD))).join(NEW);
    for (step, commands, expected) in [
        ("moving to Postern", shift, [false, true]),
        ("going back", &back, [true, false]),
        ("moving to Postern again", shift, [false, true]),
    ] {
        traffic.step.set(step);
        guide.run(commands).await?;
        let pods = async || Ok(kubectl("get pods -o name").await?.lines().count());
        report.eventually(format!("{step}: the other pods stop"), TIMEOUT, 2, pods).await?;
        report.equal(format!("{step}: all traffic has moved"), responding(traffic).await, expected);
        print_line(format_args!("        {} requests so far", traffic.sent.get()));
    }
    traffic.step.set("after the moves");
    let is_enough = poll(TIMEOUT, async || Ok(traffic.sent.get() >= REQUESTS)).await?;
    report.check(format!("at least {REQUESTS} requests are sent"), is_enough, traffic.sent.get());
    Ok(())
}

/// Returns whether nginx responds to any request for a while, and whether Postern does.
async fn responding(traffic: &Traffic) -> [bool; 2] {
    let before = traffic.responses.each_ref().map(Cell::get);
    sleep(STAY).await;
    [0, 1].map(|proxy| traffic.responses[proxy].get() > before[proxy])
}

/// Checks what the clients have seen, and what the backend has logged.
async fn judge(cluster: &Cluster, report: &mut Report, traffic: &Traffic) -> Result<(), Error> {
    let (sent, forbidden) = (traffic.sent.get(), traffic.forbidden.get());
    for (what, failures) in [
        (format!("none of {sent} requests is lost"), traffic.lost.take()),
        (format!("none of the {forbidden} that must not be served is admitted"), traffic.admitted.take()),
    ] {
        let found = format!("{} are, such as {:?}", failures.len(), &failures[..failures.len().min(10)]);
        report.check(what, failures.is_empty(), found);
    }
    let mut log = String::new();
    for pod in cluster.pods_of(TENANTS[0], "web").await? {
        log += &cluster.pods(TENANTS[0]).logs(&pod.name_any(), &LogParams::default()).await?;
    }
    let (all, forbidden) = (log.matches("request made to").count(), log.matches(FORBIDDEN).count());
    report.check(
        format!("the backend has logged {all} requests, and none of those"),
        all > 0 && forbidden == 0,
        forbidden,
    );
    Ok(())
}

/// Checks the other objects with the Service's selector, and the statuses, while only Postern's pods run.
async fn check_neighbors(report: &mut Report, address: &str) -> Result<(), Error> {
    // The last pod of ingress-nginx does this when it stops.
    kubectl(
        r#"-n shop patch ingress web --subresource status --type merge -p {"status":{"loadBalancer":null}}"#,
    )
    .await?;
    kubectl(r#"patch configmap tcp -p {"data":{"9001":"team/web:80"}}"#).await?;
    let slices = |service: &str| format!("endpointslices -l kubernetes.io/service-name={service}");
    for (what, object, path, expected) in [
        ("the Gateway has the address", "gateway/nginx".to_owned(), ".status.addresses[*].value", address),
        (
            "an Ingress gets it back",
            "-n shop ingress/web".into(),
            ".status.loadBalancer.ingress[*].ip",
            address,
        ),
        ("there is no second load balancer", format!("service/{NEW}"), ".spec.type", "ClusterIP"),
        (
            "a new TCP service gets its port",
            format!("service/{NEW}"),
            ".spec.ports[*].port",
            "80 443 9000 9001",
        ),
        ("the pods get no calls of the webhook", slices("admission"), "..port", ""),
        ("the Service for metrics finds them", slices("metrics"), "..port", "10254"),
        ("one budget covers them", "poddisruptionbudgets".into(), ".items[*].status.currentHealthy", "2"),
    ] {
        let read = async || kubectl(&format!("get {object} -o jsonpath={{{path}}}")).await;
        report.eventually(what, Duration::from_secs(60), expected, read).await?;
    }
    Ok(())
}
