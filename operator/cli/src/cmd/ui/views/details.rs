//! The details of what the user has selected on the page: its file and line, its conditions, and the policies in force.

use postern_config::{BackendKey, Config, Hostname, ObjectKey, RouteName};
use postern_explain::describe::policy::Policies;
use postern_explain::describe::policy::entries::Applied;
use postern_explain::describe::sample::Sample;
use postern_explain::describe::{self, ListenerFacts, Share};
use postern_input::Input;
use postern_input::conditions::{is_unhealthy, parent_name};
use postern_translate::Part;
use postern_translate::api::Condition;
use serde::{Deserialize, Serialize};

use super::{example, parse_object, rule_origin};

/// What the user has selected on the page: an object, and where it appears in a Gateway. Each field narrows those before it.
#[derive(Deserialize)]
pub struct Selection {
    /// The object's kind and name, as in `HTTPRoute shop/app`.
    object: String,
    gateway: Option<ObjectKey>,
    backend: Option<BackendKey>,
    listener: Option<String>,
    route: Option<RouteName>,
    rule: Option<usize>,
    r#match: Option<usize>,
    hostname: Option<String>,
}

/// What is known about a selection. Of the object itself, nothing but its name and its conditions is shown.
#[derive(Default, Serialize)]
pub struct Details<'a> {
    /// The file and the line of the selected object or rule.
    #[serde(skip_serializing_if = "Option::is_none")]
    origin: Option<String>,
    conditions: Vec<ConditionView<'a>>,
    /// The facts that the page lists about the selection, each as a caption with its values.
    facts: Vec<(&'static str, Vec<String>)>,
    backends: Vec<Share>,
    /// What `postern policy -o json` prints for the selection.
    #[serde(skip_serializing_if = "Option::is_none")]
    policy: Option<Applied>,
    #[serde(skip_serializing_if = "Option::is_none")]
    example: Option<Sample>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ConditionView<'a> {
    /// The listener or parent that the condition is about; empty for the whole object.
    part: String,
    #[serde(flatten)]
    condition: &'a Condition,
    is_healthy: bool,
}

/// Returns the details of a selection. They are empty for what is no longer there.
pub fn view<'a>(input: &'a Input, selection: &Selection) -> Details<'a> {
    let mut details = Details::default();
    details.add_object(input, selection);
    let plan = selection.gateway.as_ref().and_then(|key| input.translation.plans.get_key_value(key));
    let Some((gateway, plan)) = plan else { return details };
    let policies = Policies::new(&input.snapshot.objects, gateway, &plan.config);
    match (&selection.backend, &selection.listener, &selection.route) {
        (Some(backend), ..) => {
            let backends = policies.backend_entries([backend].into_iter());
            details.policy = Some(Applied { backends, ..Applied::default() });
        }
        (None, Some(listener), Some(route)) => {
            _ = details.add_rule(input, &policies, listener, route, selection)
        }
        (None, Some(listener), None) => details.add_listener(&policies, listener),
        (None, None, _) => {
            let status = input.translation.statuses.gateways.get(gateway);
            details.fact("Addresses", status.iter().flat_map(|it| &it.addresses).map(|it| &it.value));
        }
    }
    details
}

impl<'a> Details<'a> {
    fn fact(&mut self, label: &'static str, values: impl IntoIterator<Item = impl ToString>) {
        let values = Vec::from_iter(values.into_iter().map(|value| value.to_string()));
        self.facts.extend((!values.is_empty()).then_some((label, values)));
    }

    fn add_object(&mut self, input: &'a Input, Selection { object, listener, route, rule, .. }: &Selection) {
        let Some((kind, key)) = parse_object(object) else { return };
        self.origin = match route {
            Some(route) => rule_origin(input, route, rule.unwrap_or(0)),
            None => input.origin(kind, &key),
        };
        // The name of a ListenerSet's listener begins with that of the set.
        let only = listener.as_ref().filter(|_| route.is_none()).and_then(|name| name.rsplit('/').next());
        for of in input.translation.statuses.conditions() {
            if (of.kind, of.namespace, of.name) != (kind, key.namespace.as_str(), key.name.as_str()) {
                continue;
            }
            let part = match (of.part, only) {
                (Part::Whole, None) => String::new(),
                (Part::Parent(parent), None) => format!("on {}", parent_name(parent, of.namespace)),
                (Part::Listener(own), Some(only)) if own == only => String::new(),
                // A Gateway can have dozens of listeners, so only their problems are listed with it.
                (Part::Listener(own), None) if of.conditions.iter().any(is_unhealthy) => {
                    format!("listener {own}")
                }
                _ => continue,
            };
            let view = |condition| ConditionView {
                part: part.clone(),
                condition,
                is_healthy: !is_unhealthy(condition),
            };
            self.conditions.extend(of.conditions.iter().map(view));
        }
    }

    fn add_listener(&mut self, policies: &Policies<'_>, name: &str) {
        let Some(listener) = policies.config.listeners.get(name) else { return };
        let facts = ListenerFacts::new(listener, &policies.config.http3_offers());
        self.fact("Protocol", [facts.protocol.to_owned()].into_iter().chain(facts.http3()));
        self.fact("Port", [facts.port]);
        self.fact("Hostname", [facts.hostname]);
        self.fact("Certificates", listener.protocol.termination().iter().flat_map(|(names, _)| *names));
        self.fact("Client certificate", facts.client_certificate);
        self.fact("TLS options", facts.tls_options);
        self.fact("Filters", facts.filters);
        self.policy = (!listener.protocol.is_layer4()).then(|| policies.applied(name, None));
    }

    /// Adds the details of the selected rule. Returns `None` if the rule no longer exists.
    fn add_rule(
        &mut self,
        input: &Input,
        policies: &Policies<'_>,
        listener: &str,
        route: &RouteName,
        selection: &Selection,
    ) -> Option<()> {
        let (config, unknown): (&Config, _) = (policies.config, &input.unknown_endpoints);
        let (port, of_listener): (_, Option<&Hostname>) =
            config.listeners.get(listener).map(|it| (it.port, it.hostname.as_ref()))?;
        let own = selection.hostname.clone().filter(|hostname| hostname != "*");
        let hostname = own.unwrap_or_else(|| describe::hostname(of_listener));
        self.fact("Hostname", [&hostname]);
        if let Some(layer4) = config.layer4_routes.get(route) {
            self.backends = describe::layer4_shares(config, layer4, unknown);
            self.policy = Some(policies.applied_to_layer4(listener, route, layer4));
            self.example = Some(example::connection(config, port, &hostname));
            return Some(());
        }
        let rule = config.routes.get(route)?.rules.iter().find(|rule| Some(rule.index) == selection.rule)?;
        self.fact("Name", &rule.name);
        self.fact("Matches", rule.matches.iter().map(describe::conditions));
        self.fact("Filters", rule.filters());
        self.fact("Responds", describe::answer(rule).map(|it| format!("{}: {}", it.short(), it.because)));
        self.backends = describe::shares(config, rule, unknown);
        self.policy = Some(policies.applied(listener, Some((route, rule))));
        self.example = example::request(config, port, &hostname, rule.matches.get(selection.r#match?)?);
        Some(())
    }
}
