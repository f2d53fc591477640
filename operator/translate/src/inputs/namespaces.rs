//! The namespaces from which a listener allows routes, or a Gateway allows ListenerSets.

use std::borrow::Cow;
use std::collections::BTreeMap;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;
use kube_core::{Selector, SelectorExt};
use postern_api::types::{AllowedListeners, AllowedRoutes, FromNamespaces, RouteNamespaces};

use crate::refusal::{Reason, Refusal, unsupported};

/// The label that every namespace has, with its own name.
const NAME_LABEL: &str = "kubernetes.io/metadata.name";

/// `allowedRoutes.namespaces` of a listener, or `allowedListeners.namespaces` of a Gateway.
#[derive(Clone, Debug, Eq, PartialEq)]
pub(crate) enum AllowedNamespaces {
    /// All namespaces.
    All,
    /// Only the namespace of the Gateway or ListenerSet itself.
    Own(String),
    /// The namespaces whose labels match the selector.
    Labeled(Selector),
    /// No namespace.
    None,
}

impl AllowedNamespaces {
    /// Parses the `allowedRoutes.namespaces` of a listener in namespace `own`. Fails for an unsupported value.
    pub(crate) fn of_routes(allowed: Option<&AllowedRoutes>, own: &str) -> Result<Self, Refusal> {
        let choice = allowed.and_then(|allowed| allowed.namespaces.as_ref());
        Self::parse("allowedRoutes.namespaces", choice, &FromNamespaces::Same, own)
    }

    /// Parses the `allowedListeners.namespaces` of a Gateway in namespace `own`. Fails for an unsupported value.
    pub(crate) fn of_listener_sets(allowed: Option<&AllowedListeners>, own: &str) -> Result<Self, Refusal> {
        let choice = allowed.and_then(|allowed| allowed.namespaces.as_ref());
        Self::parse("allowedListeners.namespaces", choice, &FromNamespaces::None, own)
    }

    fn parse(
        field: &str,
        choice: Option<&RouteNamespaces>,
        default: &FromNamespaces,
        own: &str,
    ) -> Result<Self, Refusal> {
        match choice.and_then(|choice| choice.from.as_ref()).unwrap_or(default) {
            FromNamespaces::All => Ok(Self::All),
            FromNamespaces::Same => Ok(Self::Own(own.into())),
            FromNamespaces::None => Ok(Self::None),
            FromNamespaces::Selector => match choice.and_then(|choice| choice.selector.as_ref()) {
                Some(selector) => self::selector(field, selector).map(Self::Labeled),
                None => unsupported(format!("`{field}.from` is Selector, but `selector` is missing: add it")),
            },
            FromNamespaces::Unknown(from) => unsupported(format!(
                "`{field}.from` is `{from}`, which is not supported: use All, Same, Selector or None"
            )),
        }
    }

    /// Returns whether a namespace is allowed. Its labels are looked up only where they matter.
    pub(crate) fn contain<'a>(
        &self,
        namespace: &str,
        labels: impl FnOnce() -> Option<&'a BTreeMap<String, String>>,
    ) -> bool {
        match self {
            Self::All => true,
            Self::Own(own) => own == namespace,
            Self::Labeled(selector) => selector.matches(&*with_name(labels(), namespace)),
            Self::None => false,
        }
    }
}

/// Returns a namespace's labels with [`NAME_LABEL`], since manifest files may lack that label or the whole Namespace.
pub(super) fn with_name<'a>(
    labels: Option<&'a BTreeMap<String, String>>,
    namespace: &str,
) -> Cow<'a, BTreeMap<String, String>> {
    match labels {
        Some(labels) if labels.get(NAME_LABEL).is_some_and(|name| name == namespace) => Cow::Borrowed(labels),
        _ => {
            let mut labels = labels.cloned().unwrap_or_default();
            labels.insert(NAME_LABEL.into(), namespace.into());
            Cow::Owned(labels)
        }
    }
}

/// Parses and validates a selector. The Gateway API's CRDs do not validate selectors, and accept meaningless expressions.
fn selector(field: &str, selector: &LabelSelector) -> Result<Selector, Refusal> {
    let wrong = selector.match_expressions.iter().flatten().find(|expression| {
        let values = expression.values.as_ref().map_or(0, Vec::len);
        match expression.operator.as_str() {
            "In" | "NotIn" => values == 0,
            "Exists" | "DoesNotExist" => values != 0,
            _ => true,
        }
    });
    if let Some(wrong) = wrong {
        return Err(Reason::UnsupportedValue.because(format!(
            "`{field}.selector` has the expression `{} {}` for label `{}`: use In or NotIn with values, or Exists or \
             DoesNotExist without values",
            wrong.operator,
            wrong.values.iter().flatten().cloned().collect::<Vec<_>>().join(","),
            wrong.key
        )));
    }
    Selector::try_from(selector.clone())
        .map_err(|error| Reason::UnsupportedValue.because(format!("`{field}.selector` is invalid: {error}")))
}
