//! Which differences `from-ingress` has announced.

use k8s_openapi::api::networking::v1::Ingress;
use postern_translate::ingress::{Finding, Verdict};

use super::answer::{Answer, Outcome, Request, normal};
use super::converted::Converted;
use super::generate::{TAILS, services};

/// Returns whether a finding says that a request is answered otherwise than before.
pub fn is_announced(
    ingresses: &[Ingress],
    converted: &Converted,
    request: &Request,
    [theirs, ours]: [&Outcome; 2],
) -> bool {
    let host = converted.host(request);
    let subject = format!("host {}", if host.is_empty() { "all other hosts" } else { &host });
    let says = |text: &str| {
        converted.findings.iter().any(|finding| finding.subject == subject && is_change(finding, text))
    };
    let labels = |host: &str| host.split('.').count();
    if host.starts_with('*') && labels(&request.host) > labels(&host) {
        return says("the wildcard now also matches nested subdomains");
    }
    if theirs.answer == ours.answer {
        // The right backend gets it, but not over HTTPS.
        return !ours.is_secure && says("HTTPS");
    }
    match (&theirs.answer, &ours.answer) {
        (_, Answer::Status(500)) => is_unsupported(&converted.findings, &host),
        (Answer::Redirect(before, url), Answer::Redirect(after, changed))
            if has_query_added(url, changed) =>
        {
            let query = "the redirect now keeps the query string of the request";
            before == after && converted.findings.iter().any(|finding| is_change(finding, query))
        }
        (before, after) => {
            let is_loose = !takes_as_written(&theirs.by, &normal(&request.path));
            let old = match before {
                Answer::Status(404) => "nothing".into(),
                _ => format!("`{}`", theirs.by),
            };
            let new = match after {
                Answer::Backend(service, _) => format!("`{}`", services(ingresses)[service.as_str()]),
                Answer::Status(404) => "nothing".into(),
                // It does not show which path is redirected.
                _ => String::new(),
            };
            (is_loose && says("matched its paths as case-insensitive string prefixes"))
                || says(&format!("matched {old} before, and now matches {new}"))
        }
    }
}

fn is_change(finding: &Finding, text: &str) -> bool {
    matches!(&finding.verdict, Verdict::Changed(what) if what.contains(text))
}

/// Returns whether a path of a host answers 500 until its author has done something.
fn is_unsupported(findings: &[Finding], host: &str) -> bool {
    let path = format!(" of {host}/");
    let mut findings = findings.iter().filter(|finding| finding.subject.contains(&path));
    findings.any(|finding| matches!(finding.verdict, Verdict::Unsupported(_)))
}

fn has_query_added(url: &str, changed: &str) -> bool {
    changed.strip_prefix(url).is_some_and(|rest| rest.starts_with('?'))
}

/// Returns whether a path takes a request even if the case of letters counts, and if it has to match whole segments.
fn takes_as_written(path: &str, requested: &str) -> bool {
    let prefix = TAILS.iter().find_map(|tail| path.strip_suffix(*tail)).unwrap_or(path);
    let is_expression = prefix.contains(['[', '(', '$']);
    let below = requested.strip_prefix(prefix.trim_end_matches('/'));
    is_expression || below.is_some_and(|below| below.is_empty() || below.starts_with('/'))
}
