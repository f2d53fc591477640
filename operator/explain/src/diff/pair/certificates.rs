//! Finds the hosts that lose their certificate between two listeners. A renewal, or another Secret for the host, is no loss.

use postern_config::{Hostname, ListenerParts, ObjectKey};
use postern_translate::kinds::Kind;

use super::Taker;
use crate::certificates::{SUPPLIED_CERTIFICATE, leaf};
use crate::diff::is_unread;

/// The certificates of the old and the new listener.
pub(crate) struct Certificates([Vec<Offered>; 2]);

#[derive(PartialEq)]
struct Offered {
    secret: ObjectKey,
    /// The hosts that the certificate is configured for; `None` for all.
    hostname: Option<Hostname>,
    /// The names in the certificate; `None` if the Secret was not read.
    names: Option<Vec<String>>,
}

impl Certificates {
    /// Collects the certificates of the old and the new listener; `None` if they are the same.
    pub(crate) fn new(takers: [&Taker<'_>; 2]) -> Option<Self> {
        let mut offered = takers.map(offered);
        offered[0].retain(|old| old.names.is_some() || !is_left_to_cluster(takers[1], &old.secret));
        (offered[0] != offered[1]).then_some(Self(offered))
    }

    /// Returns the Secret of the certificate that `host` loses with the new listener. `None` if the host keeps that Secret, or
    /// gets another certificate that is known to be valid for it.
    pub(crate) fn lost(&self, host: &str) -> Option<&ObjectKey> {
        let [old, new] = self.0.each_ref().map(|all| {
            all.iter()
                .filter(|offered| offered.hostname.as_ref().is_none_or(|hostname| hostname.matches(host)))
        });
        if new.clone().any(|offered| offered.covers(host) == Some(true)) {
            return None;
        }
        for earlier in old.filter(|offered| offered.covers(host) != Some(false)) {
            let is_kept = |later: &Offered| {
                later.secret == earlier.secret && (earlier.names.is_none() || later.names.is_none())
            };
            if !new.clone().any(is_kept) {
                return Some(&earlier.secret);
            }
            // This certificate is known to be meant for the host, so the old listener's further certificates were only fallbacks.
            if earlier.hostname.is_some() || earlier.names.is_some() {
                break;
            }
        }
        None
    }
}

impl Offered {
    fn covers(&self, host: &str) -> Option<bool> {
        let domain = host.split_once('.').map_or("", |(_, domain)| domain);
        Some(self.names.as_ref()?.iter().any(|name| match name.strip_prefix("*.") {
            Some(suffix) => suffix.eq_ignore_ascii_case(domain),
            None => name.eq_ignore_ascii_case(host),
        }))
    }
}

/// Returns whether an Ingress of this version names a TLS Secret that the files lack, and that the cluster is thus expected to
/// have. Only the old version gets a placeholder for such a Secret automatically, which must not look like a lost certificate.
fn is_left_to_cluster(Taker { input, place, .. }: &Taker<'_>, secret: &ObjectKey) -> bool {
    let ingresses =
        input.snapshot.objects.ingresses.iter().filter(|(key, _)| key.namespace == secret.namespace);
    let mut entries = ingresses.filter_map(|(_, ingress)| ingress.spec.as_ref()?.tls.as_ref()).flatten();
    !input.snapshot.objects.secrets.contains_key(secret)
        && place.route.is_none_or(|route| route.key.is_converted())
        && entries.any(|entry| entry.secret_name.as_deref() == Some(secret.name.as_str()))
}

fn offered(Taker { input, place, .. }: &Taker<'_>) -> Vec<Offered> {
    let Some((own, _)) = place.listener.protocol.termination() else { return Vec::new() };
    let of_wildcards = place.config.wildcard_certificates.iter().filter_map(|(name, secrets)| {
        let parts = Some(ListenerParts::of(name)).filter(|parts| parts.origin == place.listener_name)?;
        Some((Some(parts.hostname()?), &secrets[..]))
    });
    let mut all = Vec::new();
    for (hostname, secrets) in of_wildcards.chain([(place.listener.hostname.clone(), own)]) {
        for secret in secrets.iter().filter(|secret| {
            ![SUPPLIED_CERTIFICATE, postern_config::SELF_SIGNED].contains(&secret.name.as_str())
        }) {
            let read =
                place.config.certificates.get(secret).filter(|_| !is_unread(input, Kind::Secret, secret));
            let names = read.and_then(|certificate| Some(leaf(certificate.chain.as_bytes()).ok()?.names()));
            all.push(Offered { secret: secret.clone(), hostname: hostname.clone(), names });
        }
    }
    all
}
