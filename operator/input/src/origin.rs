//! The source of the objects for the read-only commands: files, or a cluster.

use clap::{Arg, ArgGroup};
use kube::core::discovery::ApiResource;
use postern_output::failure::{Failure, Message};
use postern_translate::manifest::{Placed, Placement};

use super::ingresses::IngressOptions;
use super::live::access::{Access, Connection, KUBECONFIG_HINT};
use super::source::Files;
use super::{Input, Sources, live};

/// The options that say what to explain.
#[derive(clap::Args)]
#[command(group(ArgGroup::new("origin").args(["filename", "kustomize", "cluster"]).required(true).multiple(true)))]
#[command(mut_arg("kubeconfig", |it| it.conflicts_with_all(["filename", "kustomize"])))]
#[command(mut_arg("context", |it| it.conflicts_with_all(["filename", "kustomize"])))]
#[command(mut_arg("controller_name", |it| it.conflicts_with_all(["filename", "kustomize"])))]
pub struct Origin {
    #[command(flatten)]
    files: Files,
    /// Read the objects from the cluster of your kubeconfig, with your RBAC permissions
    #[arg(long, conflicts_with_all = ["filename", "kustomize"])]
    cluster: bool,
    #[command(flatten)]
    access: Access,
    /// Show only this namespace, with its routes and policies on the Gateways of others. All other objects still affect the result
    #[arg(short, long, value_name = "NAMESPACE")]
    namespace: Option<String>,
    /// Show all namespaces, which is the default
    #[arg(short = 'A', long, conflicts_with = "namespace")]
    all_namespaces: bool,
}

impl Origin {
    /// Reads and translates the objects, and reports problems with them on standard error.
    ///
    /// Fails if a path of the command line cannot be read, or if the API server does not answer.
    pub fn load(&self) -> Result<Input, Failure> {
        Ok(self.narrow(self.load_all(self.connect()?.as_ref())?))
    }

    /// Loads the objects with the Gateways of all namespaces: from the cluster if there is a connection, or else from the files.
    pub fn load_all(&self, connection: Option<&Connection>) -> Result<Input, Failure> {
        match connection {
            Some(connection) => live::load(connection, self.namespace.as_deref()),
            None => super::load(&self.files),
        }
    }

    /// Works like [`Self::load_all`], and also warns if `serve` would read the files differently, since users run `lint` and
    /// `test` to learn what `serve` will do.
    pub fn load_to_check(&self, connection: Option<&Connection>) -> Result<Input, Failure> {
        let mut files = self.files.clone();
        files.options.compares_with_serve = true;
        if connection.is_some() { self.load_all(connection) } else { super::load(&files) }
    }

    /// Works like [`Self::load_all`], but with `ingresses` in place of the command line's options for Ingresses.
    pub fn load_served(&self, ingresses: IngressOptions) -> Result<Input, Failure> {
        if let Some(mut connection) = self.connect()? {
            connection.ingresses = ingresses.for_cluster();
            return self.load_all(Some(&connection));
        }
        let mut files = self.files.clone();
        files.options.ingresses = ingresses;
        super::load(&files)
    }

    /// Reads manifests, or the objects of these kinds from a cluster. See [`super::sources`] and [`live::manifests::read`].
    pub fn sources(&self, kinds: &[(ApiResource, &str)]) -> Result<Sources, Failure> {
        self.sources_of(&self.files, kinds)
    }

    /// Works like [`Self::sources`], and loads the Ingresses of files as they are served.
    pub fn sources_with_ingresses(&self, kinds: &[(ApiResource, &str)]) -> Result<Sources, Failure> {
        let mut files = self.files.clone();
        files.options.ingresses = files.options.ingresses.or_drop_in();
        self.sources_of(&files, kinds)
    }

    fn sources_of(&self, files: &Files, kinds: &[(ApiResource, &str)]) -> Result<Sources, Failure> {
        // The commands that convert refuse `--ingress`, except as `--ingress-drop-in`: `from-ingress --controller` prints the
        // chart values for that mode.
        if self.files.options.ingresses.ingress && !self.files.options.ingresses.is_drop_in() {
            let message = Message::new("--ingress does not apply to a conversion");
            return Err(Failure::Usage(
                message.hint("remove it, and the options that begin with --ingress-"),
            ));
        }
        match self.connect()? {
            Some(connection) => {
                let (sources, is_incomplete) =
                    live::manifests::read(&connection, self.namespace.as_deref(), kinds)?;
                let placed = sources
                    .into_iter()
                    .map(|it| Placed { source: it.into(), placement: Placement::default() });
                Ok(Sources { placed: placed.collect(), loaded: None, is_incomplete })
            }
            None => super::sources(files),
        }
    }

    /// Connects to the cluster, unless the objects are in files.
    pub fn connect(&self) -> Result<Option<Connection>, Failure> {
        // Run as `kubectl postern`, a command reads the cluster if no files are given, even without `--cluster`.
        let is_live = self.cluster || self.files.is_empty();
        if is_live {
            self.files.options.refuse_for_cluster(false)?;
        }
        is_live.then(|| self.access.connect_for(&self.files.options.ingresses)).transpose().map_err(
            |failure| match failure {
                Failure::Unreadable(message) if !self.cluster => Failure::Unreadable(
                    message.hint(format!("read manifests with `-f FILE`, or {KUBECONFIG_HINT}")),
                ),
                failure => failure,
            },
        )
    }

    /// Returns the files, which are none if a cluster is read.
    pub fn files(&self) -> &Files {
        &self.files
    }

    /// Returns the value of `--namespace`.
    pub fn namespace(&self) -> Option<&str> {
        self.namespace.as_deref()
    }

    /// Narrows the input to the namespace of `--namespace`, if that option is given.
    pub fn narrow(&self, mut input: Input) -> Input {
        if let Some(only) = self.namespace() {
            input.select(only);
        }
        input
    }

    /// Returns whether `--namespace` selects the objects of `namespace`, which is empty for cluster-scoped objects.
    pub fn shows(&self, namespace: &str) -> bool {
        self.namespace.as_deref().is_none_or(|only| namespace == only)
    }
}

/// Hides `--secret` and the options with which Ingresses are served, for the commands that read [`Origin::sources`].
pub fn hide_serving_options(arg: Arg) -> Arg {
    if arg.get_long().is_some_and(|name| name == "secret" || name.starts_with("ingress")) {
        arg.hide(true)
    } else {
        arg
    }
}
