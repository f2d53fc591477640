//! Reads the password hashes, keys and client secrets of an AccessPolicy. No message quotes a value.
//!
//! Earlier contents are never used in place of a missing or broken Secret: a revoked credential must stop working.

use std::collections::BTreeMap;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use postern_api::manifest::has_unset_variable;
use postern_api::types::{EntryReference, KeySecret, PasswordFile};
use postern_config::{ObjectKey, SecretKey, SecretText, access, htpasswd};
use sha2::{Digest, Sha256};

use super::Draft;
use crate::credential::{MAX_CREDENTIAL, opaque};
use crate::inputs::Inputs;
use crate::inputs::grants::Referrer;
use crate::kinds::Kind;
use crate::policy::variables::{self, FACT, HINT};
use crate::refusal::{Reason, one_of};

/// The most encryption keys for the session cookies of one OIDC login. A data plane may have to try each of them on a cookie.
const MAX_SESSION_KEYS: usize = 8;

/// The data of a Secret.
type Entries<'a> = BTreeMap<&'a str, &'a [u8]>;

/// Returns the password hash of each user.
pub(super) fn users(
    draft: &mut Draft<'_, '_>,
    field: &str,
    wanted: &PasswordFile,
) -> Option<BTreeMap<String, String>> {
    let secret = ObjectKey::new(wanted.namespace.as_deref().unwrap_or(draft.namespace), wanted.name.as_str());
    let has_entry_per_user = wanted.entry_per_user == Some(true);
    if has_entry_per_user && wanted.key.is_some() {
        draft.refuse(format!("`{field}.key` is not for `entryPerUser`, which reads all keys: remove it"));
    }
    let from = Referrer { kind: draft.kind, namespace: draft.namespace };
    if let Err(refusal) = draft.inputs.permit(from, Kind::Secret, &secret) {
        draft.unresolved.push(refusal.reason.because(format!("`{field}`: {}", refusal.message)));
        return None;
    }
    let keys = wanted.key.as_deref().map_or(PasswordFile::DEFAULT_KEYS.to_vec(), |key| vec![key]);
    let follows_nginx = draft.inputs.follows_nginx();
    let file = read_permitted(draft, field, &secret, |entries| {
        let hashed = |bytes: &[u8], field| {
            if follows_nginx { without_plain_passwords(bytes, field) } else { bytes.to_vec() }
        };
        if has_entry_per_user {
            let entries = Vec::from_iter(entries.into_iter().map(|(user, value)| (user, hashed(value, 0))));
            return htpasswd::of_entries(entries.iter().map(|(user, hash)| (*user, hash.as_slice())));
        }
        let (key, bytes) = keys.iter().find_map(|key| entries.get_key_value(key)).ok_or_else(|| {
            let (keys, limit) = (one_of(keys.iter().map(|key| format!("`{key}`"))), MAX_CREDENTIAL / 1024);
            format!("has no key {keys} with an htpasswd file: add it, under the key `auth` if it has more than {limit} KiB")
        })?;
        // If no line has a hash, nginx refuses every password, so Postern can do the same. That does not hold for a file with
        // hashes that Postern cannot check: nginx might accept their passwords.
        let lacks_hash = |line: &[u8]| {
            line.split(|byte| *byte == b':').nth(1).is_none_or(|hash| hash.trim_ascii().is_empty())
        };
        if follows_nginx && bytes.split(|byte| *byte == b'\n').all(lacks_hash) {
            let warnings =
                vec!["no user has a password, so all requests get 401: add one with `htpasswd -B`".into()];
            return Ok(htpasswd::Htpasswd { users: BTreeMap::new(), warnings });
        }
        htpasswd::parse(&hashed(bytes, 1)).map_err(|why| format!("cannot be used because of `{key}`: {why}"))
    })?;
    draft
        .warnings
        .extend(file.warnings.iter().map(|warning| format!("`{field}`: Secret `{secret}`: {warning}")));
    Some(file.users)
}

/// Replaces each `{PLAIN}PASSWORD` in an htpasswd file with its `{SHA}` hash. `field` is the index of the password among the
/// colon-separated fields of a line.
fn without_plain_passwords(file: &[u8], field: usize) -> Vec<u8> {
    let lines = file.split(|byte| *byte == b'\n').map(|line| {
        let line = line.strip_suffix(b"\r").unwrap_or(line);
        let fields = line.split(|byte| *byte == b':').enumerate().map(|(index, text)| {
            match text.strip_prefix(b"{PLAIN}").filter(|_| index == field) {
                Some(password) => {
                    let hash =
                        aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA1_FOR_LEGACY_USE_ONLY, password);
                    format!("{{SHA}}{}", STANDARD.encode(hash)).into_bytes()
                }
                None => text.to_vec(),
            }
        });
        Vec::from_iter(fields).join(&b':')
    });
    Vec::from_iter(lines).join(&b'\n')
}

/// Returns the name of each API key by its digest. Two Secrets may have different keys of one name, so that a key can be rotated.
pub(super) fn keys(draft: &mut Draft<'_, '_>, field: &str, wanted: &[KeySecret]) -> BTreeMap<String, String> {
    let mut names = BTreeMap::new();
    for (index, secret) in wanted.iter().enumerate() {
        let field = format!("{field}[{index}]");
        check_variables(draft, &field, &secret.name, Use::Keys);
        read(draft, &field, &secret.name, |entries| {
            if entries.is_empty() {
                return Err("has no API key: add an entry with the name of a client and its key".into());
            }
            for (name, key) in entries {
                let known: &mut String = names.entry(digest(name, key)?).or_insert_with(|| name.into());
                if known != name {
                    return Err(format!(
                        "has the same API key in `{name}` as in `{known}`: give each client its own key"
                    ));
                }
            }
            Ok(())
        });
    }
    names
}

/// Returns the digest of a key without the whitespace around it, such as the newline that ends a file.
fn digest(name: &str, key: &[u8]) -> Result<String, String> {
    match key.trim_ascii() {
        [] => Err(format!("has an empty API key in `{name}`: put the key there, or remove the entry")),
        key if http::HeaderValue::from_bytes(key).is_err() => {
            Err(format!("has an API key in `{name}` that a header cannot carry: use one line of text"))
        }
        key => Ok(Sha256::digest(key).iter().map(|byte| format!("{byte:02x}")).collect()),
    }
}

/// Returns a JSON Web Key Set that has a usable key.
pub(super) fn key_set(draft: &mut Draft<'_, '_>, field: &str, wanted: &EntryReference) -> Option<SecretText> {
    let key = wanted.key.as_deref().unwrap_or("jwks");
    read(draft, field, &wanted.name, |entries| {
        let json = text(&entries, key, "a JSON Web Key Set")?;
        access::key_set::check(json).map_err(|why| format!("cannot be used because of `{key}`: {why}"))?;
        Ok(SecretText::new(json))
    })
}

/// Returns a Secret's entry that is one line of text. `content` says in messages what belongs there.
pub(super) fn line(
    draft: &mut Draft<'_, '_>,
    field: &str,
    wanted: &EntryReference,
    default_key: &str,
    content: &str,
) -> Option<String> {
    let key = wanted.key.as_deref().unwrap_or(default_key);
    check_variables(draft, field, &wanted.name, Use::Sent(key));
    read(draft, field, &wanted.name, |entries| match text(&entries, key, content)? {
        line if line.contains(char::is_control) => {
            Err(format!("has control characters in `{key}`: use one line of text"))
        }
        line => Ok(line.to_owned()),
    })
}

/// Returns a Secret's entry without the whitespace around it, such as the newline that ends a file.
fn text<'a>(entries: &Entries<'a>, key: &str, content: &str) -> Result<&'a str, String> {
    let bytes = entries.get(key).filter(|it| it.len() <= MAX_CREDENTIAL).ok_or_else(|| {
        format!(
            "has no key `{key}` with a value of at most {} KiB: put {content} there",
            MAX_CREDENTIAL / 1024
        )
    })?;
    let text = str::from_utf8(bytes.trim_ascii()).ok().filter(|it| !it.is_empty());
    text.ok_or_else(|| format!("has no text in `{key}`: put {content} there"))
}

/// Returns the keys of a login's cookies, with the one that encrypts first. Entries are not trimmed, because they may be binary.
pub(super) fn session_keys(
    draft: &mut Draft<'_, '_>,
    field: &str,
    wanted: &KeySecret,
) -> Option<Vec<SecretKey>> {
    check_variables(draft, field, &wanted.name, Use::Keys);
    read(draft, field, &wanted.name, |mut entries| {
        if entries.len() > MAX_SESSION_KEYS {
            return Err(format!(
                "has more than {MAX_SESSION_KEYS} entries: remove the keys that are no longer needed"
            ));
        }
        let current =
            entries.remove_entry("current").ok_or("has no key `current`: put 32 random bytes there")?;
        let key = |(name, bytes): (&str, &[u8])| match bytes.len() < 32 {
            true => Err(format!("has fewer than 32 bytes in `{name}`: put 32 random bytes there")),
            false => Ok(SecretKey::new(<[u8; 32]>::from(Sha256::digest(bytes)))),
        };
        [current].into_iter().chain(entries).map(key).collect()
    })
}

/// What a policy does with a Secret.
#[derive(Clone, Copy, Eq, PartialEq)]
enum Use<'a> {
    /// Each entry is a key that admits any client that knows it.
    Keys,
    /// The policy sends this entry to an identity provider, which refuses a wrong value.
    Sent(&'a str),
}

/// Records the first used entry of a Secret that contains an unsubstituted variable, such as `${API_KEY}`.
fn check_variables(draft: &mut Draft<'_, '_>, field: &str, name: &str, used: Use<'_>) {
    let secret = ObjectKey::new(draft.namespace, name);
    let found = entries(draft.inputs, &secret).unwrap_or_default().into_iter().find(|(key, bytes)| {
        (used == Use::Keys || used == Use::Sent(key)) && str::from_utf8(bytes).is_ok_and(has_unset_variable)
    });
    let Some((key, _)) = found else { return };
    let place = format!("`{key}` of Secret `{secret}`");
    if used == Use::Keys && variables::are_refused(draft.inputs) {
        draft
            .unresolved
            .push(Reason::ReferenceUnresolved.because(format!("`{field}`: {place} {FACT}: {HINT}")));
    } else {
        draft.risks.push(variables::risk(field, &place));
    }
}

/// Returns the result of `parse` for a Secret, or records why the Secret is unresolved. An error of `parse` is a phrase that
/// follows "Secret NAME".
fn read<T>(
    draft: &mut Draft<'_, '_>,
    field: &str,
    name: &str,
    parse: impl FnOnce(Entries<'_>) -> Result<T, String>,
) -> Option<T> {
    let secret = ObjectKey::new(draft.namespace, name);
    read_permitted(draft, field, &secret, parse)
}

/// Like [`read`], for a Secret of any namespace. The caller has checked that the policy may refer to it.
fn read_permitted<T>(
    draft: &mut Draft<'_, '_>,
    field: &str,
    secret: &ObjectKey,
    parse: impl FnOnce(Entries<'_>) -> Result<T, String>,
) -> Option<T> {
    let refusal = |why| Reason::ReferenceUnresolved.because(format!("`{field}`: Secret `{secret}` {why}"));
    entries(draft.inputs, secret).and_then(parse).map_err(|why| draft.unresolved.push(refusal(why))).ok()
}

fn entries<'a>(inputs: &Inputs<'a>, name: &ObjectKey) -> Result<Entries<'a>, String> {
    let secret = opaque(inputs, name, "credentials")?;
    let data = secret.data.iter().flatten().map(|(key, bytes)| (key.as_str(), bytes.0.as_slice()));
    let mut entries = Entries::from_iter(data);
    // Files may have entries in `stringData`, which the API server would have folded into `data`.
    entries.extend(secret.string_data.iter().flatten().map(|(key, text)| (key.as_str(), text.as_bytes())));
    // The operator drops Secret entries above `MAX_CREDENTIAL` bytes, so it cannot tell them from missing ones.
    entries.retain(|key, bytes| bytes.len() <= MAX_CREDENTIAL || PasswordFile::DEFAULT_KEYS.contains(key));
    Ok(entries)
}
