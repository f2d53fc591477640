//! Reads the `tls.options` of listeners: Postern's options set ALPN, STARTTLS, algorithms and revocation lists, and all others
//! are ignored with a note.

use postern_api::relations::CLIENT_CA_SECRET;
use postern_api::types::{CertificateMode, Listener, ProtocolType};
use postern_config::{HTTP_ALPN, StartTls, TlsParameters};

use super::tls_parameters::{self, CIPHER_SUITES, MIN_VERSION};
use crate::inputs::parents::ParentKey;
use crate::inputs::referred::{CLIENT_CERTIFICATE, CLIENT_CRL};
use crate::notes::Note;
use crate::refusal::{Reason, Refusal, one_of};
use crate::tls::options::GROUPS;

const PREFIX: &str = "postern.dev/";
const ALPN: &str = "postern.dev/alpn";
const STARTTLS: &str = "postern.dev/starttls";
const CLIENT_DEPTH: &str = "postern.dev/client-verify-depth";
/// The options that apply only where TLS is terminated.
const OF_TERMINATION: [&str; 6] = [ALPN, MIN_VERSION, CIPHER_SUITES, GROUPS, CLIENT_CRL, CLIENT_DEPTH];
/// The options for client certificates, which [`clients`](super::clients) reads. A listener that cannot honor them is refused,
/// since they keep clients out.
const OF_CLIENTS: [&str; 2] = [CLIENT_CA_SECRET, CLIENT_CERTIFICATE];
/// The limits on the list of ALPN protocols, and on the bytes of one (RFC 7301 section 3.1).
const MAX_PROTOCOLS: usize = 16;
const MAX_NAME: usize = 255;

/// The parsed `tls.options` of a listener.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub(crate) struct TlsOptions {
    /// The ALPN protocols in order of preference; empty for the default of the listener's protocol.
    pub(crate) alpn: Vec<String>,
    /// The protocol in which clients start in cleartext and then ask to switch to TLS (STARTTLS), if any.
    pub(crate) starttls: Option<StartTls>,
    /// The versions and algorithms that clients may use.
    pub(crate) parameters: TlsParameters,
    /// Whether the certificates of clients are checked against revocation lists. By default they are, if there are any.
    pub(crate) checks_revocation: Option<bool>,
    /// The most intermediate CAs in a client's certificate chain.
    pub(crate) verify_depth: Option<u8>,
    /// Warnings about options that are valid, but may not do what their author expects.
    pub(crate) warnings: Vec<String>,
}

/// Reads the options of a listener. Fails if one of Postern's options has a value that the listener cannot honor.
///
/// `keys` says for each of its certificates whether the key is RSA, and `validates` whether it asks clients for certificates.
pub(crate) fn read(spec: &Listener, keys: &[bool], validates: bool) -> Result<TlsOptions, Refusal> {
    let option = |name: &str| spec.tls.as_ref()?.options.get(name).filter(|_| has_effect(spec, name));
    let refuse = |name: &str, problem: String| {
        Reason::UnsupportedValue.because(format!("`{name}` in `tls.options` {problem}"))
    };
    let mut names = spec.tls.iter().flat_map(|tls| tls.options.keys());
    if let Some(name) = names.find(|name| is_misspelled_guard(name)) {
        let known = one_of([CLIENT_CA_SECRET, CLIENT_CERTIFICATE, CLIENT_CRL, CLIENT_DEPTH]);
        return Err(refuse(name, format!("is not known, so clients would not be checked: use {known}")));
    }
    let alpn = option(ALPN).map(|value| alpn(spec, value)).transpose();
    let starttls = option(STARTTLS).map(|value| starttls(spec, value)).transpose();
    let client_crl = option(CLIENT_CRL).map(|value| client_crl(value, validates)).transpose();
    let depth = option(CLIENT_DEPTH).map(|value| client_depth(value, validates)).transpose();
    let (parameters, warnings) =
        tls_parameters::read(option, keys).map_err(|(name, problem)| refuse(name, problem))?;
    Ok(TlsOptions {
        parameters,
        warnings,
        checks_revocation: client_crl.map_err(|problem| refuse(CLIENT_CRL, problem))?,
        verify_depth: depth.map_err(|problem| refuse(CLIENT_DEPTH, problem))?,
        alpn: alpn.map_err(|problem| refuse(ALPN, problem))?.unwrap_or_default(),
        starttls: starttls.map_err(|problem| refuse(STARTTLS, problem))?,
    })
}

/// Returns whether the name of a TLS option seems meant to check client certificates, but is not one that Postern knows.
fn is_misspelled_guard(name: &str) -> bool {
    let known = [CLIENT_CA_SECRET, CLIENT_CERTIFICATE, CLIENT_CRL, CLIENT_DEPTH];
    let is_near = |known: &&str| postern_api::nearest::is_typo_of(name, known);
    !known.contains(&name)
        && (name.to_ascii_lowercase().starts_with("postern.dev/client") || known.iter().any(is_near))
}

fn alpn(spec: &Listener, value: &str) -> Result<Vec<String>, String> {
    let names: Vec<&str> = value.split(',').map(str::trim).collect();
    let is_name =
        |name: &&str| (1..=MAX_NAME).contains(&name.len()) && name.bytes().all(|it| it.is_ascii_graphic());
    if names.len() > MAX_PROTOCOLS || !names.iter().all(is_name) {
        return Err(format!(
            "is `{value}`: list 1 to {MAX_PROTOCOLS} comma-separated protocol names, such as `h2,http/1.1`"
        ));
    }
    match names.iter().find(|name| spec.protocol == ProtocolType::Https && !HTTP_ALPN.contains(name)) {
        Some(name) => {
            Err(format!("has `{name}`, which an HTTPS listener does not support: use {}", one_of(HTTP_ALPN)))
        }
        None => Ok(names.into_iter().map(String::from).collect()),
    }
}

fn starttls(spec: &Listener, value: &str) -> Result<StartTls, String> {
    match value {
        _ if spec.protocol != ProtocolType::Tls => {
            Err("needs a listener of protocol TLS: remove it, or change the protocol".into())
        }
        "postgresql" => Ok(StartTls::Postgresql),
        _ => Err(format!("is `{value}`: use `postgresql`")),
    }
}

fn client_depth(value: &str, validates: bool) -> Result<u8, String> {
    if !validates {
        return Err(format!(
            "needs a listener that validates clients: add `{CLIENT_CA_SECRET}`, or remove the option"
        ));
    }
    value.parse().map_err(|_| format!("is `{value}`: use a number from 0 to 255"))
}

fn client_crl(value: &str, validates: bool) -> Result<bool, String> {
    match value {
        "true" if !validates => Err(
            "needs an HTTPS listener on a port that validates clients: set `tls.frontend` of the Gateway, or remove the option".into(),
        ),
        "true" => Ok(true),
        "false" => Ok(false),
        _ => Err(format!("is `{value}`: use `true` or `false`")),
    }
}

/// Returns whether a TLS option is one of Postern's, and applies to the listener.
fn has_effect(spec: &Listener, name: &str) -> bool {
    let mode = spec.tls.as_ref().and_then(|tls| tls.mode.as_ref());
    name == STARTTLS
        || OF_CLIENTS.contains(&name)
        || (OF_TERMINATION.contains(&name) && mode != Some(&CertificateMode::Passthrough))
}

/// Returns notes about the options that have no effect. Most belong to another implementation, which their prefix names.
pub(crate) fn ignored(parent: &ParentKey, listeners: &[Listener]) -> impl Iterator<Item = Note> {
    listeners.iter().filter_map(|spec| {
        let options = spec.tls.as_ref()?.options.keys().map(String::as_str);
        let names: Vec<&str> = options.filter(|name| !has_effect(spec, name)).collect();
        let hint = match names.iter().any(|name| name.starts_with(PREFIX)) {
            true => format!(
                ". Postern supports `{STARTTLS}`, and on listeners that terminate TLS `{}`",
                [&OF_TERMINATION[..], &OF_CLIENTS[..]].concat().join("`, `")
            ),
            false => String::new(),
        };
        (!names.is_empty()).then(|| Note {
            kind: parent.kind,
            object: parent.key.clone(),
            message: format!(
                "`tls.options` of listener `{}` have no effect: {}{hint}",
                spec.name,
                names.join(", ")
            ),
        })
    })
}
