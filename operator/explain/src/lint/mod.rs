//! Finds valid settings in manifests or a cluster that have no effect, or another effect than they seem to have.

mod access;
mod backendless;
mod caches;
mod certificates;
mod conditions;
mod expressions;
mod external_auth;
mod grants;
mod hostnames;
mod http3;
mod ingresses;
mod kind;
mod limits;
mod matches;
mod policies;
mod risks;
mod sessions;
mod side_effects;
mod ties;
mod unverified_tls;

use postern_compare::{Audit, Undecided, audit};
use postern_config::routing::RouteTable;
use postern_config::{Config, ObjectKey, RouteName};
use postern_translate::api::Condition;
use postern_translate::kinds::Kind;
use serde::Serialize;

pub use self::access::open::{Opening, list as openings};
pub use self::conditions::UnusedServices;
pub use self::kind::FindingKind;
use crate::certificates::Certificates;
use crate::input::Input;

/// What the checks look at.
pub struct Linted<'a> {
    /// All objects: a route that is shown may have parents in other namespaces.
    pub input: &'a Input,
    /// The certificates of the listeners, as far as they are known.
    pub certificates: Certificates,
}

/// The routing table of a Gateway, and its unreachable or tied matches.
struct Audited<'a> {
    config: &'a Config,
    table: &'a RouteTable<()>,
    audit: Audit<'a, ()>,
}

/// A likely mistake or a warning that `postern lint` reports about an object.
#[derive(Debug, Serialize)]
pub struct Finding {
    /// The kind of the finding.
    #[serde(skip)]
    pub kind: FindingKind,
    /// The namespace of the object.
    #[serde(skip)]
    pub namespace: String,
    /// File and line of the object.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub origin: Option<String>,
    /// The kind, namespace and name of the object.
    pub object: String,
    /// The field: `spec.rules[0].matches[1]`.
    pub path: String,
    /// What is odd about the field, without a full stop.
    pub fact: String,
    /// What the user can do about the finding.
    pub hint: String,
}

/// The results of all checks.
pub struct Examined {
    /// The findings that are likely mistakes.
    pub findings: Vec<Finding>,
    /// The findings that can be intended, and so do not change the exit code.
    pub warnings: Vec<Finding>,
    /// One sentence for each host whose matches could not all be compared.
    pub unchecked: Vec<String>,
}

impl Finding {
    /// Returns the file, the object and the field.
    pub fn place(&self) -> String {
        let origin = self.origin.as_ref().map_or(String::new(), |origin| format!("{origin}: "));
        format!("{origin}{}: {}", self.object, self.path)
    }
}

impl Linted<'_> {
    /// Runs all checks. `shows` selects the results by their namespace.
    pub fn examine(&self, shows: impl Fn(&str) -> bool) -> Examined {
        let plans = self.input.translation.plans.iter();
        let tables =
            Vec::from_iter(plans.map(|(key, it)| (&it.config, self.input.tables.of(key, &it.config))));
        let audited = tables.iter().map(|(config, table)| Audited { config, table, audit: audit(table) });
        let audited: Vec<_> = audited.collect();
        let unchecked = |Undecided { port, hostname, obstacle }: &Undecided| {
            format!("port {port}, host {hostname}: some matches were not checked, because {obstacle}")
        };
        let unchecked = audited.iter().flat_map(|it| &it.audit.undecided).map(unchecked).collect();
        let mut findings = matches::check(self, &audited);
        findings.extend(ties::check(self, &audited));
        findings.extend(access::copies::check(self));
        let mut warnings = Vec::new();
        let of_access: [fn(&Linted) -> conditions::Reported; 5] = [
            access::tokens::check,
            access::logins::check,
            access::check,
            access::combined::check,
            access::surprises::check,
        ];
        for (finding, is_certain) in of_access.iter().flat_map(|check| check(self)) {
            if is_certain { findings.push(finding) } else { warnings.push(finding) }
        }
        let others: [fn(&Linted) -> Vec<Finding>; 9] = [
            limits::check,
            policies::check,
            expressions::check,
            hostnames::check,
            certificates::check,
            grants::check,
            external_auth::check,
            sessions::check,
            unverified_tls::check,
        ];
        findings.extend(others.iter().flat_map(|check| check(self)));
        // The user cannot edit the objects that Ingresses are converted into.
        for list in [&mut findings, &mut warnings] {
            list.retain(|finding| !finding.object.split_once(' ').is_some_and(|(_, key)| is_converted(key)));
        }
        findings.extend(ingresses::check(self));
        findings.retain(|finding| shows(&finding.namespace));
        // The following checks find things that can be intended, such as a rule without a backend. Their results are only
        // warnings, which do not change the exit code.
        warnings.extend(backendless::check(self));
        warnings.extend(matches::on_removed_headers(self));
        warnings.extend(matches::on_claimed_models(self));
        warnings.extend(side_effects::check(self));
        warnings.extend(caches::check(self));
        warnings.extend(access::defaults::check(self));
        warnings.extend(ingresses::lost_challenges(self));
        warnings.retain(|warning| shows(&warning.namespace));
        Examined { findings, warnings, unchecked }
    }

    /// Adds what statuses say, unless a finding explains it. `is_unhealthy` tells which conditions report a problem.
    pub fn add_statuses(
        &self,
        to: &mut Examined,
        is_unhealthy: fn(&Condition) -> bool,
        shows: impl Fn(&str) -> bool,
    ) {
        let reported =
            conditions::check(self, &to.findings, is_unhealthy, &shows).into_iter().chain(risks::check(self));
        let reported = reported.chain(http3::check(self).into_iter().map(|warning| (warning, false)));
        for (finding, is_certain) in reported.filter(|(finding, _)| shows(&finding.namespace)) {
            if is_certain { to.findings.push(finding) } else { to.warnings.push(finding) }
        }
    }

    /// Returns a finding about a rule of a route.
    fn of_rule(
        &self,
        about: FindingKind,
        route: &RouteName,
        rule: usize,
        fact: impl Into<String>,
        hint: &str,
    ) -> Finding {
        self.finding(about, route.kind.into(), &route.key, format!("spec.rules[{rule}]"), fact, hint)
    }

    /// Returns whether two routes are of different clusters of a repository.
    fn are_apart(&self, one: &RouteName, other: &RouteName) -> bool {
        let origin = |it: &RouteName| self.input.origins.get(&(Kind::from(it.kind), it.key.clone()));
        let origins = origin(one).zip(origin(other));
        origins.is_some_and(|(one, other)| self.input.clusters.are_apart(&one.source, &other.source))
    }

    fn finding(
        &self,
        about: FindingKind,
        kind: Kind,
        key: &ObjectKey,
        path: impl Into<String>,
        fact: impl Into<String>,
        hint: impl Into<String>,
    ) -> Finding {
        Finding {
            kind: about,
            namespace: key.namespace.clone(),
            origin: self.input.origin(kind, key),
            object: format!("{kind} {}", key.to_string().trim_start_matches('/')),
            path: path.into(),
            fact: fact.into(),
            hint: hint.into(),
        }
    }
}

/// Returns whether `NAMESPACE/NAME` is an object that an Ingress has been converted into.
fn is_converted(key: &str) -> bool {
    key.parse::<ObjectKey>().is_ok_and(|key| key.is_converted())
}
