//! The programs beside the cluster. They are processes of this machine, so that they can be stopped and killed.

use std::fs::File;
use std::net::Ipv4Addr;
use std::process::Stdio;
use std::time::Duration;

use bytes::Bytes;
use http::{Request, header};
use http_body_util::{BodyExt as _, Empty};
use hyper::client::conn::http1;
use hyper_util::rt::TokioIo;
use serde_json::Value;
use tokio::net::TcpStream;
use tokio::process::{Child, Command};
use tokio::time::timeout;

use super::{TIMEOUT, folder};
use crate::cluster::{Error, poll};

/// A running program with an HTTP API. It is killed when this is dropped.
pub struct Program {
    process: Child,
    port: u16,
}

/// How long an answer of an API may take.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);

/// Starts Jaeger, which has an OpenTelemetry Collector in it. It keeps the latest traces in memory, few enough for a load not to fill that,
/// and prints the log records that it gets.
///
/// Fails where `e2e/tool` has not compiled it: the node has no way out.
pub async fn jaeger() -> Result<Program, Error> {
    let command = r#"JAEGER_LISTEN_HOST=0.0.0.0 exec "$(e2e/tool jaeger)" \
        --set=extensions.jaeger_storage.backends.some_storage.memory.max_traces=1000 \
        --set=exporters.debug.verbosity=detailed '--set=service.pipelines.logs={receivers: [otlp], exporters: [debug]}'"#;
    Program::start("jaeger", command, 16_686, "/api/services").await
}

impl Program {
    /// Runs a command of the shell, and waits until its API answers this path.
    pub async fn start(name: &str, command: &str, port: u16, path: &str) -> Result<Self, Error> {
        let log = folder().join(format!("{name}.log"));
        let output = File::create(&log)?;
        let mut shell = Command::new("bash");
        shell.args(["-c", command]).stdin(Stdio::null()).kill_on_drop(true);
        let process = shell.stdout(output.try_clone()?).stderr(output).spawn()?;
        let mut program = Self { process, port };
        let answers = poll(TIMEOUT, async || {
            if let Some(status) = program.process.try_wait()? {
                return Err(format!("{name} has ended with {status}: see {}", log.display()).into());
            }
            Ok(program.ask(path).await.is_ok())
        });
        if answers.await? {
            return Ok(program);
        }
        Err(format!("{name} does not answer within {TIMEOUT:?}: see {}", log.display()).into())
    }

    /// Requests JSON from the API.
    ///
    /// Fails when there is none within 10 s.
    pub async fn ask(&self, path: &str) -> Result<Value, Error> {
        timeout(ANSWER_TIMEOUT, self.request(path)).await?
    }

    async fn request(&self, path: &str) -> Result<Value, Error> {
        let stream = TcpStream::connect((Ipv4Addr::LOCALHOST, self.port)).await?;
        let (mut sender, connection) = http1::handshake(TokioIo::new(stream)).await?;
        tokio::spawn(connection);
        let request = Request::get(path).header(header::HOST, "localhost").body(Empty::<Bytes>::new())?;
        let body = sender.send_request(request).await?.into_body().collect().await?;
        Ok(serde_json::from_slice(&body.to_bytes())?)
    }

    /// Sends a signal such as `STOP`.
    pub async fn signal(&self, signal: &str) -> Result<(), Error> {
        let id = self.process.id().ok_or("the program has ended")?;
        let status = Command::new("bash").args(["-c", &format!("kill -{signal} {id}")]).status().await?;
        if status.success() { Ok(()) } else { Err(format!("cannot send SIG{signal}").into()) }
    }
}
