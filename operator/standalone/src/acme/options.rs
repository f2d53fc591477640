//! The flags that choose a CA and the account there.

use std::fmt::Display;
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use instant_acme::{ExternalAccountKey, LetsEncrypt};
use postern_output::failure::{Failure, Message};
use rustls::RootCertStore;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;

const MAX_FILE_SIZE: u64 = 4 << 20;

/// The flags of automatic certificates.
#[derive(clap::Args)]
pub struct AcmeOptions {
    /// Order and renew certificates for missing Secrets from this CA: letsencrypt, letsencrypt-staging, or the https:// URL of an ACME
    /// directory. The CA has to reach each host on port 443
    #[arg(long, value_name = "CA", value_parser = directory, conflicts_with = "dev")]
    #[arg(requires_all = ["state", "acme_accept_terms"])]
    pub(super) acme: Option<String>,
    /// Accept the terms of service of that CA
    #[arg(long, requires = "acme")]
    pub(super) acme_accept_terms: bool,
    /// Address at which that CA can contact you
    #[arg(long, value_name = "ADDRESS", value_parser = email, requires = "acme")]
    pub(super) acme_email: Option<String>,
    /// Trust the CA certificates in this PEM file for connections to the ACME server, instead of those of the system
    #[arg(long, value_name = "FILE", requires = "acme")]
    acme_ca_file: Option<PathBuf>,
    /// External account binding, which some CAs require: the key ID, and a file with the HMAC key in base64url
    #[arg(long, value_name = "ID=FILE", value_parser = binding, requires = "acme")]
    acme_eab: Option<(String, PathBuf)>,
}

impl AcmeOptions {
    /// Returns the CAs that may vouch for the ACME server.
    pub(super) fn roots(&self) -> Result<Arc<RootCertStore>, Failure> {
        let Some(path) = &self.acme_ca_file else { return Ok(postern_dataplane::system_root_store()) };
        let (text, mut roots) = (read("--acme-ca-file", path)?, RootCertStore::empty());
        roots
            .add_parsable_certificates(CertificateDer::pem_slice_iter(text.as_bytes()).map_while(Result::ok));
        if roots.is_empty() {
            return Err(unusable("--acme-ca-file", path, &"it has no certificate in PEM"));
        }
        Ok(Arc::new(roots))
    }

    /// Returns the key of the external account.
    pub(super) fn binding(&self) -> Result<Option<ExternalAccountKey>, Failure> {
        let Some((id, path)) = &self.acme_eab else { return Ok(None) };
        let text = read("--acme-eab", path)?.replace('+', "-").replace('/', "_");
        match URL_SAFE_NO_PAD.decode(text.trim().trim_end_matches('=')) {
            Ok(key) if !key.is_empty() => Ok(Some(ExternalAccountKey::new(id.clone(), &key))),
            _ => Err(unusable("--acme-eab", path, &"it has to contain only the HMAC key, in base64url")),
        }
    }
}

fn read(flag: &str, path: &Path) -> Result<String, Failure> {
    let mut text = String::new();
    File::open(path)
        .and_then(|file| file.take(MAX_FILE_SIZE).read_to_string(&mut text))
        .map_err(|error| unusable(flag, path, &error))?;
    Ok(text.replace('\u{feff}', ""))
}

fn unusable(flag: &str, path: &Path, why: &dyn Display) -> Failure {
    Failure::Unreadable(Message::new(format!("{flag}: cannot use `{}`: {why}", path.display())))
}

fn directory(text: &str) -> Result<String, &'static str> {
    let is_https = |url: http::Uri| {
        url.scheme_str() == Some("https") && url.authority().is_some_and(|host| !host.as_str().contains('@'))
    };
    match text {
        "letsencrypt" => Ok(LetsEncrypt::Production.url().into()),
        "letsencrypt-staging" => Ok(LetsEncrypt::Staging.url().into()),
        url if url.parse().is_ok_and(is_https) => Ok(url.into()),
        _ => Err("write letsencrypt, letsencrypt-staging, or a URL such as https://ca.example.com/directory"),
    }
}

fn email(text: &str) -> Result<String, &'static str> {
    let is_part = |part: &str| !part.is_empty() && !part.contains(['@', ',', ':', '?', ' ']);
    match text.split_once('@') {
        Some((user, domain)) if is_part(user) && is_part(domain) => Ok(text.into()),
        _ => Err("write one address, such as admin@example.com"),
    }
}

fn binding(text: &str) -> Result<(String, PathBuf), &'static str> {
    match text.rsplit_once('=') {
        Some((id, file)) if !id.is_empty() && !file.is_empty() => Ok((id.into(), file.into())),
        _ => Err("write the key ID, `=`, and the path of a file with the key"),
    }
}
