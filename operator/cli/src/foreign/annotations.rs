//! Annotations of other implementations that do not restrict access, on objects that Postern serves.

use postern_convert::foreign::IGNORE;
use postern_convert::foreign::annotations::{self, Annotation};
use postern_input::Input;

use super::Finding;
use super::served::Served;

/// Returns a finding for each annotation of another implementation on an object that Postern serves. Annotations that restrict
/// access are left out, because translation reports them in conditions.
pub fn check(input: &Input, served: &Served) -> Vec<Finding> {
    let mut findings = Vec::new();
    for target in &served.objects {
        let Some(object) = input.snapshot.objects.get(target.kind, &target.key) else { continue };
        let harmless = annotations::of(target.kind, object.metadata()).filter(|it| !it.is_guard);
        findings.extend(harmless.map(|Annotation { name, vendor, is_guard }| Finding {
            origin: input.origin(target.kind, &target.key),
            object: target.to_string(),
            path: format!("metadata.annotations[{name}]"),
            served: vec![target.clone()],
            is_guard,
            fact: format!("Postern does not apply the annotation `{name}` of {vendor}"),
            hint: format!(
                "write a policy or a filter of Postern that does the same; then delete the annotation, or add `{IGNORE}: \"true\"`"
            ),
        }));
    }
    findings
}
