//! Works out what nginx does with the requests of one location, as filters and settings of policies.
//!
//! Each module reads one family of annotations into a `Draft`. Reading an annotation marks it as supported, and the module
//! replaces that mark where Postern behaves differently.

mod access;
mod backends;
mod blocked;
mod certificates;
mod cors;
mod draft;
mod external;
mod firewall;
mod forwarding;
mod headers;
mod limits;
mod redirects;
mod script;
mod steps;
pub mod traffic;
mod urls;
mod variables;

pub(super) use self::backends::mark_shared_ports;
pub use self::draft::DENIED;
pub(super) use self::draft::{Draft, Filter, Need, Policies};
pub(super) use self::headers::OWN_HOST;
pub(super) use self::redirects::{app_root, fixed_redirect, standard_redirect, to_other_host};
use self::script::scope::{Scope, add_input_headers, check_input_headers, deny_other_spellings};
pub(super) use self::script::{Case, divide, may_divide};
use self::script::{error_pages, exemptions, substitution};
pub(super) use self::steps::{not_found, unavailable};
use super::admission::Admission;
use super::snippet::{Block, Snippet, Step, global};
use super::{Verdict, controller};

/// Converts the nginx location of an Ingress path into filters, policies and backends, which are added to `draft`.
pub(super) fn of_location(draft: &mut Draft<'_>) {
    if draft.location.source.admission == Admission::Vacant {
        draft.response = Some(not_found());
        return;
    }
    let (server, own) = common(draft);
    let location = draft.snippet(draft.location.source, "configuration-snippet");
    let scope = Scope::new(draft, &[(own, server), (draft.origin("configuration-snippet"), location)], true);
    steps::of_location(draft, &scope, server, location);
    redirects::to_https(draft);
    let is_early = draft.case.as_ref().is_some_and(|case| case.is_early);
    headers::of_responses(draft, &scope.of_responses(), !is_early);
    traffic::apply(draft, is_early);
    scope.add_compression(draft);
    error_pages::apply(draft, &scope);
    // nginx redirects and returns before it checks anything.
    if draft.response.is_none() {
        scope.add_request_headers(draft);
        substitution::apply(draft, &scope);
        backends::apply(draft);
        access::of_location(draft, &[location, server]);
        exemptions::apply(draft);
        check_input_headers(draft);
        limits::apply(draft);
        scope.check_client_address(draft);
        deny_other_spellings(draft);
        steps::report_order(draft);
    }
    certificates::apply(draft);
    blocked::apply(draft);
    firewall::apply(draft, true);
}

/// Converts the nginx location that sends the requests for hosts without an Ingress to ingress-nginx's default backend.
pub(super) fn of_default_backend(draft: &mut Draft<'_>) {
    let (server, own) = of_host(draft);
    let scope = Scope::new(draft, &[(own, server)], false);
    steps::of_host(draft, &scope, server);
    headers::of_responses(draft, &scope.of_responses(), false);
    if draft.response.is_none() {
        traffic::of_default_backend(draft);
        forwarding::of_default_backend(draft);
        add_input_headers(draft);
        substitution::apply(draft, &scope);
        backends::apply(draft);
        access::of_block(draft, &[None, None, server], false);
        scope.check_client_address(draft);
        deny_other_spellings(draft);
    }
    blocked::apply(draft);
    firewall::apply(draft, false);
}

/// Returns the policies for a redirect that nginx sends before choosing a location. They only set the response headers that the
/// ConfigMap and the host's `server-snippet` ask for.
pub(super) fn of_early_redirect(draft: &mut Draft<'_>) -> Policies {
    let server = draft.server;
    let snippet = server.snippet().as_ref().ok().filter(|_| server.redirects_to.is_none());
    let origin = draft::Origin { source: server.snippet_of, name: "server-snippet" };
    headers::of_responses(draft, &[(origin, snippet)], false);
    draft.policies.clone()
}

/// Converts nginx's redirect from `/a` to a location `/a/`. The redirect comes after the server's rewrite directives. It gets the
/// location's response headers, but skips the location's rewrites and access checks.
pub(super) fn of_slash_redirect(draft: &mut Draft<'_>) {
    let mut whole = Draft::new((draft.options, draft.cluster), draft.server, draft.location, false);
    whole.case = draft.case.clone();
    of_location(&mut whole);
    let server = draft.server.snippet().as_ref().ok();
    let origin = draft::Origin { source: draft.server.snippet_of, name: "server-snippet" };
    let scope = Scope::new(draft, &[(origin, server)], false);
    steps::of_host(draft, &scope, server);
    if draft.response.is_some() {
        *draft = whole;
    } else {
        draft.response = Some(redirects::to_slash(draft));
        draft.policies.traffic = whole.policies.traffic;
    }
}

/// Converts a `location` block in a snippet. In a `configuration-snippet`, the block is nested in the Ingress's location.
pub(super) fn of_block<'a>(draft: &mut Draft<'a>, block: &'a Block, is_nested: bool) {
    let (server, own) = common(draft);
    let outer = draft.origin("configuration-snippet");
    let (origin, nest) = match is_nested {
        true => (outer, draft.snippet(draft.location.source, "configuration-snippet")),
        false => (own, None),
    };
    let inner = Some(&block.snippet);
    let scope = Scope::new(draft, &[(own, server), (outer, nest), (origin, inner)], false);
    let proxies = || {
        block
            .snippet
            .upstream
            .as_ref()
            .map(|_| "`proxy_pass` is not converted: use a path of an Ingress".to_owned())
    };
    let is_answered = draft
        .case
        .as_ref()
        .is_some_and(|case| matches!(case.steps[..], [(_, Step::Return { .. } | Step::Redirect { .. })]));
    if let Some(fix) = block.snippet.fix().or_else(proxies).filter(|_| !is_answered) {
        draft.judge_at(origin, Verdict::Unsupported(format!("in `location {}`, {fix}", block.path)));
    }
    steps::of_block(draft, &scope, origin, block, server);
    headers::of_responses(draft, &scope.of_responses(), is_nested);
    error_pages::apply(draft, &scope);
    if draft.response.is_none() {
        // The block has no backend, so nginx would look for a file, and find none.
        draft.response = Some(not_found());
        access::of_block(draft, &[inner, nest, server], is_nested);
    }
    certificates::apply(draft);
    blocked::apply(draft);
    firewall::apply(draft, is_nested);
}

/// Reports the problems that affect all locations of an Ingress and its host. Returns the `server-snippet`, with its origin.
fn common<'a>(draft: &mut Draft<'a>) -> (Option<&'a Snippet>, draft::Origin<'a>) {
    let source = draft.location.source;
    for (subject, verdict) in source.verdicts.iter().filter(|(_, it)| matches!(it, Verdict::Unsupported(_))) {
        draft.report.add(&source.key, subject, verdict.clone());
    }
    if source.has_unclear_expressions() {
        draft.refuse("use-regex", "it decides which requests the Ingress protects: use `true` or `false`");
    }
    if let Some(rival) = draft.location.rival {
        let what = format!(
            "Ingress {} has the same path, and without creation timestamps it is not known which one ingress-nginx uses: remove one",
            rival.key
        );
        draft.judge_part(
            "path",
            if rival.guards_more_than(source) { Verdict::Unsupported(what) } else { Verdict::Changed(what) },
        );
    }
    of_host(draft)
}

/// Reports the problems that affect all locations of a host. Returns the host's `server-snippet`, with its origin.
fn of_host<'a>(draft: &mut Draft<'a>) -> (Option<&'a Snippet>, draft::Origin<'a>) {
    let source = draft.location.source;
    if let Some(rival) = draft.server.rival {
        let fix = format!(
            "Ingress {} asks for another server-snippet or auth-tls-secret, and without creation timestamps it is not known which \
             one ingress-nginx uses: remove one",
            rival.key
        );
        draft.report.add(&source.key, &draft.server.subject(), Verdict::Unsupported(fix));
    }
    let (data, host) = (&draft.options.config_map, &draft.server.host);
    // An Ingress can turn ModSecurity off for its own paths.
    let is_harmless = |key: &str| {
        !draft.location.is_default
            && global::of_setting(key, &data[key], &source.annotations, draft.options).is_some()
    };
    for (key, fix) in controller::obstacles(draft.options).filter(|(key, _)| !is_harmless(key)) {
        let is_spared = !draft.location.is_default && controller::is_overridden(key, &source.annotations);
        let verdict = if is_spared { Verdict::Changed(fix) } else { Verdict::Unsupported(fix) };
        draft.report.add(&source.key, &controller::subject(key), verdict);
    }
    let may_be_own = |name: &String| match host.strip_prefix('*') {
        Some(domain) => name.ends_with(domain) || name.contains(['~', '*']) || name.starts_with('.'),
        None => host.is_empty() || name.trim_start_matches('.') == host,
    };
    if draft.server.snippet().iter().flat_map(|snippet| &snippet.taken_hosts).any(may_be_own) {
        let fix = "one of its `server`s takes requests for this host: replace it with an Ingress";
        draft.report.add(&source.key, &controller::subject("http-snippet"), Verdict::Unsupported(fix.into()));
    }
    let of = draft.server.snippet_of;
    (draft.snippet(of, "server-snippet"), draft::Origin { source: of, name: "server-snippet" })
}
