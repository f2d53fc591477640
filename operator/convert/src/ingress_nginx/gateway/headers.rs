//! Converts the keys of ingress-nginx's ConfigMap that decide which headers backends and clients get.

use postern_api::types::{IngressHeadersParameters, PosternParametersSpec};

use super::Keys;

pub(super) fn add(keys: &mut Keys<'_>, to: &mut PosternParametersSpec) {
    let data_plane = to.data_plane.get_or_insert_default();
    data_plane.preserve_header_case = Some(true);
    data_plane.ingress_headers = Some(IngressHeadersParameters {
        use_forwarded_headers: Some(keys.is_on("use-forwarded-headers", false)),
        generate_request_id: Some(keys.is_on("generate-request-id", true)),
        enable_underscores: Some(keys.is_on("enable-underscores-in-headers", false)),
        ignore_invalid: Some(keys.is_on("ignore-invalid-headers", true)),
        trust_only_for_ingresses: None,
        http_port: None,
    });
    // The filters and policies of each Ingress apply the following keys, so they are only marked as supported here.
    keys.text("forwarded-host-header");
    keys.is_on("allow-backend-server-header", false);
    if keys.is_on("server-tokens", false) {
        keys.changed("server-tokens", "`Server` names no version of nginx");
    }
}
