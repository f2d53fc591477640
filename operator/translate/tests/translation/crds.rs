//! The CRDs in `crds` and those in the chart are what the types say.
#![expect(clippy::disallowed_methods, reason = "a test reads the files that it compares")]

use std::path::Path;

use postern_translate::api;
use postern_translate::manifest::{self, Source};
use serde_json::Value;

/// `UPDATE=1` writes the files anew.
#[test]
fn the_files_are_what_the_types_say() {
    for crd in api::crds() {
        let plural = crd["spec"]["names"]["plural"].as_str().expect("a CRD has a plural");
        let mut kept = crd.clone();
        // With a kind, all of its objects would go.
        kept["metadata"]["annotations"]["helm.sh/resource-policy"] = "keep".into();
        compare(&format!("crds/{plural}.yaml"), &crd);
        compare(&format!("charts/postern-crds/templates/{plural}.yaml"), &kept);
    }
}

#[test]
fn aggregated_roles_have_every_kind() {
    let roles = std::fs::read_to_string("../../charts/postern-crds/templates/rbac.yaml")
        .expect("the chart has roles");
    let crds = api::crds();
    let mut plurals = Vec::from_iter(crds.iter().filter_map(|crd| crd["spec"]["names"]["plural"].as_str()));
    plurals.sort_unstable();
    let resources = format!("resources: [{}]", plurals.join(", "));
    assert_eq!(roles.matches(&resources).count(), 2, "the roles for view and edit need `{resources}`");
}

fn compare(file: &str, crd: &Value) {
    let path = Path::new("../..").join(file);
    let module = if crd["spec"]["names"]["kind"] == "PosternParameters" { "parameters" } else { "own" };
    let origin = format!(
        "# Made of operator/api/src/types/{module}: change it there, and run `UPDATE=1 cargo t --test translation crds`.\n"
    );
    let text = origin + &serde_saphyr::to_string(crd).expect("plain data");
    // Helm reads the chart's file as a template.
    assert!(!text.contains("{{"), "a description has braces that Helm would take for its own");
    let read = || std::fs::read_to_string(&path).unwrap_or_default();
    // The program includes these files, so each write recompiles it.
    if std::env::var_os("UPDATE").is_some() && read() != text {
        std::fs::write(&path, &text).expect("writable");
    }
    assert!(read() == text, "{file} is not what the types say: run with UPDATE=1, and read the difference");
    let parsed = manifest::documents(&Source { name: file.into(), text });
    assert!(parsed.first() == Some(crd), "the validation of manifests reads {file} differently");
}

/// The chart refuses other entries of `locked`, which would leave all Gateways of its class without valid parameters.
#[test]
fn the_chart_knows_the_fields_that_can_be_locked() {
    fn collect(schema: &Value, prefix: &str, fields: &mut String) {
        for (name, schema) in schema["properties"].as_object().into_iter().flatten() {
            *fields += &format!("{prefix}{name}\n");
            collect(schema, &format!("{prefix}{name}."), fields);
        }
    }
    let crd = api::crds().into_iter().find(|crd| crd["spec"]["names"]["kind"] == "PosternParameters");
    let crd = crd.expect("there are parameters");
    let mut fields = String::from(
        "# Made of operator/api/src/types/parameters: run `UPDATE=1 cargo t --test translation crds`.\n\
         infrastructure\ninfrastructure.annotations\ninfrastructure.labels\n",
    );
    collect(&crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"], "", &mut fields);
    let path = "../../charts/postern/files/lockable.txt";
    if std::env::var_os("UPDATE").is_some() {
        std::fs::write(path, &fields).expect("writable");
    }
    assert!(
        std::fs::read_to_string(path).is_ok_and(|text| text == fields),
        "{path} is outdated: run with UPDATE=1"
    );
    assert!(
        fields.lines().any(|field| field == "dataPlane.logLevel"),
        "the earlier name can still be locked"
    );
}
