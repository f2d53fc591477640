//! Connects to a cluster as kubectl does: by a kubeconfig, with the rights of its user.

use std::error::Error;
use std::path::PathBuf;
use std::time::Duration;

use kube::config::{Kubeconfig, KubeconfigError};
use kube::{Client, Config};
use postern_controller::{decodable, kubeconfig};
use postern_output::failure::{Failure, Message};
use postern_translate::manifest::DEFAULT_NAMESPACE;
use tokio::runtime::{Builder, Runtime};

use crate::file::io_message;
use crate::ingresses::IngressOptions;

/// Time limit for connecting to the API server.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// Time limit for the next part of an answer of the API server.
pub const READ_TIMEOUT: Duration = Duration::from_secs(30);

/// What to do if no cluster is configured.
pub const KUBECONFIG_HINT: &str =
    "select a kubeconfig with --kubeconfig or KUBECONFIG, and one of its contexts with --context";

/// The cluster to read, named as for kubectl.
#[derive(clap::Args, Clone, Debug)]
pub struct Access {
    /// Kubeconfig file to use instead of KUBECONFIG or ~/.kube/config
    #[arg(long, value_name = "FILE")]
    kubeconfig: Option<PathBuf>,
    /// Kubeconfig context to use instead of the current one
    #[arg(long, value_name = "NAME")]
    context: Option<String>,
    /// Show the Gateways of this controllerName. Needed only if the cluster has several installations of Postern, or if the name
    /// cannot be read from the cluster
    #[arg(long, value_name = "NAME")]
    controller_name: Option<String>,
}

/// A client of a cluster, with the runtime that its requests need.
pub struct Connection {
    /// The runtime.
    pub runtime: Runtime,
    /// The client.
    pub client: Client,
    /// The default namespace of the kubeconfig's context.
    pub namespace: String,
    /// The controller name of the command line.
    pub controller_name: Option<String>,
    /// What the command line says about Ingresses.
    pub ingresses: IngressOptions,
}

impl Access {
    /// Returns whether the command line has `--kubeconfig`, `--context` or `--controller-name`.
    pub fn is_set(&self) -> bool {
        self.kubeconfig.is_some() || self.context.is_some() || self.controller_name.is_some()
    }

    /// Prepares a connection for reading objects. See [`Self::connect`].
    pub fn connect_for(&self, ingresses: &IngressOptions) -> Result<Connection, Failure> {
        Ok(Connection { ingresses: ingresses.for_cluster(), ..self.connect(Some(READ_TIMEOUT))? })
    }

    /// Prepares a connection; nothing is sent yet. Endless responses, such as followed logs, need a `read_timeout` of `None`.
    ///
    /// Fails if there is no kubeconfig, or if it does not say how to reach a cluster.
    pub fn connect(&self, read_timeout: Option<Duration>) -> Result<Connection, Failure> {
        let runtime = Builder::new_current_thread().enable_all().build();
        let runtime = runtime
            .map_err(|error| Failure::Failed(Message::new(format!("cannot start a runtime: {error}"))))?;
        let (client, namespace) = runtime.block_on(self.client(read_timeout)).map_err(|error| {
            let fact = match error.downcast_ref() {
                Some(KubeconfigError::ReadConfig(error, path)) => {
                    format!("cannot read the kubeconfig `{}`: {}", path.display(), io_message(error))
                }
                _ => format!("cannot load the configuration of a cluster: {}", with_causes(&*error)),
            };
            Failure::Unreadable(Message::new(fact).hint(KUBECONFIG_HINT))
        })?;
        Ok(Connection {
            runtime,
            client,
            namespace,
            controller_name: self.controller_name.clone(),
            ingresses: IngressOptions::default(),
        })
    }

    async fn client(
        &self,
        read_timeout: Option<Duration>,
    ) -> Result<(Client, String), Box<dyn Error + Send + Sync>> {
        let context = self.context.as_deref();
        let read = self.kubeconfig.as_ref().map_or_else(Kubeconfig::read, Kubeconfig::read_from);
        let loaded = async { kubeconfig::config(read?, context).await };
        let mut config = match loaded.await {
            // Inside a pod, the cluster can be reached without a kubeconfig.
            Err(error) if self.kubeconfig.is_none() && context.is_none() => {
                Config::incluster().map_err(|_| error)?
            }
            loaded => loaded?,
        };
        config.connect_timeout = Some(CONNECT_TIMEOUT);
        (config.read_timeout, config.reset_reader_on_write) = (read_timeout, true);
        // An empty namespace in a kubeconfig counts as unset.
        let namespace = Some(config.default_namespace.clone()).filter(|namespace| !namespace.is_empty());
        Ok((decodable(Client::try_from(config)?), namespace.unwrap_or_else(|| DEFAULT_NAMESPACE.into())))
    }
}

/// Reports that the API server does not answer, or not as it should.
pub fn unanswered(asked_for: &str, error: &kube::Error) -> Failure {
    let why = match error {
        kube::Error::Api(status) => status.message.clone(),
        error => with_causes(error),
    };
    let message = Message::new(format!("cannot read {asked_for} from the cluster: {why}"));
    Failure::Unreadable(
        message.hint("check that `kubectl get services` works with the same kubeconfig and context"),
    )
}

/// Formats an error with its causes, except for causes that the text already has.
fn with_causes(error: &dyn Error) -> String {
    let mut text = String::new();
    for cause in std::iter::successors(Some(error), |error| (**error).source()).map(ToString::to_string) {
        if !text.contains(&cause) {
            text += if text.is_empty() { "" } else { ": " };
            text += &cause;
        }
    }
    text
}
