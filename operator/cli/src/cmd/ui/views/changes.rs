//! The differences between the older and the newer version of the objects that the page shows.

use std::collections::BTreeSet;

use http::Method;
use postern_config::ObjectKey;
use postern_explain::diff::{self, Example, GatewayView};
use postern_explain::gaps;
use postern_explain::route::ExplainRequest;
use postern_input::Input;
use postern_input::examined::Needs;
use postern_output::notice::Notice;
use serde::Serialize;

use crate::cmd::ui::model::Model;

/// The results of `postern diff`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Changes {
    /// The differences of each Gateway, as `postern diff -o json` prints them.
    gateways: Vec<GatewayView>,
    /// Each Gateway and listener with requests that matched a rule before and match none now. The page highlights the listener,
    /// since no rule is left to highlight.
    abandoned: BTreeSet<(String, String)>,
    /// Why nothing was compared.
    #[serde(skip_serializing_if = "Option::is_none")]
    unexamined: Option<Notice>,
    /// Warnings about unread or invalid input that may hide differences.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    undecided: Vec<Notice>,
}

/// Compares the versions. Returns `None` if there is only one.
pub fn view(model: &Model) -> Option<Changes> {
    let versions = [model.before.as_ref()?, &*model.input];
    let [of_older, of_newer] = versions.map(|version| model.unexamined(version, Needs::Gateways));
    let gateways = diff::compare(versions, model.namespace.as_deref());
    let mut abandoned = BTreeSet::new();
    for GatewayView { gateway, changes, .. } in &gateways {
        let examples = changes.iter().filter(|it| it.new.by.is_none()).flat_map(|it| &it.examples);
        let listeners = examples.filter_map(|example| listener(&model.input, gateway, example));
        abandoned.extend(listeners.map(|listener| (gateway.clone(), listener)));
    }
    Some(Changes {
        gateways,
        abandoned,
        unexamined: of_older.and(of_newer),
        undecided: model.doubts(model.before.as_ref(), &gaps::between(versions)),
    })
}

/// Returns the listener of a Gateway that an example reaches.
fn listener(input: &Input, gateway: &str, example: &Example) -> Option<String> {
    let (port, host) = match example {
        Example::Request(sample) => {
            let request = ExplainRequest::new(Method::GET, &sample.url, &[]).ok()?;
            (request.port.into(), request.host)
        }
        Example::Connection { port, server_name } => (*port, server_name.clone().unwrap_or_default()),
    };
    let (gateway, plan) = input.translation.plans.get_key_value(&gateway.parse::<ObjectKey>().ok()?)?;
    Some(input.tables.of(gateway, &plan.config).port(port)?.listener(&host)?.name().to_string())
}
