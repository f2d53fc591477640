//! A tenant with all rights in a few namespaces, and none elsewhere.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use k8s_openapi::api::core::v1::Namespace;
use kube::api::{Api, ListParams};
use kube::{Client, Config, ResourceExt};
use serde_json::json;
use tokio::task::JoinSet;
use tokio::time::{Instant, MissedTickBehavior, interval, sleep, timeout};

use super::attack::Attack;
use crate::cluster::{Cluster, Error, observe, poll};

/// The namespace with the Gateway and most of the objects.
pub const NAMESPACE: &str = "e2e-tenant";
/// The namespace with regular expressions. They are not beside other routes, since beyond a quota no younger one is served.
pub const EXPRESSIONS: &str = "e2e-tenant-expressions";
/// Those with routes that are edited. Each namespace has its share of the operator's writes.
pub const EDITED: [&str; 2] = ["e2e-tenant-edits-1", "e2e-tenant-edits-2"];
/// All namespaces of the tenant.
const NAMESPACES: [&str; 4] = [NAMESPACE, EXPRESSIONS, EDITED[0], EDITED[1]];
/// The limit for the API server to know of new rights.
const RIGHTS_TIMEOUT: Duration = Duration::from_secs(30);
/// The limit for the end of the namespaces, which have thousands of objects.
const CLEANUP_TIMEOUT: Duration = Duration::from_secs(600);
/// A write that takes longer is given up.
const WRITE_TIMEOUT: Duration = Duration::from_secs(10);

/// The tenant.
pub struct Tenant {
    /// The cluster with its rights.
    pub cluster: Cluster,
}

/// Changes that go on until this is dropped.
pub struct Storm {
    start: Instant,
    written: Vec<(Attack, Arc<AtomicU32>)>,
    _tasks: JoinSet<()>,
}

impl Tenant {
    /// Creates the namespaces with a Gateway, and waits until it is programmed and the tenant has its rights.
    pub async fn create(cluster: &Cluster) -> Result<Self, Error> {
        for namespace in NAMESPACES {
            cluster.recreate_namespace(namespace).await?;
        }
        cluster.apply(NAMESPACE, include_str!("tenant.yaml")).await?;
        // In a namespace, this role includes everything.
        let binding = json!({
            "apiVersion": "rbac.authorization.k8s.io/v1", "kind": "RoleBinding", "metadata": { "name": "owner" },
            "roleRef": { "apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "cluster-admin" },
            "subjects": [{ "kind": "ServiceAccount", "name": "owner", "namespace": NAMESPACE }],
        });
        for namespace in NAMESPACES {
            cluster.apply(namespace, &binding.to_string()).await?;
        }
        let mut config = Config::infer().await?;
        config.auth_info.impersonate = Some(format!("system:serviceaccount:{NAMESPACE}:owner"));
        let tenant = Self { cluster: Cluster { client: Client::try_from(config)? } };
        let may_read_all = poll(RIGHTS_TIMEOUT, async || {
            for namespace in NAMESPACES {
                if !tenant.may_read(namespace).await {
                    return Ok(false);
                }
            }
            Ok(true)
        });
        if !may_read_all.await? {
            let why = format!("the tenant has no rights in its namespaces after {RIGHTS_TIMEOUT:?}");
            return Err(why.into());
        }
        cluster.address(NAMESPACE, "web").await?;
        Ok(tenant)
    }

    /// Returns whether the tenant may read the routes of a namespace.
    pub async fn may_read(&self, namespace: &str) -> bool {
        let routes = self.cluster.gateway_api("HTTPRoute", namespace);
        routes.list(&ListParams::default().limit(1)).await.is_ok()
    }

    /// Creates the objects of all attacks; returns how many they are.
    pub async fn fill(&self, attacks: &[Attack]) -> Result<usize, Error> {
        let numbers = |attack: Attack| (0..attack.objects()).map(move |number| attack.object(number, 0));
        self.cluster.create_all(attacks.iter().flat_map(|attack| numbers(*attack))).await?;
        Ok(attacks.iter().map(|attack| attack.objects()).sum())
    }

    /// Starts to change the objects of all attacks at once, so many times `slower` than their rates.
    pub fn storm(&self, attacks: &[Attack], slower: u32) -> Storm {
        let (mut all_written, mut tasks) = (Vec::new(), JoinSet::new());
        for attack in attacks {
            let written = Arc::<AtomicU32>::default();
            all_written.push((*attack, Arc::clone(&written)));
            tasks.spawn(go_on(self.cluster.clone(), *attack, slower, written));
        }
        Storm { start: Instant::now(), written: all_written, _tasks: tasks }
    }
}

/// Changes one object after the other, at the rate of the attack or as fast as the API server permits.
async fn go_on(cluster: Cluster, attack: Attack, slower: u32, written: Arc<AtomicU32>) {
    let mut ticks = interval(Duration::from_secs(1) * slower / attack.rate());
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    for revision in 1.. {
        ticks.tick().await;
        let object = attack.object(revision % attack.objects(), revision);
        // The API server may refuse some of it: the rest counts.
        if let Ok(Ok(())) = timeout(WRITE_TIMEOUT, cluster.change_one(object)).await {
            written.fetch_add(1, Ordering::Relaxed);
        }
    }
}

impl Storm {
    /// Returns how many objects each attack has changed in a second, on average.
    pub fn rates(&self) -> impl Iterator<Item = (Attack, f64)> {
        let seconds = self.start.elapsed().as_secs_f64();
        self.written
            .iter()
            .map(move |(attack, written)| (*attack, f64::from(written.load(Ordering::Relaxed)) / seconds))
    }
}

/// Deletes the namespaces, also those of a run that was interrupted, and waits for their end.
pub async fn clean(cluster: &Cluster) -> Result<(), Error> {
    for namespace in NAMESPACES {
        cluster.delete_namespace(namespace).await?;
    }
    let namespaces = Api::<Namespace>::all(cluster.client.clone());
    let left = observe(CLEANUP_TIMEOUT, Vec::is_empty, async || {
        let all = namespaces.list(&ListParams::default()).await?;
        let names = all.iter().map(ResourceExt::name_any);
        let left: Vec<String> = names.filter(|name| NAMESPACES.contains(&&**name)).collect();
        if !left.is_empty() {
            sleep(Duration::from_millis(500)).await;
        }
        Ok(left)
    });
    match left.await?.join(", ") {
        none if none.is_empty() => Ok(()),
        some => Err(format!("namespaces are still being deleted after {CLEANUP_TIMEOUT:?}: {some}").into()),
    }
}
