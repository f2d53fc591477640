//! Converts `error_page`. A page refuses no request, so if it cannot be converted, the client just gets the original response.

use postern_api::kinds::Kind;
use postern_api::types::{
    BodyVariant, ErrorOrigin, ErrorPageService, ErrorRedirect, ErrorResponseRule, StatusCodes,
};
use serde_json::Value;

use super::scope::Scope;
use super::to_value;
use crate::ingress_nginx::Verdict;
use crate::ingress_nginx::behavior::draft::Origin;
use crate::ingress_nginx::behavior::urls::{self, Url};
use crate::ingress_nginx::behavior::{Draft, external, steps, variables};
use crate::ingress_nginx::snippet::{ErrorPage, Snippet, Step, is_url};

const REDIRECTS: [u16; 5] = [301, 302, 303, 307, 308];
/// The TrafficPolicy CRD's limits on the statuses in one entry of `errorResponses`, and on the number of entries.
const STATUSES_OF_RULE: usize = 32;
const RULES_OF_POLICY: usize = 32;

/// Returns the `error_page`s that apply. A location does not inherit the server's if its annotations give it a page.
fn pages<'a>(draft: &Draft<'a>, scope: &Scope<'a>) -> Option<(Origin<'a>, &'a [ErrorPage])> {
    let (origin, pages) =
        scope.innermost(|snippet| Some(&snippet.error_pages[..]).filter(|pages| !pages.is_empty()))?;
    let has_own = draft.location.source.annotations.get("custom-http-errors").is_some()
        || external::peek(draft, external::SIGN_IN).is_some();
    (origin.name != "server-snippet" || !has_own).then_some((origin, pages))
}

/// Returns the `location` of a snippet that an `error_page` refers to.
fn block<'a>(draft: &Draft<'a>, page: &ErrorPage) -> Option<&'a Snippet> {
    let server = draft.server.snippet().as_ref().ok()?;
    let block = server.named.iter().chain(&server.blocks).find(|block| block.path == page.target)?;
    Some(&block.snippet).filter(|snippet| snippet.obstacles.is_empty() && snippet.addresses.is_empty())
}

/// Returns the response of an `error_page` that needs no backend: the new status if any, a URL or a body, and the body's type.
fn fixed<'a>(draft: &Draft<'a>, page: &'a ErrorPage) -> Option<(Option<u16>, &'a str, &'a str)> {
    if !page.target.starts_with(['/', '@']) {
        return Some((
            page.status.filter(|status| REDIRECTS.contains(status)).or(Some(302)),
            page.target.as_str(),
            "",
        ));
    }
    let block = block(draft, page)?;
    let Step::Return { status, text } = block.steps.iter().find(|step| **step != Step::Internal)? else {
        return None;
    };
    let is_own = page.takes_status || REDIRECTS.contains(status) || (*status >= 400 && text.is_empty());
    Some((
        if is_own { Some(*status) } else { page.status },
        text.as_str(),
        steps::content_type(&[Some(block)]),
    ))
}

/// Returns the directive that replaces `return STATUS` if an `error_page` handles that status, with the type of its body.
pub(in crate::ingress_nginx::behavior) fn for_return<'a>(
    draft: &mut Draft<'a>,
    scope: &Scope<'a>,
    status: u16,
) -> Option<(Step, &'a str)> {
    let (origin, pages) = pages(draft, scope)?;
    let page = pages.iter().find(|page| page.statuses.contains(&status))?;
    let Some((new_status, text, content_type)) = fixed(draft, page) else {
        draft.judge_at(
            origin,
            Verdict::Changed(format!("`error_page` does not replace the response of `return {status}`")),
        );
        return None;
    };
    Some((Step::Return { status: new_status.unwrap_or(status), text: text.into() }, content_type))
}

/// Adds the `error_page`s of snippets to the error pages from annotations and the ConfigMap.
pub(in crate::ingress_nginx::behavior) fn apply<'a>(draft: &mut Draft<'a>, scope: &Scope<'a>) {
    let asked = scope.innermost(|snippet| snippet.intercepts_errors);
    let pages = pages(draft, scope);
    if asked.is_none() && pages.is_none() {
        return;
    }
    let (options, annotations) = (draft.options, &draft.location.source.annotations);
    let has_own_codes = annotations.get("custom-http-errors").is_some();
    let by_default = options.setting("custom-http-errors").is_some()
        && !options.is_on("disable-proxy-intercept-errors", false);
    let intercepts = (has_own_codes && !annotations.is_on("disable-proxy-intercept-errors", false))
        || asked.map_or(by_default, |(_, is_on)| is_on);
    let from = if intercepts { ErrorOrigin::Any } else { ErrorOrigin::Gateway };
    let others =
        draft.policies.traffic_mut().remove("errorResponses").filter(|_| pages.is_none() || has_own_codes);
    let mut others = crate::json::items(&others.unwrap_or_default()).to_vec();
    others.iter_mut().for_each(|rule| rule["from"] = to_value(&from));
    let mut rules: Vec<Value> = Vec::new();
    for (origin, page) in
        pages.into_iter().flat_map(|(origin, pages)| pages.iter().map(move |page| (origin, page)))
    {
        let mut statuses = page.statuses.clone();
        if statuses.contains(&401)
            && external::applies(draft)
            && add_sign_in(draft, origin, page)
            && !intercepts
        {
            statuses.retain(|status| *status != 401);
        }
        for statuses in statuses.chunks(STATUSES_OF_RULE) {
            let fits = rules.len() + others.len() < RULES_OF_POLICY
                && statuses.iter().all(|status| (400..600).contains(status));
            match fits.then(|| rule(draft, origin, page)).flatten() {
                Some(rule) => {
                    let statuses =
                        statuses.iter().map(|status| StatusCodes::Number((*status).into())).collect();
                    rules.push(to_value(&ErrorResponseRule { statuses, from: Some(from), ..rule }));
                }
                None => {
                    let what = format!(
                        "clients get the original response instead of the `error_page` {}: set `errorResponses` in a TrafficPolicy",
                        page.target.escape_debug()
                    );
                    draft.judge_at(origin, Verdict::Changed(what));
                }
            }
        }
    }
    rules.extend(others);
    if !rules.is_empty() {
        draft.policies.traffic_mut().insert("errorResponses".into(), rules.into());
    }
}

/// Uses an `error_page` that redirects as the sign-in page, unless there is one already. Returns whether there is one now.
fn add_sign_in<'a>(draft: &mut Draft<'a>, origin: Origin<'a>, page: &'a ErrorPage) -> bool {
    if external::peek(draft, external::SIGN_IN).is_some() || draft.of_service.sign_in.is_some() {
        return true;
    }
    let Some((Some(302), url, _)) = fixed(draft, page) else { return false };
    draft.of_service.sign_in = Some((origin, draft.of_service.fill(url)));
    true
}

/// Returns the `errorResponses` entry for an `error_page`, without its statuses.
fn rule<'a>(draft: &mut Draft<'a>, origin: Origin<'a>, page: &'a ErrorPage) -> Option<ErrorResponseRule> {
    let mut rule = ErrorResponseRule {
        statuses: Vec::new(),
        from: None,
        bodies: Vec::new(),
        backend_ref: None,
        redirect: None,
        status_code: None,
    };
    match fixed(draft, page) {
        Some((Some(status), url, _)) if REDIRECTS.contains(&status) => {
            let host = Some(&draft.server.host).filter(|host| !host.is_empty() && !host.starts_with('*'));
            let url = variables::replaced(url, |name| host.filter(|_| name == "host").cloned());
            let location = draft
                .constant(&url)
                .ok()
                .filter(|url| is_target(url) && (is_url(url) || url.starts_with('/')))?;
            rule.redirect = Some(ErrorRedirect { location, status_code: Some(status) });
        }
        Some((status, text, content_type)) => {
            let text = Some(draft.constant(text).ok()?);
            rule.bodies.push(BodyVariant { content_type: content_type.into(), text, config_map_ref: None });
            rule.status_code = status;
        }
        None => {
            let service = service(draft, page)?;
            rule.backend_ref =
                Some(ErrorPageService { use_status: page.takes_status.then_some(true), ..service });
            rule.status_code = page.status;
            let what = "the Service of an `error_page` gets a GET with headers that describe the error, but not those of the client";
            draft.judge_at(origin, Verdict::Changed(what.into()));
        }
    }
    rule.status_code.is_none_or(|status| matches!(status, 200..=203 | 400..600)).then_some(rule)
}

fn is_target(text: &str) -> bool {
    text.parse::<http::Uri>().is_ok()
}

/// Returns the Service that serves an `error_page`, if nginx calls it in cleartext and without any check.
fn service(draft: &mut Draft<'_>, page: &ErrorPage) -> Option<ErrorPageService> {
    let own_path = if page.target.starts_with('/') { page.target.as_str() } else { "/" };
    let (key, port, path) = if page.target.starts_with("@custom_upstream-default-backend_") {
        let (key, port) = draft.options.default_backend.clone()?;
        (key, port, "/")
    } else if let Some(block) = block(draft, page) {
        let is_plain = block.steps.iter().all(|step| *step == Step::Internal);
        let url = Url::parse(block.upstream.as_deref()?).ok().filter(|url| is_plain && !url.is_tls)?;
        let [name, namespace, "svc", ..] = *url.host.split('.').collect::<Vec<_>>() else { return None };
        (
            postern_config::ObjectKey::new(namespace, name),
            url.port(),
            if url.target.is_empty() { own_path } else { url.target },
        )
    } else {
        let location = external::plain_location(draft, &page.target)?;
        let (backend, namespace) = (location.backend?, location.source.key.namespace.as_str());
        let port = u16::try_from(backend.port.as_ref()?.number?).ok()?;
        (postern_config::ObjectKey::new(namespace, backend.name.as_str()), port, own_path)
    };
    let path = draft.constant(path).ok().filter(|path| is_target(path))?;
    let reference = urls::service(draft, Kind::TrafficPolicy, key, port).reference;
    Some(ErrorPageService { path: Some(path), ..serde_json::from_value(reference).ok()? })
}
