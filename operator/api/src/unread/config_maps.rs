//! Finds entries of a ConfigMap that are outside of `data`. In ingress-nginx's ConfigMap, an access rule there is lost silently.

use serde_json::Value;

use crate::nearest::is_typo_of;

/// Returns the paths of the fields that were probably meant to be `data`, or to be in it.
pub(crate) fn misplaced_data(config_map: &Value) -> Vec<String> {
    let fields = config_map.as_object().into_iter().flat_map(|fields| fields.keys());
    let is_meant = |name: &&String| {
        let is_other_name = *name != "data" && is_typo_of(name, "data");
        is_other_name
            || name.contains('-') && !name.starts_with("x-")
            || ["spec", "stringData"].contains(&name.as_str())
    };
    let indented = config_map["metadata"].get("data").map(|_| "metadata.data".to_owned());
    fields.filter(is_meant).cloned().chain(indented).collect()
}
