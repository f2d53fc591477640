//! The namespaces whose Ingresses a controller of ingress-nginx serves.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{LabelSelector, LabelSelectorRequirement};
use postern_translate::api::{AllowedRoutes, FromNamespaces, RouteNamespaces};

use super::arguments::Arguments;

const NAME_LABEL: &str = "kubernetes.io/metadata.name";

/// Returns a selector for the namespaces that an ingress-nginx controller watches; `None` for all. If its
/// `--watch-namespace-selector` cannot be parsed, only `own`, the controller's namespace, is selected.
pub fn watched(arguments: &Arguments, own: &str) -> Option<LabelSelector> {
    let only = |namespace: &str| vec![requirement(NAME_LABEL, "In", Some(namespace))];
    let all = match arguments.get("watch-namespace") {
        Some(namespace) => only(namespace),
        None => requirements(arguments.get("watch-namespace-selector")?).unwrap_or_else(|| only(own)),
    };
    Some(LabelSelector { match_expressions: Some(all), match_labels: None })
}

/// Returns the `allowedRoutes` with which a listener serves the [`watched`] namespaces.
pub fn allowed_routes(selector: Option<LabelSelector>) -> AllowedRoutes {
    let from = Some(if selector.is_some() { FromNamespaces::Selector } else { FromNamespaces::All });
    AllowedRoutes {
        namespaces: Some(RouteNamespaces { from, selector, ..RouteNamespaces::default() }),
        ..AllowedRoutes::default()
    }
}

/// Reads a label selector; `None` if it is not understood.
pub fn requirements(selector: &str) -> Option<Vec<LabelSelectorRequirement>> {
    let mut is_in_list = false;
    let terms = selector.split(|letter: char| {
        is_in_list = letter == '(' || is_in_list && letter != ')';
        letter == ',' && !is_in_list
    });
    terms.map(term).collect()
}

/// Reads one term of a label selector, such as `team in (a, b)`.
fn term(text: &str) -> Option<LabelSelectorRequirement> {
    let operators = [("!=", "NotIn"), ("==", "In"), ("=", "In"), (" notin", "NotIn"), (" in", "In")];
    let text = text.trim();
    let binary = operators.into_iter().find_map(|(sign, operator)| {
        let (key, values) = text.split_once(sign)?;
        Some(requirement(key, operator, Some(values.trim_matches([' ', '(', ')']))))
    });
    let found = binary.unwrap_or_else(|| match text.strip_prefix('!') {
        Some(key) => requirement(key, "DoesNotExist", None),
        None => requirement(text, "Exists", None),
    });
    let is_plain =
        |word: &String| word.chars().all(|letter| letter.is_ascii_alphanumeric() || "-_./".contains(letter));
    let is_valid =
        !found.key.is_empty() && is_plain(&found.key) && found.values.iter().flatten().all(is_plain);
    is_valid.then_some(found)
}

fn requirement(key: &str, operator: &str, values: Option<&str>) -> LabelSelectorRequirement {
    let values = values.map(|list| list.split(',').map(|value| value.trim().to_owned()).collect());
    LabelSelectorRequirement { key: key.trim().into(), operator: operator.into(), values }
}
