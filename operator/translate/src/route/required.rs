//! Finds the rules that answer 500 at a parent because an AccessPolicy that they require exists, but does not protect them there.

use std::sync::Arc;

use postern_api::kinds::AnyRoute;
use postern_api::types::{AccessPolicy, GuardMode};
use postern_config::{self as config, Config, Guards, RouteName, RouteRule, RuleAction};

use super::attach::{ParentResult, attachments};
use super::rules::{Rules, ServedRules};
use crate::inputs::Inputs;
use crate::policy::{Scope, levels, named_guards};
use crate::refusal::{Reason, Refusal};

/// Returns the indexes of the rules whose required AccessPolicy is not enforced at a parent, each with the first such error.
pub(super) fn unmet(
    inputs: &Inputs<'_>,
    route: &AnyRoute<'_>,
    parent: &ParentResult,
    rules: &Rules,
) -> Vec<(usize, Refusal)> {
    let ServedRules::Http(rules) = &rules.served else { return Vec::new() };
    let requires =
        |rule: &&RouteRule| !rule.guards.required.is_empty() && !matches!(rule.action, RuleAction::Fail(_));
    let unmet = rules.iter().filter(requires).filter_map(|rule| {
        let name = RouteName { key: route.key.clone(), kind: route.kind };
        let (gateway, attached) = attachments(std::slice::from_ref(parent)).pop_first()?;
        attached.iter().find_map(|it| {
            let scope = Scope::listener(gateway, &it.listener).rule(&name, rule.name.as_deref());
            let message = format!(
                "AccessPolicy `{}` is not enforced on listener `{}`, so requests get 500: make sure that it targets the rule, its \
                 route or its listener, has the mode Enforce, and is not replaced",
                not_in_force(inputs, &scope, &rule.guards)?,
                it.listener
            );
            Some((rule.index, Reason::ReferenceUnresolved.because(message)))
        })
    });
    unmet.collect()
}

/// Returns the first policy that a rule requires and that is not in force in a scope. The checks of the policies play no part.
fn not_in_force(inputs: &Inputs<'_>, scope: &Scope<'_>, rule: &Guards) -> Option<String> {
    let levels = levels::<AccessPolicy>(inputs, scope);
    let policies = levels.iter().flatten().map(|it| {
        let spec = &it.object.spec;
        let (audits, is_replaceable) = (spec.mode == Some(GuardMode::Audit), spec.replaceable == Some(true));
        (it.key.to_string(), Arc::new(config::AccessPolicy { audits, is_replaceable, ..Default::default() }))
    });
    let config = Config { access_policies: policies.collect(), ..Config::default() };
    let covering = named_guards(&levels);
    config.guards(&covering, rule).err().map(|unmet| unmet.policy().clone())
}
