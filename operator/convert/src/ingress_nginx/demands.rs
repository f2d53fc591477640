//! What the annotations of an Ingress ask for, for installations that serve Ingresses without their annotations.

use k8s_openapi::api::networking::v1::Ingress;
use postern_config::Hostname;

use super::Verdict;
use super::annotations::{Annotations, PREFIX, admits_everybody, is_off};
use super::behavior::{OWN_HOST, fixed_redirect, standard_redirect};
use super::catalog::{self, Treatment};
use super::others::{self, Place};
use crate::ignored::are_ignored;

/// The advice about an annotation that Postern supports, but does not apply while `ingress.annotations.enabled` is off.
const TURN_ON: &str = "turn on the chart value `ingress.annotations.enabled`, or convert the Ingress with `postern from-ingress`";

/// The behavior that the annotations of an Ingress ask for, beyond its fields.
#[derive(Debug, Default)]
pub struct Demands {
    /// Whether the Ingress is a canary, which gets some of the requests for other Ingresses.
    pub is_canary: bool,
    /// The annotations without which no request may be served, each with advice for the user.
    pub protective: Vec<(String, String)>,
    /// Whether an annotation in `protective` applies to all paths of the Ingress's hosts, including those of other Ingresses.
    pub refuses_hosts: bool,
    /// The annotations that change how requests are handled, but without which the Ingress can be served safely.
    pub others: Vec<String>,
    /// The annotations with which other Ingress controllers restrict access, unless the Ingress tells Postern to ignore them.
    pub foreign_guards: Vec<String>,
    /// The protecting annotations that the Ingress has only under an unknown prefix, which ingress-nginx ignores by default.
    pub unknown_guards: Vec<String>,
}

impl Demands {
    /// Reads the annotations of an Ingress.
    pub fn new(ingress: &Ingress) -> Self {
        let all = ingress.metadata.annotations.as_ref();
        let annotations = Annotations::new(all);
        let mut demands = Self { is_canary: annotations.is_on("canary", false), ..Self::default() };
        for (name, value) in all.into_iter().filter(|all| !are_ignored(all)).flatten() {
            if others::place(name, value) == Some(Place::OtherGuard) {
                demands.foreign_guards.push(name.clone());
            } else if others::place_among(name, value, &annotations) == Some(Place::OtherGuard) {
                demands.unknown_guards.push(name.clone());
            }
        }
        let asks = |(name, value): &(&str, &str)| !is_off(value) || catalog::mistake(name, value).is_some();
        for (name, value) in annotations.iter().filter(asks) {
            // A canary uses the main Ingress's settings. Of the annotations that matter here, only its
            // `auth-tls-*` have an effect.
            if demands.is_canary && !name.starts_with("auth-tls-") {
                continue;
            }
            let fix = match catalog::verdict_among(name, value, &annotations) {
                Some(Verdict::Unneeded(_)) => continue,
                Some(Verdict::Unsupported(fix)) => Some(fix),
                _ if matches!(name, "allowlist-source-range" | "whitelist-source-range")
                    && admits_everybody(value) =>
                {
                    continue;
                }
                _ => is_protective(&annotations, name, value).then(|| TURN_ON.into()),
            };
            match fix {
                Some(fix) => {
                    demands.refuses_hosts |= name.starts_with("auth-tls-") || name == "server-snippet";
                    demands.protective.push((format!("{PREFIX}{name}"), fix));
                }
                None => demands.others.push(format!("{PREFIX}{name}")),
            }
        }
        demands
    }
}

/// Returns whether serving the fields of an Ingress without an annotation could expose its backend.
fn is_protective(annotations: &Annotations<'_>, name: &str, value: &str) -> bool {
    match name {
        "backend-protocol" => !value.eq_ignore_ascii_case("HTTP"),
        "upstream-vhost" => !OWN_HOST.contains(&value) && !matches!(value.parse(), Ok(Hostname::Exact(_))),
        "permanent-redirect" | "temporal-redirect" => fixed_redirect(annotations).is_some_and(|redirect| {
            redirect.name == name && standard_redirect(value, redirect.status).is_none()
        }),
        _ => catalog::treatment(name) == Some(Treatment::Guard),
    }
}

/// Returns whether an annotation may be a protection of another Ingress controller, whether or not `ingress.dropIn` is on.
pub fn is_foreign_guard(name: &str, value: &str) -> bool {
    others::place(name, value) == Some(Place::OtherGuard)
        || others::protection_under_any_prefix(name, value).is_some()
}
