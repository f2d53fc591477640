//! Converts `sub_filter` into a ResponseRewrite filter.

use postern_api::kinds::Kind;
use postern_api::types::{BodyReplacement, BodyRewriteSettings, OwnFilterType, ResponseRewriteSettings};
use serde_json::Value;

use super::scope::Scope;
use super::to_value;
use crate::ingress_nginx::Verdict;
use crate::ingress_nginx::behavior::traffic::media_types;
use crate::ingress_nginx::behavior::{Draft, Filter, variables};

/// Adds the ResponseRewrite filter that applies `sub_filter` to the responses of the backend.
pub(in crate::ingress_nginx::behavior) fn apply<'a>(draft: &mut Draft<'a>, scope: &Scope<'a>) {
    let Some((origin, texts)) = scope.innermost(|snippet| snippet.substitution.texts.as_deref()) else {
        return;
    };
    // `sub_filter` is no access check. So if it cannot be converted, only the Ingress that has it fails, and
    // not the others on its host.
    let is_foreign =
        origin.source.annotations.has(origin.name) && origin.source.key != draft.location.source.key;
    let verdict = match filter(draft, scope, texts) {
        Ok(spec) => return draft.filters.push(Filter::Own("body", spec)),
        Err(_) if draft.options.waived.contains("sub_filter") => {
            Verdict::Changed("`sub_filter` is not applied, because it is waived".into())
        }
        Err(fix) if is_foreign => Verdict::Changed(format!("`sub_filter` is not applied: {fix}")),
        Err(fix) => Verdict::Unsupported(format!("change or waive `sub_filter`: {fix}")),
    };
    draft.judge_at(origin, verdict);
}

/// Returns the `spec` of the HTTPFilter for `sub_filter`. The error tells the user what to do.
fn filter(draft: &Draft<'_>, scope: &Scope<'_>, texts: &[(String, String)]) -> Result<Value, String> {
    let constant = |text: &str| {
        let host = |name: &str| draft.value("server_name").filter(|_| name == "host");
        draft.constant(&variables::replaced(&draft.variables.fill(text), host))
    };
    let replace =
        texts.iter().map(|(from, to)| Ok(BodyReplacement { from: constant(from)?, to: constant(to)? }));
    let types = scope.innermost(|snippet| snippet.substitution.types.as_deref());
    let body = BodyRewriteSettings {
        replace: replace.collect::<Result<_, String>>()?,
        once: Some(scope.innermost(|snippet| snippet.substitution.once).is_none_or(|(_, once)| once)),
        types: types.map(|(_, names)| media_types(names.iter().map(String::as_str))),
        keep_validators: scope
            .innermost(|snippet| snippet.substitution.keeps_validators)
            .map(|(_, keeps)| keeps),
    };
    let settings = ResponseRewriteSettings { body: Some(body), ..ResponseRewriteSettings::default() };
    let spec = Value::from_iter([
        ("type", to_value(&OwnFilterType::ResponseRewrite)),
        ("responseRewrite", to_value(&settings)),
    ]);
    (draft.options.check_settings)(Kind::OwnFilter, &spec)?;
    Ok(spec)
}
