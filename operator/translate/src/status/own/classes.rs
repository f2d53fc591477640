//! Examines the policies for GatewayClasses: whether they count for their classes, and what they mean for each Gateway.

use postern_api::types::{GatewayClass, Parameters};
use postern_config::ObjectKey;

use super::findings::{Finding, Findings};
use crate::gateway::Gateways;
use crate::gateway::class_guards::{misleading, obstacle};
use crate::inputs::Inputs;
use crate::inputs::targets::{ObjectKind, Target};
use crate::kinds::Kind;
use crate::refusal::{Reason, Refusal};
use crate::stage::Context;

/// Returns whether a class that a policy in `namespace` targets is one of ours. Fails if the policy does not count for it.
pub(super) fn admit(
    inputs: &Inputs<'_>,
    namespace: &str,
    name: &str,
    has_gateways: bool,
) -> Result<bool, Refusal> {
    let key = ObjectKey::new("", name);
    let Some(class) = inputs.get::<GatewayClass>(&key) else {
        let (why, hint) = inputs.missing::<GatewayClass>(&key);
        let missing = Reason::TargetNotFound
            .because(format!("the target GatewayClass `{name}` {why}, so it has no effect{hint}"));
        return if has_gateways { Ok(true) } else { Err(missing) };
    };
    let fix = match class.policy_namespace() {
        _ if class.controller_name != inputs.settings.controller_name => return Ok(false),
        Some(counted) if counted == namespace => return Ok(true),
        Some(counted) => format!("move the policy to namespace `{counted}`"),
        None => {
            format!("give the class a `parametersRef` to {} in namespace `{namespace}`", Kind::Parameters)
        }
    };
    Err(Reason::NotAllowed.because(format!(
        "the policy has no effect, because only policies in the namespace of its parameters count for GatewayClass `{name}`: {fix}"
    )))
}

/// Adds the findings about the policies of a kind that a target inherits from its class, if it is a Gateway of ours. An audit gets
/// the same warnings, so that its owner learns what enforcing it would do.
pub(super) fn examine(
    context: &Context<'_>,
    kind: Kind,
    target: &Target,
    findings: &mut Findings,
) -> Option<()> {
    let (inputs, gateway) = (&context.inputs, &target.key);
    let inherited = inputs.inherited(gateway).filter(|_| target.kind == ObjectKind::Gateway)?;
    let ours = context.results::<Gateways>().peek(gateway)?.as_ref()?;
    let own = ours.object.spec.parameters_ref();
    let own = own.and_then(|own| inputs.get::<Parameters>(&ObjectKey::new(&gateway.namespace, &own.name)));
    for policy in inherited.policies.iter().filter(|policy| policy.kind == kind) {
        let verb = if policy.audits { "would be" } else { "is" };
        let refused = ours.all_listeners().filter(|it| policy.is_guard && obstacle(policy, it).is_some());
        let mut warnings = Vec::from_iter(refused.map(|listener| {
            format!(
                "listener `{}` of Gateway `{gateway}` {verb} refused, because the policy cannot protect it",
                listener.offer.key.name
            )
        }));
        let ignored = own.and_then(|spec| misleading(policy, spec));
        warnings.extend(
            ignored.map(|fields| format!("{fields} in the parameters of Gateway `{gateway}` {verb} ignored")),
        );
        let withheld = policy.withheld.as_ref().map(|secret| {
            Finding::Forbidden(format!(
                "the policy fails at Gateway `{gateway}`, whose owner could read Secret `{secret}` from its pods: to permit that, \
                 create a ReferenceGrant in namespace `{}` that allows Gateways in namespace `{}` to reference the Secret",
                secret.namespace, gateway.namespace
            ))
        });
        findings.record(&policy.key, gateway, warnings.into_iter().map(Finding::Warning).chain(withheld));
        // The owner of the Gateway may be unable to read the policy, and has to learn of it even if it refuses all listeners.
        findings.affecting.extend(policy.is_guard.then(|| (gateway.clone(), None, policy.key.clone())));
    }
    Some(())
}
