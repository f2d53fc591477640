//! Reports what differs for the Ingresses of an installation when the operator serves them with the generated chart values.

use std::collections::BTreeMap;

use postern_config::ObjectKey;
use postern_convert::Verdict;
use postern_convert::ingress_nginx::Finding;
use postern_input::Input;
use postern_input::origin::Origin;
use postern_output::failure::Failure;
use postern_translate::ingress::fields;
use postern_translate::manifest::Loaded;

use super::super::live::Judged;
use super::classes;
use super::found::Found;
use super::replacement::Replacement;

/// Translates the objects of files, or else of the cluster, with the IngressClasses that Postern takes over.
///
/// Fails if the API server does not answer.
pub(super) fn translate(
    origin: &Origin,
    of_files: Option<Loaded>,
    replacements: &[Replacement<'_>],
) -> Result<Input, Failure> {
    let classes = replacements.iter().flat_map(Replacement::entries).collect();
    let admitted = replacements.iter().filter_map(|it| Some((it.gateway(), it.namespaces.clone()?)));
    let mut options = origin.files().options.clone();
    options.ingresses = options.ingresses.planning(classes, BTreeMap::from_iter(admitted));
    match of_files {
        Some(loaded) => Ok(postern_input::translate(loaded, &options)),
        None => origin.load_served(options.ingresses),
    }
}

/// Returns whether each annotation is supported, for the Ingresses that Postern takes over from the controllers.
pub(super) fn judge(origin: &Origin, input: &Input, replacements: &[Replacement<'_>]) -> Judged {
    let mut judged = Judged::new(input, origin, |key, ingress| {
        let is_watched = |it: &Replacement<'_>| classes::serves(it.found, it.controller, key, ingress);
        replacements.iter().any(is_watched)
    });
    for (key, ingress) in
        input.snapshot.objects.ingresses.iter().filter(|(key, _)| origin.shows(&key.namespace))
    {
        let Some(owner) = replacements.iter().find(|it| it.claim.covers(ingress)) else { continue };
        let others = replacements.iter().filter(|it| it.controller.key != owner.controller.key);
        for loser in others.filter(|it| classes::serves(it.found, it.controller, key, ingress)) {
            let fix = format!(
                "{} serves it today, but Postern will serve it only in place of {}: give it a class that only one controller \
                 serves, and copy it if it needs both addresses",
                loser.controller.key, owner.controller.key
            );
            let subject = format!("class {}", fields::class(ingress).unwrap_or("(none)"));
            judged.findings.push(Finding {
                ingress: key.clone(),
                subject,
                verdict: Verdict::Unsupported(fix),
            });
        }
    }
    judged
}

/// Returns a finding for each ingress-nginx controller of the input that `--controller` does not name.
pub(super) fn of_other_controllers(found: &Found, replacements: &[Replacement<'_>]) -> Vec<Finding> {
    let others = found.controllers().filter(|key| replacements.iter().all(|it| it.controller.key != **key));
    let what = "it is not named, so it is neither judged nor replaced: name all controllers in one command, because a second file \
                of values would replace the lists of this one";
    let finding = |key: &ObjectKey| Finding {
        ingress: key.clone(),
        subject: "controller".into(),
        verdict: Verdict::Changed(what.into()),
    };
    others.map(finding).collect()
}
