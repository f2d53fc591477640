//! The differences between the two versions of a model.

use serde::Serialize;

use crate::cmd::diff::{self, GatewayView};
use crate::cmd::ui::model::Model;
use crate::cmd::ui::notice::Notice;
use crate::input::Input;
use crate::input::examined::Needs;

/// The results of `postern diff`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Changes {
    /// What `-o json` prints.
    gateways: Vec<GatewayView>,
    /// Why nothing was compared.
    #[serde(skip_serializing_if = "Option::is_none")]
    unexamined: Option<Notice>,
    /// Whether a version lacks an object or has an outdated file, so that differences can be missing or wrong.
    is_incomplete: bool,
}

/// Compares the versions. Returns `None` if there is only one.
pub fn view(model: &Model) -> Option<Changes> {
    let versions = [model.before.as_ref()?, &*model.input];
    let [of_older, of_newer] = versions.map(|version| model.unexamined(version, Needs::Gateways));
    let lacks_objects = |version: &&Input| !version.errors.is_empty() || version.is_incomplete;
    Some(Changes {
        gateways: diff::compare(versions, model.namespace.as_deref()),
        unexamined: of_older.and(of_newer),
        is_incomplete: !model.outdated.is_empty() || versions.iter().any(lacks_objects),
    })
}
