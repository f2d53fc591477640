//! Converts what nginx's rewrite module does: `rewrite-target`, fixed redirects, and the `rewrite` and `return` of snippets.

use postern_config::PathModifier;
use postern_config::routing::{DecodedMark, check_regex};
use serde_json::json;

use super::draft::Origin;
use super::script::error_pages;
use super::script::scope::Scope;
use super::{Draft, Filter, redirects, variables};
use crate::ingress_nginx::snippet::{Block, Flag, Snippet, Step};
use crate::ingress_nginx::{Verdict, paths};

/// Returns the filter that responds with 404.
pub(in crate::ingress_nginx) fn not_found() -> Filter {
    bare_status("not-found", 404)
}

/// Returns the filter that responds with 503.
pub(in crate::ingress_nginx) fn unavailable() -> Filter {
    bare_status("unavailable", 503)
}

/// Returns a filter that responds with a status.
pub(super) fn bare_status(name: &'static str, status: u16) -> Filter {
    Filter::Own(name, json!({ "type": "DirectResponse", "directResponse": { "statusCode": status } }))
}

/// Adds the filters for the rewrites, redirects and `return`s of an Ingress path, in the order of nginx's configuration.
pub(super) fn of_location<'a>(
    draft: &mut Draft<'a>,
    scope: &Scope<'a>,
    server: Option<&'a Snippet>,
    location: Option<&'a Snippet>,
) {
    let own = draft.location;
    if draft.options.mode.replaces_nginx
        && draft.case.is_none()
        && server.is_some_and(|snippet| !snippet.steps.is_empty())
    {
        let what = "the body limit and the response to a preflight come before its `rewrite` and `return`";
        let origin = Origin { source: draft.server.snippet_of, name: "server-snippet" };
        draft.judge_at(origin, Verdict::Changed(what.into()));
    }
    let mut steps = of_snippets(draft, server, draft.origin("configuration-snippet"), location);
    let goes_on = draft.case.as_ref().is_none_or(|case| !case.is_ended);
    if let Some(redirect) = redirects::fixed_redirect(&own.source.annotations).filter(|_| goes_on) {
        draft.get(redirect.code_name);
        let step = Step::Return { status: redirect.status, text: redirect.url.into() };
        steps.push((draft.origin(redirect.name), step));
    }
    draft.is_on("use-regex", false);
    if let Some(target) = own.target().filter(|_| goes_on) {
        let step = Step::rewrite(&format!("(?i){}", paths::anchored(&own.path)), target, "break");
        steps.extend(step.map(|step| (draft.origin("rewrite-target"), step)));
    }
    let pattern = draft.server.has_expressions.then(|| format!("(?i){}", paths::anchored(&own.path)));
    let content_type = content_type(&[draft.case.as_ref().and_then(|case| case.branch), location, server]);
    add(draft, scope, &steps, pattern.as_deref(), content_type);
}

/// Adds the filters for the rewrite directives of the `server-snippet`, for a location that has none of its own.
pub(super) fn of_host<'a>(draft: &mut Draft<'a>, scope: &Scope<'a>, server: Option<&'a Snippet>) {
    let steps = of_snippets(draft, server, draft.origin("server-snippet"), None);
    add(draft, scope, &steps, None, content_type(&[server]));
}

/// Adds the filters for the rewrite directives of a `location` in a snippet.
pub(super) fn of_block<'a>(
    draft: &mut Draft<'a>,
    scope: &Scope<'a>,
    origin: Origin<'a>,
    block: &'a Block,
    server: Option<&'a Snippet>,
) {
    let steps = of_snippets(draft, server, origin, Some(&block.snippet));
    let pattern = match block.modifier.as_str() {
        "~" => Some(paths::without_lookahead(&block.path)),
        "~*" => Some(format!("(?i){}", paths::without_lookahead(&block.path))),
        _ => None,
    };
    add(draft, scope, &steps, pattern.as_deref(), content_type(&[Some(&block.snippet), server]));
}

/// Reports that a redirect now comes after the location's access checks and rate limits, unlike in nginx.
pub(super) fn report_order(draft: &mut Draft<'_>) {
    let is_guarded = !draft.policies.access.is_empty() || draft.policies.limits.is_some();
    if is_guarded && !draft.redirects.is_empty() {
        let what = "clients have to pass its access checks and limits before `rewrite` redirects them";
        draft.judge_part("redirects", Verdict::Changed(what.into()));
    }
}

/// Returns the rewrite directives of the server and a location, or only those of the snippet branch that is being converted.
fn of_snippets<'a>(
    draft: &mut Draft<'a>,
    server: Option<&Snippet>,
    origin: Origin<'a>,
    own: Option<&Snippet>,
) -> Vec<(Origin<'a>, Step)> {
    let Some(case) = draft.case.clone() else {
        let outer = Origin { source: draft.server.snippet_of, name: "server-snippet" };
        return [of_snippet(outer, server), of_snippet(origin, own)].concat();
    };
    case.verdicts.into_iter().for_each(|(origin, verdict)| draft.judge_at(origin, verdict));
    case.steps
}

fn of_snippet<'a>(origin: Origin<'a>, snippet: Option<&Snippet>) -> Vec<(Origin<'a>, Step)> {
    snippet.iter().flat_map(|snippet| &snippet.steps).map(|step| (origin, step.clone())).collect()
}

/// Returns the type of the bodies of `return`. The innermost snippet comes first.
pub(super) fn content_type<'s>(snippets: &[Option<&'s Snippet>]) -> &'s str {
    let of = |snippet: &'s Snippet| {
        let mut headers = snippet.set_headers.iter().chain(&snippet.added_headers);
        let header = headers.find(|header| header.name.eq_ignore_ascii_case("content-type"));
        header.map(|header| header.value.as_str()).or(snippet.content_type.as_deref())
    };
    snippets.iter().copied().flatten().find_map(of).unwrap_or("text/html")
}

/// Adds the filters for rewrite directives. `pattern` is the location's regular expression, whose captures `return` can use.
fn add<'a>(
    draft: &mut Draft<'a>,
    scope: &Scope<'a>,
    steps: &[(Origin<'_>, Step)],
    pattern: Option<&str>,
    content_type: &str,
) {
    let of_case = draft.case.as_ref().and_then(|case| case.pattern.clone());
    let (pattern, is_case) = (of_case.as_deref().or(pattern), draft.case.is_some());
    for (index, (origin, step)) in steps.iter().enumerate() {
        draft.judge_at(*origin, Verdict::Kept);
        let page = match step {
            Step::Return { status, text } if text.is_empty() => {
                error_pages::for_return(draft, scope, *status)
            }
            _ => None,
        };
        let (step, content_type) = page.as_ref().map_or((step, content_type), |(step, kind)| (step, *kind));
        match step {
            Step::Redirect { .. } if is_case && index > 0 => {
                let fix = "a URL as its target is not converted after the `rewrite` of a snippet: remove one of them";
                draft.judge_at(*origin, Verdict::Unsupported(fix.into()));
            }
            Step::Return { status, text } => {
                let filter = match status {
                    301 | 302 | 303 | 307 | 308 => redirects::fixed(draft, *origin, text, *status, pattern),
                    _ => direct_response(draft, *origin, *status, text, content_type),
                };
                draft.response = draft.or_refuse(*origin, filter);
                return;
            }
            Step::Redirect { pattern, target, status } => {
                // Whether the pattern matches every request of the rule. That holds for `rewrite-target`, which uses the
                // location's own pattern, and in a snippet's branch, whose requests were selected by the pattern.
                let matches_all = origin.name == "rewrite-target" || is_case;
                let searched = if matches_all { pattern.clone() } else { DecodedMark::append(pattern) };
                let filter =
                    usable(pattern).and_then(|()| redirects::conditional(draft, &searched, target, *status));
                let filter = draft.or_refuse(*origin, filter);
                if matches_all {
                    draft.response = filter;
                } else {
                    draft.redirects.extend(filter);
                }
            }
            Step::Rewrite { pattern, target, flag }
                if is_case || (*flag == Flag::Break && index + 1 == steps.len()) =>
            {
                let filter = rewrite(draft, pattern, target, origin.name == "rewrite-target");
                let filter = draft.or_refuse(*origin, filter);
                draft.filters.extend(filter.flatten());
            }
            Step::Set { .. } => {}
            // Only the trial conversion that looks for access checks gets here, since it does not split
            // the location into branches.
            _ => draft.judge_at(*origin, Verdict::Unsupported("its outcome depends on the request".into())),
        }
    }
}

fn usable(pattern: &str) -> Result<(), String> {
    check_regex(pattern).map_err(|why| format!("change the regular expression: {why}"))
}

fn direct_response(
    draft: &mut Draft<'_>,
    origin: Origin<'_>,
    status: u16,
    text: &str,
    content_type: &str,
) -> Result<Filter, String> {
    let mut response = json!({ "statusCode": status });
    if status == 444 {
        draft.judge_at(origin, Verdict::Changed("clients get 403 instead of a closed connection".into()));
        response["statusCode"] = 403.into();
    } else if (300..400).contains(&status) {
        return Err("use the status 301, 302, 303, 307 or 308 for a redirect".into());
    } else if !text.is_empty() && status != 204 {
        response["bodies"] = json!([{ "contentType": content_type, "text": draft.constant(text)? }]);
    }
    Ok(Filter::Own("response", json!({ "type": "DirectResponse", "directResponse": response })))
}

/// Returns the filter that changes the path; `None` if the path stays as it is. The error tells the user what to do.
fn rewrite(
    draft: &Draft<'_>,
    pattern: &str,
    target: &str,
    matches_all: bool,
) -> Result<Option<Filter>, String> {
    let is_standard = matches_all && (draft.is_simplified || !target.contains('$'));
    if let Some(path) = paths::rewritten(&draft.location.path, target).filter(|_| is_standard) {
        let path = path.map(|path| match path {
            PathModifier::ReplaceFullPath(path) => {
                json!({ "type": "ReplaceFullPath", "replaceFullPath": path })
            }
            PathModifier::ReplacePrefixMatch(it) => {
                json!({ "type": "ReplacePrefixMatch", "replacePrefixMatch": it })
            }
        });
        return Ok(path
            .map(|path| Filter::Standard(json!({ "type": "URLRewrite", "urlRewrite": { "path": path } }))));
    }
    usable(pattern)?;
    let (host, target) = (&draft.server.host, draft.variables.fill(target));
    let is_exact = !host.is_empty() && !host.starts_with('*');
    let mut target = variables::replaced(&target, |name| (name == "host" && is_exact).then(|| host.clone()));
    // `$uri` becomes a capture group around the whole pattern, which shifts the numbers of the other groups by one.
    let reads_path = variables::with_path(&target, "") != target && !target.contains("$9");
    if reads_path {
        let next: Vec<String> = (2..=9).map(|number| format!("${number}")).collect();
        target = variables::with_path(&variables::with_captures(&target, &next), "$1");
    }
    let substitution =
        draft.template_with_captures(&target, paths::groups(pattern) + usize::from(reads_path))?;
    if substitution.contains("%{") {
        return Err(
            "only `$uri` and captures such as `$1` are converted in the target of a rewrite: remove other variables"
                .into(),
        );
    }
    if !target.starts_with(['/', '$']) {
        return Err("use a target that begins with `/`".into());
    }
    // Extend the pattern to the whole path: nginx's `rewrite` replaces the whole path, even if the pattern matches only a part.
    let whole = if matches_all { format!("{pattern}.*") } else { format!("^.*?(?:{pattern}).*") };
    let whole = if reads_path { format!("({whole})") } else { whole };
    let whole = if matches_all || draft.case.is_some() { whole } else { DecodedMark::append(&whole) };
    let rewrite = json!({ "pattern": whole, "substitution": substitution });
    Ok(Some(Filter::Own("rewrite", json!({ "type": "RegexRewrite", "regexRewrite": rewrite }))))
}
