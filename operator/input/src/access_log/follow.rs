//! Follows the access log of all data planes of a Gateway.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::time::Duration;

use futures::stream::FuturesUnordered;
use futures::{AsyncBufReadExt, StreamExt};
use k8s_openapi::api::core::v1::Pod;
use kube::api::{Api, LogParams};
use kube::{Client, ResourceExt};
use postern_config::ObjectKey;
use postern_output::failure::{Failure, Message};
use tokio::sync::mpsc::Sender;
use tokio::time::sleep;

use super::quota::{self, Quota};
use crate::live::access::unanswered;
use crate::live::{is_forbidden, pods};

/// The most lines that may wait to be processed.
pub const MAX_WAITING: usize = 4096;
/// The container that writes the log. Others may have been injected beside it.
const CONTAINER: &str = "postern";
/// How long a new data plane may go unnoticed.
const INTERVAL: Duration = Duration::from_secs(2);

/// The lines that data planes write from now on.
pub struct Lines<'a> {
    pods: Api<Pod>,
    gateway: &'a ObjectKey,
    sender: Sender<String>,
    /// How many lines of each pod are read in a second.
    scan: u32,
    lost: Cell<u64>,
}

impl<'a> Lines<'a> {
    /// Prepares to send the lines of a Gateway; nothing is read yet.
    pub fn new(client: &Client, gateway: &'a ObjectKey, scan: u32, sender: Sender<String>) -> Self {
        let pods = Api::namespaced(client.clone(), &gateway.namespace);
        Self { pods, gateway, sender, scan, lost: Cell::default() }
    }

    /// Returns how many lines were lost since the last call, because too many were written or waiting.
    pub fn take_lost(&self) -> u64 {
        self.lost.take()
    }

    /// Sends the log lines of all data planes, including those that start later. Returns only on a failure.
    pub async fn follow(&self) -> Failure {
        let params = pods::of_gateway(self.gateway);
        let (mut names, mut logs) = (BTreeSet::new(), FuturesUnordered::new());
        loop {
            let pods = match self.pods.list(&params).await {
                Ok(pods) => pods.items,
                Err(error) => return unanswered("pods", &error),
            };
            if !pods.is_empty() && pods.iter().all(is_silent) {
                let message = Message::new(format!("Gateway `{}` has no access log", self.gateway));
                return Failure::Unreadable(
                    message.hint("set `dataPlane.accessLog: JSON` in its PosternParameters"),
                );
            }
            let new = pods.iter().map(ResourceExt::name_any).filter(|name| names.insert(name.clone()));
            logs.extend(new.map(|name| self.follow_pod(name)));
            let pause = sleep(INTERVAL);
            tokio::pin!(pause);
            loop {
                tokio::select! {
                    () = &mut pause => break,
                    Some((name, result)) = logs.next() => match result {
                        Err(error) if is_forbidden(&error) => return self.forbidden(),
                        // The pod may be tried again: it has no log before it starts, and its log ends when it stops.
                        _ => _ = names.remove(&name),
                    },
                }
            }
        }
    }

    /// Sends the lines of a pod until its log ends. Pauses if there are too many: each passes the kubelet and the API server.
    async fn follow_pod(&self, name: String) -> (String, kube::Result<()>) {
        loop {
            match self.read(&name).await {
                Ok(Some(unread)) => self.lost.set(self.lost.get() + unread),
                ended => return (name, ended.map(drop)),
            }
            sleep(quota::PERIOD).await;
        }
    }

    /// Sends a pod's lines until its quota is used up. Returns how many lines the pause will skip, or `None` if the log ends.
    async fn read(&self, pod: &str) -> kube::Result<Option<u64>> {
        let container = Some(CONTAINER.into());
        let params = LogParams { container, follow: true, tail_lines: Some(0), ..LogParams::default() };
        let (mut lines, mut quota) =
            (self.pods.log_stream(pod, &params).await?.lines(), Quota::new(self.scan));
        while let Some(Ok(line)) = lines.next().await {
            if let Some(unread) = quota.spend(&line) {
                return Ok(Some(unread));
            }
            if self.sender.try_send(line).is_err() {
                self.lost.set(self.lost.get() + 1);
            }
        }
        Ok(None)
    }

    fn forbidden(&self) -> Failure {
        let namespace = &self.gateway.namespace;
        let message =
            Message::new(format!("you lack permission to read the logs of pods in namespace `{namespace}`"));
        Failure::Unreadable(
            message.hint("ask your administrator for the RBAC permission `get` on `pods/log`"),
        )
    }
}

/// Returns whether the access log of a data plane pod is turned off, which PosternParameters can do.
fn is_silent(pod: &Pod) -> bool {
    let containers = pod.spec.iter().flat_map(|spec| &spec.containers);
    containers
        .flat_map(|container| container.env.iter().flatten())
        .any(|it| it.name == "POSTERN_NO_ACCESS_LOG")
}
