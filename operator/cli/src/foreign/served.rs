//! The objects that Postern serves, and which of them a setting of another implementation would affect.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};

use postern_config::ObjectKey;
use postern_convert::targets::Target;
use postern_explain::describe::service_of;
use postern_input::Input;
use postern_translate::Translation;
use postern_translate::kinds::Kind;

/// The objects that Postern serves.
pub struct Served {
    /// Gateways, ListenerSets, routes and backends.
    pub objects: BTreeSet<Target>,
    /// The parents of served routes, each with the section that the route names and the route. Some belong to another controller.
    children: OnceCell<BTreeMap<Target, Vec<(Target, Target)>>>,
}

impl Served {
    /// Collects the served objects from a translation.
    pub fn new(Input { translation, .. }: &Input) -> Self {
        let statuses = &translation.statuses;
        let mut objects = BTreeSet::from_iter(routes(translation));
        objects.extend(statuses.gateways.keys().map(|key| Target::new(Kind::Gateway, key)));
        objects.extend(statuses.listener_sets.keys().map(|key| Target::new(Kind::ListenerSet, key)));
        let backends = translation.plans.values().flat_map(|plan| plan.config.backends.keys());
        objects.extend(backends.map(service_of).map(|(kind, key)| Target::new(kind.into(), &key)));
        Self { objects, children: OnceCell::new() }
    }

    /// Returns whether Postern serves nothing.
    pub fn is_empty(&self) -> bool {
        self.objects.is_empty()
    }

    /// Returns the objects that Postern serves and that a setting on `target` is meant for. That is `target` itself if Postern
    /// serves it. For another controller's Gateway, it is the routes that are attached both there and to a Gateway of Postern.
    pub fn without(&self, target: &Target, input: &Input) -> Vec<Target> {
        if target.kind == Kind::GatewayClass {
            let gateways = input.snapshot.objects.gateways.iter();
            let gateways =
                gateways.filter(|(_, it)| ObjectKey::new("", &it.spec.gateway_class_name) == target.key);
            return gateways
                .flat_map(|(key, _)| self.without(&Target::new(Kind::Gateway, key), input))
                .collect();
        }
        if self.objects.contains(&target.whole()) {
            return vec![target.whole()];
        }
        let children = self.children.get_or_init(|| {
            let mut children = BTreeMap::<_, Vec<_>>::new();
            for route in routes(&input.translation) {
                for parent in route.ancestors(&input.snapshot.objects) {
                    children.entry(parent.whole()).or_default().push((parent, route.clone()));
                }
            }
            children
        });
        let children = children.get(&target.whole()).into_iter().flatten();
        children.filter(|(parent, _)| parent.overlaps(target)).map(|(_, route)| route.clone()).collect()
    }
}

fn routes(translation: &Translation) -> impl Iterator<Item = Target> {
    translation.statuses.routes.keys().map(|it| Target::new(it.kind.into(), &it.key))
}

/// Returns `HTTPRoute shop/app and 2 more`.
pub fn list(served: &[Target]) -> String {
    match served {
        [] => String::new(),
        [only] => only.to_string(),
        [first, second] => format!("{first} and {second}"),
        [first, rest @ ..] => format!("{first} and {} more", rest.len()),
    }
}
