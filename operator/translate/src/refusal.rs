//! The errors of translation: a condition reason of the API, and a sentence for the object's author.

use std::fmt::Display;

pub(crate) use postern_api::names::quoted;
use postern_api::types::UnknownFields;
use postern_api::unread;
use postern_config::Fault;

/// Declares an enum whose variants are written in statuses as they are written here.
macro_rules! names {
    ($(#[$meta:meta])* $name:ident { $($(#[$doc:meta])* $variant:ident,)+ }) => {
        $(#[$meta])*
        #[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
        pub(crate) enum $name { $($(#[$doc])* $variant,)+ }

        impl $name {
            /// Returns the name as it stands in a status.
            pub(crate) const fn as_str(self) -> &'static str {
                match self { $(Self::$variant => stringify!($variant),)+ }
            }
        }
    };
}
pub(crate) use names;

names! {
    /// The reasons of our conditions.
    Reason {
        Accepted,
        /// The load balancer or the network has given no address yet.
        AddressNotAssigned,
        /// A requested address was not given.
        AddressNotUsable,
        AddressesAssigned,
        BackendNotFound,
        /// An Ingress is served, but some requests get other responses than from ingress-nginx.
        BehaviorChanged,
        /// Clients without a valid certificate are accepted.
        ConfigurationChanged,
        /// Another policy of the kind takes precedence.
        Conflicted,
        /// Another implementation's access check is meant for the object, and Postern cannot apply it.
        ForeignGuard,
        HostnameConflict,
        IncompatibleFilters,
        /// The object is invalid, or it is not programmed because of another condition.
        Invalid,
        InvalidCACertificateKind,
        InvalidCACertificateRef,
        InvalidCertificateRef,
        InvalidClientCertificateRef,
        /// The picker of an InferencePool cannot be used.
        InvalidExtensionRef,
        InvalidKind,
        InvalidListenerFilter,
        InvalidListenerFilterRef,
        InvalidParameters,
        /// An inherited AccessPolicy or RateLimitPolicy is invalid, and refuses the requests that it covers.
        InvalidPolicy,
        InvalidRouteKinds,
        ListenersNotResolved,
        ListenersNotValid,
        /// The load balancer refuses ports of the Gateway's Service.
        LoadBalancerFailed,
        NoConflicts,
        NoMatchingListenerHostname,
        NoMatchingParent,
        /// Kubernetes cannot create the pods of the data planes.
        NoResources,
        NotAllowed,
        NotAllowedByListeners,
        /// None of the requested addresses was given.
        NotAssigned,
        NoValidCACertificate,
        OverlappingCertificates,
        OverlappingHostnames,
        /// Policies at other levels decide all settings of the policy.
        Overridden,
        ParentNotAccepted,
        ParentNotProgrammed,
        /// Some of the requested addresses were not given.
        PartiallyAssigned,
        /// Policies at other levels decide some settings of the policy, or for some requests.
        PartiallyProgrammed,
        /// Another Ingress or a route has the host or the path.
        PathConflict,
        /// The object is expected to become ready without any action by the user.
        Pending,
        /// A policy that names the object applies to it.
        PolicyAffected,
        PortUnavailable,
        Programmed,
        ProtocolConflict,
        /// The object exceeds a quota of its namespace.
        QuotaExceeded,
        /// Data planes do not apply the current state of the policy yet.
        Reconciling,
        /// An HTTPFilter, or the key of a ConfigMap or a Secret, cannot be used.
        ReferenceUnresolved,
        RefNotPermitted,
        /// Data planes of another release do not support the object.
        RefusedByDataPlane,
        ResolvedRefs,
        SupportedVersion,
        TargetNotFound,
        TooManyListeners,
        UnsupportedAddress,
        UnsupportedProtocol,
        UnsupportedValue,
        /// The CRDs of the Gateway API are of a release that we do not know.
        UnsupportedVersion,
        /// An Ingress is served, but less protected than it seems.
        WeakProtection,
    }
}

impl Reason {
    /// Returns the refusal for this reason. The message states the problem, followed by the fix.
    pub(crate) fn because(self, message: impl Into<String>) -> Refusal {
        Refusal { reason: self, message: sentence(message.into()) }
    }

    /// Returns whether a refusal of a rule is about a reference that cannot or may not be followed (ResolvedRefs), rather
    /// than about the rule itself (Accepted, PartiallyInvalid).
    pub(crate) fn is_of_a_reference(self) -> bool {
        matches!(
            self,
            Self::BackendNotFound
                | Self::InvalidKind
                | Self::ReferenceUnresolved
                | Self::RefNotPermitted
                | Self::UnsupportedProtocol
        )
    }
}

/// Why an object, or a part of one, is not accepted.
#[derive(Clone, Debug, Eq, PartialEq)]
pub(crate) struct Refusal {
    /// The API's reason.
    pub(crate) reason: Reason,
    /// The problem, followed by the fix.
    pub(crate) message: String,
}

impl From<&Refusal> for Fault {
    fn from(refusal: &Refusal) -> Self {
        Self { reason: refusal.reason.as_str().into(), message: refusal.message.clone() }
    }
}

/// Fails with the reason `Invalid`.
pub(crate) fn invalid<T>(message: impl Into<String>) -> Result<T, Refusal> {
    Err(Reason::Invalid.because(message))
}

/// Fails with the reason `UnsupportedValue`.
pub(crate) fn unsupported<T>(message: impl Into<String>) -> Result<T, Refusal> {
    Err(Reason::UnsupportedValue.because(message))
}

/// Refuses the first of the unknown fields of a `place`, such as "the parentRef".
pub(crate) fn known(place: &str, fields: &UnknownFields) -> Result<(), Refusal> {
    let Some(field) = fields.keys().next() else { return Ok(()) };
    unsupported(format!("the field `{field}` of {place} is not known: remove it"))
}

/// Returns one refusal with the messages of all, and the reason of the first; `None` if there is none.
pub(crate) fn joined(refusals: &[Refusal]) -> Option<Refusal> {
    let messages = Vec::from_iter(refusals.iter().map(|refusal| refusal.message.as_str()));
    Some(refusals.first()?.reason.because(messages.join(". ")))
}

/// The longest message of a condition, in bytes.
const MAX_MESSAGE: usize = 8_192;

/// Capitalizes a message, unless it starts with a name in backticks, and truncates it to [`MAX_MESSAGE`].
///
/// Names and expressions can be long, and the API server takes no status with a message of more than 32,768 characters.
pub(crate) fn sentence(text: String) -> String {
    let mut text = if text.contains(char::is_control) { printable(&text) } else { text };
    if text.len() > MAX_MESSAGE {
        text.truncate(text.floor_char_boundary(MAX_MESSAGE));
        text.push_str(" ...");
    }
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    text
}

/// Escapes control characters, because messages quote users' text and are read on terminals.
fn printable(text: &str) -> String {
    let mut printable = String::with_capacity(text.len());
    for c in text.chars() {
        if c.is_control() { printable.extend(c.escape_default()) } else { printable.push(c) }
    }
    printable
}

/// Formats alternatives for a message: `a, b or c`.
pub(crate) fn one_of<T: Display>(choices: impl IntoIterator<Item = T>) -> String {
    let choices: Vec<String> = choices.into_iter().map(|choice| choice.to_string()).collect();
    match choices.split_last() {
        Some((last, others)) if !others.is_empty() => format!("{} or {last}", others.join(", ")),
        _ => choices.concat(),
    }
}

/// Returns a message for each field that is not known, or for the error of an object that could not be parsed.
pub(crate) fn not_understood(fields: &UnknownFields) -> impl Iterator<Item = String> {
    fields.keys().map(|field| match unread::cause(fields) {
        Some(why) => format!("the object cannot be read: {why}"),
        None => format!("the field `{field}` is not known: remove it"),
    })
}
