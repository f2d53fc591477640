//! Gateways with parameters, the objects that the operator generates for them, and the means to change and observe both.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::time::Duration;

use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::core::v1::Pod;
use kube::ResourceExt;
use kube::api::{Api, DeleteParams, DynamicObject, ListParams, LogParams, Patch, PatchParams};
use kube::core::GroupVersionKind;
use kube::core::discovery::ApiResource;
use serde_json::{Value, json};
use tokio::time::sleep;

use crate::cluster::{CONTROLLER, Cluster, Error, FIELD_MANAGER, is_true, observe, wait_for};
use crate::load::{Target, wait_for_response};
use crate::manifests::{self, echo, gateway};
use crate::request;

/// The namespace of everything.
pub const NAMESPACE: &str = "postern-parameters";
/// A Gateway of the class that the chart creates.
pub const GATEWAY: &str = "web";
/// A Gateway of a class with parameters.
pub const CLASS_GATEWAY: &str = "classic";
/// That class.
const CLASS: &str = "postern-parameters";
const HOST: &str = "parameters.example.com";
/// The address that a client claims in X-Forwarded-For.
const CLAIMED_CLIENT: &str = "192.0.2.77";
/// The grace period of pods with quick parameters, in seconds.
const LONGEST_QUICK_GRACE: i64 = 15;
/// The limit for every wait: a busy machine may take long.
pub const TIMEOUT: Duration = Duration::from_secs(120);

/// The Gateways.
pub struct Fixture {
    pub cluster: Cluster,
}

impl Fixture {
    /// Creates the backend and its route anew.
    pub async fn create(cluster: &Cluster) -> Result<Self, Error> {
        cluster.recreate_namespace(NAMESPACE).await?;
        let route = include_str!("fixture.yaml");
        cluster.apply(NAMESPACE, &(route.to_owned() + &echo("echo", 8080, 1))).await?;
        Ok(Self { cluster: cluster.clone() })
    }

    /// Deletes everything, without waiting for its end.
    pub async fn delete(&self) -> Result<(), Error> {
        let class = GroupVersionKind::gvk("gateway.networking.k8s.io", "v1", "GatewayClass");
        let classes = self.cluster.api(&ApiResource::from_gvk(&class), None);
        match classes.delete(CLASS, &DeleteParams::default()).await {
            Err(kube::Error::Api(status)) if status.is_not_found() => {}
            other => drop(other?),
        }
        self.cluster.delete_namespace(NAMESPACE).await
    }

    /// Applies parameters.
    ///
    /// Fails when the API server rejects them.
    pub async fn apply_parameters(&self, name: &str, spec: &Value) -> Result<(), Error> {
        let object = json!({
            "apiVersion": "postern.dev/v1alpha1", "kind": "PosternParameters", "metadata": { "name": name }, "spec": spec,
        });
        let params = PatchParams::apply(FIELD_MANAGER).force().validation_strict();
        let all = self.api("postern.dev", "v1alpha1", "PosternParameters");
        all.patch(name, &params, &Patch::Apply(&object)).await?;
        Ok(())
    }

    /// Applies the parameters `own`, with additions that let pods be replaced within seconds.
    pub async fn apply_quick_parameters(&self, mut spec: Value) -> Result<(), Error> {
        for (section, fields) in manifests::quick_parameters().as_object().into_iter().flatten() {
            for (field, value) in fields.as_object().into_iter().flatten() {
                spec[section][field] = value.clone();
            }
        }
        self.apply_parameters("own", &spec).await
    }

    /// Waits for a rollout as [`Self::wait_for_rollout`] does, and cuts short the shutdown delay of the pods that it replaces.
    pub async fn stop_terminating_pods(&self, gateway: &str, replicas: usize) -> Result<(), Error> {
        let (name, pods) = (generated_name(gateway), self.cluster.pods(NAMESPACE));
        let stop = async || -> Result<(), Error> {
            loop {
                for pod in self.cluster.pods_of(NAMESPACE, &name).await? {
                    if pod.metadata.deletion_grace_period_seconds > Some(LONGEST_QUICK_GRACE) {
                        // The pod may have ended meanwhile.
                        let _ = pods.delete(&pod.name_any(), &DeleteParams::default().grace_period(1)).await;
                    }
                }
                sleep(Duration::from_millis(200)).await;
            }
        };
        tokio::select! {
            result = self.wait_for_rollout(gateway, replicas) => result,
            result = stop() => result,
        }
    }

    /// Returns the spec of parameters as the API server has stored it.
    pub async fn stored_parameters(&self, name: &str) -> Result<Value, Error> {
        Ok(self.api("postern.dev", "v1alpha1", "PosternParameters").get(name).await?.data["spec"].take())
    }

    pub async fn delete_parameters(&self, name: &str) -> Result<(), Error> {
        let all = self.api("postern.dev", "v1alpha1", "PosternParameters");
        all.delete(name, &DeleteParams::default()).await?;
        Ok(())
    }

    /// Applies the Gateway of the chart's class, with or without a parametersRef.
    pub async fn apply_gateway(&self, parameters: Option<&str>) -> Result<(), Error> {
        let mut gateway = gateway(GATEWAY, manifests::CLASS);
        if let Some(name) = parameters {
            let reference = json!({ "group": "postern.dev", "kind": "PosternParameters", "name": name });
            gateway["spec"]["infrastructure"]["parametersRef"] = reference;
        }
        self.cluster.apply(NAMESPACE, &gateway.to_string()).await
    }

    /// Applies a class that refers to the parameters `class`, and a Gateway of that class.
    pub async fn apply_class_and_gateway(&self) -> Result<(), Error> {
        let reference = json!({
            "group": "postern.dev", "kind": "PosternParameters", "name": "class", "namespace": NAMESPACE,
        });
        let class = json!({
            "apiVersion": "gateway.networking.k8s.io/v1", "kind": "GatewayClass", "metadata": { "name": CLASS },
            "spec": { "controllerName": CONTROLLER, "parametersRef": reference },
        });
        self.cluster.apply(NAMESPACE, &class.to_string()).await?;
        self.cluster.apply(NAMESPACE, &gateway(CLASS_GATEWAY, CLASS).to_string()).await
    }

    /// Creates a route for one more host, and waits until it answers.
    pub async fn new_route_answers(&self, host: &str) -> Result<(), Error> {
        let route = json!({
            "apiVersion": "gateway.networking.k8s.io/v1", "kind": "HTTPRoute", "metadata": { "name": "later" },
            "spec": {
                "parentRefs": [{ "name": GATEWAY }], "hostnames": [host],
                "rules": [{ "backendRefs": [{ "name": "echo", "port": 8080 }] }],
            },
        });
        self.cluster.apply(NAMESPACE, &route.to_string()).await?;
        wait_for_response(&Target { host: host.into(), ..self.target(GATEWAY).await? }, TIMEOUT).await
    }

    /// Sets the replicas through the scale subresource, as an autoscaler does.
    pub async fn scale(&self, gateway: &str, replicas: u32) -> Result<(), Error> {
        let deployments = Api::<Deployment>::namespaced(self.cluster.client.clone(), NAMESPACE);
        let scale = json!({ "spec": { "replicas": replicas } });
        let params = PatchParams::default();
        deployments.patch_scale(&generated_name(gateway), &params, &Patch::Merge(&scale)).await?;
        Ok(())
    }

    /// Returns the object of a kind that the operator has made for a Gateway, or null.
    pub async fn made(&self, group: &str, version: &str, kind: &str, gateway: &str) -> Result<Value, Error> {
        Ok(serde_json::to_value(self.api(group, version, kind).get_opt(&generated_name(gateway)).await?)?)
    }

    /// Returns whether a Gateway is accepted in its current generation.
    pub async fn is_accepted(&self, gateway: &str) -> Result<bool, Error> {
        let found = self.cluster.gateway_api("Gateway", NAMESPACE).get(gateway).await?;
        Ok(is_true(&found.data["status"]["conditions"], "Accepted", found.metadata.generation))
    }

    /// Waits until the Gateway is refused for its parameters, and returns the message.
    pub async fn invalid_parameters_message(&self, gateway: &str) -> Result<String, Error> {
        let gateways = self.cluster.gateway_api("Gateway", NAMESPACE);
        let refused = wait_for(TIMEOUT, &gateways, gateway, |it| refusal_message(it).is_some()).await?;
        Ok(refusal_message(&refused).unwrap_or_default())
    }

    /// Waits until a Gateway has exactly this many pods, all ready and of the newest template.
    pub async fn wait_for_rollout(&self, gateway: &str, replicas: usize) -> Result<(), Error> {
        let expected = (true, [replicas; 4]);
        let found = observe(
            TIMEOUT,
            |found| *found == expected,
            async || {
                // The Deployment of a new Gateway may not exist yet.
                let deployment = self.deployment(gateway).await.unwrap_or_default();
                let status = &deployment["status"];
                let is_observed = status["observedGeneration"] == deployment["metadata"]["generation"];
                let count = |name: &str| status[name].as_u64().unwrap_or_default() as usize;
                let pods = self.pods(gateway).await?.len();
                Ok((is_observed, [count("replicas"), count("readyReplicas"), count("updatedReplicas"), pods]))
            },
        );
        match found.await? {
            found if found == expected => Ok(()),
            (_, [all, ready, updated, pods]) => Err(format!(
                "expected {replicas} replicas within {TIMEOUT:?}, found {all}, {ready} ready, {updated} updated, {pods} pods"
            )
            .into()),
        }
    }

    pub async fn deployment(&self, gateway: &str) -> Result<Value, Error> {
        self.generated("apps", "Deployment", gateway).await
    }

    pub async fn service(&self, gateway: &str) -> Result<Value, Error> {
        self.generated("", "Service", gateway).await
    }

    /// Returns the resourceVersions of the generated Deployment and Service, which change with every write.
    pub async fn resource_versions(&self, gateway: &str) -> Result<[Value; 2], Error> {
        let objects = [self.deployment(gateway).await?, self.service(gateway).await?];
        Ok(objects.map(|mut object| object["metadata"]["resourceVersion"].take()))
    }

    /// Returns the names of a Gateway's pods.
    pub async fn pods(&self, gateway: &str) -> Result<BTreeSet<String>, Error> {
        let params =
            ListParams::default().labels(&format!("gateway.networking.k8s.io/gateway-name={gateway}"));
        let pods = self.api("", "v1", "Pod").list(&params).await?;
        Ok(pods.iter().map(ResourceExt::name_any).collect())
    }

    /// Returns the target at a Gateway's address.
    pub async fn target(&self, gateway: &str) -> Result<Target, Error> {
        let address = self.cluster.address(NAMESPACE, gateway).await;
        // A Gateway that is not accepted is not programmed, and keeps the address in its status.
        let address = match address {
            Ok(address) => address,
            Err(_) => {
                let found = self.cluster.gateway_api("Gateway", NAMESPACE).get(gateway).await?;
                found.data["status"]["addresses"][0]["value"].as_str().unwrap_or_default().to_owned()
            }
        };
        Ok(Target::new(SocketAddr::new(address.parse()?, 80), HOST, NAMESPACE))
    }

    /// Waits until a Gateway answers.
    pub async fn wait_for_response(&self, gateway: &str) -> Result<(), Error> {
        wait_for_response(&self.target(gateway).await?, TIMEOUT).await
    }

    /// Returns whether the backend is told the client address that the client claims.
    pub async fn trusts_forwarded_for(&self, gateway: &str) -> Result<bool, Error> {
        let address = self.target(gateway).await?.address;
        let claim = [("X-Forwarded-For", CLAIMED_CLIENT)];
        Ok(request::get(address, HOST, "/forwarded", &claim).await?.body.contains(CLAIMED_CLIENT))
    }

    /// Returns whether a pod has logged a request.
    pub async fn writes_access_log(&self, gateway: &str) -> Result<bool, Error> {
        // Lines are buffered for a moment.
        sleep(Duration::from_secs(3)).await;
        self.has_logged(gateway, "\"url.path\"").await
    }

    /// Returns whether the log of any pod of a Gateway contains a text.
    pub async fn has_logged(&self, gateway: &str, text: &str) -> Result<bool, Error> {
        let pods = Api::<Pod>::namespaced(self.cluster.client.clone(), NAMESPACE);
        for pod in self.pods(gateway).await? {
            if pods.logs(&pod, &LogParams::default()).await?.contains(text) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    async fn generated(&self, group: &str, kind: &str, gateway: &str) -> Result<Value, Error> {
        Ok(serde_json::to_value(self.api(group, "v1", kind).get(&generated_name(gateway)).await?)?)
    }

    fn api(&self, group: &str, version: &str, kind: &str) -> Api<DynamicObject> {
        let kind = GroupVersionKind::gvk(group, version, kind);
        let mut resource = ApiResource::from_gvk(&kind);
        if group == "postern.dev" {
            resource.plural = "posternparameters".into();
        }
        self.cluster.api(&resource, Some(NAMESPACE))
    }
}

/// Returns the name of the objects that the operator generates for a Gateway.
pub fn generated_name(gateway: &str) -> String {
    let class = if gateway == CLASS_GATEWAY { CLASS } else { manifests::CLASS };
    format!("{gateway}-{class}")
}

fn refusal_message(gateway: &DynamicObject) -> Option<String> {
    let conditions = gateway.data["status"]["conditions"].as_array();
    let refused = conditions.into_iter().flatten().find(|condition| {
        condition["type"] == "Accepted"
            && condition["status"] == "False"
            && condition["reason"] == "InvalidParameters"
    });
    Some(refused?["message"].as_str()?.to_owned())
}
