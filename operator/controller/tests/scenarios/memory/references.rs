//! Secrets and ConfigMaps are kept while something refers to them, within a budget, and fetched when something begins to.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use http::{Request, StatusCode};
use kube::Client;
use kube::client::Body;
use postern_config::{Config, ObjectKey};
use postern_controller::{DataPlanes, DesiredState, Operator, Telemetry};
use postern_controller_support::{Cluster, failure};
use postern_translate::snapshot::{Hosts, Settings};
use serde_json::{Value, json};
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

use crate::channel::world::Pair;
use crate::{Running, SHOP, options};

const POLICY: &str = r#"
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: app, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: app}]
  validation: {hostname: app.test, caCertificateRefs: [{group: "", kind: ConfigMap, name: ca}]}
"#;

/// What the API server does with requests for single Secrets and ConfigMaps.
#[derive(Default)]
struct Fetches {
    error: Option<StatusCode>,
    /// Their paths and queries.
    seen: Vec<String>,
}

/// An operator whose fetches take 100 ms, and every state that it has published.
struct Shop {
    running: Running,
    fetches: Arc<Mutex<Fetches>>,
    states: Arc<Mutex<Vec<Arc<DesiredState>>>>,
}

impl Shop {
    async fn start(cluster: &Cluster, change: impl FnOnce(&mut Settings)) -> Self {
        let shop = Self::spawn(cluster, None, change);
        shop.until("the first state", |_| true).await;
        shop.running.at_rest().await;
        shop
    }

    fn spawn(cluster: &Cluster, error: Option<StatusCode>, change: impl FnOnce(&mut Settings)) -> Self {
        let fetches = Arc::new(Mutex::new(Fetches { error, seen: Vec::new() }));
        let (server, shared) = (cluster.clone(), Arc::clone(&fetches));
        let service = tower::service_fn(move |request: Request<Body>| {
            let (server, fetches, uri) = (server.clone(), Arc::clone(&shared), request.uri().to_string());
            async move {
                let is_of_contents = uri.contains("/secrets?") || uri.contains("/configmaps?");
                if is_of_contents && uri.contains("metadata.name") && !uri.contains("type") {
                    sleep(Duration::from_millis(100)).await;
                    let mut fetches = fetches.lock().expect("no panic");
                    fetches.seen.push(uri);
                    if let Some(error) = fetches.error {
                        return Ok(failure(error, "the test says so"));
                    }
                }
                server.answer(request).await
            }
        });
        let (leads, acknowledged) = (watch::Sender::new(true), watch::Sender::default());
        let (ca, telemetry) = (watch::Sender::new(Some("bundle".to_owned())), Telemetry::default());
        let data_planes = DataPlanes::External { ca: ca.subscribe(), acknowledged: acknowledged.subscribe() };
        let mut options = options("example.com/postern:1", Hosts::default(), &leads, data_planes);
        change(&mut options.translation);
        let operator = Operator::start(Client::new(service, "default"), options, &telemetry);
        let desired = operator.desired();
        let states = Arc::new(Mutex::new(Vec::new()));
        let (mut latest, all) = (desired.clone(), Arc::clone(&states));
        tokio::spawn(async move {
            while latest.changed().await.is_ok() {
                all.lock().expect("no panic").extend(latest.borrow_and_update().clone());
            }
        });
        let running = Running {
            telemetry,
            desired,
            cluster: cluster.clone(),
            leads,
            acknowledged,
            _ca: ca,
            _operator: operator,
        };
        Self { running, fetches, states }
    }

    fn fail_fetches(&self, error: Option<StatusCode>) {
        self.fetches.lock().expect("no panic").error = error;
    }

    fn fetched(&self) -> Vec<String> {
        self.fetches.lock().expect("no panic").seen.clone()
    }

    async fn until(&self, what: &str, holds: impl Fn(&DesiredState) -> bool) {
        self.running.until(what, |_| self.running.desired.borrow().as_deref().is_some_and(&holds)).await;
    }

    fn always(&self, holds: impl Fn(&DesiredState) -> bool) -> bool {
        self.states.lock().expect("no panic").iter().all(|state| holds(state))
    }
}

fn config(state: &DesiredState) -> &Config {
    &state.translation.plans[&ObjectKey::new("shop", "web")].config
}

/// Returns the names of the Secrets that `shop/web` serves.
fn served(state: &DesiredState) -> Vec<&str> {
    config(state).certificates.keys().map(|key| key.name.as_str()).collect()
}

/// Returns the names of the Secrets that the operator keeps.
fn kept(state: &DesiredState) -> Vec<&str> {
    state.cluster.objects.secrets.keys().map(|key| key.name.as_str()).collect()
}

/// Returns whether a status of the Gateway or a policy says this.
fn says(state: &DesiredState, text: &str) -> bool {
    format!("{:?}", state.translation.statuses).contains(text)
}

/// Creates or renews a certificate of about 10,000 bytes, and returns its chain.
fn put_secret(cluster: &Cluster, namespace: &str, name: &str, year: u32) -> String {
    let Pair { chain, key } = Pair::new();
    cluster.put_object(json!({
        "apiVersion": "v1", "kind": "Secret", "type": "kubernetes.io/tls",
        "metadata": { "namespace": namespace, "name": name, "creationTimestamp": format!("{year}-01-01T00:00:00Z") },
        "stringData": { "tls.crt": chain, "tls.key": key, "ca.crt": "x".repeat(9000) },
    }));
    chain
}

/// Gives `shop/web` an HTTPS listener for each Secret, which is `NAME` or `NAMESPACE/NAME`.
fn refer_to(cluster: &Cluster, secrets: &[&str]) {
    let https = secrets.iter().enumerate().map(|(number, secret)| {
        let (namespace, name) = secret.split_once('/').unwrap_or(("shop", secret));
        json!({ "name": format!("https-{number}"), "port": 443 + number, "protocol": "HTTPS",
            "tls": { "certificateRefs": [{ "namespace": namespace, "name": name }] } })
    });
    let listeners: Value =
        [json!({ "name": "http", "port": 80, "protocol": "HTTP" })].into_iter().chain(https).collect();
    cluster.change("gateways", "shop", "web", |gateway| gateway["spec"]["listeners"] = listeners);
}

/// Returns the shop with the ConfigMap `ca` and the Secrets `one` and `two`, of which its Gateway refers to the first.
fn cluster() -> Cluster {
    let cluster = Cluster::default();
    cluster.put(SHOP);
    put_secret(&cluster, "shop", "one", 2021);
    put_secret(&cluster, "shop", "two", 2022);
    cluster.put_object(json!({ "apiVersion": "v1", "kind": "ConfigMap",
        "metadata": { "namespace": "shop", "name": "ca" }, "data": { "ca.crt": Pair::new().chain } }));
    refer_to(&cluster, &["one"]);
    cluster
}

#[tokio::test(start_paused = true)]
async fn listener_changes_its_secret_without_ever_being_invalid() {
    for scope in [None, Some("shop"), Some("shop/two")] {
        let cluster = cluster();
        let shop =
            Shop::start(&cluster, |it| it.secrets = scope.map(|it| vec![it.parse().expect("a scope")])).await;
        assert!(shop.always(|it| kept(it) == ["one"]) && shop.fetched().is_empty(), "the first list has it");
        refer_to(&cluster, &["two"]);
        shop.until("only the other is served and kept", |it| served(it) == ["two"] && kept(it) == ["two"])
            .await;
        assert!(shop.always(|it| served(it).len() == 1 && !says(it, "InvalidCertificateRef")));
        // The roles have no `get`, and permit a list of named Secrets only with this selector.
        let fetched = shop.fetched();
        assert!(
            fetched.len() == 1 && fetched[0].starts_with("/api/v1/namespaces/shop/secrets?"),
            "{fetched:?}"
        );
        assert!(fetched[0].contains("fieldSelector=metadata.name%3Dtwo"), "{fetched:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn renewed_certificate_is_served_at_once_and_a_deleted_one_is_not() {
    let cluster = cluster();
    let shop = Shop::start(&cluster, |_| {}).await;
    let (chain, began) = (put_secret(&cluster, "shop", "one", 2021), Instant::now());
    shop.until("it is renewed", |it| {
        config(it).certificates.values().any(|it| it.chain.trim() == chain.trim())
    })
    .await;
    assert!(began.elapsed() < Duration::from_millis(100) && shop.fetched().is_empty());
    // Only the next list tells of the deletion.
    cluster.down(true);
    cluster.remove("secrets", "shop", "one");
    cluster.down(false);
    shop.until("it is gone", |it| served(it).is_empty() && says(it, "does not exist")).await;
}

#[tokio::test(start_paused = true)]
async fn route_that_follows_a_policy_is_never_served_without_it() {
    let cluster = cluster();
    let app = cluster.get("httproutes", "shop", "app");
    cluster.remove("httproutes", "shop", "app");
    let shop = Shop::start(&cluster, |_| {}).await;
    cluster.put(POLICY);
    sleep(Duration::from_millis(10)).await;
    cluster.put_object(app);
    shop.until("the backend is there", |it| config(it).backends.len() == 1).await;
    let has_tls = |it: &DesiredState| config(it).backends.values().all(|backend| backend.tls.is_some());
    assert!(shop.always(|it| has_tls(it) && !says(it, "InvalidCACertificateRef")));
}

#[tokio::test(start_paused = true)]
async fn failing_fetch_removes_nothing_and_holds_up_no_other_namespace() {
    let cluster = cluster();
    let shop = Shop::start(&cluster, |_| {}).await;
    shop.fail_fetches(Some(StatusCode::INTERNAL_SERVER_ERROR));
    refer_to(&cluster, &["two"]);
    let began = Instant::now();
    cluster.put(&SHOP.replace("shop", "stall"));
    shop.until("the route is served", |it| {
        it.translation.plans.values().flat_map(|plan| plan.config.routes.keys()).count() == 2
    })
    .await;
    assert!(began.elapsed() < Duration::from_secs(1));
    sleep(Duration::from_secs(60)).await;
    let chain = put_secret(&cluster, "shop", "one", 2021);
    shop.until("it is renewed", |it| {
        config(it).certificates.values().any(|it| it.chain.trim() == chain.trim())
    })
    .await;
    assert!(shop.always(|it| served(it) == ["one"]));
    assert!(shop.running.telemetry.text().contains("postern_pending_fetches 1\n"));
    shop.fail_fetches(None);
    shop.until("the edit is served", |it| served(it) == ["two"] && kept(it) == ["two"]).await;
    assert!(shop.always(|it| served(it).len() == 1));
}

#[tokio::test(start_paused = true)]
async fn edit_applies_and_fails_closed_when_its_fetch_keeps_failing() {
    for error in [StatusCode::INTERNAL_SERVER_ERROR, StatusCode::FORBIDDEN] {
        let cluster = cluster();
        put_secret(&cluster, "shop", "three", 2023);
        let shop = Shop::start(&cluster, |_| {}).await;
        shop.fail_fetches(Some(error));
        // The second edit begins another fetch, which must not prolong the wait.
        for secret in ["two", "three"] {
            cluster.change("gateways", "shop", "web", |gateway| {
                let listeners = &mut gateway["spec"]["listeners"];
                listeners[1]["tls"]["certificateRefs"][0]["name"] = secret.into();
                for index in [0, 1] {
                    listeners[index]["allowedRoutes"] = json!({ "kinds": [{ "kind": "GRPCRoute" }] });
                }
            });
            sleep(Duration::from_secs(59)).await;
        }
        assert!(shop.always(|state| served(state) == ["one"] && config(state).routes.len() == 1));
        sleep(Duration::from_secs(4)).await;
        let state = shop.running.desired.borrow().clone().expect("a state");
        assert!(config(&state).routes.is_empty(), "the route is detached");
        assert!(served(&state).is_empty() && says(&state, "Secret `shop/three` has not been read yet"));
        shop.fail_fetches(None);
        shop.until("the Secret is served", |state| served(state) == ["three"] && kept(state) == ["three"])
            .await;
    }
}

#[tokio::test(start_paused = true)]
async fn new_guards_fail_closed_while_their_ca_cannot_be_fetched() {
    let validation = json!({ "caCertificateRefs": [{ "group": "", "kind": "ConfigMap", "name": "ca" }] });
    for is_policy in [true, false] {
        let cluster = cluster();
        let shop = Shop::start(&cluster, |_| {}).await;
        shop.fail_fetches(Some(StatusCode::INTERNAL_SERVER_ERROR));
        let began = Instant::now();
        match is_policy {
            true => cluster.put(POLICY),
            false => cluster.change("gateways", "shop", "web", |gateway| {
                gateway["spec"]["tls"] = json!({ "frontend": { "default": { "validation": validation } } });
            }),
        }
        shop.until("it is refused", |it| says(it, "ConfigMap `shop/ca` has not been read yet")).await;
        assert!(began.elapsed() < Duration::from_secs(1));
        shop.fail_fetches(None);
        shop.until("it is served", |it| config(it).authorities.len() == 1 && !says(it, "been read")).await;
    }
}

#[tokio::test(start_paused = true)]
async fn new_gateway_says_what_cannot_be_fetched_after_some_seconds() {
    let cluster = cluster();
    let shop = Shop::start(&cluster, |_| {}).await;
    shop.fail_fetches(Some(StatusCode::FORBIDDEN));
    let began = Instant::now();
    cluster.put(
        "{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: new, namespace: shop}, spec: {\
         gatewayClassName: postern, listeners: [{name: a, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: two}]}}]}}",
    );
    shop.until("it says so", |it| says(it, "Secret `shop/two` has not been read yet")).await;
    assert!(began.elapsed() >= Duration::from_secs(5));
}

#[tokio::test(start_paused = true)]
async fn first_state_waits_for_fetches_unless_they_are_forbidden() {
    let cluster = cluster();
    // The Secrets are listed before the Gateway refers to the second, and the list of routes ends later still.
    cluster.hide("httproutes", Some(StatusCode::INTERNAL_SERVER_ERROR));
    let shop = Shop::spawn(&cluster, Some(StatusCode::INTERNAL_SERVER_ERROR), |_| {});
    sleep(Duration::from_secs(1)).await;
    refer_to(&cluster, &["two"]);
    cluster.hide("httproutes", None);
    sleep(Duration::from_secs(60)).await;
    assert!(
        shop.running.desired.borrow().is_none(),
        "data planes may have the certificate from another replica"
    );
    shop.fail_fetches(Some(StatusCode::FORBIDDEN));
    sleep(Duration::from_secs(30)).await;
    shop.until("it starts", |it| says(it, "has not been read yet")).await;
}

#[tokio::test(start_paused = true)]
async fn oldest_secrets_are_served_within_the_budget_of_their_namespace() {
    let cluster = cluster();
    put_secret(&cluster, "shop", "newest", 2023);
    put_secret(&cluster, "certificates", "shared", 2024);
    put_secret(&cluster, "certificates", "private", 2020);
    cluster.put(
        "{apiVersion: gateway.networking.k8s.io/v1, kind: ReferenceGrant, metadata: {name: a, namespace: certificates}, spec: {\
         from: [{group: gateway.networking.k8s.io, kind: Gateway, namespace: shop}], to: [{group: '', kind: Secret, name: shared}]}}",
    );
    refer_to(&cluster, &["newest", "one", "two", "certificates/shared", "certificates/private"]);
    let shop = Shop::start(&cluster, |it| it.quotas.secret_bytes = 25_000).await;
    // Without a grant, a reference takes nothing of another namespace's budget.
    assert!(shop.always(|it| served(it) == ["shared", "one", "two"] && kept(it) == served(it)));
    let status = cluster.get("gateways", "shop", "web")["status"]["listeners"][1].to_string();
    let parts =
        ["InvalidCertificateRef", "`shop/newest` exceeds a quota", "25000 bytes", "`quotas.secretBytes`"];
    assert!(parts.iter().all(|part| status.contains(part)), "{status}");

    refer_to(&cluster, &["newest", "two"]);
    shop.until("there is room", |it| served(it) == ["newest", "two"] && kept(it) == served(it)).await;
}

#[tokio::test(start_paused = true)]
async fn largest_namespace_gives_way_when_all_exceed_the_total() {
    let cluster = cluster();
    put_secret(&cluster, "shop", "newest", 2023);
    put_secret(&cluster, "certificates", "shared", 2024);
    cluster.put(
        "{apiVersion: gateway.networking.k8s.io/v1, kind: ReferenceGrant, metadata: {name: a, namespace: certificates}, spec: {\
         from: [{group: gateway.networking.k8s.io, kind: Gateway, namespace: shop}], to: [{group: '', kind: Secret}]}}",
    );
    refer_to(&cluster, &["newest", "one", "two", "certificates/shared"]);
    let shop = Shop::start(&cluster, |settings| settings.quotas.total_secret_bytes = Some(37_500)).await;
    assert!(shop.always(|state| served(state) == ["shared", "one", "two"] && kept(state) == served(state)));
    let status = cluster.get("gateways", "shop", "web")["status"].to_string();
    assert!(status.contains("`quotas.totalSecretBytes`"), "{status}");

    cluster.remove("secrets", "certificates", "shared");
    shop.until("there is room", |state| served(state) == ["newest", "one", "two"]).await;
    put_secret(&cluster, "certificates", "shared", 2024);
    shop.until("the small namespace has its share", |state| kept(state) == ["shared", "one", "two"]).await;
}

#[tokio::test(start_paused = true)]
async fn credential_of_a_filter_is_fetched_and_goes_with_its_secret() {
    let cluster = cluster();
    cluster.put(
        "{apiVersion: v1, kind: Secret, metadata: {name: api, namespace: shop}, stringData: {token: abc}}",
    );
    let shop = Shop::start(&cluster, |_| {}).await;
    cluster.put(
        "{apiVersion: postern.dev/v1alpha1, kind: HTTPFilter, metadata: {name: token, namespace: shop},
          spec: {type: Credential, credential: {secretRef: {name: api, key: token}}}}",
    );
    let reference = json!({ "group": "postern.dev", "kind": "HTTPFilter", "name": "token" });
    cluster.change("httproutes", "shop", "app", |it| {
        it["spec"]["rules"][0]["filters"] = json!([{ "type": "ExtensionRef", "extensionRef": reference }]);
    });
    let sends = |it: &DesiredState| {
        postern_config::with_secrets_exposed(|| json!(config(it).routes).to_string())
            .0
            .contains(r#""value":"abc""#)
    };
    shop.until("the route has the credential", sends).await;
    let status = |cluster: &Cluster| cluster.get("httpfilters", "shop", "token")["status"].to_string();
    shop.running.until("the filter has a status", |it| status(it).contains("The filter is valid")).await;
    cluster.remove("secrets", "shop", "api");
    shop.until("the route has lost it", |it| !sends(it) && says(it, "ReferenceUnresolved")).await;
}
