//! Finds the `${NAME}` variables to which Flux may give other values than Postern has substituted.

use postern_convert::json::text;
use postern_explain::gaps::{Gap, Reach};
use postern_translate::kinds::Kind;
use postern_translate::manifest;

use super::known::Fields;
use super::{Search, charts, digest, without_pods};
use crate::repository::documents::Document;
use crate::repository::layout::Deployer;

/// Reports each use of a Flux variable whose value may be in a Secret or in a missing ConfigMap. A use that stays in a loaded
/// object as the literal text `${NAME}` is not reported, since it is visible there.
pub(super) fn find(search: &Search<'_>) -> Vec<Gap> {
    let mut gaps = Vec::new();
    for (source, deployer) in
        search.rendering.deployed.iter().filter(|(source, _)| source.text.contains("${"))
    {
        let Deployer::Flux(known) = deployer else { continue };
        if known.hidden.is_empty() && !known.is_partial {
            continue;
        }
        for document in
            manifest::documents(&**source).into_iter().map(|value| Document { source: source.clone(), value })
        {
            let kind = text(&document.value["kind"]);
            // A chart or a patch can hide that a variable has no value: a template may treat the unreplaced text
            // `${NAME}` as `true`.
            let can_hide = match kind {
                "HelmRelease" => charts::may_have_routes(search, &document),
                _ => Fields::of(&document.value).is_some(),
            };
            let is_used = Kind::find(kind)
                .is_some_and(|kind| kind != Kind::Secret && search.used().has(kind, document.name()));
            if !can_hide && !is_used {
                continue;
            }
            for expression in without_pods(&document.value).to_string().split("${").skip(1) {
                let end =
                    expression.find(|it: char| !it.is_ascii_alphanumeric() && it != '_').unwrap_or_default();
                let (name, rest) = expression.split_at(end);
                let has_value = known.values.contains_key(name);
                let is_unread = known.hidden.contains_key(name) || known.is_partial && !has_value;
                if is_unread
                    && (can_hide || has_value || rest.trim_start_matches(':').starts_with(['=', '-']))
                {
                    let fact = format!(
                        "`${{{name}}}` in `{}` may come from a `substituteFrom` that is not read",
                        source.name
                    );
                    let gap = Gap::new(Reach::Adds, fact, "set it with --var");
                    gaps.push(Gap {
                        digest: Some(digest((name, known.hidden.get(name)))),
                        is_wide: true,
                        ..gap
                    });
                }
            }
        }
    }
    gaps
}
