//! Certificates that a CA has issued: their checks, their files, and which one serves a Secret.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use aws_lc_rs::digest::{SHA256, digest};
use instant_acme::CertificateIdentifier;
use postern_config::{Certificate, SecretText};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use serde::{Deserialize, Serialize};
use x509_parser::extensions::GeneralName;
use x509_parser::parse_x509_certificate;

use super::schedule::{HOUR, Seconds, renewal};
use crate::state_folder::{StateError, StateFolder};

/// The exact hostnames of one certificate.
pub(super) type Hosts = BTreeSet<String>;

/// How long the files of expired certificates and of failed orders are kept.
pub(super) const RETENTION: Seconds = 30 * 24 * HOUR;
const KIND: &str = "certificate";

/// Returns the name of a state file of this `kind` for a CA and a set of hosts. It includes the first host, for readability.
pub(super) fn file_name(kind: &str, directory: &str, hosts: &Hosts) -> String {
    let identity = hosts.iter().fold(directory.to_owned(), |text, host| text + " " + host);
    let hash = digest(&SHA256, identity.as_bytes());
    let hash = hash.as_ref()[..8].iter().fold(0_u64, |number, byte| (number << 8) | u64::from(*byte));
    let host = hosts.first().map(|host| format!("{host:.100}-")).unwrap_or_default();
    format!("{kind}-{host}{hash:016x}")
}

/// The file of a certificate. It has the key too, so that no crash can separate the two.
#[derive(Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Stored {
    /// The directory URL of the CA.
    pub(super) directory: String,
    pub(super) hosts: Hosts,
    pub(super) obtained_at: Seconds,
    pub(super) chain: String,
    pub(super) key: String,
}

/// A certificate that matches its key and covers its hosts.
pub(super) struct Issued {
    pub(super) stored: Stored,
    pub(super) not_before: Seconds,
    pub(super) not_after: Seconds,
    /// The certificate's identifier in renewal information (RFC 9773).
    pub(super) id: Option<CertificateIdentifier<'static>>,
    /// A stable pseudo-random number that picks the time in the CA's renewal window, to spread the renewals of many clients.
    pub(super) lot: u8,
}

impl Issued {
    /// Checks a certificate. Fails with what is wrong.
    pub(super) fn new(stored: Stored) -> Result<Self, String> {
        let pair = Certificate { chain: stored.chain.clone(), key: SecretText::new(stored.key.as_str()) };
        postern_dataplane::check_certificate(&pair)?;
        let der =
            CertificateDer::from_pem_slice(stored.chain.as_bytes()).map_err(|error| error.to_string())?;
        let (_, leaf) = parse_x509_certificate(&der).map_err(|error| error.to_string())?;
        let names = leaf.subject_alternative_name().ok().flatten();
        let names = names.map_or(&[][..], |names| &names.value.general_names[..]);
        let covers = |host: &str| {
            names
                .iter()
                .any(|name| matches!(name, GeneralName::DNSName(name) if name.eq_ignore_ascii_case(host)))
        };
        if let Some(host) = stored.hosts.iter().find(|host| !covers(host)) {
            return Err(format!("the certificate does not cover {host}"));
        }
        Ok(Self {
            not_before: leaf.validity().not_before.timestamp(),
            not_after: leaf.validity().not_after.timestamp(),
            id: CertificateIdentifier::try_from(&der).ok().map(|id| id.into_owned()),
            lot: digest(&SHA256, &der).as_ref()[0],
            stored,
        })
    }

    /// Returns when a certificate with fewer hosts may replace this one: shortly before its expiry, since clocks differ.
    fn retires_at(&self) -> Seconds {
        self.not_after - ((self.not_after - self.not_before) / 6).clamp(0, HOUR)
    }

    pub(super) fn file_name(&self) -> String {
        file_name(KIND, &self.stored.directory, &self.stored.hosts)
    }
}

/// All certificates, also those of other CAs and of hosts that have left the manifests.
pub(super) struct Certificates {
    /// The CA that is in use.
    directory: String,
    by_file: BTreeMap<String, Arc<Issued>>,
}

impl Certificates {
    /// Reads the certificates, and deletes those that expired long ago.
    pub(super) fn load(folder: &StateFolder, directory: &str, now: Seconds) -> Result<Self, StateError> {
        let mut all = Self { directory: directory.into(), by_file: BTreeMap::new() };
        for name in folder.names(KIND)? {
            match folder.read(&name)?.map(Issued::new) {
                Some(Ok(issued)) => _ = all.by_file.insert(name, Arc::new(issued)),
                Some(Err(why)) => folder.set_aside(&name, &why)?,
                None => {}
            }
        }
        // A clock that is wrongly far ahead must not make valid certificates look expired and get them deleted. So the current
        // time counts as no later than the newest `not_before` that a CA has issued.
        let confirmed = all.by_file.values().map(|issued| issued.not_before).max().unwrap_or(0).min(now);
        for (name, _) in all.by_file.extract_if(.., |_, issued| issued.not_after + RETENTION < confirmed) {
            folder.remove(&name);
        }
        Ok(all)
    }

    pub(super) fn insert(&mut self, issued: Arc<Issued>) {
        self.by_file.insert(issued.file_name(), issued);
    }

    /// Returns the certificate of the current CA for exactly these hosts.
    pub(super) fn exact(&self, hosts: &Hosts) -> Option<Arc<Issued>> {
        self.by_file.get(&file_name(KIND, &self.directory, hosts)).cloned()
    }

    /// Returns the certificate to serve. After a change of the hosts or of the CA, an earlier one serves until the new one is there.
    pub(super) fn best(&self, hosts: &Hosts, now: Seconds) -> Option<Arc<Issued>> {
        self.exact(hosts).filter(|issued| now < issued.retires_at()).or_else(|| {
            let useful = self.by_file.values().filter(|issued| !issued.stored.hosts.is_disjoint(hosts));
            let best = useful.max_by_key(|issued| {
                let Stored { directory, hosts: covered, obtained_at, .. } = &issued.stored;
                let is_current_ca = *directory == self.directory;
                let count = covered.intersection(hosts).count();
                (now < issued.not_after, is_current_ca, now < issued.retires_at(), count, *obtained_at)
            });
            best.cloned()
        })
    }

    /// Returns the next time at which [`Self::best`] may choose another certificate.
    pub(super) fn next_change(&self, after: Seconds) -> Seconds {
        let times = self.by_file.values().flat_map(|issued| [issued.retires_at(), issued.not_after]);
        times.filter(|time| *time > after).min().unwrap_or(Seconds::MAX)
    }

    /// Returns the subset of `hosts` to order a separate certificate for, while orders for all of them fail.
    pub(super) fn fallback(&self, hosts: &Hosts, refused: &Hosts, now: Seconds) -> Option<Hosts> {
        let part = match self.best(hosts, now) {
            Some(served) if refused.is_empty() => hosts & &served.stored.hosts,
            // The served certificate is still valid, and covers a host that the CA now refuses. A certificate for the other hosts
            // would replace it and leave that host without one, so the host is dropped only once the renewal is due.
            Some(served) if now < served.not_after && !served.stored.hosts.is_disjoint(refused) => {
                let covered = hosts & &served.stored.hosts;
                let is_due = renewal(served.stored.obtained_at..served.not_after, None) <= now;
                if is_due { &covered - refused } else { covered }
            }
            _ => hosts - refused,
        };
        Some(part).filter(|part| !part.is_empty() && part != hosts)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hosts(names: &str) -> Hosts {
        names.split(' ').map(str::to_owned).collect()
    }

    fn stored(directory: &str, names: &str) -> Stored {
        let made = rcgen::generate_simple_self_signed(Vec::from_iter(hosts(names))).expect("a certificate");
        let (chain, key) = (made.cert.pem(), made.signing_key.serialize_pem());
        Stored { directory: directory.into(), hosts: hosts(names), obtained_at: 0, chain, key }
    }

    #[test]
    fn certificate_needs_its_key_and_all_of_its_hosts() {
        let why = |stored| Issued::new(stored).err().expect("it is refused");
        assert!(why(Stored { hosts: hosts("a b"), ..stored("ca", "a") }).contains("does not cover b"));
        assert!(why(Stored { key: stored("ca", "a").key, ..stored("ca", "a") }).contains("does not match"));
    }

    #[test]
    fn refused_host_keeps_its_certificate_until_shortly_before_the_end() {
        let mut all = Certificates { directory: "ca".into(), by_file: BTreeMap::new() };
        assert_eq!(all.fallback(&hosts("a b"), &hosts("a b"), 0), None);
        for (names, not_after) in [("a b", 60), ("a", 120)] {
            let issued = Issued::new(stored("ca", names)).expect("valid");
            all.insert(Arc::new(Issued { not_before: 0, not_after, ..issued }));
        }
        let parts = [0, 40, 50].map(|now| all.fallback(&hosts("a b c"), &hosts("b"), now));
        assert_eq!(parts, ["a b", "a", "a c"].map(hosts).map(Some));
        let best = |now| all.best(&hosts("a b"), now).map(|issued| issued.not_after);
        assert_eq!((best(49), all.next_change(0), best(50)), (Some(60), 50, Some(120)));
    }

    #[test]
    fn earlier_certificates_serve_while_there_is_no_exact_one() {
        let mut all = Certificates { directory: "ca".into(), by_file: BTreeMap::new() };
        for (directory, names, not_after) in [("ca", "a", 10), ("ca", "a b", 20), ("staging", "a b c", 30)] {
            all.insert(Arc::new(Issued {
                not_after,
                ..Issued::new(stored(directory, names)).expect("valid")
            }));
        }
        let best = |names, now| all.best(&hosts(names), now).map(|issued| issued.not_after);
        assert_eq!([best("a", 0), best("a", 15), best("a", 25)], [Some(10), Some(20), Some(30)]);
        assert_eq!([best("a b c", 0), best("c", 0), best("d", 0)], [Some(20), Some(30), None]);
    }
}
