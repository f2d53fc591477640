//! One kube-runtime `Controller` for each kind of owner. The controllers watch nothing, and their stores hold only names.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::channel::mpsc::{UnboundedSender, unbounded};
use futures::future::join_all;
use futures::{FutureExt, StreamExt};
use kube::api::{ApiResource, DynamicObject, GroupVersionKind};
use kube::runtime::Controller;
use kube::runtime::reflector::store::Writer;
use kube::runtime::watcher::Event;
use postern_config::ObjectKey;
use postern_translate::kinds::{Kind, ObjectRef};

use super::Applier;
use crate::object::OWNER_KINDS;

/// The store and the trigger channel of the kube-runtime `Controller` for each kind of owner.
pub struct Controllers(BTreeMap<Kind, Feed>);

struct Feed {
    resource: ApiResource,
    store: Writer<DynamicObject>,
    triggers: UnboundedSender<DynamicObject>,
}

impl Controllers {
    /// Returns the handles that trigger the kube-runtime controllers, and the future that runs the controllers.
    pub fn start(applier: &Arc<Applier>) -> (Self, impl Future<Output = ()> + use<>) {
        let (mut feeds, mut running) = (BTreeMap::new(), Vec::new());
        for kind in OWNER_KINDS.into_iter().chain([Kind::GatewayClass]) {
            let resource = ApiResource::from_gvk(&GroupVersionKind::gvk("", "", kind.as_str()));
            let (mut store, (triggers, triggered)) = (Writer::new(resource.clone()), unbounded());
            store.apply_watcher_event(&Event::InitDone);
            let owner = move |object: &DynamicObject| {
                let [namespace, name] = [&object.metadata.namespace, &object.metadata.name];
                (
                    kind,
                    ObjectKey::new(
                        namespace.as_deref().unwrap_or_default(),
                        name.as_deref().unwrap_or_default(),
                    ),
                )
            };
            // A limit on concurrency here would let one namespace block all others, so `Slots` enforces the limits.
            let controller =
                Controller::for_stream_with(triggered.map(Ok), store.as_reader(), resource.clone()).run(
                    move |object, applier| applier.reconcile(owner(&object)),
                    move |object, _, applier| applier.retry(owner(&object)),
                    Arc::clone(applier),
                );
            running.push(controller.for_each(|_| async {}).boxed());
            feeds.insert(kind, Feed { resource, store, triggers });
        }
        (Self(feeds), join_all(running).map(drop))
    }

    /// Schedules a reconciliation of a Gateway, backend or GatewayClass. It starts as soon as none is running for that object.
    pub fn trigger(&mut self, (kind, key): &ObjectRef) {
        let Some(feed) = self.0.get_mut(kind) else { return };
        let object = feed.name(key);
        feed.store.apply_watcher_event(&Event::Apply(object.clone()));
        // Sending cannot fail: the receiving kube-runtime controller lives for as long as `trigger` is called.
        let _ = feed.triggers.unbounded_send(object);
    }

    /// Stops retrying the reconciliation of a Gateway, backend or GatewayClass.
    pub fn forget(&mut self, (kind, key): &ObjectRef) {
        let Some(feed) = self.0.get_mut(kind) else { return };
        feed.store.apply_watcher_event(&Event::Delete(feed.name(key)));
    }
}

impl Feed {
    fn name(&self, key: &ObjectKey) -> DynamicObject {
        DynamicObject::new(&key.name, &self.resource).within(&key.namespace)
    }
}
