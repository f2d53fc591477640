//! Converts the key of ingress-nginx's ConfigMap that decides how requests are spread over pods.

use postern_api::types::PosternParametersSpec;

use super::Keys;

pub(super) fn add(keys: &mut Keys<'_>, to: &mut PosternParametersSpec) {
    if keys.text("load-balance") == Some("ewma") {
        keys.changed(
            "load-balance",
            "pods are preferred for having few requests in flight, not for their latency",
        );
    } else {
        to.backends.get_or_insert_default().round_robin = Some(true);
    }
}
