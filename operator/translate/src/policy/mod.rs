//! Policy attachment (GEP-713), which all kinds of policies share.
//!
//! A kind implements [`Policy`], which says what it may target and how several policies combine. The stage that applies it calls
//! [`effective`] with the [`Scope`] of a listener, rule or backend. `status::policies` writes its status, or `status::own` for
//! Postern's own kinds. The module of each kind translates and validates the settings of its policies.

pub(crate) mod access;
mod attach;
pub(crate) mod backend;
pub(crate) mod backend_tls;
pub(crate) mod backend_traffic;
pub(crate) mod rate_limit;
mod scope;
mod target;
pub(crate) mod traffic;
mod variables;

pub(crate) use attach::{Attached, AttachedPolicy, effective, levels, named_guards};
pub(crate) use scope::Scope;
pub(crate) use target::{Unattached, exists, unattached, unselected};

use crate::inputs::Input;
use crate::inputs::targets::ObjectKind;
use crate::refusal::{Reason, Refusal};

/// A kind of policy.
///
/// Precedence is the same for all kinds. The more specific target comes first: rule, route, listener, ListenerSet, Gateway,
/// GatewayClass; or port, Service. On the same target and section, the older policy comes first, and then the first by name.
pub(crate) trait Policy: Sized {
    /// The Kubernetes type of the policies. Its kind must have the role `Descendant` in the table of kinds of `postern_api`.
    type Object: Input;
    /// The kinds that the policy can target in its namespace. A reference to any other kind has no effect.
    const TARGETS: &[ObjectKind];
    /// Whether the policy's `targetRefs` have a `sectionName`. If not, each is for the whole target.
    const HAS_SECTIONS: bool = true;
    /// Whether the policy covers the UDP ports of a Service, too.
    const COVERS_UDP: bool = false;
    /// Whether a `sectionName` may be the number of a port, if no port has that name.
    const HAS_PORT_NUMBERS: bool = false;
    /// How several policies that cover one request combine.
    const MERGE: Merge;

    /// Returns why `later` is not accepted because of `earlier`, which has the same target and section and takes precedence.
    ///
    /// By default only exclusive policies conflict. `status::own` does not call this, because it finds conflicts setting by
    /// setting.
    fn conflict(earlier: &AttachedPolicy<'_, Self>, _later: &AttachedPolicy<'_, Self>) -> Option<Refusal> {
        (Self::MERGE == Merge::Exclusive).then(|| {
            let AttachedPolicy { key, target, section, .. } = earlier;
            let noun = target.kind.section_noun();
            let section = section.map_or(String::new(), |name| format!("{noun} `{name}` of "));
            Reason::Conflicted.because(format!(
                "policy `{key}` also targets {section}{target}, and takes precedence because it is older or comes first by \
                 name: remove one of the two policies"
            ))
        })
    }

    /// Returns whether a policy applies in addition to an inherited `replaceable` policy, instead of replacing it.
    fn only_adds(_policy: &Self::Object) -> bool {
        false
    }
}

/// How the policies of one kind combine when several cover the same request.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum Merge {
    /// The first policy decides alone. A policy that names a missing section has no effect.
    Exclusive,
    /// All policies count, and each field comes from the first that sets it. A policy that names a missing section has no effect.
    Settings,
    /// All policies apply, and a request has to pass each of them. A policy that names a missing section covers the whole target,
    /// so that renaming a rule or a listener does not remove its protection.
    Guards,
}
