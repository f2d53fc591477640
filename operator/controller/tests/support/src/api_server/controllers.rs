//! What the controllers of Kubernetes do with workloads, as far as the operator waits for it.

use serde_json::{Value, json};

use super::Cluster;
use super::server::{is_managed, text};

impl Cluster {
    /// Completes the rollouts of all Deployments, and gives each Service of ours its addresses. All have the same.
    pub fn run_controllers(&self) {
        self.run_controller("deployments", roll_out);
        self.run_controller("services", assign_addresses);
    }

    fn run_controller(&self, plural: &str, act: fn(&mut Value)) {
        for object in self.all(plural).iter().filter(|object| is_managed(object)) {
            let [namespace, name] = ["namespace", "name"].map(|field| text(&object["metadata"][field]));
            self.change(plural, &namespace, &name, act);
        }
    }
}

fn roll_out(deployment: &mut Value) {
    let replicas = deployment["spec"]["replicas"].as_i64().unwrap_or(1);
    let generation = deployment["metadata"]["generation"].clone();
    deployment["status"] = json!({ "observedGeneration": generation, "replicas": replicas,
        "updatedReplicas": replicas, "readyReplicas": replicas, "availableReplicas": replicas });
}

fn assign_addresses(service: &mut Value) {
    if service["spec"]["clusterIP"] != "None" {
        service["spec"]["clusterIPs"] = json!(["10.96.0.1"]);
    }
    let is_balanced = service["spec"]["type"] == "LoadBalancer";
    let addresses = if is_balanced { json!([{ "ip": "192.0.2.1" }]) } else { json!([]) };
    service["status"] = json!({ "loadBalancer": { "ingress": addresses } });
}
