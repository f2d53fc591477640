//! The OpenTelemetry collector that parameters name, and the headers for it.

use std::collections::BTreeMap;

use http::{HeaderName, HeaderValue};
use postern_api::types::{OtlpProtocol, OtlpProvider, Secret};
use postern_config::{BackendKey, ObjectKey, Otlp, SecretText};

use crate::backend::destination::Destination;
use crate::filters::is_framing;
use crate::inputs::Inputs;
use crate::inputs::grants::Referrer;
use crate::kinds::Kind;
use crate::refusal::{Reason, Refusal};
use crate::stage::Context;
use crate::tls::certificates;
use crate::{backend, parameters};

/// The entry of a Secret that has the headers for a collector.
pub const HEADERS_ENTRY: &str = "otlp-headers";

/// Follows the references of a telemetry provider in the parameters of a namespace.
pub(super) fn resolve(
    context: &Context<'_>,
    gateway: &ObjectKey,
    namespace: &str,
    provider: &OtlpProvider,
) -> Result<(BackendKey, Otlp), Refusal> {
    let inputs = &context.inputs;
    let from = Referrer { kind: parameters::KIND, namespace };
    let (collector, _) = backend::resolve(inputs, from, &provider.backend_ref)?;
    let secret = provider.headers_secret_name.as_ref().map(|name| ObjectKey::new(namespace, name));
    let destination = Destination::of(context, collector.kind, &collector.object);
    let client_certificate = destination.and_then(|it| it.client_certificate.as_ref()).map(|(key, _)| key);
    // The owner of a Gateway's namespace can read its data planes' configuration, so the Gateway needs a grant too.
    for credential in secret.iter().chain(client_certificate) {
        inputs.permit(
            Referrer { kind: Kind::Gateway, namespace: &gateway.namespace },
            Kind::Secret,
            credential,
        )?;
    }
    let headers = secret.map(|secret| of_secret(inputs, &secret)).transpose()?.unwrap_or_default();
    Ok((collector, Otlp { is_http: provider.protocol == Some(OtlpProtocol::Http), headers }))
}

fn of_secret(inputs: &Inputs<'_>, key: &ObjectKey) -> Result<BTreeMap<String, SecretText>, Refusal> {
    let refuse = |why: &str| Reason::InvalidParameters.because(format!("Secret `{key}` {why}"));
    let secret = inputs.get::<Secret>(key).ok_or_else(|| refuse(&inputs.why_no_secret(key)))?;
    let text = certificates::entry(secret, HEADERS_ENTRY).map_err(|why| refuse(&why))?;
    let lines = text.trim_end().lines().map(|line| line.split_once(':').unwrap_or_default());
    headers(lines).map_err(|place| {
        refuse(&format!(
            "has an invalid or reserved header in line {} of {HEADERS_ENTRY}: use the format `NAME: VALUE`",
            place + 1
        ))
    })
}

/// Returns headers by their names in lower case, keeping the first of each name. Fails with the index of a header that is
/// malformed or that OTLP itself needs, and not with its text, which may be a secret.
pub(super) fn headers<'a>(
    all: impl Iterator<Item = (&'a str, &'a str)>,
) -> Result<BTreeMap<String, SecretText>, usize> {
    let mut headers = BTreeMap::new();
    for (place, (name, value)) in all.enumerate() {
        let name = HeaderName::try_from(name).map_err(|_| place)?.to_string();
        if is_framing(&name) || name == "content-type" || HeaderValue::from_bytes(value.as_bytes()).is_err() {
            return Err(place);
        }
        headers.entry(name).or_insert_with(|| SecretText::new(value.trim()));
    }
    Ok(headers)
}
