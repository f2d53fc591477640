//! Finds the name of a Gateway's workload. The name derives from the Gateway's first class and never changes, since another
//! Service would have another address.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_config::ObjectKey;
use postern_translate::api::Gateway;
use postern_translate::workload;
use postern_translate::workload::orphans::{
    INSTANCE_LABEL, is_name_for, is_orphan_of, label_of, orphaned_by,
};

use crate::object::is_made_by;
use crate::watch::ClusterState;

/// The kinds whose objects reveal the name of an existing workload. The Service is first, because it has the address.
const KINDS: [&str; 4] = ["Service", "Deployment", "DaemonSet", "ServiceAccount"];

/// Returns the name that the objects of a Gateway's workload have in common: that of the objects that it has, or else that of the
/// objects that it can adopt, or else `<gateway>-<class>`.
pub fn workload_name(cluster: &ClusterState, key: &ObjectKey, gateway: &Gateway) -> ObjectKey {
    let class = gateway.spec.gateway_class_name.as_str();
    let usual = ObjectKey::new(key.namespace.as_str(), workload::name(&key.name, class));
    // Ignore objects that another installation of Postern has made: they are about to be deleted. If the GatewayClass is missing,
    // the Gateway's controller is unknown, so objects of any installation count.
    let class = cluster.objects.gateway_classes.get(&ObjectKey::new("", class));
    let controller = class.map(|class| &class.spec.controller_name);
    let is_owned = |metadata: &ObjectMeta| {
        workload::is_of(metadata, gateway)
            && metadata.deletion_timestamp.is_none()
            && controller.is_none_or(|controller| is_made_by(controller, metadata))
    };
    let is_adoptable =
        |metadata: &ObjectMeta| controller.is_some_and(|it| is_orphan_of(metadata, it, &key.name));
    let found = find(cluster, key, &usual, is_owned).or_else(|| find(cluster, key, &usual, is_adoptable));
    found.unwrap_or(usual)
}

fn find(
    cluster: &ClusterState,
    gateway: &ObjectKey,
    usual: &ObjectKey,
    is_its: impl Fn(&ObjectMeta) -> bool,
) -> Option<ObjectKey> {
    KINDS.into_iter().find_map(|kind| {
        if cluster.managed.get(&(kind, usual.clone())).is_some_and(|it| is_its(&it.metadata)) {
            return Some(usual.clone());
        }
        // The extra Services for a Gateway's individual addresses have other names than their workload.
        let found = cluster.managed_of(kind, Some(&gateway.namespace)).find(|(key, object)| {
            is_its(&object.metadata)
                && label_of(&object.metadata, INSTANCE_LABEL) == Some(&*key.name)
                && is_name_for(&gateway.name, &key.name)
        });
        found.map(|(key, _)| key.clone())
    })
}

/// Returns the Gateway that is named in the labels of a generated object without an owner, if that Gateway exists.
pub fn gateway_of_orphan<'a>(cluster: &'a ClusterState, metadata: &ObjectMeta) -> Option<&'a ObjectKey> {
    let (controller, namespace) = (orphaned_by(metadata)?, metadata.namespace.as_deref()?);
    // Try each Gateway of the namespace instead of looking the label up: in the label, a long name is cut and ends with a hash.
    let gateways = cluster.objects.gateways.range(ObjectKey::new(namespace, "")..).map(|(key, _)| key);
    gateways
        .take_while(|key| key.namespace == namespace)
        .find(|key| is_orphan_of(metadata, controller, &key.name))
}

/// Returns the ConfigMap from which the pods of a Gateway read the channel's CAs, if it holds anything other than `bundle`.
pub fn outdated_bundle<'a>(
    cluster: &'a ClusterState,
    key: &ObjectKey,
    bundle: &str,
) -> Option<&'a ObjectMeta> {
    let gateway = cluster.objects.gateways.get(key)?;
    let map = cluster.managed.get(&("ConfigMap", workload_name(cluster, key, gateway)))?;
    (workload::is_of(&map.metadata, gateway) && map.data["data"][workload::CA_KEY] != bundle)
        .then_some(&map.metadata)
}
