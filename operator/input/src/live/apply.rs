//! Says what `kubectl apply` makes of the objects of a cluster.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::api::DynamicObject;
use postern_translate::kinds::AnyObject;
use serde_json::Value;

use crate::conditions::stamp;

/// Returns an object as it would be after `kubectl apply` of its manifest; `present` is the object now in the cluster. The result
/// keeps the creation time, which decides conflicts between routes, and the status, which shows refused references.
pub fn applied(manifest: &AnyObject, present: Option<&AnyObject>) -> DynamicObject {
    let mut object = dynamic(manifest);
    let Some(mut present) = present.map(dynamic) else {
        object.metadata.creation_timestamp = Some(Time(stamp::now()));
        object.data["status"] = Value::Null;
        return object;
    };
    let (labels, annotations) = (object.metadata.labels, object.metadata.annotations);
    object.metadata = present.metadata;
    object.metadata.labels.get_or_insert_default().extend(labels.into_iter().flatten());
    object.metadata.annotations.get_or_insert_default().extend(annotations.into_iter().flatten());
    object.data["status"] = present.data["status"].take();
    object
}

fn dynamic(object: &AnyObject) -> DynamicObject {
    let value = serde_json::to_value(object).expect("objects are made of what JSON has");
    serde_json::from_value(value).expect("all objects have metadata")
}
