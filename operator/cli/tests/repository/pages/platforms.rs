//! The values files of platforms: Helm does not look into `gatewayClass.parameters`, so these tests do.

use postern_translate::api::ConditionStatus;
use postern_translate::manifest::{Source, load};
use postern_translate::snapshot::{CONTROLLER_NAME, Infrastructure, Settings, Snapshot};
use postern_translate::translate;
use serde_json::{Value, json};

use crate::files::{files, read};

#[test]
fn parameters_of_each_platform_are_valid_and_run_the_example() {
    for path in files("docs/platforms", "yaml") {
        let name = path.display().to_string();
        let values: Value = serde_saphyr::from_str(&read(&path)).expect("values are YAML");
        let spec = Some(&values["gatewayClass"]["parameters"]).filter(|it| !it.is_null());
        let reference =
            json!({ "group": "postern.dev", "kind": "PosternParameters", "namespace": "a", "name": "b" });
        let class = json!([
            {
                "apiVersion": "postern.dev/v1alpha1", "kind": "PosternParameters",
                "metadata": { "namespace": "a", "name": "b" }, "spec": spec.unwrap_or(&json!({})),
            },
            {
                "apiVersion": "gateway.networking.k8s.io/v1", "kind": "GatewayClass", "metadata": { "name": "postern" },
                "spec": { "controllerName": CONTROLLER_NAME, "parametersRef": reference },
            },
            {
                "apiVersion": "postern.dev/v1alpha1", "kind": "AccessPolicy", "metadata": { "namespace": "cafe", "name": "office" },
                "spec": { "targetSelectors": [{ "kind": "Gateway" }], "addresses": { "allow": ["10.0.0.0/8"] } },
            },
        ]);
        let example = Source { name: "example".into(), text: read("docs/cluster.yaml") };
        let loaded = load(&[Source { name: name.clone(), text: class.to_string() }, example]);
        assert_eq!(loaded.errors, [], "{name}");

        let settings = Settings { infrastructure: Some(Infrastructure::default()), ..Settings::default() };
        let translation = translate(&Snapshot { objects: loaded.objects, settings, ..Snapshot::default() });
        let conditions = translation.statuses.conditions().flat_map(|it| it.conditions);
        let refused = Vec::from_iter(
            conditions.filter(|it| it.kind == "Accepted" && it.status != ConditionStatus::True),
        );
        assert!(refused.is_empty(), "{name}: {refused:?}");
        assert_eq!(translation.risks.iter().next(), None, "{name} hides the addresses of clients");
        assert!(translation.plans.values().any(|plan| plan.workload.is_some()), "{name}");
    }
}

#[test]
fn each_values_file_has_a_page_that_the_overview_lists() {
    let overview = read("docs/platforms/README.md");
    for path in files("docs/platforms", "yaml") {
        let stem = path.file_stem().expect("a name").to_string_lossy();
        assert!(overview.contains(&format!("]({stem}.md)")), "{stem}");
        assert!(
            read(path.with_extension("md")).contains(&format!("--values docs/platforms/{stem}.yaml")),
            "{stem}"
        );
    }
}
