//! People who write objects, and not always the right ones.

use std::fmt::Debug;

use fastrand::Rng;
use postern_controller_support::{Cluster, Key, is_managed};
use postern_translate_support::graphs::{gateway_mistakes, graph, rule_mistakes};
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};
use serde_json::Value;

use super::oracle::is_bookkeeping;
use crate::CONTROLLER;

/// Draws objects and edits.
pub struct Users {
    /// For whatever else is random in a run.
    pub random: Rng,
    runner: TestRunner,
}

impl Users {
    /// Creates users who do the same whenever the seed is the same.
    pub fn new(seed: u64) -> Self {
        let mut bytes = [0; 32];
        bytes[..8].copy_from_slice(&seed.to_le_bytes());
        let rng = TestRng::from_seed(RngAlgorithm::ChaCha, &bytes);
        Self { random: Rng::with_seed(seed), runner: TestRunner::new_with_rng(Config::default(), rng) }
    }

    fn draw<T: Debug>(&mut self, strategy: impl Strategy<Value = T>) -> T {
        strategy.new_tree(&mut self.runner).expect("nothing is rejected").current()
    }

    /// Returns objects that refer to each other, as the API server takes them.
    pub fn objects(&mut self) -> Vec<Value> {
        let mut objects = self.draw(graph());
        for object in &mut objects {
            object["status"] = Value::Null;
            object["metadata"]["creationTimestamp"] = Value::Null;
            if object["kind"] == "GatewayClass" {
                // It cannot be changed, so it is the same for each name.
                let is_ours = object["metadata"]["name"] == "postern";
                let controller = if is_ours { CONTROLLER } else { "x.test/other" };
                object["spec"]["controllerName"] = controller.into();
            }
        }
        objects
    }

    /// Writes, spoils or deletes an object, and says so. Now and then it is one that the operator has made.
    pub fn edit(&mut self, cluster: &Cluster) -> String {
        let action = self.random.u8(..10);
        if action < 5 {
            let objects = self.objects();
            let object = self.random.choice(objects).expect("a graph has objects");
            let what = format!("a user writes {object}");
            cluster.put_object(object);
            return what;
        }
        let (is_spoiled, is_of_operator) = (action >= 8, action == 5);
        let has_mistakes = |key: &Key| key[0] == "gateways" || key[0].ends_with("routes");
        let mut objects = cluster.objects();
        objects.retain(|key, object| {
            !is_bookkeeping(key) && is_managed(object) == is_of_operator && (!is_spoiled || has_mistakes(key))
        });
        let Some(key) = self.random.choice(objects.into_keys().collect::<Vec<_>>()) else {
            return "a user finds nothing to edit".into();
        };
        let [plural, namespace, name] = &key;
        if !is_spoiled {
            cluster.remove(plural, namespace, name);
            return format!("a user deletes {}", key.join("/"));
        }
        let is_gateway = plural == "gateways";
        let (field, value) =
            if is_gateway { self.draw(gateway_mistakes()) } else { self.draw(rule_mistakes()) };
        let what = format!("a user sets `{field}` of {} to {value}", key.join("/"));
        cluster.change(plural, namespace, name, |object| {
            let spec = &mut object["spec"];
            let place = if is_gateway { spec } else { &mut spec["rules"][0] };
            place[field] = value;
        });
        what
    }
}
