//! `from-ingress --controller`: the chart values and the objects with which Postern replaces an installation of ingress-nginx.

mod address;
mod balancer;
mod classes;
mod flags;
mod found;
mod ingresses;
mod keep;
mod labels;
mod metrics;
mod neighbors;
mod nodes;
mod objects;
mod pod;
mod ports;
mod replacement;
mod values;

use postern_convert::ingress_nginx::Finding;
use postern_convert::json::{key_of, text};
use postern_output::Format;
use postern_output::failure::{Failure, Message, Verdict};
use postern_translate::api::PodParameters;
use postern_translate::manifest;
use serde::Serialize;
use serde_json::Value;

use self::classes::Claim;
use self::found::{Controller, Found};
use self::replacement::Replacement;
use super::{Args, general, report};
use crate::views::conversion::{self, Counts};

/// The result as it is printed in JSON.
#[derive(Serialize)]
struct Report<'a> {
    values: &'a Value,
    objects: &'a [Value],
    /// Whether each argument, pod setting and Service of the controllers is supported.
    verdicts: Vec<Entry<'a>>,
    summary: &'a Counts,
    /// Whether the controllers' Ingresses and ConfigMaps are supported, as `--ingress-drop-in` prints it.
    ingresses: Value,
}

/// The result of `--keep` as it is printed in JSON.
#[derive(Serialize)]
struct Kept<'a> {
    objects: &'a [Value],
}

#[derive(Serialize)]
struct Entry<'a> {
    object: String,
    subject: &'a str,
    verdict: &'static str,
    message: &'a str,
}

/// Prints the chart values, and a report on standard error. Returns `Findings` if anything differs or has to be done first.
///
/// Fails if a controller is not found, has its own prefix for annotations, or has only classes that go to other controllers.
pub(super) fn run(
    Args { origin, controller: names, keep, firewall_config, output: format, .. }: &Args,
) -> Result<Verdict, Failure> {
    let (found, of_files) = Found::read(origin, *keep)?;
    let controllers = names.iter().map(|name| found.controller(name)).collect::<Result<Vec<_>, _>>()?;
    let claims = controllers.iter().zip(classes::share(&found, &controllers));
    let replacements = claims.map(|(controller, claim)| replace(&found, controller, claim));
    let mut replacements = replacements.collect::<Result<Vec<_>, _>>()?;
    replacements.iter_mut().for_each(|it| it.class.firewall = origin.files().options.ingresses.firewall());
    if *keep {
        print_kept(&replacements, *format)?;
        return Ok(if found.is_incomplete {
            Verdict::Incomplete
        } else {
            Verdict::findings(found.has_errors)
        });
    }
    let objects = all_objects(&replacements, objects::of)?;
    let values = values::of(&replacements, &objects).map_err(failed)?;
    let mut findings = Vec::from_iter(replacements.iter().flat_map(|it| it.findings.clone()));
    findings.extend(objects.iter().filter_map(invalid));
    findings.extend(ingresses::of_other_controllers(&found, &replacements));
    let input = ingresses::translate(origin, of_files, &replacements)?;
    let judged = ingresses::judge(origin, &input, &replacements);
    for (class, count) in &judged.skipped {
        let message = format!(
            "no named controller serves {count} of the Ingresses with class `{class}`, so Postern will not either"
        );
        postern_output::stderr(&postern_output::as_warning(message));
    }
    let summary: Counts = findings.iter().map(|finding| &finding.verdict).collect();
    if *format == Format::Json {
        let ingresses =
            report::json(&[], &judged.findings, &judged.summary(), &general::entries(general::OF_DROP_IN));
        let verdicts = findings.iter().map(entry).collect();
        let report = Report { values: &values, objects: &objects, verdicts, summary: &summary, ingresses };
        postern_output::print(*format, || report, String::new)?;
    } else {
        let document = conversion::document(&comments(&replacements, &findings), &values)?;
        let rules = firewall_config.then(|| postern_translate::ingress::firewall_rules(&input.snapshot));
        rules.as_ref().map_or_else(|| postern_output::stdout(&document), super::firewall::print)?;
        let open = judged.findings.iter().filter(|finding| !finding.verdict.is_same());
        report::grouped(findings.iter().chain(open)).iter().for_each(|line| postern_output::stderr(line));
        postern_output::stderr(&general::overview(general::OF_DROP_IN));
        postern_output::stderr(&format!("Controllers: {summary}"));
        postern_output::stderr(&judged.summary().line());
    }
    let is_same = findings.iter().chain(&judged.findings).all(|finding| finding.verdict.is_same());
    Ok(if found.is_incomplete || input.is_incomplete {
        Verdict::Incomplete
    } else {
        Verdict::findings(found.has_errors || !is_same)
    })
}

fn replace<'a>(
    found: &'a Found,
    controller: &'a Controller,
    claim: Claim,
) -> Result<Replacement<'a>, Failure> {
    flags::check_prefix(controller)?;
    if claim.is_empty() {
        let class = Claim::of(found, controller).annotation.unwrap_or_default();
        let message = Message::new(format!("two of the controllers serve the class `{class}`"));
        return Err(Failure::Usage(message.hint("give each a class of its own, or name only one of them")));
    }
    let mut replacement = Replacement::new(found, controller, claim);
    classes::examine(&mut replacement);
    flags::convert(&mut replacement);
    nodes::find_host_ports(&mut replacement);
    address::keep(&mut replacement);
    labels::copy(&mut replacement);
    pod::copy(&mut replacement);
    nodes::place(&mut replacement);
    neighbors::examine(&mut replacement);
    replacement.parameters.pod.take_if(|pod| *pod == PodParameters::default());
    Ok(replacement)
}

/// Returns the `objects` of all replacements without duplicates. Controllers can share an object, such as a default backend.
fn all_objects(
    replacements: &[Replacement<'_>],
    objects: fn(&Replacement<'_>) -> serde_json::Result<Vec<Value>>,
) -> Result<Vec<Value>, Failure> {
    let mut all = Vec::new();
    for replacement in replacements {
        let mut own = objects(replacement).map_err(failed)?;
        own.retain(|object| !all.contains(object));
        all.extend(own);
    }
    Ok(all)
}

fn print_kept(replacements: &[Replacement<'_>], format: Format) -> Result<(), Failure> {
    let objects = all_objects(replacements, keep::objects)?;
    if format == Format::Json {
        return postern_output::print(format, || Kept { objects: &objects }, String::new);
    }
    objects.iter().try_for_each(|object| postern_output::stdout(&conversion::document([], object)?))
}

/// Returns a finding if the API server would refuse a generated object because of a value copied from the controller.
fn invalid(object: &Value) -> Option<Finding> {
    let error = manifest::validate(object).into_iter().next()?;
    let fix = format!("correct `{}` in the values: {}", error.path, error.message);
    let (ingress, subject) = (key_of(object), text(&object["kind"]).into());
    Some(Finding { ingress, subject, verdict: postern_convert::Verdict::Unsupported(fix) })
}

/// Returns the comment lines at the top of the chart values.
fn comments(replacements: &[Replacement<'_>], findings: &[Finding]) -> Vec<String> {
    let mut lines = vec![
        "Values for the chart postern. `extraObjects` replaces the list that your release has.".to_owned(),
    ];
    for replacement in replacements {
        let Controller { kind, key, .. } = replacement.controller;
        let own = if replacement.parameters.daemon_set.is_some() { "DaemonSet" } else { "Deployment" };
        lines.push(format!("{own} {} replaces {kind} {key}.", replacement.workload()));
        let replicas = replacement.found.deployments.get(key).and_then(|old| old.spec.as_ref()?.replicas);
        lines.extend(replicas.map(|count| format!("The replica count of {key} is {count}.")));
        lines.extend(replacement.comments.iter().cloned());
    }
    let open = findings.iter().filter(|finding| !finding.verdict.is_same());
    lines.extend(
        open.map(|finding| conversion::plain_line(&finding.ingress, &finding.subject, &finding.verdict)),
    );
    lines
}

fn entry(finding: &Finding) -> Entry<'_> {
    let (verdict, message) = conversion::fields(&finding.verdict);
    Entry { object: finding.ingress.to_string(), subject: &finding.subject, verdict, message }
}

fn failed(error: serde_json::Error) -> Failure {
    Failure::Failed(Message::new(error))
}
