//! HTTPFilters for the generated graphs, with the Secrets and ConfigMaps that they read.

use proptest::prelude::*;
use proptest::sample::select;
use serde_json::{Value, json};

const NAMES: &[&str] = &["f0", "f1"];

/// HTTPFilters, valid and not, and what they refer to. Some names may be there twice.
pub(crate) fn objects() -> impl Strategy<Value = Vec<Value>> {
    let page = json!({ "contentType": "text/html", "configMapRef": { "name": "page", "key": "html" } });
    let specs = vec![
        json!({ "type": "RegexRewrite", "regexRewrite": { "pattern": "^/one/(.*)", "substitution": r"/\1" } }),
        json!({ "type": "RegexRewrite", "regexRewrite": { "pattern": "^/one", "substitution": r"/\1" } }),
        json!({ "type": "RegexRedirect", "regexRedirect": { "pattern": "^/two", "location": "/one" } }),
        json!({ "type": "DirectResponse", "directResponse": { "statusCode": 503, "bodies": [page] } }),
        json!({ "type": "SetHeaders", "setHeaders": { "request": [{ "name": "x", "from": "url.path" }] } }),
        json!({ "type": "ResponseRewrite", "responseRewrite": { "location": [{ "from": "/", "to": "/one/" }] } }),
        json!({ "type": "Claims", "claims": { "jwt": {
            "issuer": "http://login.example", "provider": { "backendRef": { "name": "s0", "port": 80 } },
        } } }),
        json!({ "type": "Credential", "credential": { "secretRef": { "name": "token", "key": "token" } } }),
    ];
    let filter = (select(NAMES), select(specs)).prop_map(|(name, spec)| {
        json!({ "apiVersion": "postern.dev/v1alpha1", "kind": "HTTPFilter", "metadata": { "name": name }, "spec": spec })
    });
    let secret = select(&["one", "two\n", "two\nlines"][..]).prop_map(|token| {
        json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "token" }, "stringData": { "token": token } })
    });
    let config_map = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "page" }, "data": { "html": "closed" } });
    let object = prop_oneof![4 => filter, 1 => secret, 1 => Just(config_map)];
    let placed = (object, select(&["a", "b"][..])).prop_map(|(mut object, namespace)| {
        object["metadata"]["namespace"] = namespace.into();
        object["metadata"]["generation"] = 1.into();
        object
    });
    prop::collection::vec(placed, 0..8)
}

/// A filter that names an HTTPFilter.
pub(crate) fn reference() -> impl Strategy<Value = Value> {
    select(NAMES).prop_map(|name| {
        json!({ "type": "ExtensionRef", "extensionRef": { "group": "postern.dev", "kind": "HTTPFilter", "name": name } })
    })
}
