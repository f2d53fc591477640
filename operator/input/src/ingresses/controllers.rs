//! Finds the installations of ingress-nginx in manifests, so that the command line need not repeat their settings.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::{Container, VolumeMount};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;
use postern_config::ObjectKey;
use postern_convert::json::items;
use postern_output::notice::Notice;
use postern_translate::ingress::fields::NGINX_CLASS;
use postern_translate::kinds::{Kind, ObjectSet};
use postern_translate::manifest::{Foreign, Loaded};
use postern_translate::snapshot::{Annotations, ClassSettings};
use serde::Deserialize;
use serde_json::Value;

use super::arguments::Arguments;
use super::{installation, namespaces};

/// The end of the name that the chart and the manifests of ingress-nginx give its ConfigMap.
const USUAL_NAME: &str = "ingress-nginx-controller";

/// The ingress-nginx controllers seen so far, by the names of their workloads. None is forgotten: while `serve` runs, a damaged
/// file must not remove the access restrictions in a controller's ConfigMap.
#[derive(Clone, Debug, Default)]
pub(super) struct Controllers {
    all: BTreeMap<ObjectKey, Controller>,
    /// The ConfigMap whose name ends with `USUAL_NAME`. It is used if the manifests have no workload of ingress-nginx.
    usual: Option<ObjectKey>,
}

#[derive(Clone, Debug)]
struct Controller {
    classes: Vec<String>,
    settings: ClassSettings,
    /// The namespaces that the controller watches; `None` for all.
    namespaces: Option<LabelSelector>,
}

impl Controllers {
    /// Adds the controllers found in manifests. Returns a line that says where the settings come from.
    pub(super) fn follow(&mut self, loaded: &Loaded) -> Notice {
        let objects = &loaded.objects;
        let read = |workload: &Foreign| Some((workload.key.clone(), Controller::read(workload, objects)?));
        self.all.extend(loaded.nginx_workloads.iter().filter_map(read));
        let invalid = objects.invalid.keys().filter(|(kind, _)| *kind == Kind::ConfigMap).map(|(_, key)| key);
        let mut usual =
            objects.config_maps.keys().chain(invalid).filter(|key| key.name.ends_with(USUAL_NAME));
        self.usual = self.usual.take().or_else(|| usual.next().cloned());
        let fix = "add the Deployment of each controller, or name the ConfigMap with --ingress-config-map";
        let workloads = Vec::from_iter(self.all.keys().map(ToString::to_string)).join(", ");
        match (&self.usual, usual.find(|other| Some(*other) != self.usual.as_ref())) {
            _ if !workloads.is_empty() => {
                Notice::note(format!("using the arguments of ingress-nginx in {workloads}"))
            }
            (Some(chosen), None) => {
                Notice::note(format!("using the settings of ingress-nginx in ConfigMap {chosen}"))
            }
            (Some(chosen), Some(other)) => {
                Notice::warning(format!("using ConfigMap {chosen} for all Ingresses, and not {other}"))
                    .hint(fix)
            }
            (None, _) => {
                Notice::warning("the input has no controller of ingress-nginx, so its defaults apply")
                    .hint(fix)
            }
        }
    }

    /// Returns the controllers in the order in which they claim IngressClasses: that of the class `nginx` comes first.
    fn in_order(&self) -> Vec<(&ObjectKey, &Controller)> {
        let mut all = Vec::from_iter(&self.all);
        all.sort_by_key(|(_, controller)| !controller.classes.iter().any(|name| name == NGINX_CLASS));
        all
    }

    /// Returns the namespaces that the controller of a class watches, unless those are all.
    pub(super) fn namespaces(&self, class: &str) -> Option<&LabelSelector> {
        let mut all = self.in_order().into_iter().map(|(_, controller)| controller);
        all.find(|controller| controller.classes.iter().any(|name| name == class))?.namespaces.as_ref()
    }

    /// Fills the settings that the command line leaves unset from the ingress-nginx controllers in the manifests. The
    /// controller of the class `nginx`, or else the first, gets the `common` Gateway. Each other one gets a Gateway named
    /// after its workload.
    pub(super) fn complete(&self, settings: &mut Annotations, common: &ObjectKey) {
        if self.all.is_empty() {
            for class in settings.classes.values_mut().chain([&mut settings.common]) {
                class.config_map = class.config_map.take().or_else(|| self.usual.clone());
            }
        }
        for (place, (workload, Controller { classes, settings: found, .. })) in
            self.in_order().into_iter().enumerate()
        {
            let firewall = settings.common.firewall.clone();
            let mut found = ClassSettings { gateway: Some(workload.clone()), firewall, ..found.clone() };
            if place == 0 {
                found = settings.common.clone().or(&ClassSettings { gateway: Some(common.clone()), ..found });
                settings.common = ClassSettings { gateway: None, has_classless: None, ..found.clone() };
            }
            for name in classes {
                // If a class in `settings` already serves the Ingresses with `kubernetes.io/ingress.class: NAME`, then `name`
                // needs no class and no Gateway of its own.
                let is_annotation = |class: &ClassSettings| class.class_annotation.as_ref() == Some(name);
                if !settings.classes.contains_key(name) && settings.classes.values().any(is_annotation) {
                    continue;
                }
                let given = settings.classes.remove(name).unwrap_or_default();
                settings.classes.insert(name.clone(), given.or(&found));
            }
        }
    }
}

impl Controller {
    /// Returns `None` if a workload does not run ingress-nginx.
    fn read(workload: &Foreign, objects: &ObjectSet) -> Option<Self> {
        let namespace = workload.key.namespace.as_str();
        let containers = items(&workload.value["spec"]["template"]["spec"]["containers"]);
        let (arguments, container) = containers
            .iter()
            .map(container)
            .find_map(|found| Some((Arguments::of(&found, namespace)?, found)))?;
        let service = |key: &ObjectKey| objects.services.get(key)?.spec.clone();
        let (settings, _) = installation::class_settings(&container, &arguments, namespace, &service);
        let own = objects
            .ingress_classes
            .iter()
            .filter(|(key, class)| installation::owns(&arguments, &key.name, class));
        let mut classes = Vec::from_iter(own.map(|(key, _)| key.name.clone()));
        // Files often leave the IngressClass out.
        let annotated = installation::annotated_class(&arguments);
        if !objects.ingress_classes.contains_key(&ObjectKey::new("", annotated)) {
            classes.push(annotated.into());
        }
        Some(Self { classes, settings, namespaces: namespaces::watched(&arguments, namespace) })
    }
}

/// Reads the command-line fields of a container one by one, so that another, invalid field does not hide the ConfigMap.
fn container(value: &Value) -> Container {
    let words =
        |field: &str| Some(items(&value[field]).iter().filter_map(Value::as_str).map(String::from).collect());
    Container {
        command: words("command"),
        args: words("args"),
        env: Vec::deserialize(&value["env"]).ok(),
        image: value["image"].as_str().map(Into::into),
        volume_mounts: Some(
            items(&value["volumeMounts"])
                .iter()
                .filter_map(|mount| VolumeMount::deserialize(mount).ok())
                .collect(),
        ),
        ..Container::default()
    }
}
