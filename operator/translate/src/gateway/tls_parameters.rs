//! Reads the `tls.options` and the parameters that restrict the TLS versions, cipher suites and groups of a listener.

use postern_api::types::{MinTlsVersion, PosternParametersSpec};
use postern_config::{CipherSuite, KeyExchangeGroup, TlsParameters, TlsVersion};

use crate::tls::names;
use crate::tls::options::{self, GROUPS, supported};

pub(super) const MIN_VERSION: &str = "postern.dev/tls-min-version";
pub(super) const CIPHER_SUITES: &str = "postern.dev/tls-cipher-suites";

/// Reads the values of the `tls.options` that `option` returns. `keys` says for each certificate of the listener whether its key
/// is RSA.
///
/// Returns the parameters, and warnings about what may not do what their author expects. Fails with an option and its problem if
/// no client could connect.
pub(crate) fn read<'a>(
    option: impl Fn(&str) -> Option<&'a String>,
    keys: &[bool],
) -> Result<(TlsParameters, Vec<String>), (&'static str, String)> {
    let (mut parameters, mut warnings) = (TlsParameters::default(), Vec::new());
    if let Some(value) = option(MIN_VERSION) {
        let version = names::version(value)
            .ok_or_else(|| (MIN_VERSION, format!("is `{value}`: use `1.2` or `1.3`")))?;
        if version.is_none() {
            warnings.push(format!(
                "`{MIN_VERSION}` is `{value}`, but versions before TLS 1.2 are never accepted"
            ));
        }
        parameters.min_version = version.filter(|version| *version > TlsVersion::Tls12);
    }
    if let Some(value) = option(GROUPS) {
        parameters.groups = options::groups(value, &mut warnings)?;
    }
    if let Some(value) = option(CIPHER_SUITES) {
        let fix = "suites with ECDHE and AES-GCM or ChaCha20, such as ECDHE-RSA-AES128-GCM-SHA256";
        parameters.cipher_suites = supported(CIPHER_SUITES, names::cipher_suites(value), fix, &mut warnings)?;
        warnings.extend(check_suites(&parameters, keys).map_err(|problem| (CIPHER_SUITES, problem))?);
    }
    if parameters.groups == [KeyExchangeGroup::X25519MlKem768] {
        let problem = "has only X25519MLKEM768, which needs TLS 1.3";
        if parameters.usable_suites().all(|suite| suite.version() == TlsVersion::Tls12) {
            return Err((
                GROUPS,
                format!("{problem}, but `{CIPHER_SUITES}` leaves no suite of it: add X25519"),
            ));
        }
        warnings.push(format!(
            "`{GROUPS}` {problem} and a recent processor, so older clients and pods on older nodes fail all handshakes"
        ));
    }
    Ok((parameters, warnings))
}

/// Returns whether parameters require TLS 1.3 of all listeners.
pub(super) fn require_tls13(parameters: &PosternParametersSpec) -> bool {
    parameters.tls.is_some_and(|tls| tls.min_version == Some(MinTlsVersion::Tls13))
}

/// Fails if no cipher suite works with the TLS versions and the certificates. Returns a warning if the suites leave only one of
/// the versions usable, or if the suites of one version have no effect.
fn check_suites(parameters: &TlsParameters, keys: &[bool]) -> Result<Option<String>, String> {
    let of = |version| parameters.cipher_suites.iter().filter(move |suite| suite.version() == version);
    let has = |version| of(version).next().is_some();
    let has_key =
        |suite: &CipherSuite| keys.is_empty() || keys.iter().any(|is_rsa| suite.works_with_key(*is_rsa));
    let warn = |problem: &str| Ok(Some(format!("`{CIPHER_SUITES}` {problem}")));
    if parameters.min_version == Some(TlsVersion::Tls13) {
        return match (has(TlsVersion::Tls12), has(TlsVersion::Tls13)) {
            (_, false) => Err(format!(
                "leaves no suite of TLS 1.3, which `{MIN_VERSION}` requires: add one, such as {}",
                CipherSuite::Aes128
            )),
            (true, true) => {
                warn("has suites of TLS 1.2, which have no effect because the minimum version is 1.3")
            }
            (false, true) => Ok(None),
        };
    }
    if !has(TlsVersion::Tls12) {
        return warn("has no supported suite of TLS 1.2, so clients need TLS 1.3");
    }
    if !of(TlsVersion::Tls12).any(has_key) {
        let key = if keys.contains(&true) { "RSA" } else { "ECDSA" };
        let problem = format!("has no suite of TLS 1.2 for the {key} key of the certificate");
        let fix = format!("add one, such as ECDHE-{key}-AES128-GCM-SHA256");
        return match has(TlsVersion::Tls13) {
            true => warn(&format!("{problem}, so clients need TLS 1.3: {fix}")),
            false => Err(format!("{problem}, and none of TLS 1.3: {fix}")),
        };
    }
    if has(TlsVersion::Tls13) {
        Ok(None)
    } else {
        warn("leaves no suite of TLS 1.3, so clients need TLS 1.2")
    }
}
