//! The API server rejects the edits of a class's policy that would close every Gateway, or that teams could abuse.

use kube::api::{Patch, PatchParams};
use serde_json::{Value, json};

use super::platform::{CLASS, HOME};
use crate::cluster::{Cluster, Error};
use crate::policies::fixture::{api, target};
use crate::report::Report;

/// Runs this part.
pub async fn run(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let policies = api(cluster, HOME, "AccessPolicy");
    let try_out = async |spec: Value| -> Result<(), Error> {
        policies
            .patch("login", &PatchParams::default().dry_run(), &Patch::Merge(json!({ "spec": spec })))
            .await?;
        Ok(())
    };
    let method = |method: Value| json!({ "authentication": { "anyOf": [method] } });
    let login = |session: Value| {
        method(json!({ "oidc": { "issuer": "https://login.test", "clientID": "teams", "session": session } }))
    };
    let class_with = |field: &str, value: Value| {
        let mut targets = target("GatewayClass", CLASS);
        targets[0][field] = value;
        json!({ "targetRefs": targets })
    };
    let mixed = json!({ "targetRefs": [target("GatewayClass", CLASS)[0], target("Gateway", "web")[0]] });
    for (what, spec, message) in [
        ("no check", json!({ "authentication": null }), "must have addresses, csrf, authentication"),
        ("replaceable", json!({ "replaceable": true }), "cannot be replaceable"),
        (
            "a cookie for a domain",
            login(json!({ "cookieDomain": "example.com" })),
            "cannot have session.cookieDomain",
        ),
        (
            "a common key for sessions",
            login(json!({ "secretRef": { "name": "keys" } })),
            "cannot have session.cookieDomain",
        ),
        (
            "client certificates of any CA",
            method(json!({ "clientCertificate": {} })),
            "clientCertificate needs secretRef",
        ),
        (
            "a mistyped allowed network",
            json!({ "addresses": { "allow": ["10.0.0/8"] } }),
            "addresses.allow must have",
        ),
        (
            "a mistyped denied network",
            json!({ "addresses": { "deny": ["10.0.0.0/33"] } }),
            "addresses.deny must have",
        ),
        (
            "a mistyped trusted address",
            json!({ "trustedAddresses": ["10.0.0.256"] }),
            "trustedAddresses must have",
        ),
        ("a Gateway beside the class", mixed, "can target only GatewayClasses"),
        (
            "a selector",
            json!({ "targetSelectors": [{ "kind": "Gateway" }] }),
            "can target only GatewayClasses",
        ),
        ("a sectionName", class_with("sectionName", json!("http")), "can target only GatewayClasses"),
        (
            "an exemption without labels",
            class_with("exemptNamespaces", json!({ "matchLabels": {} })),
            "at least one label",
        ),
    ] {
        let found = try_out(spec).await;
        let is_rejected = found.as_ref().is_err_and(|error| error.to_string().contains(message));
        report.check(
            format_args!("the API server rejects an edit with {what}"),
            is_rejected,
            format_args!("{found:?}"),
        );
    }
    for (what, spec) in [
        ("audit mode", json!({ "mode": "Audit" })),
        ("valid networks", json!({ "addresses": { "allow": ["10.0.0.0/8", "192.0.2.1", "2001:db8::/32"] } })),
        ("a session for each Gateway", login(json!({ "ttl": "8h" }))),
        (
            "client certificates of one CA",
            method(json!({ "clientCertificate": { "secretRef": { "name": "ca" } } })),
        ),
    ] {
        report.succeeded(format_args!("it accepts an edit with {what}"), try_out(spec).await);
    }
    Ok(())
}
