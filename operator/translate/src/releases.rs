//! The releases of the Gateway API whose CRDs we know.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use crate::kinds::Kind;
use crate::refusal::{Reason, Refusal};
use crate::snapshot::Settings;

/// The minor versions of the Gateway API releases that Postern knows. All have the major version 1.
const KNOWN: RangeInclusive<u32> = 3..=7;

/// Returns the minor version of a release such as `v1.7.0`, or `None` if it is no release of version 1.
pub fn minor_version(release: &str) -> Option<u32> {
    release.strip_prefix("v1.")?.split('.').next()?.parse().ok()
}

/// Returns a refusal unless all Gateway API CRDs are of a known release. `crds` has the release of each kind.
pub(crate) fn refusal(crds: &BTreeMap<Kind, String>) -> Option<Refusal> {
    let is_known = |release: &str| minor_version(release).is_some_and(|minor| KNOWN.contains(&minor));
    let known = format!("v1.{} to v1.{}", KNOWN.start(), KNOWN.end());
    let message = match crds.iter().find(|(_, release)| !is_known(release)) {
        None if crds.is_empty() => {
            "the version of the Gateway API CRDs cannot be read: grant the operator RBAC permission to get \
             CustomResourceDefinitions"
                .into()
        }
        None => return None,
        Some((kind, release)) if release.is_empty() => {
            format!(
                "the {kind} CRD has no Gateway API version annotation: install the CRDs of a version from {known}"
            )
        }
        Some((kind, release)) => format!(
            "the {kind} CRD is from Gateway API {release}, but Postern supports {known}: fields that Postern does not know \
             are rejected"
        ),
    };
    Some(Reason::UnsupportedVersion.because(message))
}

/// Returns the release of the cluster's CRD of XBackend if it is older than v1.7, which renamed fields of both the spec and the
/// status without a new version of the kind.
pub(crate) fn older_x_backend(settings: &Settings) -> Option<&str> {
    let release = settings.crds.as_ref()?.get(&Kind::XBackend)?;
    minor_version(release).is_some_and(|minor| minor < 7).then_some(release.as_str())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn supported_version_needs_a_known_release_of_every_crd() {
        let refusal = |releases: &[(Kind, &str)]| {
            let crds = releases.iter().map(|(kind, release)| (*kind, (*release).to_owned())).collect();
            refusal(&crds).map(|refusal| refusal.message).unwrap_or_default()
        };
        assert_eq!(refusal(&[(Kind::Gateway, "v1.3.0"), (Kind::HttpRoute, "v1.7.1-rc.1")]), "");
        for unknown in ["v1.2.1", "v1.8.0", "v0.8.1", "v2.0.0", "monthly-2026.01"] {
            let message = refusal(&[(Kind::Gateway, "v1.7.0"), (Kind::HttpRoute, unknown)]);
            assert!(message.contains("HTTPRoute") && message.contains(unknown), "{message}");
        }
        assert!(refusal(&[(Kind::Gateway, "")]).contains("has no Gateway API version annotation"));
        assert!(refusal(&[]).contains("cannot be read"));
    }
}
