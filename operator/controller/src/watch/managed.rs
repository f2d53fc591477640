//! An object that we manage, in the form in which it is kept.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube::api::DynamicObject;
use serde_json::Value;

/// Where a Deployment and a DaemonSet have the specification of their pods.
const POD_SPEC: &str = "/spec/template/spec";

/// An object of a workload, or the Service of a backend, as the cluster has it.
#[derive(Clone, Debug, PartialEq)]
pub struct ManagedObject {
    /// The metadata of the object.
    pub metadata: ObjectMeta,
    /// The other fields of the object, with null in place of the pod spec.
    pub data: Value,
    /// The pod spec, as JSON text. It is read only after a change, and as a tree it would take far more memory.
    pod_spec: Option<Box<str>>,
}

impl ManagedObject {
    /// Returns the pod spec, or null if the object runs no pods.
    pub fn pod_spec(&self) -> Value {
        self.pod_spec.as_deref().and_then(|text| serde_json::from_str(text).ok()).unwrap_or_default()
    }

    /// Returns the whole object, without `apiVersion` and `kind`.
    pub fn to_json(&self) -> Value {
        let mut object = self.data.clone();
        if let Some(place) = object.pointer_mut(POD_SPEC) {
            *place = self.pod_spec();
        }
        if let Some(fields) = object.as_object_mut() {
            fields.insert("metadata".into(), serde_json::to_value(&self.metadata).unwrap_or_default());
        }
        object
    }

    /// Returns whether two states of an object differ only in their `resourceVersion`.
    pub(super) fn is_same(&self, other: &Self) -> bool {
        let unversioned = |it: &Self| ObjectMeta { resource_version: None, ..it.metadata.clone() };
        self.data == other.data && self.pod_spec == other.pod_spec && unversioned(self) == unversioned(other)
    }
}

impl From<DynamicObject> for ManagedObject {
    fn from(DynamicObject { metadata, mut data, .. }: DynamicObject) -> Self {
        let pod_spec = data.pointer_mut(POD_SPEC).map(|spec| spec.take().to_string().into());
        Self { metadata, data, pod_spec }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn object_loses_no_field() {
        let pods =
            json!({ "containers": [{ "name": "a\"\n", "ports": [{ "hostPort": 80 }] }], "priority": -1 });
        let template = json!({ "metadata": { "labels": { "a": "b" } }, "spec": pods });
        let metadata = json!({ "name": "a" });
        for (whole, pod_spec) in [
            (json!({ "metadata": metadata, "spec": { "replicas": 2, "template": template } }), &pods),
            (json!({ "metadata": metadata, "spec": { "ports": [{ "port": 80 }] } }), &Value::Null),
            (json!({ "metadata": metadata }), &Value::Null),
        ] {
            let object: DynamicObject = serde_json::from_value(whole.clone()).expect("an object");
            let object = ManagedObject::from(object);
            assert_eq!(object.data["spec"]["template"]["spec"], Value::Null);
            assert_eq!((&object.to_json(), &object.pod_spec()), (&whole, pod_spec));
        }
    }
}
