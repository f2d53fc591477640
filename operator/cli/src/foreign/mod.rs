//! Finds the policies, filters and annotations of other implementations on objects that Postern serves without them.
//!
//! Where such a setting restricts access, translation refuses the requests and sets a condition. This module reports the rest.

mod annotations;
mod policies;
mod served;
mod unseen;

use postern_convert::json::{items, text};
pub use postern_convert::targets::Target;
use postern_explain::lint;
use postern_input::live::access::Connection;
use postern_input::{Input, live};
use postern_output::notice::Notice;
use postern_translate::api::OWN_GROUP;
use serde_json::json;

use self::served::Served;

/// A setting of another implementation that Postern does not apply.
#[derive(Clone, Debug)]
pub struct Finding {
    /// File and line of the object that has the setting.
    pub origin: Option<String>,
    /// The kind, namespace and name of the object that has the setting.
    pub object: String,
    /// The path of the field that has the setting.
    pub path: String,
    /// The objects that Postern serves without applying the setting.
    pub served: Vec<Target>,
    /// Whether the setting may keep requests out. That is assumed of every setting that is not known.
    pub is_guard: bool,
    /// What is wrong, without a full stop.
    pub fact: String,
    /// What to do.
    pub hint: String,
}

impl Finding {
    /// Returns whether the setting affects an object in a namespace that `shows` accepts.
    pub fn is_in(&self, shows: impl Fn(&str) -> bool) -> bool {
        self.served.iter().any(|target| shows(&target.key.namespace))
    }

    /// Returns the fact and the hint.
    pub fn message(&self) -> String {
        format!("{}: {}", self.fact, self.hint)
    }
}

/// The findings, and what could not be examined.
pub struct Report {
    /// The findings about policies and annotations.
    pub findings: Vec<Finding>,
    /// One sentence for each kind that could not be read from the cluster.
    pub unread: Vec<String>,
}

impl Report {
    /// Prints what could not be read on standard error, and returns the findings.
    pub fn warn(self) -> Vec<Finding> {
        self.unread.iter().for_each(|line| Notice::warning(line).print());
        self.findings
    }
}

/// Examines the policies and annotations of the input, and the policies in the cluster if there is a connection.
pub fn load(connection: Option<&Connection>, input: &Input, namespace: Option<&str>) -> Report {
    let served = Served::new(input);
    let reading = connection.filter(|_| !served.is_empty());
    let reading =
        reading.map(|it| live::foreign::read(it, namespace, policies::is_read, live::foreign::MAY_BE_OPEN));
    let reading = reading.unwrap_or_default();
    let mut findings = policies::check(&reading.objects, input, &served);
    findings.extend(annotations::check(input, &served));
    Report { findings, unread: reading.unread }
}

/// Returns what `lint` reports about the settings of other implementations: the `loaded` findings of [`load`], their filters in
/// routes, and their policies whose targets are missing from the files. `shows` selects findings by namespace.
pub fn for_lint(input: &Input, loaded: Vec<Finding>, shows: impl Fn(&str) -> bool) -> Vec<lint::Finding> {
    let convert = |finding| {
        let Finding { origin, object, path, fact, hint, .. } = finding;
        let kind = lint::FindingKind::ForeignGuard;
        lint::Finding { kind, namespace: String::new(), origin, object, path, fact, hint }
    };
    let unseen = unseen::check(input).into_iter().filter(|finding| shows(&finding.namespace));
    let served = loaded.into_iter().chain(filters(input)).filter(|finding| finding.is_in(&shows));
    served.map(convert).chain(unseen).collect()
}

/// Returns the `ExtensionRef` filters of other implementations in routes. These fail closed, and conditions report them, too.
fn filters(input: &Input) -> Vec<Finding> {
    let mut findings = Vec::new();
    let routes = input.snapshot.objects.routes();
    for route in routes.filter(|route| input.translation.statuses.routes.contains_key(&route.name())) {
        let (target, object) = (Target::new(route.kind.into(), route.key), json!(route.object));
        for (index, rule) in items(&object["spec"]["rules"]).iter().enumerate() {
            let backends = items(&rule["backendRefs"]).iter().enumerate();
            let backends = backends.map(|(index, backend)| (format!(".backendRefs[{index}]"), backend));
            for (place, owner) in std::iter::once((String::new(), rule)).chain(backends) {
                for (position, filter) in items(&owner["filters"]).iter().enumerate() {
                    let [group, kind, name] =
                        ["group", "kind", "name"].map(|it| text(&filter["extensionRef"][it]));
                    if kind.is_empty() || group == OWN_GROUP {
                        continue;
                    }
                    findings.push(Finding {
                        origin: input.origin(target.kind, &target.key),
                        object: target.to_string(),
                        path: format!("spec.rules[{index}]{place}.filters[{position}]"),
                        served: vec![target.clone()],
                        is_guard: true,
                        fact: format!(
                            "Postern cannot apply the {kind} `{name}` of `{group}`, so requests get 500"
                        ),
                        hint: policies::replacement(group, "an HTTPFilter or a policy"),
                    });
                }
            }
        }
    }
    findings
}
