//! Risks: input that is well-formed, but does not do what it seems to.
//!
//! Statuses carry each risk as a warning, and `postern lint` lists it with its field.

use std::fmt;
use std::sync::Arc;

use crate::kinds::Kind;
use postern_config::{ObjectKey, SharedMap};

/// Defines an enum together with the list of its variants, so that a test which goes through the list cannot miss one.
#[macro_export]
macro_rules! listed_kinds {
    ($(#[$meta:meta])* $name:ident { $($(#[$doc:meta])* $variant:ident,)+ }) => {
        $(#[$meta])*
        #[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
        pub enum $name { $($(#[$doc])* $variant,)+ }

        impl $name {
            /// All kinds, in their order.
            pub const ALL: &[Self] = &[$(Self::$variant,)+];
        }
    };
}

listed_kinds! {
    /// The kinds of risks. Where a risk could let an unwanted request through, Postern either applies what the author likely
    /// meant or refuses the requests. The exceptions are risks that the user has asked for, and those that the Gateway API or
    /// compatibility with ingress-nginx requires. The tests in `operator/cli/tests/cli/access/verdicts` say which holds for each
    /// kind.
    RiskKind {
        /// A rule takes the requests of a protected rule, or reaches its backend.
        Bypass,
        /// A rule matches a header that its own policy writes after the match.
        MatchedHeader,
        /// A policy reads a header before another policy has written it.
        UnwrittenHeader,
        /// A rule serves cleartext ahead of a redirect to HTTPS.
        Cleartext,
        /// A rule redirects HTTPS requests to themselves.
        RedirectLoop,
        /// A condition that selects or admits requests matches less than it seems to.
        NarrowPattern,
        /// A condition that denies or limits would match less than it seems to, so it is widened to cover its likely meaning.
        WidenedPattern,
        /// An allowed suffix of email addresses lacks its `@`, as in `example.com`, and is read as that domain.
        EmailSuffix,
        /// A rule names a method that is not standard.
        UnknownMethod,
        /// A rule reads a header that carries a client's IP address.
        AddressHeader,
        /// A gRPC authorization service that may set any header lets requests pass while it is down.
        OptionalGrpcService,
        /// A policy or a setting sees the address of a node or a proxy instead of the client's. Unlike `HiddenAddress`, this is
        /// only a warning, as when the parameters explicitly ask for such a setup.
        ForeignAddress,
        /// A policy refuses clients by address, but a default setting of the Gateway hides their addresses. The policy is invalid
        /// there.
        HiddenAddress,
        /// An exemption or a trusted network depends on a hidden client address, and so applies to nobody.
        HiddenExemption,
        /// A policy for a whole Gateway has checks that its TCP, TLS or UDP listeners skip.
        SkippedChecks,
        /// A policy with checks that need HTTP names a TCP, TLS or UDP listener, and so is invalid there.
        NoRequests,
        /// A policy without a check is meant to cancel an inherited one, but on some of its listeners there is none to cancel.
        NothingReplaced,
        /// A policy has rules on claims that no policy verifies.
        NoIdentity,
        /// Anyone can get an account at the issuer of a policy.
        PublicIssuer,
        /// A policy can refuse an ACME server.
        BlockedChallenges,
        /// A condition has a variable without a value.
        VariableInCondition,
        /// A field other than a condition, or a Secret, has a variable without a value.
        VariableInValue,
    }
}

impl RiskKind {
    /// Returns whether a risk cannot be intended, so that `postern lint` fails for it.
    pub fn is_mistake(self) -> bool {
        matches!(
            self,
            Self::MatchedHeader
                | Self::UnwrittenHeader
                | Self::WidenedPattern
                | Self::NoIdentity
                | Self::VariableInCondition
        ) || self.invalidates()
    }

    /// Returns whether the status of the policy reports a risk as the reason why it is not accepted, and not as a warning.
    pub fn invalidates(self) -> bool {
        matches!(self, Self::HiddenAddress | Self::NoRequests)
    }
}

/// A warning about a valid setting that protects or serves less than it seems to.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct Risk {
    /// The field, such as `spec.rules[0]`.
    pub path: String,
    /// The effect of the setting, without a full stop. It can be understood without the field.
    pub fact: String,
    /// The advice that tells the user how to fix the setting.
    pub hint: &'static str,
    /// The kind of the risk.
    pub kind: RiskKind,
}

impl fmt::Display for Risk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.fact, self.hint)
    }
}

/// A warning that a valid object protects or serves less than it seems to at one Gateway.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct ObjectRisk {
    /// The kind of the object.
    pub kind: Kind,
    /// The object. It is one that a user wrote, and never one that an Ingress is converted into.
    pub object: ObjectKey,
    /// The Gateway.
    pub gateway: ObjectKey,
    /// The risk.
    pub risk: Risk,
}

/// The risks of all objects, each with the number of results that report it.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub struct Risks(SharedMap<Arc<ObjectRisk>, i32>);

impl Risks {
    /// Returns each risk once, in the order of kind and name.
    pub fn iter(&self) -> impl Iterator<Item = &ObjectRisk> {
        self.0.keys().map(Arc::as_ref)
    }

    /// Returns the risks of one object.
    pub(crate) fn of(&self, kind: Kind, object: &ObjectKey) -> Vec<&ObjectRisk> {
        let start = ObjectRisk {
            kind,
            object: object.clone(),
            gateway: ObjectKey::new("", ""),
            risk: Risk { path: String::new(), fact: String::new(), hint: "", kind: RiskKind::ALL[0] },
        };
        let rest = self.0.range(start..).map(|(found, _)| &**found);
        rest.take_while(|found| found.kind == kind && found.object == *object).collect()
    }

    /// Returns the risks that have come or gone since `before`.
    pub(crate) fn changed_since<'a>(&'a self, before: &'a Self) -> impl Iterator<Item = &'a ObjectRisk> {
        before.0.changed_keys(&self.0).map(Arc::as_ref)
    }

    /// Adds the risks if `more` is 1. If it is -1, undoes one earlier addition of each.
    pub(crate) fn count<'a>(&mut self, risks: impl IntoIterator<Item = &'a Arc<ObjectRisk>>, more: i32) {
        for risk in risks {
            let count = self.0.get(risk).unwrap_or(&0) + more;
            self.0.set(risk, (count > 0).then_some(count));
        }
    }
}
