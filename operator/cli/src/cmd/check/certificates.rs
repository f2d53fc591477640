//! Checks the certificates that listeners show to clients: until when they are valid, and for which names.

use std::collections::BTreeSet;

use futures::{StreamExt, stream};
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::jiff::{SignedDuration, Timestamp};
use kube::{Api, Client};
use postern_config::{CertificateKey, Listener, ObjectKey};
use postern_explain::certificates::{Certificates, Leaf, covers, is_unasked, leaf};
use postern_input::Input;
use postern_input::live::access::Connection;
use postern_input::live::unread;
use postern_translate::{secret_entry, served_chain};

use super::report::{Check, Problem, count};

const NAME: &str = "certificates";
/// Automatic renewal replaces a certificate at least this long before it expires.
const RENEWED_BEFORE_END: SignedDuration = SignedDuration::from_hours(14 * 24);
/// The most concurrent requests for Secrets.
const MAX_CONCURRENT: usize = 16;

/// Loads the certificates of files, or of a cluster if there is a connection. `shows` selects the Gateways of a cluster by their
/// namespace.
pub fn load(connection: Option<&Connection>, input: &Input, shows: impl Fn(&str) -> bool) -> Certificates {
    match connection {
        Some(Connection { runtime, client, .. }) => runtime.block_on(read(client, input, shows)),
        None => Certificates::of(input),
    }
}

/// Gets the certificates of a cluster's Gateways. Everything else in their Secrets is dropped at once.
async fn read(client: &Client, input: &Input, shows: impl Fn(&str) -> bool) -> Certificates {
    let shown = listeners(input).filter(|(gateway, ..)| shows(&gateway.namespace));
    let keys = shown.flat_map(|(_, _, certificates)| certificates);
    let keys: BTreeSet<&CertificateKey> =
        keys.filter(|key| key.name != postern_config::SELF_SIGNED).collect();
    let get = |key: &CertificateKey| {
        let (secrets, key) = (Api::<Secret>::namespaced(client.clone(), &key.namespace), key.clone());
        async move {
            let secret = secrets.get(&key.name).await;
            let certificate = secret.map_err(|error| unread(&format!("get Secret {key}"), &error));
            let certificate = certificate.and_then(|secret| {
                let chain = served_chain(&secret);
                leaf(
                    chain
                        .as_deref()
                        .map(str::as_bytes)
                        .or(secret_entry(&secret, "tls.crt"))
                        .unwrap_or_default(),
                )
            });
            (key, certificate)
        }
    };
    Certificates(stream::iter(keys).map(get).buffer_unordered(MAX_CONCURRENT).collect().await)
}

/// Checks the expiry and the hostnames of the certificates at the time `now`.
pub fn check(all: &Certificates, input: &Input, now: Timestamp) -> Check {
    let read = all.0.iter().filter_map(|(key, it)| Some((key, it.as_ref().ok()?)));
    let mut problems = Vec::from_iter(read.filter_map(|(key, leaf)| ending(key, leaf, now)));
    for (gateway, listener, certificates) in listeners(input) {
        if let Some(problem) = uncovered(all, gateway, listener, certificates)
            && !is_unasked(input, listener.0)
        {
            problems.push(problem);
        }
    }
    match all.unread() {
        Some(why) if problems.is_empty() => Check::skipped(NAME, why),
        _ => Check::new(NAME, count(all.0.len(), "certificate"), problems),
    }
}

/// Returns a problem if no certificate of a listener is for its hostname.
fn uncovered(
    all: &Certificates,
    gateway: &ObjectKey,
    (name, listener): (&str, &Listener),
    certificates: &[CertificateKey],
) -> Option<Problem> {
    let hostname = listener.hostname.as_ref()?;
    let leaves = all.of_listener(certificates)?;
    let is_covered = leaves.iter().any(|leaf| covers(leaf, hostname));
    (!is_covered).then(|| {
        let message = format!(
            "none of its certificates covers its hostname `{hostname}`, so clients reject them: add a matching one to `tls.certificateRefs`"
        );
        Problem::new(format!("Gateway {gateway} listener {name}"), message)
    })
}

/// Returns the listeners that terminate TLS, with their Gateways and certificates.
fn listeners(input: &Input) -> impl Iterator<Item = (&ObjectKey, (&str, &Listener), &[CertificateKey])> {
    input.translation.plans.iter().flat_map(|(gateway, plan)| {
        plan.config.listeners.iter().filter_map(move |(name, listener)| {
            let (certificates, _) = listener.protocol.termination()?;
            Some((gateway, (name.as_str(), &**listener), certificates))
        })
    })
}

/// Returns a problem if a certificate has expired, or expires soon.
fn ending(key: &CertificateKey, leaf: &Leaf, now: Timestamp) -> Option<Problem> {
    let fact = match leaf.until.duration_since(now) {
        left if left.is_negative() => "expired at",
        left if left < RENEWED_BEFORE_END => "expires at",
        _ => return None,
    };
    let message =
        format!("its certificate {fact} {}: renew it, or find out why automatic renewal failed", leaf.until);
    Some(Problem::new(format!("Secret {key}"), message))
}
