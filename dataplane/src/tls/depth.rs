//! Limits the intermediate CAs of a client's chain. As in OpenSSL, a trusted CA counts among them unless it is a root.

use std::collections::HashMap;

use postern_common::der_content;
use x509_parser::prelude::{FromDer as _, X509Certificate};

use super::trust::Trust;

/// The limit of one validation.
#[derive(Debug)]
pub(super) struct Depth {
    limit: usize,
    /// The issuer of each trusted certificate that is not a root, by its subject. Names are in the form of trust anchors.
    issuers: HashMap<Vec<u8>, Vec<u8>>,
}

impl Depth {
    pub(super) fn new(limit: u8, trust: &Trust) -> Self {
        let mut names = Vec::from_iter(trust.certificates().filter_map(|der| {
            let (_, x509) = X509Certificate::from_der(&der).ok()?;
            Some((
                der_content(x509.subject().as_raw())?.to_vec(),
                der_content(x509.issuer().as_raw())?.to_vec(),
            ))
        }));
        // All replicas have to choose the same issuer of a CA that has several.
        names.sort();
        let mut issuers: HashMap<_, _> = names.iter().cloned().collect();
        for (root, _) in names.iter().filter(|(subject, issuer)| subject == issuer) {
            issuers.remove(root);
        }
        Self { limit: limit.into(), issuers }
    }

    /// Returns whether a chain may have so many CAs below the trusted one with this subject.
    pub(super) fn allows(&self, below: usize, subject: &[u8]) -> bool {
        let above = std::iter::successors(self.issuers.get(subject), |issuer| self.issuers.get(*issuer));
        below + above.take(self.limit + 1).count() <= self.limit
    }
}
