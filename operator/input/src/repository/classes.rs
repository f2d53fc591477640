//! Treats the GatewayClasses of other controllers as ours, for users who try Postern before they switch.

use std::collections::BTreeSet;
use std::sync::Arc;

use postern_config::ObjectKey;
use postern_convert::foreign::ADOPTED_FROM;
use postern_translate::api::{GatewaySpec, OWN_GROUP, ParametersReference};
use postern_translate::kinds::ObjectSet;
use postern_translate::nearest::nearest;
use postern_translate::snapshot::CONTROLLER_NAME;

/// Applies `--adopt-class`: makes Postern the controller of these GatewayClasses, and returns warnings. A `parametersRef` to
/// another controller's kind is dropped from the classes and their Gateways, because Postern would refuse the Gateways for it.
pub fn adopt(objects: &mut ObjectSet, classes: &[String]) -> Vec<String> {
    let mut warnings = Vec::new();
    for name in classes {
        let mut dropped = Vec::new();
        let mut drop_foreign = |reference: &mut Option<ParametersReference>| {
            let foreign = reference.take_if(|it| it.group != OWN_GROUP);
            dropped.extend(foreign.map(|it| format!("{} `{}`", it.kind, it.name)));
        };
        let key = ObjectKey::new("", name);
        let class = objects.gateway_classes.get(&key).cloned();
        let gateways = objects.gateways.iter().filter(|(_, it)| it.spec.gateway_class_name == *name);
        let gateways = Vec::from_iter(gateways.map(|(key, it)| (key.clone(), it.clone())));
        if class.is_none() && gateways.is_empty() {
            let meant = nearest(name, objects.gateway_classes.keys().map(|key| key.name.as_str()));
            warnings.push(format!(
                "--adopt-class: no valid GatewayClass or Gateway has the class `{name}`{meant}"
            ));
        }
        if let Some(mut class) = class {
            let adopted = Arc::make_mut(&mut class);
            let controller = std::mem::replace(&mut adopted.spec.controller_name, CONTROLLER_NAME.into());
            adopted
                .metadata
                .annotations
                .get_or_insert_default()
                .entry(ADOPTED_FROM.into())
                .or_insert(controller);
            drop_foreign(&mut adopted.spec.parameters_ref);
            objects.gateway_classes.insert(key, class);
        }
        for (key, mut gateway) in gateways {
            if let Some(infrastructure) = &mut Arc::make_mut(&mut gateway).spec.infrastructure {
                drop_foreign(&mut infrastructure.parameters_ref);
            }
            objects.gateways.insert(key, gateway);
        }
        dropped.sort();
        dropped.dedup();
        if !dropped.is_empty() {
            warnings.push(format!(
                "GatewayClass {name} is adopted without the settings in {}",
                dropped.join(", ")
            ));
        }
    }
    warnings.extend(adoptable(objects));
    warnings
}

/// Returns a warning that suggests `--adopt-class` for each GatewayClass that is missing from the input, if one of its Gateways
/// has a `parametersRef` to another controller's kind. Postern refuses such a Gateway.
fn adoptable(objects: &ObjectSet) -> BTreeSet<String> {
    let warning = |spec: &GatewaySpec| {
        let (class, parameters) = (&spec.gateway_class_name, spec.parameters_ref()?);
        let is_unknown =
            !class.contains("postern") && !objects.gateway_classes.contains_key(&ObjectKey::new("", class));
        (is_unknown && parameters.group != OWN_GROUP).then(|| {
            format!("Gateways of the class `{class}` have another controller's parameters: to leave those out, add `--adopt-class {class}`")
        })
    };
    objects.gateways.iter().filter_map(|(_, gateway)| warning(&gateway.spec)).collect()
}
