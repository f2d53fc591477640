//! Adds guards to a configuration of [`config`](super::config). Policies are written as data planes get them.

use serde_json::{Value, json};

/// Returns `config` with a policy on its listener `http`, at a level below those that it has.
pub fn on_listener(config: Value, name: &str, policy: Value) -> Value {
    guarded(config, "/listeners/http", name, policy)
}

/// Returns `config` with a policy on a rule of its route, at a level below those that it has.
pub fn on_rule(config: Value, index: usize, name: &str, policy: Value) -> Value {
    guarded(config, &format!("/routes/HTTPRoute~1shop~1web/rules/{index}"), name, policy)
}

/// Returns `config` with a policy on the listener, rule or route of layer 4 at a JSON pointer.
pub fn guarded(mut config: Value, pointer: &str, name: &str, policy: Value) -> Value {
    config["accessPolicies"][name] = policy;
    let levels = &mut config.pointer_mut(pointer).expect("a target")["guards"]["levels"];
    *levels = levels.as_array().into_iter().flatten().cloned().chain([json!([name])]).collect();
    config
}

/// Returns `config` with a RateLimitPolicy on its listener `http`, after those that it has.
pub fn limiting_listener(mut config: Value, name: &str, policy: Value) -> Value {
    config["rateLimitPolicies"][name] = policy;
    attach(&mut config["listenerLimits"]["http"], name, "Gateway/web");
    config
}

/// Returns `config` with a RateLimitPolicy on its route, or on the rule with this index.
pub fn limiting_route(mut config: Value, rule: Option<usize>, name: &str, policy: Value) -> Value {
    config["rateLimitPolicies"][name] = policy;
    let route = &mut config["routeLimits"]["HTTPRoute/shop/web"];
    match rule {
        Some(index) => {
            attach(&mut route["rules"][index.to_string()], name, &format!("HTTPRoute/web/rule-{index}"))
        }
        None => attach(&mut route["route"], name, "HTTPRoute/web"),
    }
    config
}

fn attach(list: &mut Value, policy: &str, target: &str) {
    let attached = json!({ "policy": policy, "target": target });
    *list = list.as_array().into_iter().flatten().cloned().chain([attached]).collect();
}
