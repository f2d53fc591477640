//! Runs `postern` as a process whose CPU time is measured, and serves it a cluster.

use std::collections::BTreeMap;
use std::error::Error;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use http::Request;
use http_body_util::BodyExt;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use serde_json::json;
use tokio::net::TcpListener;
use tokio::time::sleep;

use crate::{Answer, Cluster};

/// Serves a cluster until the runtime ends, and returns its URL.
pub async fn serve(cluster: Cluster) -> std::io::Result<String> {
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let url = format!("http://{}", listener.local_addr()?);
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            let cluster = cluster.clone();
            let service = service_fn(move |request| answer(cluster.clone(), request));
            tokio::spawn(http1::Builder::new().serve_connection(TokioIo::new(stream), service));
        }
    });
    Ok(url)
}

async fn answer(cluster: Cluster, request: Request<Incoming>) -> Result<Answer, hyper::Error> {
    let (head, body) = request.into_parts();
    let body = body.collect().await?.to_bytes();
    let Ok(answer) = cluster.answer(Request::from_parts(head, body.into())).await;
    Ok(answer)
}

/// A process, which ends when this is dropped.
pub struct Process {
    child: Child,
    kubeconfig: Option<PathBuf>,
    /// The nanoseconds of each thread, also of those that have ended.
    threads: BTreeMap<PathBuf, u64>,
}

impl Process {
    /// Starts a command.
    pub fn start(command: &mut Command) -> std::io::Result<Self> {
        Ok(Self { child: command.stdin(Stdio::null()).spawn()?, kubeconfig: None, threads: BTreeMap::new() })
    }

    /// Starts an operator that serves Ingresses, with more flags.
    pub fn operator(program: &Path, server: &str, flags: &[String]) -> std::io::Result<Self> {
        let kubeconfig = std::env::temp_dir().join(format!("postern-bench-{}.json", std::process::id()));
        let config = json!({ "current-context": "it", "clusters": [{ "name": "it", "cluster": { "server": server } }],
            "contexts": [{ "name": "it", "context": { "cluster": "it" } }] });
        std::fs::write(&kubeconfig, config.to_string())?;
        let mut command = Command::new(program);
        command.args(["operator", "--image=postern"]);
        command.args(["--admin=127.0.0.1:0", "--channel-address=127.0.0.1:0"]);
        command.args(["--routes-per-namespace=100000", "--ingress"]);
        command.env_clear().env("KUBECONFIG", &kubeconfig).env("RUST_LOG", "error").args(flags);
        let mut process = Self::start(&mut command)?;
        process.kubeconfig = Some(kubeconfig);
        Ok(process)
    }

    /// Returns the processor time so far. Fails if the process has ended.
    pub fn time(&mut self) -> Result<Duration, Box<dyn Error>> {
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
    pub async fn settle(&mut self, period: Duration) -> Result<(), Box<dyn Error>> {
        loop {
            let before = self.time()?;
            sleep(period).await;
            if self.time()? - before < period / 10 {
                return Ok(());
            }
        }
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = (self.child.kill(), self.child.wait(), self.kubeconfig.as_ref().map(std::fs::remove_file));
    }
}
