//! The dashboards and alerts of the chart in Prometheus: panels have data, and alerts fire for their causes and not before.

use std::fs;
use std::net::SocketAddr;
use std::time::{Duration, SystemTime};

use kube::ResourceExt;
use kube::api::ListParams;
use rcgen::{CertificateParams, KeyPair};
use serde_json::{Value, json};
use tokio::net::UdpSocket;

use super::program::Program;
use super::{Gateways, HOST, NAMESPACE, TIMEOUT, folder, promtool, recreate_folder, retried_path, trouble};
use crate::certificate::secret;
use crate::cluster::{Cluster, Error, OPERATOR, OPERATOR_NAMESPACE};
use crate::load::{TCP_PORT, UDP_PORT};
use crate::report::Report;
use crate::request::get;

const DASHBOARDS: &str = include_str!("../../../charts/postern/files/dashboards.yaml");
const ALERTS: &str = include_str!("../../../charts/postern/files/alerts.yaml");
/// The alerts whose causes are made while the operator runs.
const CAUSED: [&str; 4] =
    ["PosternGatewayNotProgrammed", "PosternAnswersErrors", "PosternIsOverloaded", "PosternCertificateEnds"];
const NO_LEADER: &str = "PosternHasNoLeader";
/// How long the certificate is valid. The alert is about the last seven days.
const VALIDITY: Duration = Duration::from_secs(6 * 24 * 3600);
const METRICS_PORT: u16 = 15_021;

/// A pod with metrics, and the labels that the chart's PodMonitors give them.
struct Source {
    pod: String,
    address: SocketAddr,
    labels: Value,
}

/// A Prometheus with the chart's alerts as they are, for other suites.
pub struct Alerts(Program);

impl Alerts {
    /// Starts to scrape the present pods of the operator, and those of the Gateways in a namespace.
    pub async fn start(cluster: &Cluster, namespace: &str) -> Result<Self, Error> {
        recreate_folder()?;
        Ok(Self(start(&sources(cluster, namespace).await?, ALERTS).await?))
    }

    /// Returns the series of an alert that fire.
    pub async fn firing(&self, name: &str) -> Result<Vec<Value>, Error> {
        query(&self.0, &format!(r#"ALERTS{{alertname="{name}",alertstate="firing"}}"#)).await
    }
}

/// Checks all panels and alerts. Returns the Prometheus that has the metrics.
pub async fn run(cluster: &Cluster, report: &mut Report, gateways: &Gateways) -> Result<Program, Error> {
    let sources = sources(cluster, NAMESPACE).await?;
    // The alerts fire at once: how long a cause has to last is tested in `charts/alerts.test.yaml`.
    let rules = ALERTS.lines().filter(|line| !line.trim_start().starts_with("for: "));
    let prometheus = start(&sources, &Vec::from_iter(rules).join("\n")).await?;
    let answering = async || Ok(query(&prometheus, "up == 1").await?.len());
    let what = "Prometheus gets the metrics of all pods";
    report.eventually(what, TIMEOUT, sources.len(), answering).await?;
    let what = "no alert fires while all is well";
    report.eventually(what, TIMEOUT, Vec::<String>::new(), async || firing(&prometheus).await).await?;

    cluster.apply(NAMESPACE, &format!("{}\n---\n{}", include_str!("causes.yaml"), ending()?)).await?;
    let after_requests = async || {
        send_all(gateways).await?;
        firing(&prometheus).await
    };
    let checks = async {
        report.eventually("alerts fire for their causes", TIMEOUT, CAUSED, after_requests).await?;
        panels_have_data(report, &prometheus, gateways).await
    };
    tokio::select! {
        checked = checks => checked?,
        never = trouble::fill_memory(gateways.small) => match never {},
        never = trouble::contend(cluster) => match never {},
    }
    has_native_histograms_and_exemplars(report, &prometheus).await?;
    for Source { pod, address, .. } in &sources {
        promtool::check(report, pod, *address).await?;
    }

    cluster.scale(OPERATOR_NAMESPACE, OPERATOR, 0).await?;
    let has_no_leader = async || Ok(firing(&prometheus).await?.iter().any(|alert| alert == NO_LEADER));
    let result = report.eventually("an alert says that nobody leads", TIMEOUT, true, has_no_leader).await;
    cluster.scale(OPERATOR_NAMESPACE, OPERATOR, 2).await?;
    result.map(|()| prometheus)
}

/// Returns the pods that the chart's PodMonitors select, of the operator and of the Gateways in a namespace.
async fn sources(cluster: &Cluster, gateways: &str) -> Result<Vec<Source>, Error> {
    let mut sources = Vec::new();
    for (namespace, name) in [(OPERATOR_NAMESPACE, OPERATOR), (gateways, "postern-dataplane")] {
        let params = ListParams::default().labels(&format!("app.kubernetes.io/name={name}"));
        for found in cluster.pods(namespace).list(&params).await? {
            let pod = found.name_any();
            let mut labels = json!({ "namespace": namespace, "pod": pod });
            if let Some(gateway) = found.labels().get("gateway.networking.k8s.io/gateway-name") {
                labels["gateway"] = format!("{namespace}/{gateway}").into();
            }
            let ip = found.status.and_then(|status| status.pod_ip);
            let ip = ip.ok_or_else(|| format!("pod {pod} has no address"))?.parse()?;
            sources.push(Source { pod, address: SocketAddr::new(ip, METRICS_PORT), labels });
        }
    }
    Ok(sources)
}

/// Starts Prometheus for these pods, with a file of rules.
async fn start(sources: &[Source], rules: &str) -> Result<Program, Error> {
    fs::write(folder().join("alerts.yaml"), rules)?;
    let targets = sources.iter().map(|it| json!({ "targets": [it.address], "labels": it.labels }));
    let config = json!({
        "global": { "scrape_interval": "1s", "scrape_timeout": "1s", "evaluation_interval": "1s" },
        "rule_files": ["alerts.yaml"],
        "scrape_configs": [{
            "job_name": "postern", "honor_labels": true, "static_configs": Vec::from_iter(targets),
        }],
    });
    fs::write(folder().join("prometheus.yaml"), config.to_string())?;
    let command = format!(
        "exec charts/prometheus --config.file={0}/prometheus.yaml --storage.tsdb.path={0}/data \
         --enable-feature=native-histograms,exemplar-storage --web.listen-address=127.0.0.1:9090",
        folder().display()
    );
    Program::start("prometheus", &command, 9090, "/api/v1/query?query=1").await
}

/// Checks that each query of the dashboards has data.
async fn panels_have_data(
    report: &mut Report,
    prometheus: &Program,
    gateways: &Gateways,
) -> Result<(), Error> {
    let queries = queries()?;
    let without_data = async || -> Result<_, Error> {
        send_all(gateways).await?;
        let mut found = Vec::new();
        for expression in &queries {
            if query(prometheus, expression).await?.is_empty() {
                found.push(expression.clone());
            }
        }
        Ok(found)
    };
    let what = format!("the {} queries of the dashboards have data", queries.len());
    report.eventually(what, TIMEOUT, Vec::<String>::new(), without_data).await
}

/// Checks what the parameters of `front` ask for.
async fn has_native_histograms_and_exemplars(report: &mut Report, prometheus: &Program) -> Result<(), Error> {
    let median =
        query(prometheus, "histogram_quantile(0.5, sum(http_server_request_duration_seconds)) > 0.0001 < 1")
            .await?;
    report.equal("a native histogram has the median of durations", median.len(), 1);
    let exemplars =
        prometheus.ask("/api/v1/query_exemplars?query=http_server_request_duration_seconds").await?;
    let trace = exemplars["data"][0]["exemplars"][0]["labels"]["trace_id"].as_str();
    report.check("an exemplar names a trace", trace.is_some_and(|id| id.len() == 32), &exemplars);
    Ok(())
}

/// Checks that the spans which the collector did not get are counted.
pub async fn lost_spans_are_counted(report: &mut Report, prometheus: &Program) -> Result<(), Error> {
    let expression = format!(r#"postern_spans_lost_total{{gateway="{NAMESPACE}/web"}} > 0"#);
    let is_counted = async || Ok(!query(prometheus, &expression).await?.is_empty());
    report.eventually("spans that the collector did not get are counted", TIMEOUT, true, is_counted).await
}

/// Returns the names of the alerts that fire, in the order of the chart's file. Those that were not evaluated yet, or cannot be, are
/// among them.
async fn firing(prometheus: &Program) -> Result<Vec<String>, Error> {
    let answer = prometheus.ask("/api/v1/rules").await?;
    let rules = answer["data"]["groups"][0]["rules"].as_array().ok_or("Prometheus has no alerts")?;
    let firing = rules.iter().filter(|rule| rule["state"] != "inactive" || rule["health"] != "ok");
    Ok(firing.filter_map(|rule| rule["name"].as_str().map(ToOwned::to_owned)).collect())
}

/// Returns the series that an expression has now.
///
/// Fails when Prometheus does not accept it.
async fn query(prometheus: &Program, expression: &str) -> Result<Vec<Value>, Error> {
    let encoded: String = expression.bytes().map(|byte| format!("%{byte:02X}")).collect();
    let answer = prometheus.ask(&format!("/api/v1/query?query={encoded}")).await?;
    let series = answer["data"]["result"].as_array();
    series.cloned().ok_or_else(|| format!("Prometheus does not accept {expression}: {answer}").into())
}

/// Returns the queries of all panels, as Grafana sends them when all Gateways are selected.
fn queries() -> Result<Vec<String>, Error> {
    let dashboards: Value = serde_saphyr::from_str(DASHBOARDS)?;
    let dashboards = dashboards.as_object().into_iter().flatten();
    let panels = dashboards.flat_map(|(_, it)| it["panels"].as_array().into_iter().flatten());
    let queries = panels.flat_map(|panel| panel["queries"].as_object().into_iter().flatten());
    let queries = queries.filter_map(|(_, query)| query.as_str());
    Ok(queries.map(|it| it.replace("$__rate_interval", "1m").replace("$gateway", ".*")).collect())
}

/// Sends what the panels tell apart: a retried request, one without a backend, a cached one, one to a model server, one over
/// a forwarded connection, a malformed one, and a datagram without a route.
async fn send_all(gateways: &Gateways) -> Result<(), Error> {
    let ip = gateways.web.ip();
    get(gateways.front, HOST, &retried_path(), &[]).await?;
    get(gateways.web, HOST, "/gone", &[]).await?;
    get(gateways.web, HOST, "/cached", &[]).await?;
    get(gateways.web, HOST, "/models", &[]).await?;
    get(SocketAddr::new(ip, TCP_PORT), HOST, "/", &[]).await?;
    get(gateways.web, HOST, "/", &[("not a name", "")]).await?;
    UdpSocket::bind("0.0.0.0:0").await?.send_to(b"?", (ip, UDP_PORT)).await?;
    Ok(())
}

/// Returns a Secret with a certificate that ends soon.
fn ending() -> Result<Value, Error> {
    let mut certificate = CertificateParams::new([HOST.to_owned()])?;
    certificate.not_after = (SystemTime::now() + VALIDITY).into();
    let key = KeyPair::generate()?;
    let certificate = certificate.self_signed(&key)?.pem();
    Ok(secret("ending", &certificate, &key.serialize_pem()))
}
