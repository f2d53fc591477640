//! The whole operator, with its watches, status writer and applier: the program runs against an API server in this process.

use std::collections::BTreeMap;
use std::error::Error;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use axum::extract::Request;
use postern_controller_support::Cluster;
use serde_json::json;
use tokio::net::TcpListener;
use tokio::time::{Instant, sleep};

use crate::CHANGES;
use crate::worlds::World;

/// Between two changes. The status of one has been written and watched by then, unless the operator is still busy.
const CALM: Duration = Duration::from_millis(60);
/// Time limit for all workloads and statuses of a world.
const START_TIMEOUT: Duration = Duration::from_secs(300);

/// Returns the processor time that each change costs a `postern` program on average, in all of its threads.
pub async fn measure(program: &Path, world: &World) -> Result<Duration, Box<dyn Error>> {
    let cluster = Cluster::default();
    (world.objects)().for_each(|object| cluster.put_object(object));
    cluster.put_object((world.change)(0));
    cluster.compact();
    let mut operator = Operator::start(program, &serve(cluster.clone()).await?)?;
    let began = Instant::now();
    loop {
        if began.elapsed() > START_TIMEOUT {
            return Err(format!("the operator has not written everything after {START_TIMEOUT:?}").into());
        }
        operator.settle(Duration::from_secs(1)).await?;
        cluster.run_controllers();
        if cluster.written().is_empty() && !cluster.all("deployments").is_empty() {
            break;
        }
    }
    let before = operator.time()?;
    for revision in 1..=CHANGES {
        cluster.put_object((world.change)(revision));
        operator.settle(CALM).await?;
    }
    operator.settle(Duration::from_secs(1)).await?;
    Ok((operator.time()? - before) / u32::try_from(CHANGES)?)
}

/// Serves a cluster until the runtime ends, and returns its URL.
async fn serve(cluster: Cluster) -> std::io::Result<String> {
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let url = format!("http://{}", listener.local_addr()?);
    let answer = async move |request: Request| {
        let (head, body) = request.into_parts();
        let body = axum::body::to_bytes(body, usize::MAX).await.unwrap_or_default();
        cluster.answer(Request::from_parts(head, body.into())).await
    };
    tokio::spawn(axum::serve(listener, axum::Router::new().fallback(answer)).into_future());
    Ok(url)
}

/// A process, which ends when this is dropped.
struct Operator {
    child: Child,
    kubeconfig: PathBuf,
    /// The nanoseconds of each thread, also of those that have ended.
    threads: BTreeMap<PathBuf, u64>,
}

impl Operator {
    fn start(program: &Path, server: &str) -> std::io::Result<Self> {
        let kubeconfig = std::env::temp_dir().join(format!("postern-bench-{}.json", std::process::id()));
        let config = json!({ "current-context": "it", "clusters": [{ "name": "it", "cluster": { "server": server } }],
            "contexts": [{ "name": "it", "context": { "cluster": "it" } }] });
        std::fs::write(&kubeconfig, config.to_string())?;
        let help = Command::new(program).args(["operator", "--help"]).output()?.stdout;
        let mut command = Command::new(program);
        command.args(["operator", "--image=postern"]);
        command.args(["--admin=127.0.0.1:0", "--channel-address=127.0.0.1:0"]);
        // Earlier releases have none of these.
        for (option, value) in [("--routes-per-namespace", "=100000"), ("--ingress", "")] {
            command.args(String::from_utf8_lossy(&help).contains(option).then(|| format!("{option}{value}")));
        }
        command.env_clear().env("KUBECONFIG", &kubeconfig).env("RUST_LOG", "error").stdin(Stdio::null());
        Ok(Self { child: command.spawn()?, kubeconfig, threads: BTreeMap::new() })
    }

    /// Returns the processor time so far. Fails if the process has ended.
    fn time(&mut self) -> Result<Duration, Box<dyn Error>> {
        if let Some(status) = self.child.try_wait()? {
            return Err(format!("the operator has ended: {status}").into());
        }
        for thread in std::fs::read_dir(format!("/proc/{}/task", self.child.id()))?.flatten() {
            let text = std::fs::read_to_string(thread.path().join("schedstat")).unwrap_or_default();
            let time = text.split(' ').next().and_then(|time| time.parse::<u64>().ok());
            self.threads.extend(time.map(|time| (thread.path(), time)));
        }
        Ok(Duration::from_nanos(self.threads.values().sum()))
    }

    /// Waits for a period in which the process is idle nine tenths of the time.
    async fn settle(&mut self, period: Duration) -> Result<(), Box<dyn Error>> {
        loop {
            let before = self.time()?;
            sleep(period).await;
            if self.time()? - before < period / 10 {
                return Ok(());
            }
        }
    }
}

impl Drop for Operator {
    fn drop(&mut self) {
        let _ = (self.child.kill(), self.child.wait(), std::fs::remove_file(&self.kubeconfig));
    }
}
