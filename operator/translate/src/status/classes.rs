//! The status of a GatewayClass.

use postern_api::types::{GatewayClass, GatewayClassStatus, SupportedFeature};

use crate::conditions::{ConditionType, Conditions};
use crate::gateway::classes::Classes;
use crate::refusal::{Reason, Refusal};

/// Returns the status of a class of ours, which may be refused.
pub(crate) fn status(
    class: &GatewayClass,
    refusal: Option<&Refusal>,
    classes: &Classes<'_>,
) -> GatewayClassStatus {
    let message = match class.metadata.deletion_timestamp {
        None => "the class is served by this controller",
        Some(_) => "the class will be deleted when no Gateway uses it any more, and is served until then",
    };
    let mut conditions =
        Conditions::new(&class.metadata).unless(refusal, ConditionType::Accepted, Reason::Accepted, message);
    if let Some(version) = &classes.version {
        let (kind, reason) = (ConditionType::SupportedVersion, Reason::SupportedVersion);
        let message = "the CRDs of the Gateway API are of releases that are supported";
        conditions = conditions.unless(version.as_ref().err(), kind, reason, message);
    }
    let features = classes.features.iter().map(|name| SupportedFeature { name: (*name).into() });
    GatewayClassStatus { conditions: conditions.sorted(), supported_features: features.collect() }
}
