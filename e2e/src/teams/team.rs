//! A team: a namespace with the Gateway `web`, the route `app` and the Service `echo`, and a client with only its rights.

use std::cell::Cell;
use std::net::{IpAddr, SocketAddr};

use kube::api::{DynamicObject, ListParams};
use kube::core::GroupVersionKind;
use kube::core::discovery::ApiResource;
use kube::{Client, Config};
use serde_json::{Value, json};

use super::TIMEOUT;
use super::platform::{CLASS, KEY};
use crate::cluster::{Cluster, Error, observe, poll};
use crate::manifests::{echo, gateway};
use crate::policies::fixture::{MARK, described, route};
use crate::report::Report;
use crate::request::{Response, get};

/// The ServiceAccount as which a team acts.
pub const MEMBER: &str = "member";
/// The workload of the Gateway `web`, which is named after its class too.
pub const WORKLOAD: &str = "web-teams";
/// The host of the route `app`.
pub const HOST: &str = "app.example.com";
/// The header that passes the login of the class.
pub const WITH_KEY: (&str, &str) = ("X-API-Key", KEY);
/// An API key that a team has made up.
pub const OWN_KEY: &str = "a-key-of-the-team-with-32-bytes-or-more";
/// The ClusterRoles of the chart.
pub const ROUTE_AUTHOR: &str = "postern-route-author";
pub const GATEWAY_OWNER: &str = "postern-gateway-owner";

/// One team.
pub struct Team {
    pub namespace: &'static str,
    /// The cluster, as [`MEMBER`] can use it.
    pub cluster: Cluster,
    /// How often the route has been written.
    edits: Cell<u32>,
}

/// Creates a ServiceAccount with these ClusterRoles in its namespace, and returns the cluster as that account can use it.
pub async fn account(
    cluster: &Cluster,
    namespace: &str,
    name: &str,
    roles: &[&str],
) -> Result<Cluster, Error> {
    let metadata = json!({ "name": name, "namespace": namespace });
    cluster.create_one(json!({ "apiVersion": "v1", "kind": "ServiceAccount", "metadata": metadata })).await?;
    for role in roles {
        let binding = json!({
            "apiVersion": "rbac.authorization.k8s.io/v1", "kind": "RoleBinding",
            "metadata": { "name": format!("{name}-{role}"), "namespace": namespace },
            "roleRef": { "apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": role },
            "subjects": [{ "kind": "ServiceAccount", "name": name, "namespace": namespace }],
        });
        cluster.create_one(binding).await?;
    }
    let mut config = Config::infer().await?;
    config.auth_info.impersonate = Some(format!("system:serviceaccount:{namespace}:{name}"));
    let own = Cluster { client: Client::try_from(config)? };
    // The API server learns of bindings through a watch.
    let routes = own.gateway_api("HTTPRoute", namespace);
    if poll(TIMEOUT, async || Ok(routes.list(&ListParams::default()).await.is_ok())).await? {
        return Ok(own);
    }
    Err(format!("an account with the roles {roles:?} cannot list the routes of its namespace").into())
}

/// Checks that the API server has refused a request for lack of rights.
pub fn check_forbidden(report: &mut Report, what: &str, result: Result<(), Error>) {
    let is_forbidden = result.as_ref().is_err_and(|error| error.to_string().contains("is forbidden"));
    report.check(what, is_forbidden, format_args!("{result:?}"));
}

impl Team {
    /// Gives a team its roles. The team then creates everything but its Gateway.
    pub async fn admit(cluster: &Cluster, namespace: &'static str) -> Result<Self, Error> {
        let cluster = account(cluster, namespace, MEMBER, &["admin", GATEWAY_OWNER, ROUTE_AUTHOR]).await?;
        let team = Self { namespace, cluster, edits: Cell::new(0) };
        team.cluster.apply(namespace, &format!("{}{}", team.route(), echo("echo", 80, 1))).await?;
        Ok(team)
    }

    /// Returns the Gateway as it is at first.
    pub fn gateway(&self) -> Value {
        let mut gateway = gateway("web", CLASS);
        gateway["metadata"]["namespace"] = self.namespace.into();
        gateway
    }

    /// Returns the Gateway with a reference to the PosternParameters `own`.
    pub fn gateway_with_parameters(&self) -> Value {
        let mut gateway = self.gateway();
        let own = json!({ "group": "postern.dev", "kind": "PosternParameters", "name": "own" });
        gateway["spec"]["infrastructure"] = json!({ "parametersRef": own });
        gateway
    }

    /// Returns the route, whose responses say how often it has been written.
    pub fn route(&self) -> Value {
        let mark = json!({ "set": [{ "name": MARK, "value": self.edits.get().to_string() }] });
        let rule = json!({
            "filters": [{ "type": "ResponseHeaderModifier", "responseHeaderModifier": mark }],
            "backendRefs": [{ "name": "echo", "port": 80 }],
        });
        route(self.namespace, "app", HOST, &rule)
    }

    /// Creates or replaces an object.
    pub async fn apply(&self, object: &Value) -> Result<(), Error> {
        self.cluster.apply(self.namespace, &object.to_string()).await
    }

    /// Returns the addresses of the Gateway's pods that are not being deleted, including those that are not ready yet.
    pub async fn pod_ips(&self) -> Result<Vec<IpAddr>, Error> {
        let of_gateway = ListParams::default().labels("gateway.networking.k8s.io/gateway-name=web");
        let pods = self.cluster.pods(self.namespace).list(&of_gateway).await?.into_iter();
        let pods = pods.filter(|pod| pod.metadata.deletion_timestamp.is_none());
        Ok(pods.filter_map(|pod| pod.status?.pod_ip?.parse().ok()).collect())
    }

    /// Sends a request to a pod of the Gateway, since its Service lacks the ports of refused listeners. `None` if none responds.
    pub async fn ask(
        &self,
        port: u16,
        host: &str,
        path: &str,
        headers: &[(&str, &str)],
    ) -> Result<Option<Response>, Error> {
        let Some(ip) = self.pod_ips().await?.pop() else { return Ok(None) };
        Ok(get(SocketAddr::new(ip, port), host, path, headers).await.ok())
    }

    /// Returns the status of such a request for `/`, or 0 without a response.
    pub async fn status(&self, port: u16, host: &str, headers: &[(&str, &str)]) -> Result<u16, Error> {
        Ok(self.ask(port, host, "/", headers).await?.map_or(0, |response| response.status))
    }

    /// Edits the route, and waits until a request with the key shows that edit. The data plane then has every change that the
    /// operator had seen before. Checks that requests without that key are refused.
    pub async fn check_guarded(&self, report: &mut Report, subject: &str) -> Result<(), Error> {
        self.edits.set(self.edits.get() + 1);
        self.apply(&self.route()).await?;
        let keyed = async || -> Result<_, Error> {
            let response = self.ask(80, HOST, "/", &[WITH_KEY]).await?;
            Ok(response.map(|it| (it.status, it.header(MARK).unwrap_or_default().to_owned())))
        };
        let expected = Some((200, self.edits.get().to_string()));
        report
            .eventually(format_args!("{subject}: the company's key is admitted"), TIMEOUT, expected, keyed)
            .await?;
        let others =
            [self.status(80, HOST, &[]).await?, self.status(80, HOST, &[(WITH_KEY.0, OWN_KEY)]).await?];
        report.equal(format_args!("{subject}: no key and another key are refused"), others, [401, 401]);
        Ok(())
    }

    /// Checks that the condition Accepted, in the entry of an object's status at `pointer`, comes to begin with `expected` when
    /// it is written as `STATUS/REASON`. The operator has then seen the object.
    pub async fn check_accepted(
        &self,
        report: &mut Report,
        what: &str,
        (object, pointer): (&Value, &str),
        expected: &str,
    ) -> Result<(), Error> {
        let object: DynamicObject = serde_json::from_value(object.clone())?;
        let kind = GroupVersionKind::try_from(object.types.as_ref().ok_or("an object has no kind")?)?;
        let objects = self.cluster.api(&ApiResource::from_gvk(&kind), Some(self.namespace));
        let name = object.metadata.name.unwrap_or_default();
        let holds = |found: &DynamicObject| {
            let conditions = found.data.pointer(pointer).and_then(|entry| entry["conditions"].as_array());
            conditions.into_iter().flatten().any(|it| {
                let verdict = format!("{}/{}", it["status"], it["reason"]).replace('"', "");
                it["type"] == "Accepted"
                    && it["observedGeneration"].as_i64() == found.metadata.generation
                    && verdict.starts_with(expected)
            })
        };
        let found = observe(TIMEOUT, holds, async || Ok(objects.get(&name).await?)).await?;
        report.check(what, holds(&found), described(&found));
        Ok(())
    }
}
