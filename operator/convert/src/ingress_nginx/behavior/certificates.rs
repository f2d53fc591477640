//! Converts the `auth-tls-*` annotations. The host's listener verifies client certificates, and AccessPolicies require them.

use postern_api::types::{
    AuthenticationMethod, AuthenticationSettings, ClientCaSecret, ClientCertificateSettings,
};
use postern_config::routing::check_regex;
use serde_json::Value;

use super::Draft;
use super::draft::Origin;
use super::headers::entry;
use crate::ingress_nginx::Verdict;
use crate::ingress_nginx::source::Source;

const SECRET: &str = "auth-tls-secret";
const MODE: &str = "auth-tls-verify-client";
const PASSES: &str = "auth-tls-pass-certificate-to-upstream";

/// Adds the checks for the client certificates that one Ingress requires of all clients of the host.
pub(super) fn apply(draft: &mut Draft<'_>) {
    let Some(source) = draft.server.clients_of else { return };
    let mode = source.annotations.get(MODE).unwrap_or("on");
    report(draft, source, mode);
    let subject = subject_pattern(draft, source);
    if mode == "off" && subject.is_none() {
        return;
    }
    let named = source.annotations.get(SECRET).unwrap_or_default();
    let Some(secret) = draft.secret(Origin { source, name: SECRET }, named) else { return };
    let any = ClientCertificateSettings {
        secret_ref: Some(ClientCaSecret {
            name: secret.name.clone(),
            namespace: Some(secret.namespace.clone()),
        }),
        subject_pattern: None,
        refusal_status: None,
        refusal_redirect: None,
        header: None,
    };
    let is_exact = draft.options.mode.replaces_nginx;
    let refusal_redirect = error_page(draft, source, is_exact && mode == "on");
    let required = ClientCertificateSettings {
        refusal_status: is_exact.then_some(400),
        refusal_redirect,
        ..any.clone()
    };
    let matching = subject.map(|pattern| ClientCertificateSettings {
        subject_pattern: Some(pattern),
        refusal_status: Some(403),
        ..any
    });
    // nginx checks client certificates before anything else, so their policy goes first. If the TLS handshake already does the
    // whole check, the policy goes last instead, because inserting it would change the numbered names of the others.
    let place = if is_exact || matching.is_some() { 0 } else { draft.policies.access.len() };
    let methods = (mode == "on").then_some(required).into_iter().chain(matching);
    draft.policies.access.splice(place..place, methods.map(policy));
}

fn policy(certificate: ClientCertificateSettings) -> Value {
    let method = AuthenticationMethod {
        basic: None,
        api_key: None,
        client_certificate: Some(certificate),
        jwt: None,
        oidc: None,
    };
    let settings = serde_json::to_value(AuthenticationSettings { any_of: vec![method] });
    Value::from_iter([("authentication", settings.expect("the types of the API serialize"))])
}

/// Reports whether an annotation is supported, if it is set on `source`, the Ingress that configures the
/// host's client certificates.
fn judge(draft: &mut Draft<'_>, source: &Source<'_>, name: &'static str, verdict: Verdict) {
    if source.annotations.get(name).is_some() {
        draft.judge_at(Origin { source, name }, verdict);
    }
}

fn report(draft: &mut Draft<'_>, source: &Source<'_>, mode: &str) {
    let own = &draft.location.source.annotations;
    let own_settings = (own.get(SECRET), own.get(MODE).unwrap_or("on"));
    if own_settings.0.is_some() && own_settings != (source.annotations.get(SECRET), mode) {
        let what = format!(
            "the host has the client certificate settings of Ingress {}, and this Secret is not read: while it cannot be used, \
             ingress-nginx refuses all requests for the host",
            source.key
        );
        draft.change(SECRET, what);
    }
    let changed = |what: &str| Verdict::Changed(what.into());
    let is_exact = draft.options.mode.replaces_nginx;
    let of_mode = match mode {
        "off" | "on" | "optional" => Verdict::Kept,
        "optional_no_ca" if is_exact => {
            changed("a certificate that the CA has not issued counts as none, so backends do not get it")
        }
        _ => Verdict::Unsupported("use `on`, `optional` or `off`: certificates are always verified".into()),
    };
    judge(draft, source, MODE, of_mode);
    let of_secret = match mode {
        "off" => return,
        "optional" => changed("an invalid certificate ends the handshake instead of getting 400"),
        "on" if !is_exact => changed(
            "a missing or invalid certificate ends the handshake instead of getting 400, and requests without TLS are not served",
        ),
        "on" if draft.to_https.is_none() || draft.options.skips_redirects() => {
            changed("requests without TLS get 400, where ingress-nginx serves them without a certificate")
        }
        _ => Verdict::Kept,
    };
    judge(draft, source, SECRET, of_secret);
    judge(draft, source, PASSES, Verdict::Kept);
    judge(draft, source, "auth-tls-verify-depth", Verdict::Kept);
}

/// Converts `auth-tls-match-cn` to a regular expression for the whole subject. nginx matches the value anywhere in the subject.
fn subject_pattern(draft: &mut Draft<'_>, source: &Source<'_>) -> Option<String> {
    let origin = Origin { source, name: "auth-tls-match-cn" };
    let text = source.annotations.get(origin.name)?;
    let pattern = format!(".*(?:{text}).*");
    // The value must be valid by itself, or its parentheses could close the group around it.
    let checked = check_regex(text).and_then(|()| check_regex(&pattern));
    draft.or_refuse(origin, checked.map_err(|why| format!("change the regular expression: {why}")))?;
    draft.judge_at(origin, Verdict::Kept);
    Some(pattern)
}

/// Returns the URL for clients without a valid certificate, if they get past the handshake and can be sent there.
fn error_page(draft: &mut Draft<'_>, source: &Source<'_>, is_reached: bool) -> Option<String> {
    let origin = Origin { source, name: "auth-tls-error-page" };
    let text = source.annotations.get(origin.name)?;
    let is_url =
        text.parse::<http::Uri>().is_ok_and(|url| matches!(url.scheme_str(), Some("http" | "https")));
    let is_kept = is_reached && is_url && !text.contains('$');
    let what = "clients without a valid certificate are not redirected: that needs --ingress-drop-in, auth-tls-verify-client \
                `on`, and a URL without variables";
    draft.judge_at(origin, if is_kept { Verdict::Kept } else { Verdict::Changed(what.into()) });
    is_kept.then(|| text.into())
}

/// Returns the `SetHeaders` entries for the `ssl-client-*` request headers, which nginx sets on hosts with client certificates.
pub(super) fn headers(draft: &Draft<'_>) -> Vec<Value> {
    let Some(source) = draft.server.clients_of else { return Vec::new() };
    let value = |part: &str| format!("%{{tls.client.{part}}}");
    let whole = if source.annotations.is_on(PASSES, false) { value("certificate") } else { String::new() };
    vec![
        entry("ssl-client-cert", &whole),
        entry("ssl-client-issuer-dn", &value("issuer")),
        entry("ssl-client-subject-dn", &value("subject")),
        entry("ssl-client-verify", &value("verify")),
    ]
}
