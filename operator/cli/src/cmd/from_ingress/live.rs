//! Reports which annotations are supported if Postern serves Ingresses directly, instead of printing routes for them.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::api::networking::v1::Ingress;
use postern_config::ObjectKey;
use postern_convert::ingress_nginx::{Finding, Skipped, config_map_findings};
use postern_input::Input;
use postern_input::origin::Origin;
use postern_output::failure::{Failure, Message, Verdict};
use postern_translate::ingress::{fields, firewall_rules, verdicts};
use postern_translate::snapshot::{ClassSettings, Snapshot};

use super::{Args, firewall, general, report};

/// Whether the annotations of the Ingresses that Postern would serve, and the ConfigMap keys of their classes, are supported.
pub(super) struct Judged {
    ingresses: BTreeSet<ObjectKey>,
    pub(super) findings: Vec<Finding>,
    /// The number of Ingresses of each class that the report leaves out.
    pub(super) skipped: Skipped,
}

impl Judged {
    /// Checks the Ingresses that `--namespace` and `is_wanted` select.
    pub(super) fn new(
        input: &Input,
        origin: &Origin,
        is_wanted: impl Fn(&ObjectKey, &Ingress) -> bool,
    ) -> Self {
        let mut served = verdicts(&input.snapshot, &input.translation);
        let mut judged = Self { ingresses: BTreeSet::new(), findings: Vec::new(), skipped: Skipped::new() };
        for (key, ingress) in
            input.snapshot.objects.ingresses.iter().filter(|(key, _)| origin.shows(&key.namespace))
        {
            if let Some(findings) = served.remove(key).filter(|_| is_wanted(key, ingress)) {
                judged.ingresses.insert(key.clone());
                judged.findings.extend(findings);
            } else {
                *judged.skipped.entry(fields::class(ingress).unwrap_or_default().into()).or_default() += 1;
            }
        }
        judged.findings.extend(of_config_maps(&input.snapshot));
        judged
    }

    /// Counts the Ingresses, and how many of their settings are kept, not needed, changed or not supported.
    pub(super) fn summary(&self) -> report::Summary {
        report::Summary::new(&self.ingresses, &self.findings, &self.skipped)
    }
}

/// Prints whether each annotation is supported. Returns `Findings` if some requests are not handled as by ingress-nginx.
pub(super) fn run(args: &Args) -> Result<Verdict, Failure> {
    let settings = ClassSettings {
        gateway: args.gateway.clone(),
        config_map: args.config_map.clone(),
        default_backend: args.default_backend.clone(),
        default_certificate: args.default_certificate.clone(),
        tcp_services: args.tcp_services.clone(),
        udp_services: args.udp_services.clone(),
        ..ClassSettings::default()
    };
    let input = args.origin.load_served(args.origin.files().options.ingresses.with_annotations(settings))?;
    let judged = Judged::new(&input, &args.origin, |_, _| true);
    let Judged { ingresses, findings, skipped } = &judged;
    for (class, count) in skipped {
        let message = format!(
            "class `{class}` belongs to another controller, with {count} of the Ingresses: to serve them, use `--ingress-drop-in --ingress-class {class}`"
        );
        postern_output::stderr(&postern_output::as_warning(message));
    }
    if ingresses.is_empty() {
        let message = Message::new("nothing to judge: the input has no Ingress that Postern would serve");
        return Err(Failure::Unreadable(message.hint("check the input, and --namespace")));
    }
    if args.firewall_config {
        firewall::print(&firewall_rules(&input.snapshot))?;
    }
    let summary = judged.summary();
    let is_drop_in = input.snapshot.settings.annotations.as_ref().is_some_and(|settings| settings.is_drop_in);
    let differences = if is_drop_in { general::OF_DROP_IN } else { general::OF_SERVED };
    if args.output == postern_output::Format::Text {
        general::lines(differences).for_each(|line| postern_output::stderr(&line));
        report::lines(findings).iter().for_each(|line| postern_output::stderr(line));
        postern_output::stderr(&summary.line());
    } else {
        let result = report::json(&[], findings, &summary, &general::entries(differences));
        postern_output::print(args.output, || result, String::new)?;
    }
    let is_same = !input.has_errors && findings.iter().all(|finding| finding.verdict.is_same());
    Ok(if input.is_incomplete { Verdict::Incomplete } else { Verdict::findings(!is_same) })
}

fn of_config_maps(snapshot: &Snapshot) -> Vec<Finding> {
    let Some(settings) = &snapshot.settings.annotations else { return Vec::new() };
    let all =
        BTreeMap::from_iter(settings.all().filter_map(|class| Some((class.config_map.as_ref()?, class))));
    let findings = all.into_iter().flat_map(|(name, class)| {
        let data = snapshot.objects.config_maps.get(name).and_then(|map| map.data.clone());
        config_map_findings(name, &settings.options(class, data.unwrap_or_default()))
    });
    findings.collect()
}
