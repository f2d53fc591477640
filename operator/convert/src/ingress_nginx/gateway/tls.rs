//! Converts the keys of ingress-nginx's ConfigMap that set the TLS versions, algorithms and protocols that clients may use.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::{CipherSuite, TlsVersion};

use super::Keys;
use crate::ingress_nginx::Options;
use crate::ingress_nginx::snippet::{Level, Reader};

const PROTOCOLS: &str = "ssl-protocols";
const CIPHERS: &str = "ssl-ciphers";
/// The default of `ssl-ciphers`, without its DHE suites. For each key type, Postern offers the same suites in the same order.
const DEFAULT_CIPHERS: &str = "ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES256-GCM-SHA384:\
    ECDHE-RSA-AES256-GCM-SHA384:ECDHE-ECDSA-CHACHA20-POLY1305:ECDHE-RSA-CHACHA20-POLY1305";
const CURVES: &str = "ssl-ecdh-curve";
const MIN_VERSION: &str = "postern.dev/tls-min-version";
/// The TLS versions that nginx knows and that Postern never accepts.
const OLD_VERSIONS: [&str; 4] = ["sslv2", "sslv3", "tlsv1", "tlsv1.1"];

/// What ingress-nginx's ConfigMap asks of HTTPS listeners.
#[derive(Clone, Debug)]
pub struct TlsSettings {
    /// The TLS version, if only one is allowed.
    only: Option<TlsVersion>,
    /// The suites of TLS 1.2, in the syntax of OpenSSL.
    ciphers: Option<String>,
    groups: Option<String>,
    has_http2: bool,
}

impl TlsSettings {
    /// Reads the TLS settings of the ConfigMap. Its `server-snippet` is part of every server, and so overrides its `ssl-*` keys.
    pub(super) fn of_config_map(keys: &mut Keys<'_>) -> Self {
        let has_http2 = Self::read(keys).has_http2;
        let all = Self::read(&mut Keys::new(&of_all_hosts(keys.data)));
        // Drop a cipher list that equals the default, or `diff` and `replay` would report a change that no client can see.
        Self { has_http2, ciphers: all.ciphers.filter(|list| !is_default(list)), ..all }
    }

    /// Returns the `tls.options` of a host that has its `own` values for some keys of the ConfigMap.
    pub(in crate::ingress_nginx) fn of_host(
        mut own: BTreeMap<String, String>,
        options: &Options,
    ) -> BTreeMap<String, String> {
        if options.mode.replaces_nginx && !own.is_empty() {
            let of_gateway = of_all_hosts(&options.config_map);
            own.retain(|key, value| of_gateway.get(key) != Some(&*value));
        }
        let mut all = BTreeMap::new();
        Self::read(&mut Keys::new(&own)).add_to(&mut all);
        all
    }

    fn read(keys: &mut Keys<'_>) -> Self {
        let only = only_version(keys);
        let list = keys.text(CIPHERS).filter(|_| only != Some(TlsVersion::Tls13));
        let groups = keys.text(CURVES).filter(|list| *list != "auto").map(Into::into);
        let has_http2 = keys.is_on("use-http2", true);
        Self { only, ciphers: list.map(|list| ciphers(keys, list)), groups, has_http2 }
    }

    /// Adds these settings to the `tls.options` of a listener, except for the options that it already has.
    pub fn add_to(&self, options: &mut BTreeMap<String, String>) {
        let only = self.only.filter(|_| !options.contains_key(MIN_VERSION));
        let lacks_tls13 = only == Some(TlsVersion::Tls12);
        let suites = self.ciphers.as_deref().or(lacks_tls13.then_some("ALL")).map(|list| {
            let sign = if lacks_tls13 { "!" } else { "" };
            let of_tls13 = CipherSuite::ALL.iter().filter(|suite| suite.version() == TlsVersion::Tls13);
            Vec::from_iter(of_tls13.map(|suite| format!("{sign}{suite}")).chain([list.into()])).join(":")
        });
        let wanted = [
            (MIN_VERSION, (only == Some(TlsVersion::Tls13)).then(|| "1.3".to_owned())),
            ("postern.dev/tls-cipher-suites", suites),
            ("postern.dev/tls-groups", self.groups.clone()),
            ("postern.dev/alpn", (!self.has_http2).then(|| "http/1.1".to_owned())),
        ];
        for (name, value) in wanted.into_iter().filter_map(|(name, value)| Some((name, value?))) {
            options.entry(name.into()).or_insert(value);
        }
    }
}

/// Returns the values of the TLS version and algorithm keys for a server without annotations.
fn of_all_hosts(data: &BTreeMap<String, String>) -> BTreeMap<String, String> {
    let entry = |key: &str| Some((key.to_owned(), data.get(key)?.trim().to_owned()));
    let mut all = BTreeMap::from_iter([PROTOCOLS, CIPHERS, CURVES].into_iter().filter_map(entry));
    if let Some(text) = data.get("server-snippet") {
        let snippet = Reader::new(&BTreeSet::new()).read_convertible(&[text.as_str()], Level::Server);
        all.extend(snippet.unwrap_or_default().tls);
    }
    all
}

/// Reads `ssl-protocols`, and returns the TLS version if only one is allowed. A list without a supported version means TLS 1.3.
fn only_version(keys: &mut Keys<'_>) -> Option<TlsVersion> {
    let list = keys.text(PROTOCOLS)?.to_ascii_lowercase();
    let has = |version: &str| list.split_whitespace().any(|word| word == version);
    let is_known = |word: &str| OLD_VERSIONS.contains(&word) || ["tlsv1.2", "tlsv1.3"].contains(&word);
    if !list.split_whitespace().all(is_known) {
        keys.changed(
            PROTOCOLS,
            "a word that is no version is left out: use `TLSv1.2`, `TLSv1.3` or both, without commas",
        );
    } else if OLD_VERSIONS.into_iter().any(has) {
        keys.changed(PROTOCOLS, "versions before TLS 1.2 are never accepted");
    }
    match (has("tlsv1.2"), has("tlsv1.3")) {
        (true, true) => None,
        (true, false) => Some(TlsVersion::Tls12),
        (false, true) => Some(TlsVersion::Tls13),
        (false, false) => {
            let what = "it has no version that Postern supports, so only TLS 1.3 is accepted: use `TLSv1.2`, `TLSv1.3` or both";
            keys.changed(PROTOCOLS, what);
            Some(TlsVersion::Tls13)
        }
    }
}

/// Returns the entries of `ssl-ciphers` without TLS 1.3 suites, on which the list has no effect in nginx.
fn ciphers(keys: &mut Keys<'_>, list: &str) -> String {
    let entries = Vec::from_iter(
        list.split([':', ',', ' ']).filter(|entry| !entry.is_empty() && !entry.contains("TLS_")),
    );
    let is_whole = |entry: &&str| {
        let is_modern = entry.contains("ECDH") && (entry.contains("GCM") || entry.contains("CHACHA20"));
        is_modern || entry.starts_with(['!', '-', '+', '@'])
    };
    if !entries.iter().all(is_whole) {
        keys.changed(CIPHERS, "only its suites with ECDHE and AES-GCM or ChaCha20 are accepted");
    }
    entries.join(":")
}

/// Returns whether the result of [`ciphers`] selects what listeners offer without a list.
fn is_default(list: &str) -> bool {
    list.split(':').filter(|entry| !entry.starts_with("DHE-")).eq(DEFAULT_CIPHERS.split(':'))
}
