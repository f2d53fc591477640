//! What ingress-nginx's ConfigMap forbids in Ingresses: blocked words, risky annotations and snippets.
//!
//! ingress-nginx ignores such an Ingress, and relies on its webhook to keep it out of the cluster. Without that webhook, an edit
//! could hand protected paths to another Ingress, so a forbidden Ingress with checks keeps its paths, which respond with 404.

use k8s_openapi::api::networking::v1::IngressSpec;
use postern_api::nearest::is_typo_of;

use super::annotations::{Annotations, PREFIX, is_cleartext, items};
use super::catalog::{self, Treatment};
use super::controller::WAIVED;
use super::snippet::{Level, Reader, has_refusal, may_guard, may_refuse};
use super::{Options, Verdict};

/// The beginning of the message about an Ingress that ingress-nginx's ConfigMap forbids.
pub const FORBIDDEN: &str = "the Ingress is not served, as by ingress-nginx";

const BLOCKLIST: &str = "annotation-value-word-blocklist";
const RISK_LEVEL: &str = "annotations-risk-level";
/// The keys of ingress-nginx's ConfigMap that forbid annotations, and are enforced when Postern replaces ingress-nginx.
pub(super) const KEYS: [&str; 2] = [BLOCKLIST, RISK_LEVEL];

/// The values of `annotations-risk-level` above `Low`, highest first, each with its annotations.
const RISKS: [(&str, &str); 3] = [
    ("Critical", "auth-snippet configuration-snippet modsecurity-snippet server-snippet stream-snippet"),
    (
        "High",
        "auth-signin auth-tls-error-page auth-tls-match-cn auth-url mirror-host mirror-target modsecurity-transaction-id \
         proxy-ssl-name server-alias upstream-hash-by",
    ),
    (
        "Medium",
        "affinity-mode allowlist-source-range app-root auth-cache-duration auth-cache-key auth-proxy-set-headers auth-realm \
         auth-request-redirect auth-response-headers auth-secret auth-signin-redirect-param auth-tls-secret \
         auth-tls-verify-client canary-by-cookie canary-by-header canary-by-header-pattern canary-by-header-value \
         cors-allow-headers cors-allow-methods cors-allow-origin cors-expose-headers custom-headers denylist-source-range \
         fastcgi-index fastcgi-params-configmap force-ssl-redirect opentelemetry-operation-name permanent-redirect \
         preserve-trailing-slash proxy-body-size proxy-cookie-domain proxy-cookie-path proxy-next-upstream proxy-redirect-from \
         proxy-redirect-to proxy-ssl-ciphers proxy-ssl-secret rewrite-target session-cookie-domain session-cookie-expires \
         session-cookie-max-age session-cookie-name session-cookie-path temporal-redirect whitelist-source-range \
         x-forwarded-prefix",
    ),
];

/// Strings that ingress-nginx treats as an attack on its own files if a path contains them.
const SUSPECT: [&str; 7] = [
    "/etc/group",
    "/etc/ingress-controller",
    "/etc/nginx",
    "/etc/passwd",
    "/etc/shadow",
    "/var/run/secrets",
    "_by_lua",
];

/// Whether ingress-nginx's ConfigMap lets an Ingress be served at all.
#[derive(Clone, Copy, Eq, PartialEq)]
pub(super) enum Admission {
    Served,
    /// The Ingress is forbidden, but keeps its paths because it may have restricted access to them. They respond with 404.
    Vacant,
    /// The Ingress is forbidden, and has no effect.
    Ignored,
}

/// Decides whether an Ingress is served, and removes the annotations that must have no effect. Also returns what to report.
pub(super) fn admit(
    annotations: &mut Annotations<'_>,
    spec: &IngressSpec,
    options: &Options,
) -> (Admission, Vec<(String, Verdict)>) {
    let Some((subject, why)) =
        options.mode.knows_controller.then(|| offense(annotations, spec, options)).flatten()
    else {
        let mut verdicts = drop_snippets(annotations, options);
        verdicts.extend(drop_misspelled_snippets(annotations, options));
        verdicts.extend(drop_unknown_protocol(annotations, options));
        verdicts.extend(drop_empty_login(annotations, options));
        return (Admission::Served, verdicts);
    };
    let has_guard =
        !annotations.is_on("canary", false) && annotations.iter().any(|(name, value)| is_guard(name, value));
    let has_guard = has_guard || annotations.has("auth-tls-secret");
    // Keep only the annotations that decide which requests the Ingress gets, or that protect the whole host.
    annotations.retain(|name, value| {
        let is_of_host = name.starts_with("auth-tls-") || name == "server-snippet" && may_guard(value);
        has_guard && (is_of_host || ["canary", "rewrite-target", "use-regex"].contains(&name))
    });
    let verdict = Verdict::Unsupported(format!("{FORBIDDEN}, because {why}"));
    (if has_guard { Admission::Vacant } else { Admission::Ignored }, vec![(subject, verdict)])
}

fn is_guard(name: &str, value: &str) -> bool {
    if name.ends_with("-snippet") {
        return name != "stream-snippet" && may_guard(value);
    }
    catalog::treatment(name) == Some(Treatment::Guard)
        || matches!(catalog::verdict(name, value), Some(Verdict::Unsupported(_)))
}

/// Returns the first part of an Ingress that is forbidden, with the reason and the fix.
fn offense(annotations: &Annotations<'_>, spec: &IngressSpec, options: &Options) -> Option<(String, String)> {
    let words = options.setting(BLOCKLIST).unwrap_or_default();
    // The default level differs between releases of ingress-nginx. An unknown level counts as `Low`.
    let default = options.risk_level.as_deref().filter(|_| !options.waived.contains(RISK_LEVEL));
    let level = options.setting(RISK_LEVEL).or(default).unwrap_or("Critical");
    for (name, value) in annotations.iter() {
        let mut higher = RISKS.iter().take_while(|(risk, _)| !risk.eq_ignore_ascii_case(level));
        let why = if let Some(word) = items(words).find(|word| value.contains(word)) {
            format!("`{BLOCKLIST}` of the ConfigMap has the word `{word}`: remove it")
        } else if let Some((risk, _)) = higher.find(|(_, names)| names.split(' ').any(|risky| risky == name))
        {
            format!("its risk is above `{RISK_LEVEL}` of the ConfigMap: remove it, or set that key to {risk}")
        } else {
            continue;
        };
        return Some((format!("{PREFIX}{name}"), why));
    }
    let paths = spec.rules.iter().flatten().flat_map(|rule| &rule.http).flat_map(|http| &http.paths);
    paths.filter_map(|path| path.path.as_deref()).find_map(|path| {
        let word = SUSPECT.into_iter().find(|word| path.contains(word))?;
        Some((format!("path {path}"), format!("no path may contain `{word}`: change it")))
    })
}

/// Removes a `backend-protocol` that ingress-nginx does not know and replaces with HTTP, unless its author may have meant TLS.
fn drop_unknown_protocol(annotations: &mut Annotations<'_>, options: &Options) -> Option<(String, Verdict)> {
    const NAME: &str = "backend-protocol";
    let value = annotations.get(NAME).filter(|_| options.mode.tolerates_like_nginx)?.to_ascii_uppercase();
    let is_known = is_cleartext(&value) || ["AJP", "AUTO_HTTP", "FCGI"].contains(&value.as_str());
    let may_mean_tls = value == "H2"
        || value.contains(['$', '{'])
        || ["GRPCS", "HTTPS", "SECURE", "SSL", "TLS", "WSS"]
            .into_iter()
            .any(|name| value.contains(name) || value != "WS" && is_typo_of(&value, name));
    if is_known || may_mean_tls {
        return None;
    }
    annotations.retain(|name, _| name != NAME);
    let why = "ingress-nginx does not know this protocol, and uses HTTP";
    Some((format!("{PREFIX}{NAME}"), Verdict::Unneeded(why.into())))
}

/// Removes the empty annotations with which charts turn a login off. They stay if another `auth-` annotation has a value, since
/// their own value may then be missing by mistake.
fn drop_empty_login(annotations: &mut Annotations<'_>, options: &Options) -> Vec<(String, Verdict)> {
    let has_settings = annotations.iter().any(|(name, value)| name.starts_with("auth-") && !value.is_empty());
    let mut empty = vec!["auth-type", "auth-url"];
    empty.retain(|name| options.mode.tolerates_like_nginx && !has_settings && annotations.has(name));
    annotations.retain(|name, _| !empty.contains(&name));
    let what = "it is empty, so it asks for no login, as in ingress-nginx: give it a value, or remove it";
    empty.iter().map(|name| (format!("{PREFIX}{name}"), Verdict::Changed(what.into()))).collect()
}

/// Removes the snippets with a misspelled name, which ingress-nginx ignores, unless their author meant to refuse requests.
fn drop_misspelled_snippets(annotations: &mut Annotations<'_>, options: &Options) -> Vec<(String, Verdict)> {
    let mut verdicts = Vec::new();
    annotations.retain(|name, value| {
        let is_meant = |known: &&str| *known != name && is_typo_of(name, known);
        let Some(meant) = ["configuration-snippet", "server-snippet"].into_iter().find(is_meant) else {
            return true;
        };
        if !options.mode.tolerates_like_nginx || has_refusal(value) {
            return true;
        }
        let what = format!("ingress-nginx ignores this name, too: remove it, or use `{meant}`");
        verdicts.push((format!("{PREFIX}{name}"), Verdict::Changed(what)));
        false
    });
    verdicts
}

/// Removes snippets that the administrator chose to ignore, and unusable snippets that refuse no request, so that they cannot
/// make other Ingresses of the host fail.
fn drop_snippets(annotations: &mut Annotations<'_>, options: &Options) -> Vec<(String, Verdict)> {
    let (mut verdicts, is_canary) = (Vec::new(), annotations.is_on("canary", false));
    annotations.retain(|name, value| {
        if is_canary || !name.ends_with("-snippet") || value.is_empty() {
            return true;
        }
        let subject = format!("{PREFIX}{name}");
        let verdict = match options.permit_snippets() {
            _ if options.waived.contains(&subject) => Verdict::Changed(WAIVED.into()),
            Err(fix)
                if options.mode.tolerates_like_nginx && (name == "stream-snippet" || !may_refuse(value)) =>
            {
                Verdict::Changed(format!("it is left out, because {fix}"))
            }
            permitted if name == "server-snippet" && !may_guard(value) => {
                let read =
                    permitted.and_then(|()| Reader::new(&options.waived).read(&[value], Level::Server));
                let Err(fix) = read else { return true };
                Verdict::Unsupported(fix)
            }
            _ => return true,
        };
        verdicts.push((subject, verdict));
        false
    });
    verdicts
}
