//! Settings of `postern operator`: flags, and variables that a pod gets from the downward API.

use std::net::SocketAddr;
use std::num::NonZeroUsize;

use clap::{Args, ValueEnum};
use http::Uri;
use k8s_openapi::api::networking::v1::NetworkPolicyPeer;
use postern_translate::snapshot::{self, CONTROLLER_NAME, Infrastructure};
use serde_json::{Value, json};

/// Watch a cluster, run its Gateways, and serve them their configuration
#[derive(Args, Clone, Debug)]
pub struct Settings {
    /// Serve the GatewayClasses of this controllerName
    #[arg(long, value_name = "NAME", default_value = CONTROLLER_NAME)]
    pub controller_name: String,
    /// Image of the data planes: the one that this operator runs from
    #[arg(long, value_name = "IMAGE", env = "POSTERN_IMAGE")]
    pub image: String,
    /// Pull policy of the data planes' image: Always, IfNotPresent or Never
    #[arg(long, value_name = "POLICY")]
    pub image_pull_policy: Option<String>,
    /// Secret to pull the data planes' image with, in the namespace of each Gateway; may be repeated
    #[arg(long, value_name = "SECRET")]
    pub image_pull_secret: Vec<String>,
    /// Service type of Gateways
    #[arg(long, value_name = "TYPE", value_enum, default_value_t)]
    pub service_type: ServiceType,
    /// Replace the pods of so many Gateways at a time when their release or the parameters of their class change
    #[arg(long, value_name = "NUMBER", default_value = "5")]
    pub concurrent_rollouts: NonZeroUsize,
    /// Serve so many routes of a namespace at most: the oldest
    #[arg(long, value_name = "NUMBER", default_value = "25000")]
    pub routes_per_namespace: NonZeroUsize,
    /// Serve the oldest routes of a namespace that have so many rules at most
    #[arg(long, value_name = "NUMBER", default_value = "50000")]
    pub rules_per_namespace: NonZeroUsize,
    /// Serve the oldest routes of a namespace that have so many regular expressions at most
    #[arg(long, value_name = "NUMBER", default_value = "10000")]
    pub expressions_per_namespace: NonZeroUsize,
    /// Serve so many listeners of a namespace at most: those of the oldest Gateways and ListenerSets
    #[arg(long, value_name = "NUMBER", default_value = "5000")]
    pub listeners_per_namespace: NonZeroUsize,
    /// Of the Secrets and ConfigMaps of a namespace that are referred to, read the oldest that have so many bytes at most
    #[arg(long, value_name = "BYTES", default_value = "67108864")]
    pub secret_bytes_per_namespace: NonZeroUsize,
    /// Read only the Secrets of this namespace, or only this Secret; may be repeated. Without a value, read none
    #[arg(long, value_name = "NAMESPACE[/NAME]", num_args = 0..=1, require_equals = true)]
    pub secrets: Option<Vec<snapshot::Scope>>,
    /// Serve Ingresses, too: those of the IngressClasses whose controller is postern.dev/ingress-controller
    #[arg(long)]
    pub ingress: bool,
    /// Give each host of a Gateway to the namespace that has the oldest route for it
    #[arg(long)]
    pub host_owners: bool,
    /// Let namespaces share hosts all the same, Ingresses with Ingresses and routes with routes
    #[arg(long)]
    pub cross_namespace_paths: bool,
    /// Make a NetworkPolicy for each Gateway, by which these peers alone may read the metrics of its data planes: a JSON list as in
    /// `from` of a NetworkPolicy
    #[arg(long, value_name = "PEERS", value_parser = peers)]
    pub metrics_from: Option<Value>,
    /// Serve configuration to data planes at this address
    #[arg(long, value_name = "ADDRESS:PORT", default_value = "[::]:15010")]
    pub channel_address: SocketAddr,
    /// Service of this operator, where data planes get their configuration
    #[arg(long, value_name = "HOST:PORT", default_value = "postern.postern-system.svc:15010")]
    pub channel_service: String,
    /// Serve /metrics, /healthz and /readyz at this address
    #[arg(long, value_name = "ADDRESS:PORT", default_value = "[::]:15021")]
    pub admin: SocketAddr,
    /// Write only while this replica holds the Lease. Without it, run one replica only
    #[arg(long, value_name = "BOOL", default_value_t = true, action = clap::ArgAction::Set)]
    pub leader_election: bool,
    /// Name of the Lease, in the namespace of this operator; that of its Service unless given
    #[arg(long, value_name = "NAME")]
    pub lease: Option<String>,
    /// Namespace of this operator
    #[arg(long, value_name = "NAMESPACE", env = "POD_NAMESPACE", default_value = "postern-system")]
    pub namespace: String,
    /// Unique name of this replica
    #[arg(long, value_name = "NAME", env = "POD_NAME", default_value = "postern")]
    pub name: String,
    /// Format of log lines
    #[arg(long, value_name = "FORMAT", value_enum, default_value_t)]
    pub log_format: LogFormat,
    /// Send traces of changes to this collector, by OTLP over gRPC. Without one, changes are not traced
    #[arg(long, value_name = "URL", value_parser = collector)]
    pub tracing_endpoint: Option<Uri>,
    /// Trace so many of 100 changes
    #[arg(long, value_name = "PERCENT", default_value_t = 100, value_parser = clap::value_parser!(u8).range(1..=100))]
    pub tracing_sampling_rate: u8,
}

/// The Service type of Gateways.
#[derive(Clone, Copy, Debug, Default, ValueEnum)]
#[value(rename_all = "PascalCase")]
pub enum ServiceType {
    /// Addresses of a load balancer
    #[default]
    LoadBalancer,
    /// A cluster IP
    #[value(name = "ClusterIP")]
    ClusterIp,
    /// A cluster IP and a port of every node
    NodePort,
    /// The addresses of the pods
    Headless,
}

/// The format of log lines.
#[derive(Clone, Copy, Debug, Default, ValueEnum)]
pub enum LogFormat {
    /// For people
    #[default]
    Text,
    /// For machines
    Json,
}

/// Reads a list of peers. A misspelt field would be dropped, and a selector without a field selects everything.
fn peers(text: &str) -> Result<Value, String> {
    let given: Value = serde_json::from_str(text).map_err(|error| error.to_string())?;
    let known: Vec<NetworkPolicyPeer> =
        serde_json::from_value(given.clone()).map_err(|error| error.to_string())?;
    if json!(known) != given {
        return Err("it has a field that the peers of a NetworkPolicy do not have".into());
    }
    Ok(given)
}

/// Reads the URL of a collector. One for OTLP over HTTP has a path.
fn collector(text: &str) -> Result<Uri, String> {
    let url = text.parse::<Uri>().map_err(|error| error.to_string())?;
    if url.scheme_str() != Some("http") || url.port_u16().is_none() || url.path() != "/" {
        return Err(
            "it has to be http://HOST:PORT, of a collector that takes OTLP over gRPC without TLS".into()
        );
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
            },
            hosts: snapshot::Hosts {
                ingresses: self.ingress,
                have_owners: self.host_owners,
                cross_namespace_paths: self.cross_namespace_paths,
            },
            secrets: self.secrets.clone(),
            ..snapshot::Settings::default()
        }
    }

    /// Returns the name of our Service, which prefixes the names of our own objects.
    pub fn own_name(&self) -> &str {
        let end = self.channel_service.find(['.', ':']).unwrap_or(self.channel_service.len());
        &self.channel_service[..end]
    }

    /// Returns the host names that the channel's certificate must cover.
    pub fn channel_names(&self) -> Vec<String> {
        let host = self.channel_service.rsplit_once(':').map_or(&*self.channel_service, |(host, _)| host);
        let mut names = vec![host.to_owned()];
        if host.ends_with(".svc") {
            names.push(format!("{host}.cluster.local"));
        }
        names
    }

    /// Returns the name of the Lease.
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
