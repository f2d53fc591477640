//! Turns Ingresses into objects of the Gateway API that answer as ingress-nginx does.
//!
//! [`servers`] puts the Ingresses together like ingress-nginx, [`rules`] carries each of their paths over, and [`gateways`] makes
//! objects of them. What cannot be carried over keeps its paths and answers 500, so that nobody gets past what an annotation demands.

mod annotations;
mod canary;
mod cors;
mod demands;
mod gateways;
mod paths;
mod proof;
mod routes;
mod rules;
mod servers;
mod settings;

use std::cmp::Reverse;
use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::networking::v1::Ingress;
use postern_api::kinds::Objects;
use postern_api::{ingress as fields, kinds};
use postern_config::ObjectKey;
use serde_json::Value;

use self::annotations::{Annotations, PREFIX};
pub(crate) use self::demands::Demands;
use self::servers::Source;
use self::settings::Settings;

const EXTERNAL_DNS: &str = "external-dns reads it on the HTTPRoutes or the Gateway: copy it there";
const OTHER_CONTROLLER: &str = "it belongs to a controller other than ingress-nginx, and is not converted";
/// Annotations that others read, with what they need on a Gateway.
const OTHERS: [(&str, &str); 9] = [
    ("cert-manager.io/", "cert-manager reads it on the Gateway: copy it there"),
    ("external-dns.alpha.kubernetes.io/", EXTERNAL_DNS),
    ("external-dns.kubernetes.io/", EXTERNAL_DNS),
    ("alb.ingress.kubernetes.io/", OTHER_CONTROLLER),
    ("haproxy.org/", OTHER_CONTROLLER),
    ("konghq.com/", OTHER_CONTROLLER),
    ("nginx.com/", OTHER_CONTROLLER),
    ("nginx.org/", OTHER_CONTROLLER),
    ("traefik.ingress.kubernetes.io/", OTHER_CONTROLLER),
];

/// The result of a conversion.
#[derive(Clone, Debug, Default)]
pub struct Conversion {
    /// Gateways with their ListenerSets, HTTPRoutes, and grants for canaries of other namespaces.
    pub objects: Vec<Value>,
    /// What became of each annotation, and what else is not as before.
    pub findings: Vec<Finding>,
}

/// What becomes of a part of an Ingress.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct Finding {
    /// The Ingress.
    pub ingress: ObjectKey,
    /// An annotation, a host or a path.
    pub subject: String,
    /// What becomes of it.
    pub verdict: Verdict,
}

/// What becomes of a part of an Ingress.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub enum Verdict {
    /// It is carried over.
    Kept,
    /// It is left out, and requests are answered as before. The text says why.
    Unneeded(String),
    /// Some requests are answered otherwise. The text says how.
    Changed(String),
    /// It cannot be carried over, and the paths that it is for answer 500. The text says what to do.
    Unsupported(String),
}

impl Verdict {
    /// Returns whether requests are answered as before.
    pub fn is_same(&self) -> bool {
        matches!(self, Self::Kept | Self::Unneeded(_))
    }
}

/// Converts the Ingresses of a class. `services` are asked for the numbers of ports that have a name.
pub fn convert(ingresses: &[Ingress], class: &str, services: &Objects<Service>) -> Conversion {
    let mut conversion = Conversion::default();
    let mut sources: Vec<Source<'_>> = Vec::new();
    let ingresses = ingresses.iter().filter(|ingress| is_of_class(ingress, class));
    for (key, ingress) in oldest_first(ingresses, &mut conversion.findings) {
        let (Some(spec), metadata) = (&ingress.spec, &ingress.metadata) else { continue };
        let mut annotations = Annotations::new(metadata.annotations.as_ref());
        let has_rules = spec.rules.as_ref().is_some_and(|rules| !rules.is_empty());
        let ignored = if has_rules { Vec::new() } else { annotations.take_those_of_rules() };
        let (mut settings, mut verdicts) = Settings::read(&annotations);
        settings.redirects_to_https &= has_rules;
        let why = "ingress-nginx ignores it on an Ingress without rules";
        verdicts.extend(ignored.into_iter().map(|name| (name, Verdict::Unneeded(why.into()))));
        let of_others = metadata.annotations.iter().flatten().filter_map(|(name, _)| {
            let (_, what) = OTHERS.iter().find(|(prefix, _)| name.starts_with(*prefix))?;
            Some((name.clone(), Verdict::Changed((*what).into())))
        });
        let own = verdicts.into_iter().map(|(name, verdict)| (format!("{PREFIX}{name}"), verdict));
        conversion.findings.extend(own.chain(of_others).map(|(subject, verdict)| Finding {
            ingress: key.clone(),
            subject,
            verdict,
        }));
        sources.push(Source { key, spec, settings });
    }
    let (objects, findings) = routes::objects(class, &servers::servers(&sources), services);
    conversion.objects = objects;
    conversion.findings.extend(findings);
    conversion.findings.sort();
    conversion.findings.dedup();
    conversion
}

/// Returns Ingresses in the order in which ingress-nginx prefers them. Of several with one name, the last one counts, as with
/// `kubectl apply`.
fn oldest_first<'a>(
    ingresses: impl Iterator<Item = &'a Ingress>,
    findings: &mut Vec<Finding>,
) -> Vec<(ObjectKey, &'a Ingress)> {
    let mut latest: BTreeMap<ObjectKey, &Ingress> = BTreeMap::new();
    for ingress in ingresses {
        let key = kinds::key(&ingress.metadata);
        if latest.insert(key.clone(), ingress).is_some() {
            let verdict = Verdict::Unneeded("only the last Ingress with this name is converted".into());
            findings.push(Finding { ingress: key, subject: "an earlier duplicate".into(), verdict });
        }
    }
    let mut sorted: Vec<_> = latest.into_iter().collect();
    sorted.sort_by_key(|(key, Ingress { metadata, .. })| {
        // The names are compared as text: `shop-next/web` comes after `shop/web`.
        (metadata.creation_timestamp.as_ref().map(|time| time.0), Reverse(key.to_string()))
    });
    sorted
}

/// Returns whether an Ingress is of a class, or of none.
fn is_of_class(ingress: &Ingress, class: &str) -> bool {
    fields::class(ingress).is_none_or(|found| found == class)
}
