//! The metrics, probes and traces of the operator.

mod admin;
mod objects;
mod traces;
mod watches;

use std::sync::{Arc, Mutex};

use postern_common::ProcessStats;
use postern_config::{ObjectKey, SharedMap};
use postern_translate::Translation;
use prometheus_client::collector::Collector;
use prometheus_client::encoding::{DescriptorEncoder, EncodeLabelSet, EncodeMetric, text};
use prometheus_client::metrics::MetricType;
use prometheus_client::metrics::counter::{ConstCounter, Counter};
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::{ConstGauge, Gauge};
use prometheus_client::metrics::histogram::{Histogram, exponential_buckets};
use prometheus_client::metrics::info::Info;
use prometheus_client::registry::{Metric, Registry};
use tokio::sync::watch;

pub use self::admin::serve;
use self::traces::Traces;
pub use self::watches::WatchAge;
use self::watches::WatchAges;

/// All metrics and traces of the operator. Clones share them.
#[derive(Clone, Debug)]
pub struct Telemetry {
    /// Whether the API server answers.
    pub(crate) api_available: Gauge,
    /// How long ago the objects of each watch were known to be current.
    pub(crate) watch_ages: WatchAges,
    /// Whether this replica holds the Lease.
    pub(crate) leads: Gauge,
    /// The duration of translations.
    pub(crate) translations: Histogram,
    /// The time from a change until all connected data planes of a Gateway have acknowledged it.
    pub(crate) propagation: Histogram,
    /// Secrets and ConfigMaps that are being fetched.
    pub(crate) pending_fetches: Gauge,
    /// The number of routes and Ingresses whose changes are held back until the watches of policies are current.
    pub(crate) waiting_routes: Gauge,
    /// Connected data planes.
    pub(crate) data_planes: Gauge,
    /// Updates sent to data planes.
    pub(crate) pushes: Counter,
    /// Resources that data planes refused.
    pub(crate) rejects: Counter,
    /// Requests to the API server.
    pub(crate) requests: Family<RequestLabels, Counter>,
    /// When served certificates expire.
    expiries: Family<Certificate, Gauge>,
    /// Objects that made translation panic, counted at each translation.
    pub(crate) panics: Counter,
    /// Objects with a status of ours, by kind and state.
    objects: Family<State, Gauge>,
    /// The latest translation, until a scrape has counted its objects.
    uncounted: watch::Sender<Option<Arc<Translation>>>,
    /// Status writes.
    pub(crate) status_writes: Family<Write, Counter>,
    /// Workload objects that another writer keeps changing back.
    pub(crate) contended: Family<KindLabel, Gauge>,
    /// The number of Gateways whose rollout waits for those of other Gateways.
    pub(crate) waiting_rollouts: Gauge,
    /// 1 for each kind that the API server does not let us read.
    pub(crate) forbidden: Family<KindLabel, Gauge>,
    /// Writes of workload objects.
    pub(crate) workload_writes: Family<Write, Counter>,
    /// Spans that the collector of traces did not get.
    pub(crate) spans_lost: Counter,
    /// The traces of changes.
    pub traces: Traces,
    registry: Arc<Mutex<Registry>>,
}

/// Labels of [`Telemetry::objects`].
#[derive(Clone, Debug, Eq, EncodeLabelSet, Hash, PartialEq)]
pub struct State {
    /// The kind of the objects, as written in `kind:`.
    pub kind: &'static str,
    /// `accepted`, `refused`, and for Gateways and ListenerSets `programmed`
    pub state: &'static str,
}

/// Labels of [`Telemetry::requests`], named as in client-go.
#[derive(Clone, Debug, Eq, EncodeLabelSet, Hash, PartialEq)]
pub struct RequestLabels {
    /// The status code, or `<error>`
    pub code: String,
    /// The address of the API server
    pub host: String,
    /// The HTTP method.
    pub method: String,
}

/// Labels of certificates: the Secret that holds them.
#[derive(Clone, Debug, Eq, EncodeLabelSet, Hash, PartialEq)]
struct Certificate {
    namespace: String,
    secret: String,
}

/// A label for the kind alone.
#[derive(Clone, Debug, Eq, EncodeLabelSet, Hash, PartialEq)]
pub struct KindLabel {
    /// The kind, as written in `kind:`.
    pub kind: &'static str,
}

/// Labels of writes.
#[derive(Clone, Debug, Eq, EncodeLabelSet, Hash, PartialEq)]
pub struct Write {
    /// The kind of the written object, as in `kind:`.
    pub kind: &'static str,
    /// `written`, `conflict` or `failed`
    pub result: &'static str,
}

/// The resource usage of the process, read at each scrape.
#[derive(Debug)]
struct Process;

impl Collector for Process {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> std::fmt::Result {
        let ProcessStats { cpu: (name, help, seconds), gauges } = ProcessStats::read();
        ConstCounter::new(seconds).encode(encoder.encode_descriptor(
            name,
            help,
            None,
            MetricType::Counter,
        )?)?;
        gauges.into_iter().try_for_each(|(name, help, value)| {
            ConstGauge::new(value).encode(encoder.encode_descriptor(name, help, None, MetricType::Gauge)?)
        })
    }
}

/// Registers metrics as they are created.
struct Metrics(Registry);

impl Metrics {
    fn metric<M: Metric + Clone + Default>(&mut self, name: &str, help: &str) -> M {
        self.register(name, help, M::default())
    }

    fn register<M: Metric + Clone>(&mut self, name: &str, help: &str, metric: M) -> M {
        self.0.register(name, help, metric.clone());
        metric
    }
}

impl Default for Telemetry {
    fn default() -> Self {
        let mut registry = Registry::default();
        registry.register_collector(Box::new(Process));
        let version = Info::new(vec![("version", env!("CARGO_PKG_VERSION"))]);
        registry.register("postern_build", "Version of the operator", version);
        let mut metrics = Metrics(registry);
        Self {
            api_available: metrics.metric(
                "postern_api_available",
                "1 if the API server responded to the last check, otherwise 0",
            ),
            watch_ages: WatchAges {
                gauges: metrics.metric(
                    "postern_watch_age_seconds",
                    "Time since the cached objects of a kind were last known to be current",
                ),
                watches: Arc::default(),
                waiting_gauge: metrics.metric(
                    "postern_waiting_change_age_seconds",
                    "Time since the oldest change arrived that is not served yet, or 0 if no change waits",
                ),
                waiting_since: Arc::default(),
            },
            leads: metrics.metric(
                "leader_election_master_status",
                "1 if this replica is the leader, otherwise 0",
            ),
            translations: metrics.register(
                "postern_translation_seconds",
                "Time to translate the objects of the cluster into configurations and statuses",
                Histogram::new(exponential_buckets(0.000_25, 2.0, 14)),
            ),
            propagation: metrics.register(
                "postern_config_propagation_seconds",
                "Time from seeing a change until all data planes of a Gateway that are connected to this replica acknowledged it",
                Histogram::new(exponential_buckets(0.001, 2.0, 15)),
            ),
            data_planes: metrics.metric(
                "postern_connected_dataplanes",
                "Data planes that are connected to this replica",
            ),
            waiting_routes: metrics.metric(
                "postern_waiting_routes",
                "New and edited routes and Ingresses that wait until the watches of policies have caught up",
            ),
            pending_fetches: metrics.metric(
                "postern_pending_fetches",
                "Referenced Secrets and ConfigMaps that have not been fetched yet",
            ),
            pushes: metrics.metric("postern_config_pushes", "Configuration updates sent to data planes"),
            rejects: metrics.metric(
                "postern_config_rejects",
                "Parts of a configuration, such as routes or listeners, that data planes rejected",
            ),
            requests: metrics.metric(
                "rest_client_requests",
                "Requests to the API server. A watch is counted when it begins",
            ),
            expiries: metrics.metric(
                "postern_certificate_expiry_timestamp_seconds",
                "Expiry time of a certificate that is presented to clients or backends, as a Unix timestamp",
            ),
            panics: metrics.metric(
                "postern_translation_panics",
                "Internal errors (panics) during the translation of an object",
            ),
            objects: metrics.metric(
                "postern_objects",
                "Objects whose status the operator manages. Policies and XBackends count only if they have an effect",
            ),
            status_writes: metrics.metric(
                "postern_status_writes",
                "Attempts to write the status of an object",
            ),
            contended: metrics.metric(
                "postern_contended_objects",
                "Generated objects, such as Deployments and Services, that another controller keeps changing back",
            ),
            waiting_rollouts: metrics.metric(
                "postern_waiting_rollouts",
                "Gateways whose pods or Service are waiting for other rollouts to finish",
            ),
            forbidden: metrics.metric(
                "postern_forbidden_kinds",
                "1 for each kind that the operator lacks the RBAC permissions to read",
            ),
            workload_writes: metrics.metric(
                "postern_workload_writes",
                "Attempts to write generated objects, such as Deployments and Services",
            ),
            spans_lost: metrics.metric(
                "postern_spans_lost",
                "Spans of configuration changes that could not be delivered to the trace collector",
            ),
            uncounted: watch::Sender::default(),
            traces: Traces::default(),
            registry: Arc::new(Mutex::new(metrics.0)),
        }
    }
}

impl Telemetry {
    /// Replaces the expiry times of all certificates, in seconds since 1970, by Secret.
    pub(crate) fn set_expiries(&self, certificates: &SharedMap<ObjectKey, i64>) {
        // The lock keeps a scrape from seeing only half of the certificates.
        let _registry = self.registry.lock().expect("nothing panics while it registers");
        self.expiries.clear();
        for (key, expiry) in certificates {
            let label = Certificate { namespace: key.namespace.to_string(), secret: key.name.to_string() };
            self.expiries.get_or_create(&label).set(*expiry);
        }
    }

    /// Has the next scrape count the objects of a translation. There are far fewer scrapes than translations.
    pub(crate) fn count_objects_of(&self, translation: Arc<Translation>) {
        self.uncounted.send_replace(Some(translation));
    }

    /// Encodes all metrics as OpenMetrics text.
    pub fn text(&self) -> String {
        let mut to = String::new();
        let registry = self.registry.lock().expect("nothing panics while it registers");
        if let Some(translation) = self.uncounted.send_replace(None) {
            objects::count(&translation.statuses, self);
        }
        self.watch_ages.update();
        text::encode(&mut to, &registry).expect("a String takes everything");
        to
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn page_lists_every_metric_of_the_operator() {
        let telemetry = Telemetry::default();
        let (kind, result, state) = ("Gateway", "written", "accepted");
        // A metric family is exported only once it has a series.
        let labels = RequestLabels { code: "200".into(), host: "a".into(), method: "GET".into() };
        telemetry.requests.get_or_create(&labels).inc();
        telemetry.set_expiries(&[(ObjectKey::new("a", "b"), 1)].into());
        telemetry.objects.get_or_create(&State { kind, state }).set(1);
        telemetry.status_writes.get_or_create(&Write { kind, result }).inc();
        telemetry.workload_writes.get_or_create(&Write { kind, result }).inc();
        telemetry.contended.get_or_create(&KindLabel { kind }).set(1);
        telemetry.forbidden.get_or_create(&KindLabel { kind }).set(1);
        let age = telemetry.watch_ages.add(kind);
        age.reset();
        let text = telemetry.text();
        let types = text.lines().filter_map(|line| line.strip_prefix("# TYPE ")?.split_once(' '));
        let exported = types.map(|(name, kind)| match kind {
            "counter" => format!("{name}_total"),
            "info" => format!("{name}_info"),
            _ => name.to_owned(),
        });
        let page = std::fs::read_to_string("../../docs/reference/metrics.md")
            .expect("tests run in the folder of their package");
        let (_, section) = page.split_once("\n## Operator\n").expect("the page has the section");
        let rows = section.lines().take_while(|line| !line.starts_with('#'));
        let listed = rows.filter_map(|row| row.strip_prefix("| `")?.split('`').next());
        assert_eq!(exported.collect::<BTreeSet<_>>(), listed.map(ToOwned::to_owned).collect::<BTreeSet<_>>());
    }
}
