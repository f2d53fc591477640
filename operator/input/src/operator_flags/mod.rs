//! Settings of `postern operator`: flags, and variables that a pod gets from the downward API.

pub mod ingress;

use std::net::SocketAddr;
use std::num::NonZeroUsize;

use clap::{Args, ValueEnum};
use http::Uri;
use k8s_openapi::api::networking::v1::NetworkPolicyPeer;
use postern_config::ObjectKey;
use postern_translate::snapshot::{self, CONTROLLER_NAME, Infrastructure};
use serde_json::{Value, json};

pub use self::ingress::Annotations;

const HELP: &str = "\
The Helm chart runs this command and sets these options from its values. You do not normally run it yourself. POSTERN_LOG sets \
the log level, which is info by default.

Examples:
  postern operator --image registry.example.com/postern:0.4.0 --service-type NodePort";

/// Run the operator, which deploys a data plane for each Gateway of a cluster and configures it
#[derive(Args, Clone, Debug)]
#[command(after_help = HELP)]
pub struct Settings {
    /// Serve the GatewayClasses that have this controllerName
    #[arg(long, value_name = "NAME", default_value = CONTROLLER_NAME)]
    pub controller_name: String,
    /// Container image of the data planes. Use the image that this operator runs from
    #[arg(long, value_name = "IMAGE", env = "POSTERN_IMAGE")]
    pub image: String,
    /// Pull policy of the data planes' image: Always, IfNotPresent or Never
    #[arg(long, value_name = "POLICY")]
    pub image_pull_policy: Option<String>,
    /// Image pull Secret of the data planes, which must exist in the namespace of each Gateway. Can be repeated
    #[arg(long, value_name = "SECRET")]
    pub image_pull_secret: Vec<String>,
    /// Default type of the Service of each Gateway
    #[arg(long, value_name = "TYPE", value_enum, default_value_t)]
    pub service_type: ServiceType,
    /// Maximum number of Gateways whose pods are replaced at the same time, after an upgrade or a change to the parameters of their
    /// GatewayClass
    #[arg(long, value_name = "NUMBER", default_value = "5")]
    pub concurrent_rollouts: NonZeroUsize,
    /// Maximum routes per namespace. The oldest routes are served first
    #[arg(long, value_name = "NUMBER", default_value = "25000")]
    pub routes_per_namespace: NonZeroUsize,
    /// Maximum rules per namespace. The oldest routes are served first
    #[arg(long, value_name = "NUMBER", default_value = "50000")]
    pub rules_per_namespace: NonZeroUsize,
    /// Maximum regular expressions per namespace. The oldest routes are served first
    #[arg(long, value_name = "NUMBER", default_value = "10000")]
    pub expressions_per_namespace: NonZeroUsize,
    /// Maximum listeners per namespace. The oldest Gateways and ListenerSets are served first
    #[arg(long, value_name = "NUMBER", default_value = "5000")]
    pub listeners_per_namespace: NonZeroUsize,
    /// Maximum total size of the referenced Secrets and ConfigMaps per namespace. The oldest are read first
    #[arg(long, value_name = "BYTES", default_value = "67108864")]
    pub secret_bytes_per_namespace: NonZeroUsize,
    /// Read only the objects of this namespace, and those without a namespace. Can be repeated. By default, all namespaces are read
    #[arg(long, value_name = "NAMESPACE", value_parser = namespace)]
    pub watch_namespace: Vec<String>,
    /// Maximum total size of the referenced Secrets and ConfigMaps of all namespaces. Beyond it, the largest namespaces get equal
    /// shares. The default is a quarter of the operator's memory limit
    #[arg(long, value_name = "BYTES")]
    pub total_secret_bytes: Option<NonZeroUsize>,
    /// Read only the Secrets of this namespace, or only this Secret. Can be repeated. Without a value, no Secrets are read. By
    /// default, the operator may use the Secrets of all watched namespaces
    #[arg(long, value_name = "NAMESPACE[/NAME]", num_args = 0..=1, require_equals = true)]
    pub secrets: Option<Vec<snapshot::Scope>>,
    /// Also serve the Ingresses whose IngressClass has the controller postern.dev/ingress-controller
    #[arg(long, default_value_if("ingress_drop_in", "true", "true"))]
    pub ingress: bool,
    /// How annotations are applied.
    #[command(flatten)]
    pub annotations: Annotations,
    /// Gateway that serves the IngressClasses of the controller k8s.io/ingress-nginx, which stay as they are
    #[arg(long, value_name = "NAMESPACE/NAME", value_parser = object, requires = "ingress_drop_in")]
    pub ingress_gateway: Option<ObjectKey>,
    /// Secret with the certificate for the HTTPS listeners of that Gateway that name none. It needs no ReferenceGrant
    #[arg(long, value_name = "NAMESPACE/NAME", value_parser = object, requires = "ingress_gateway")]
    pub ingress_default_certificate: Option<ObjectKey>,
    /// Reserve each host of a Gateway for the namespace that has the oldest route for it. The hosts of Ingresses are always reserved
    #[arg(long)]
    pub host_owners: bool,
    /// Allow several namespaces to serve paths of the same host, even if it is reserved. An Ingress and a route still cannot share
    /// a host
    #[arg(long)]
    pub cross_namespace_paths: bool,
    /// Create a NetworkPolicy for each Gateway that allows only these peers to read its metrics. The value is a JSON list in the
    /// format of the `from` field of a NetworkPolicy
    #[arg(long, value_name = "PEERS", value_parser = peers)]
    pub metrics_from: Option<Value>,
    /// Address on which the operator serves configuration to data planes
    #[arg(long, value_name = "ADDRESS:PORT", default_value = "[::]:15010")]
    pub channel_address: SocketAddr,
    /// Host and port of the operator's Service, to which data planes connect for their configuration
    #[arg(long, value_name = "HOST:PORT", default_value = "postern.postern-system.svc:15010")]
    pub channel_service: String,
    /// Serve /metrics, /healthz and /readyz at this address
    #[arg(long, value_name = "ADDRESS:PORT", default_value = "[::]:15021")]
    pub admin: SocketAddr,
    /// Write to the cluster only while this replica holds the Lease. If you turn this off, run only one replica
    #[arg(long, value_name = "BOOL", default_value_t = true, action = clap::ArgAction::Set)]
    pub leader_election: bool,
    /// Name of the Lease for leader election, in the operator's namespace. The default is the name of the operator's Service
    #[arg(long, value_name = "NAME")]
    pub lease: Option<String>,
    /// Namespace in which the operator runs
    #[arg(long, value_name = "NAMESPACE", env = "POD_NAMESPACE", default_value = "postern-system")]
    pub namespace: String,
    /// Unique name of this replica, used for leader election
    #[arg(long, value_name = "NAME", env = "POD_NAME", default_value = "postern")]
    pub name: String,
    /// Format of log lines
    #[arg(long, value_name = "FORMAT", value_enum, default_value_t)]
    pub log_format: LogFormat,
    /// Send traces of configuration changes to this collector, with OTLP over gRPC without TLS. The form is `http://HOST:PORT`
    #[arg(long, value_name = "URL", value_parser = collector)]
    pub tracing_endpoint: Option<Uri>,
    /// Percentage of configuration changes to trace
    #[arg(long, value_name = "PERCENT", default_value_t = 100, value_parser = clap::value_parser!(u8).range(1..=100))]
    pub tracing_sampling_rate: u8,
}

/// Reads the name of a namespace.
fn namespace(text: &str) -> Result<String, &'static str> {
    match text.parse() {
        Ok(snapshot::Scope { namespace, name: None }) if !namespace.contains('.') => Ok(namespace),
        _ => Err("use the name of one namespace, and repeat the option for more"),
    }
}

/// Reads `NAMESPACE/NAME`.
pub fn object(text: &str) -> Result<ObjectKey, &'static str> {
    match text.parse() {
        Ok(snapshot::Scope { namespace, name: Some(name) }) => Ok(ObjectKey::new(namespace, name)),
        _ => Err("use NAMESPACE/NAME"),
    }
}

/// Reads `NAMESPACE/NAME:PORT`.
pub fn service_port(text: &str) -> Result<(ObjectKey, u16), &'static str> {
    let parts = text.rsplit_once(':').and_then(|(name, port)| object(name).ok().zip(port.parse().ok()));
    parts
        .filter(|(_, port)| *port != 0)
        .ok_or("use NAMESPACE/NAME:PORT, with the number of a port of the Service")
}

/// The Service type of Gateways.
#[derive(Clone, Copy, Debug, Default, ValueEnum)]
#[value(rename_all = "PascalCase")]
pub enum ServiceType {
    /// A load balancer
    #[default]
    LoadBalancer,
    /// A cluster IP, reachable only inside the cluster
    #[value(name = "ClusterIP")]
    ClusterIp,
    /// A cluster IP and a port on every node
    NodePort,
    /// No cluster IP: clients connect to the pods
    Headless,
}

/// The format of log lines.
#[derive(Clone, Copy, Debug, Default, ValueEnum)]
pub enum LogFormat {
    /// Plain text
    #[default]
    Text,
    /// One JSON object per line
    Json,
}

/// Reads NetworkPolicy peers, and refuses unknown fields: they would be dropped, and an empty selector selects everything.
fn peers(text: &str) -> Result<Value, String> {
    let given: Value = serde_json::from_str(text).map_err(|error| error.to_string())?;
    let known: Vec<NetworkPolicyPeer> =
        serde_json::from_value(given.clone()).map_err(|error| error.to_string())?;
    if json!(known) != given {
        return Err("it contains a field that is not valid in the `from` list of a NetworkPolicy".into());
    }
    Ok(given)
}

/// Reads the URL of an OTLP/gRPC collector. A URL with a path is refused, since it is meant for OTLP over HTTP.
fn collector(text: &str) -> Result<Uri, String> {
    let url = text.parse::<Uri>().map_err(|error| error.to_string())?;
    if url.scheme_str() != Some("http") || url.port_u16().is_none() || url.path() != "/" {
        return Err("use http://HOST:PORT of a collector that accepts OTLP over gRPC without TLS".into());
    }
    Ok(url)
}

impl Settings {
    /// Returns the settings of translation.
    pub fn translation(&self) -> snapshot::Settings {
        snapshot::Settings {
            controller_name: self.controller_name.clone(),
            infrastructure: Some(Infrastructure {
                image: self.image.clone(),
                image_pull_policy: self.image_pull_policy.clone(),
                image_pull_secrets: self.image_pull_secret.clone(),
                channel: format!("https://{}", self.channel_service),
                service_type: match self.service_type {
                    ServiceType::LoadBalancer => snapshot::ServiceType::LoadBalancer,
                    ServiceType::ClusterIp => snapshot::ServiceType::ClusterIp,
                    ServiceType::NodePort => snapshot::ServiceType::NodePort,
                    ServiceType::Headless => snapshot::ServiceType::Headless,
                },
                metrics_from: self.metrics_from.clone(),
            }),
            quotas: snapshot::Quotas {
                routes: self.routes_per_namespace.get(),
                rules: self.rules_per_namespace.get(),
                expressions: self.expressions_per_namespace.get(),
                listeners: self.listeners_per_namespace.get(),
                secret_bytes: self.secret_bytes_per_namespace.get(),
                total_secret_bytes: self.total_secret_bytes.map(NonZeroUsize::get),
            },
            hosts: snapshot::Hosts {
                ingresses: self.ingress,
                have_owners: self.host_owners,
                cross_namespace_paths: self.cross_namespace_paths,
            },
            namespaces: self.watch_namespace.iter().cloned().collect(),
            secrets: self.secrets.clone(),
            annotations: self
                .annotations
                .translation(self.ingress_gateway.as_ref(), self.ingress_default_certificate.as_ref()),
            ..snapshot::Settings::default()
        }
    }

    /// Returns the settings of translation for an operator with this memory limit in bytes, if it has one.
    pub fn translation_within(&self, memory_limit: Option<u64>) -> snapshot::Settings {
        let mut settings = self.translation();
        // Secrets get only a quarter of the memory, because configurations and messages to data planes hold further copies.
        let quarter = memory_limit.and_then(|limit| usize::try_from(limit / 4).ok());
        settings.quotas.total_secret_bytes = settings.quotas.total_secret_bytes.or(quarter);
        settings
    }

    /// Returns the name of the operator's Service, which is also the prefix of the names of the operator's own objects.
    pub fn own_name(&self) -> &str {
        let end = self.channel_service.find(['.', ':']).unwrap_or(self.channel_service.len());
        &self.channel_service[..end]
    }

    /// Returns the host names that the certificate of the operator's gRPC server for data planes must cover.
    pub fn channel_names(&self) -> Vec<String> {
        let host = self.channel_service.rsplit_once(':').map_or(&*self.channel_service, |(host, _)| host);
        let mut names = vec![host.to_owned()];
        if host.ends_with(".svc") {
            names.push(format!("{host}.cluster.local"));
        }
        names
    }

    /// Returns the name of the Lease for leader election.
    pub fn lease(&self) -> &str {
        self.lease.as_deref().unwrap_or_else(|| self.own_name())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn peers_of_metrics_are_refused_with_a_misspelt_field() {
        let monitoring =
            r#"[{"namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"monitoring"}}}]"#;
        assert_eq!(peers(monitoring).map(|peers| peers.to_string()), Ok(monitoring.into()));
        assert!(peers("[]").is_ok());
        for wrong in ["{}", "all", r#"[{"namespaceSelector":{"matchLabel":{}}}]"#, r#"[{"selector":{}}]"#] {
            assert!(peers(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn total_of_secrets_follows_the_memory_limit_unless_it_is_set() {
        let total = |flags: &str, memory_limit| {
            let line = format!("operator --image=postern --namespace=system {flags}");
            let matches = Settings::augment_args(clap::Command::new("operator"))
                .get_matches_from(line.split_whitespace());
            let settings = <Settings as clap::FromArgMatches>::from_arg_matches(&matches).expect("valid");
            settings.translation_within(memory_limit).quotas.total_secret_bytes
        };
        assert_eq!([total("", Some(512 << 20)), total("", None)], [Some(128 << 20), None]);
        assert_eq!(total("--total-secret-bytes=1000", Some(512)), Some(1000));
    }

    #[test]
    fn default_backend_needs_a_namespace_and_a_port() {
        assert_eq!(service_port("infra/pages:8080"), Ok((ObjectKey::new("infra", "pages"), 8080)));
        for wrong in ["infra/pages", "pages:80", "infra/pages:http", "infra/pages:0", "infra/:80", "a/b/c:80"]
        {
            assert!(service_port(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn collector_of_another_protocol_is_refused() {
        assert!(collector("http://collector.telemetry:4317").is_ok());
        for wrong in [
            "collector:4317",
            "https://collector:4317",
            "http://collector",
            "http://collector:4318/v1/traces",
        ] {
            assert!(collector(wrong).is_err(), "{wrong}");
        }
    }
}
