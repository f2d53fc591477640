//! What Postern answers once it has the objects that `from-ingress` prints.

use std::sync::LazyLock;

use http::{HeaderMap, Method, header};
use k8s_openapi::api::networking::v1::Ingress;
use postern_config::routing::{self, ListenerTable, RouteTable, path};
use postern_config::{RuleAction, Scheme, SharedMap};
use postern_dataplane::{PreviewRequest, preview};
use postern_translate::ingress::{Conversion, Finding, convert};
use postern_translate::manifest::{Source, load};
use postern_translate::snapshot::{Claim, Settings, Snapshot};
use postern_translate::translate;
use rcgen::{CertificateParams, KeyPair};
use serde_json::{Value, json};

use super::answer::{Answer, Request};
use super::generate::{CERTIFIED, services};

/// The Secret that the Ingresses name.
static CERTIFICATE: LazyLock<Value> = LazyLock::new(|| {
    let key = KeyPair::generate().expect("a key of the default kind");
    let names: Vec<String> = CERTIFIED.iter().map(|name| String::from(*name)).collect();
    let params = CertificateParams::new(names).expect("names of hosts");
    let certificate = params.self_signed(&key).expect("parameters that can be signed");
    json!({
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": { "name": "certificate", "namespace": "shop" },
        "type": "kubernetes.io/tls",
        "stringData": { "tls.crt": certificate.pem(), "tls.key": key.serialize_pem() },
    })
});

/// The result of a conversion.
pub struct Converted {
    /// What `from-ingress` says of it.
    pub findings: Vec<Finding>,
    table: RouteTable<()>,
}

impl Converted {
    /// Converts Ingresses, and translates the result.
    pub fn new(ingresses: &[Ingress]) -> Self {
        let Conversion { mut objects, findings } = convert(ingresses, "nginx", &SharedMap::default());
        objects.push(CERTIFICATE.clone());
        objects.extend(services(ingresses).keys().map(|name| {
            json!({
                "apiVersion": "v1",
                "kind": "Service",
                "metadata": { "name": name, "namespace": "shop" },
                "spec": { "ports": [{ "port": 80 }] },
            })
        }));
        let text = serde_saphyr::to_string_multiple(&objects).expect("YAML");
        let loaded = load(&[Source { name: "converted".into(), text }]);
        assert_eq!(loaded.errors, [], "the objects are valid");
        let settings = Settings { claim: Claim::OurAndMissingClasses, ..Settings::default() };
        let translation = translate(&Snapshot { objects: loaded.objects, settings, ..Snapshot::default() });
        // All Ingresses are in one namespace, and so is their Gateway.
        let plan = translation.plans.values().next().expect("there is a Gateway");
        Self { findings, table: RouteTable::build(&plan.config, |_, _, _| ()) }
    }

    fn listener(&self, scheme: Scheme, host: &str) -> Option<&ListenerTable<()>> {
        self.table.port(scheme.port())?.listener(host)
    }

    /// Returns what findings call the host that takes a request: `*.b.example`, or nothing if it is for all others.
    pub fn host(&self, request: &Request) -> String {
        let hostname = self.listener(Scheme::Http, &request.host).and_then(ListenerTable::hostname);
        hostname.map(ToString::to_string).unwrap_or_default()
    }

    /// Returns the answer to a request, and the match that has taken it.
    pub fn ask(&self, scheme: Scheme, request: &Request) -> (Answer, String) {
        let nobody = (Answer::Status(404), String::new());
        let Some(listener) = self.listener(scheme, &request.host) else { return nobody };
        let (path, method, headers) = (path::normalize(&request.path), Method::GET, HeaderMap::new());
        let routed = routing::Request {
            host: &request.host,
            path: &path,
            query: request.query,
            method: &method,
            headers: &headers,
        };
        let Ok(Some(selected)) = listener.select(&routed) else { return nobody };
        let by = format!("{selected:?}");
        let RuleAction::Forward { filters, backends, .. } = &selected.candidate.rule().rule().action else {
            return (Answer::Status(500), by);
        };
        let target = Request { path: path.to_string(), ..request.clone() }.target();
        let head = http::Request::builder().header(header::HOST, &request.host).body(());
        let (head, ()) = head.expect("a request").into_parts();
        let after_prefix = selected.candidate.after_prefix(&path).map(str::len);
        let sent = PreviewRequest {
            head: &head,
            target: &target,
            scheme,
            port: scheme.port(),
            after_prefix,
            client: None,
        };
        let preview = preview(filters, &sent).expect("the target is a path");
        let backend = backends.first().and_then(|backend| backend.target.backend());
        let answer = match (preview.response, backend) {
            (Some(response), _) => {
                Answer::redirect(request, response.status, &response.location.unwrap_or_default())
            }
            (None, Some(backend)) => {
                Answer::backend(&backend.object.name, &preview.path_and_query.unwrap_or(target))
            }
            (None, None) => Answer::Status(500),
        };
        (answer, by)
    }
}
