//! Translates HTTPFilters of the type Credential. No message quotes the content of the Secret.

use postern_api::types::{CredentialSettings, KeyReference, Secret};
use postern_config::{Credential, ObjectKey, SecretText};

use super::{headers, invalid, text};
use crate::inputs::Inputs;
use crate::refusal::{Reason, Refusal};
use crate::tls::certificates::raw_entry;

/// The longest entry of a Secret that can be a credential, in bytes.
pub const MAX_CREDENTIAL: usize = 16 * 1024;
/// The type of Secrets that cannot hold a credential. The operator keeps only their certificates and keys, and no key stores.
pub const TLS_SECRET_TYPE: &str = "kubernetes.io/tls";

pub(super) fn translate(
    inputs: &Inputs<'_>,
    namespace: &str,
    wanted: &CredentialSettings,
) -> Result<Credential, Refusal> {
    let header = headers::name("credential.header", wanted.header.as_deref().unwrap_or("authorization"))?;
    let prefix = text("credential.prefix", wanted.prefix.as_deref().unwrap_or_default())?.trim_ascii_start();
    if http::HeaderValue::from_bytes(prefix.as_bytes()).is_err() {
        return invalid("`credential.prefix` has control characters: remove them");
    }
    let KeyReference { name, key } = &wanted.secret_ref;
    let secret = ObjectKey::new(namespace, name.as_str());
    let value = read(inputs, &secret, key).map_err(|why| {
        Reason::ReferenceUnresolved.because(format!("`credential.secretRef`: Secret `{secret}` {why}"))
    })?;
    Ok(Credential {
        header,
        value: SecretText::new(format!("{prefix}{value}")),
        origin: format!("key {key} of Secret {secret}"),
    })
}

/// Returns an entry of a Secret without the whitespace around it, such as the newline that ends a file. An error is a phrase that
/// follows "Secret NAME", such as "has no key".
fn read<'a>(inputs: &Inputs<'a>, name: &ObjectKey, key: &str) -> Result<&'a str, String> {
    let secret = opaque(inputs, name, "credential")?;
    // The operator drops Secret entries above `MAX_CREDENTIAL` bytes, so it cannot tell them from missing ones.
    let bytes = raw_entry(secret, key).filter(|bytes| bytes.len() <= MAX_CREDENTIAL).ok_or_else(|| {
        format!("has no key `{key}` with a value of at most {} KiB: add it", MAX_CREDENTIAL / 1024)
    })?;
    match str::from_utf8(bytes.trim_ascii()) {
        Ok("") => Err(format!("has an empty value in `{key}`: put the credential there")),
        Ok(value) if http::HeaderValue::from_bytes(value.as_bytes()).is_ok() => Ok(value),
        _ => Err(format!("holds a value in `{key}` that a header cannot carry: use one line of text")),
    }
}

/// Returns a Secret, unless it is missing or of the TLS type, which cannot hold credentials. `content` is what the error calls
/// the credential. An error is a phrase that follows "Secret NAME".
pub(crate) fn opaque<'a>(inputs: &Inputs<'a>, name: &ObjectKey, content: &str) -> Result<&'a Secret, String> {
    let secret = inputs.get::<Secret>(name).ok_or_else(|| inputs.why_no_secret(name))?;
    if secret.type_.as_deref() == Some(TLS_SECRET_TYPE) {
        return Err(format!(
            "has the type {TLS_SECRET_TYPE}: put the {content} into a Secret of type Opaque"
        ));
    }
    Ok(secret)
}
