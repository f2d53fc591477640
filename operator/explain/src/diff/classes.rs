//! Compares the classes of a Gateway and of its Ingresses. A class decides who can connect, and its definition is rarely in the
//! input.

use std::collections::BTreeSet;

use postern_config::ObjectKey;
use postern_translate::ingress::fields;

use super::trust::TrustChange;
use crate::input::Input;

/// Returns a change for each object of both versions that has another class, whether or not Postern serves that class.
pub fn compare(inputs: [&Input; 2], gateway: &ObjectKey) -> Vec<TrustChange> {
    let [old, new] = inputs.map(|input| &input.snapshot.objects);
    let mut changes = Vec::new();
    let mut add = |subject: String, classes: [&str; 2]| {
        let fields = classes.map(|class| BTreeSet::from([format!("class: {}", class.escape_debug())]));
        changes.extend(TrustChange::new(subject, "other clients may reach it".into(), fields));
    };
    if let Some((before, after)) = old.gateways.get(gateway).zip(new.gateways.get(gateway)) {
        add("GatewayClass".into(), [before, after].map(|it| it.spec.gateway_class_name.as_str()));
    }
    let plans = inputs.iter().filter_map(|input| input.translation.plans.get(gateway));
    let routes = plans.flat_map(|plan| plan.config.routes.keys().chain(plan.config.layer4_routes.keys()));
    for key in BTreeSet::from_iter(routes.filter_map(|route| route.key.ingress())) {
        if let Some((before, after)) = old.ingresses.get(&key).zip(new.ingresses.get(&key)) {
            add(
                format!("Ingress {key}"),
                [before, after].map(|it| fields::class(it).unwrap_or("the default")),
            );
        }
    }
    changes
}
