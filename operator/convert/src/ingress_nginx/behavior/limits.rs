//! Converts `limit-rps`, `limit-rpm` and `limit-connections` into a RateLimitPolicy.

use serde_json::{Value, json};

use super::Draft;
use crate::ingress_nginx::annotations::networks;
use crate::ingress_nginx::controller::WAIVED;

/// Adds the rate limits. As in ingress-nginx, each replica counts by itself, and an Ingress's hosts and paths count together.
pub(super) fn apply(draft: &mut Draft<'_>) {
    check_bandwidth(draft);
    let unknown_address = draft.options.know_client_address().err();
    let mut limits: Vec<Value> = Vec::new();
    for (name, per) in [("limit-connections", None), ("limit-rps", Some("1s")), ("limit-rpm", Some("1m"))] {
        let Some(text) = draft.get(name) else { continue };
        let Ok(count) = text.parse::<u32>() else { return draft.refuse(name, "use a whole number") };
        let mut limit = match per {
            _ if count == 0 => continue,
            None => json!({ "concurrent": count }),
            Some(per) => {
                // nginx's burst is in addition to the one request that the rate allows.
                let burst = count
                    .saturating_mul(draft.number("limit-burst-multiplier").unwrap_or(5))
                    .saturating_add(1);
                json!({ "requests": count, "per": per, "burst": burst })
            }
        };
        limit["name"] = name.trim_start_matches("limit-").into();
        limit["key"] = json!(["client.address"]);
        limit["addressPrefix"] = json!({ "ipv6": 128 });
        limits.push(limit);
        if let Some(why) = &unknown_address {
            draft.change(
                name,
                format!("all clients behind a load balancer may share one limit, because {why}"),
            );
        }
    }
    let Some(last) = limits.last() else { return };
    let key = if last.get("per").is_some() { "limit-req-status-code" } else { "limit-conn-status-code" };
    let status = |key| draft.options.setting(key).and_then(|code| code.parse::<u16>().ok()).unwrap_or(503);
    let (status, of_connections) = (status(key), status("limit-conn-status-code"));
    if status != of_connections && limits[0].get("concurrent").is_some() {
        draft.change(
            "limit-connections",
            format!("requests over this limit get {status} instead of {of_connections}"),
        );
    }
    let name = if draft.peek("limit-allowlist").is_some() { "limit-allowlist" } else { "limit-whitelist" };
    match (draft.get(name).map(networks), unknown_address) {
        (None, _) => {}
        // If the Gateway sees only the load balancer's address, an exemption that covers that address would exempt every client.
        (Some(Err(why)), _) | (Some(Ok(_)), Some(why)) => {
            draft.change(name, format!("no client is exempt, because {why}"))
        }
        (Some(Ok(exempt)), None) => {
            let exempt: Vec<String> = exempt.iter().map(ToString::to_string).collect();
            limits.iter_mut().for_each(|limit| limit["exemptAddresses"] = json!(exempt));
        }
    }
    draft.policies.limits = Some(json!({
        "limits": limits, "scope": "Replica", "sharedCounters": true, "statusCode": status, "headers": "None",
    }));
}

/// Reports `limit-rate` as unsupported where it has an effect: nginx limits only the responses that it buffers.
fn check_bandwidth(draft: &mut Draft<'_>) {
    let rate = draft.location.source.annotations.get("limit-rate").or(draft.options.setting("limit-rate"));
    if draft.peek("proxy-buffering").or(draft.options.setting("proxy-buffering")) == Some("on")
        && rate.is_some_and(|rate| rate != "0")
    {
        const FIX: &str = "limit the bandwidth in front of the Gateway, or in the backend";
        match draft.options.waived.contains("limit-rate") {
            true => draft.change("limit-rate", WAIVED),
            false => draft.refuse("limit-rate", FIX),
        }
    }
}
