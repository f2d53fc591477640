//! Values that only one Gateway has, and a search for any part of them in what another one was sent.

use std::collections::BTreeSet;

use base64::Engine;
use base64::alphabet::STANDARD;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use rcgen::CertifiedKey;

use crate::cluster::Error;

/// The certificate, key and values of one Gateway.
pub struct Canary {
    /// The certificate in PEM.
    pub chain: String,
    /// Its private key in PEM.
    pub key: String,
    /// Names and values that no object of another Gateway has.
    values: Vec<String>,
    /// Certificate and key.
    ders: [Vec<u8>; 2],
}

/// The length of the parts that are searched for, in bytes: short enough to find fragments, too long for coincidences.
const PART: usize = 16;

impl Canary {
    /// Creates a self-signed certificate for a hostname.
    pub fn new(hostname: &str, values: Vec<String>) -> Result<Self, Error> {
        let CertifiedKey { cert, signing_key } = rcgen::generate_simple_self_signed([hostname.to_owned()])?;
        let ders = [cert.der().to_vec(), signing_key.serialize_der()];
        Ok(Self { chain: cert.pem(), key: signing_key.serialize_pem(), values, ders })
    }

    /// Returns all parts that `other` does not have: the values, and windows over PEM, DER, and DER in hexadecimal.
    fn parts(&self, other: &Self) -> BTreeSet<Vec<u8>> {
        let mut parts: BTreeSet<Vec<u8>> =
            self.values.iter().map(|value| value.clone().into_bytes()).collect();
        let windows = |bytes: &[u8]| Vec::from_iter(bytes.windows(PART).map(<[u8]>::to_vec));
        // A certificate and a key both name their algorithm. Whether that looks the same in Base64 depends on the length of the random
        // serial number, so each is compared with all that the other Gateway has.
        let theirs = format!("{}{}", other.chain, other.key);
        for pem in [&self.chain, &self.key] {
            let all = pem.lines().flat_map(|line| windows(line.as_bytes()));
            parts.extend(all.filter(|part| !contains(theirs.as_bytes(), part)));
        }
        let theirs = &other.ders.concat();
        for der in &self.ders {
            let own: Vec<_> = windows(der).into_iter().filter(|part| !contains(theirs, part)).collect();
            parts.extend(
                own.iter()
                    .map(|part| part.iter().map(|byte| format!("{byte:02x}")).collect::<String>().into()),
            );
            parts.extend(own);
        }
        parts
    }

    /// Counts the parts that occur in some bytes, as they are or in Base64.
    pub fn parts_in(&self, other: &Self, sent: &[u8]) -> usize {
        let decoded = decoded(sent);
        self.parts(other).iter().filter(|part| contains(sent, part) || contains(&decoded, part)).count()
    }

    /// Returns whether some bytes hold all of it. This is the control for [`Self::parts_in`]: the search finds what is there.
    pub fn is_complete_in(&self, sent: &[u8]) -> bool {
        let decoded = decoded(sent);
        self.values.iter().all(|value| contains(sent, value.as_bytes()))
            && self.chain.lines().chain(self.key.lines()).all(|line| contains(sent, line.as_bytes()))
            && self.ders.iter().all(|der| contains(&decoded, der))
    }
}

/// Decodes everything that can be read as Base64, at each of the four offsets within a group.
fn decoded(sent: &[u8]) -> Vec<u8> {
    let lenient = GeneralPurposeConfig::new()
        .with_decode_padding_mode(DecodePaddingMode::Indifferent)
        .with_decode_allow_trailing_bits(true);
    let engine = GeneralPurpose::new(&STANDARD, lenient);
    let text: String = sent.iter().map(|byte| char::from(*byte)).collect();
    // JSON escapes line feeds.
    let text = text.replace("\\n", "");
    let runs = text.split(|c: char| !(c.is_ascii_alphanumeric() || c == '+' || c == '/'));
    let mut all = Vec::new();
    for run in runs.filter(|run| run.len() >= 2 * PART) {
        for start in 0..4 {
            let run = &run[start..];
            // A last group of one character is invalid.
            let run = if run.len() % 4 == 1 { &run[..run.len() - 1] } else { run };
            all.extend(engine.decode(run).unwrap_or_default());
            all.push(0);
        }
    }
    all
}

fn contains(bytes: &[u8], part: &[u8]) -> bool {
    bytes.windows(part.len()).any(|window| window == part)
}

#[cfg(test)]
mod tests {
    use rcgen::{CertificateParams, KeyPair};

    use super::*;

    fn canary(hostname: &str, serial_bytes: usize) -> Canary {
        let key = KeyPair::generate().expect("a key");
        let mut params = CertificateParams::new([hostname.to_owned()]).expect("a hostname");
        params.serial_number = Some(vec![hostname.as_bytes()[0]; serial_bytes].into());
        let cert = params.self_signed(&key).expect("a certificate");
        let ders = [cert.der().to_vec(), key.serialize_der()];
        Canary { chain: cert.pem(), key: key.serialize_pem(), values: Vec::new(), ders }
    }

    #[test]
    fn only_parts_of_the_other_are_found_whatever_the_lengths_of_the_serial_numbers() {
        for (one, two) in [(20, 20), (20, 19), (19, 20), (20, 18), (18, 20)] {
            let (own, other) = (canary("one.example", one), canary("two.example", two));
            let sent = |it: &Canary| serde_json::to_vec(&[&it.chain, &it.key]).expect("JSON");
            assert_eq!(other.parts_in(&own, &sent(&own)), 0, "{one} and {two} bytes");
            assert!(other.parts_in(&own, &sent(&other)) > 100);
        }
    }
}
