//! Reads from a verified client certificate whom it names, in the forms that Envoy and nginx use.

use std::fmt::Write as _;

use aws_lc_rs::digest::{SHA256, digest};
use rustls::pki_types::CertificateDer;
use x509_parser::asn1_rs::{Any, Tag, ToDer as _};
use x509_parser::prelude::{AttributeTypeAndValue, FromDer as _, GeneralName, X509Certificate, X509Name};

use crate::net::VerifiedCertificate;

/// The names that OpenSSL has for the attributes of distinguished names, by their OID.
const ATTRIBUTES: [(&str, &str); 20] = [
    ("2.5.4.3", "CN"),
    ("2.5.4.4", "SN"),
    ("2.5.4.5", "serialNumber"),
    ("2.5.4.6", "C"),
    ("2.5.4.7", "L"),
    ("2.5.4.8", "ST"),
    ("2.5.4.9", "street"),
    ("2.5.4.10", "O"),
    ("2.5.4.11", "OU"),
    ("2.5.4.12", "title"),
    ("2.5.4.13", "description"),
    ("2.5.4.15", "businessCategory"),
    ("2.5.4.17", "postalCode"),
    ("2.5.4.42", "GN"),
    ("2.5.4.46", "dnQualifier"),
    ("2.5.4.65", "pseudonym"),
    ("2.5.4.97", "organizationIdentifier"),
    ("0.9.2342.19200300.100.1.1", "UID"),
    ("0.9.2342.19200300.100.1.25", "DC"),
    ("1.2.840.113549.1.9.1", "emailAddress"),
];

/// Describes a certificate. Names that cannot be read stay empty.
pub(super) fn describe(der: &CertificateDer<'_>) -> VerifiedCertificate {
    let parsed = X509Certificate::from_der(der).ok().map(|(_, parsed)| parsed);
    VerifiedCertificate {
        subject: parsed.as_ref().map(|it| distinguished_name(it.subject())).unwrap_or_default(),
        issuer: parsed.as_ref().map(|it| distinguished_name(it.issuer())).unwrap_or_default(),
        alternative_name: parsed.as_ref().and_then(alternative_name),
        sha256: hexadecimal(digest(&SHA256, der).as_ref()),
        der: der.clone().into_owned(),
    }
}

/// Returns the first URI among the subject alternative names, or else the first DNS name.
fn alternative_name(certificate: &X509Certificate<'_>) -> Option<String> {
    let names = &certificate.subject_alternative_name().ok()??.value.general_names;
    let uri = names.iter().find_map(|name| if let GeneralName::URI(uri) = name { Some(*uri) } else { None });
    let host =
        || names.iter().find_map(|name| if let GeneralName::DNSName(it) = name { Some(*it) } else { None });
    uri.or_else(host).map(str::to_owned)
}

/// Formats a name by RFC 2253, like `openssl x509 -nameopt RFC2253`. The parser's own format escapes nothing, so that the common
/// name `a, O=admins` would read as two attributes.
fn distinguished_name(name: &X509Name<'_>) -> String {
    let reversed = |parts: Vec<String>, separator| Vec::from_iter(parts.into_iter().rev()).join(separator);
    reversed(name.iter().map(|set| reversed(set.iter().map(attribute).collect(), "+")).collect(), ",")
}

fn attribute(attribute: &AttributeTypeAndValue<'_>) -> String {
    let (oid, value) = (attribute.attr_type().to_id_string(), attribute.attr_value());
    let name = ATTRIBUTES.iter().find(|(known, _)| *known == oid).map(|(_, name)| *name);
    match name.zip(text(value)) {
        Some((name, text)) => format!("{name}={}", escaped(&text)),
        None => format!("{}=#{}", name.unwrap_or(&oid), hexadecimal(&value.to_der_vec().unwrap_or_default())),
    }
}

/// Decodes a string of ASN.1. Returns `None` for other types, and for invalid encodings.
fn text(value: &Any<'_>) -> Option<String> {
    match value.tag() {
        Tag::Utf8String => String::from_utf8(value.data.to_vec()).ok(),
        Tag::PrintableString | Tag::Ia5String | Tag::T61String | Tag::NumericString | Tag::VisibleString => {
            Some(value.data.iter().copied().map(char::from).collect())
        }
        Tag::BmpString => {
            let (units, []) = value.data.as_chunks() else { return None };
            char::decode_utf16(units.iter().copied().map(u16::from_be_bytes)).collect::<Result<_, _>>().ok()
        }
        _ => None,
    }
}

fn escaped(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for (place, byte) in text.bytes().enumerate() {
        let is_special = match byte {
            b'#' => place == 0,
            b' ' => place == 0 || place + 1 == text.len(),
            _ => b",+\"\\<>;".contains(&byte),
        };
        // Writing to memory does not fail.
        let _ = match byte {
            _ if is_special => write!(out, "\\{}", char::from(byte)),
            b' '..=b'~' => out.write_char(byte.into()),
            _ => write!(out, "\\{byte:02X}"),
        };
    }
    out
}

fn hexadecimal(bytes: &[u8]) -> String {
    let digits = bytes.iter().flat_map(|byte| [byte >> 4, byte & 0x0f]);
    digits.map(|digit| char::from(b"0123456789ABCDEF"[usize::from(digit)])).collect()
}
