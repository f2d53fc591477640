//! The chart's admission policies let the operator write what it makes, and nothing else.

use postern_translate_support::kube_cel::{AdmissionRequest, VapEvaluator, VapExpression};
use serde_json::{Value, json};

/// Translations whose workloads have every kind of object.
const TRANSLATIONS: [&str; 3] =
    ["gateway-address-services", "parameters-of-scaling", "xbackend-pods-in-a-cluster"];
/// The parts of a workload as they are written there, with group and plural of their kinds.
const PARTS: [(&str, &str, &str); 7] = [
    ("serviceAccount", "", "serviceaccounts"),
    ("ca", "", "configmaps"),
    ("deployment", "apps", "deployments"),
    ("service", "", "services"),
    ("autoscaler", "autoscaling", "horizontalpodautoscalers"),
    ("disruptionBudget", "policy", "poddisruptionbudgets"),
    ("networkPolicy", "networking.k8s.io", "networkpolicies"),
];

/// The policies as the chart renders them.
fn policies() -> Vec<Value> {
    let rendered = std::fs::read_to_string("../../charts/postern/tests/default.golden.yaml");
    let objects: Vec<Value> =
        serde_saphyr::from_multiple(&rendered.expect("the chart has been rendered")).expect("YAML");
    let policies = objects.into_iter().filter(|object| object["kind"] == "ValidatingAdmissionPolicy");
    policies.collect()
}

/// Group, plural and JSON of everything that the operator would write.
fn objects() -> Vec<(&'static str, &'static str, Value)> {
    let mut objects = Vec::new();
    let all =
        |map: &Value| map.as_object().into_iter().flatten().map(|(_, it)| it.clone()).collect::<Vec<_>>();
    for name in TRANSLATIONS {
        let text = std::fs::read_to_string(format!("tests/golden/{name}.out.yaml")).expect("a translation");
        let translation: Value = serde_saphyr::from_str(&text).expect("YAML");
        let mut services = all(&translation["podSelectors"]);
        for workload in all(&translation["workloads"]) {
            services.extend(all(&workload["otherServices"]));
            let parts = PARTS.map(|(part, group, plural)| (group, plural, workload[part].clone()));
            objects.extend(parts);
        }
        objects.extend(services.into_iter().map(|service| ("", "services", service)));
    }
    objects.retain(|(.., object)| !object.is_null());
    objects
}

/// Returns why a request of a user is denied, or `None` where no policy is about it.
fn denials(
    user: &str,
    (group, plural): (&str, &str),
    before: Option<&Value>,
    after: Option<&Value>,
) -> Option<Vec<String>> {
    let operation = match (before, after) {
        (None, _) => "CREATE",
        (Some(_), Some(_)) => "UPDATE",
        (Some(_), None) => "DELETE",
    };
    let request = AdmissionRequest {
        operation: operation.into(),
        username: user.into(),
        ..AdmissionRequest::default()
    };
    let mut evaluator = VapEvaluator::builder().request(request);
    if let Some(before) = before {
        evaluator = evaluator.old_object(before.clone());
    }
    if let Some(after) = after {
        evaluator = evaluator.object(after.clone());
    }
    let evaluator = evaluator.build();
    let evaluate = |expressions: &Value| {
        let expressions = expressions.as_array().into_iter().flatten().map(|it| VapExpression {
            expression: it["expression"].as_str().expect("an expression").into(),
            message: it["message"].as_str().map(str::to_owned),
            message_expression: None,
        });
        let results = evaluator.evaluate(&expressions.collect::<Vec<_>>());
        results.into_iter().filter_map(|result| result.message).collect::<Vec<_>>()
    };
    let has = |list: &Value, item: &str| list.as_array().is_some_and(|list| list.iter().any(|it| it == item));
    let policies = policies().into_iter().filter(|policy| {
        let rule = &policy["spec"]["matchConstraints"]["resourceRules"][0];
        has(&rule["apiGroups"], group)
            && has(&rule["resources"], plural)
            && has(&rule["operations"], operation)
    });
    let concerned = policies.filter(|policy| evaluate(&policy["spec"]["matchConditions"]).is_empty());
    let denials: Vec<Vec<String>> =
        concerned.map(|policy| evaluate(&policy["spec"]["validations"])).collect();
    (!denials.is_empty()).then(|| denials.concat())
}

const OPERATOR: &str = "system:serviceaccount:postern-system:postern";

#[test]
fn admission_policies_permit_every_object_that_the_operator_makes() {
    let objects = objects();
    for (part, _, plural) in PARTS {
        assert!(objects.iter().any(|(_, it, _)| *it == plural), "there is no {part}");
    }
    for (group, plural, object) in &objects {
        for (before, after) in [(None, Some(object)), (Some(object), Some(object)), (Some(object), None)] {
            let denials = denials(OPERATOR, (group, plural), before, after);
            assert_eq!(denials, Some(Vec::new()), "{plural}: {object}");
        }
    }
}

#[test]
fn admission_policies_keep_the_operator_from_everything_else() {
    let denies = |resource, before: Option<&Value>, after: Option<&Value>, why: &str| {
        let denials = denials(OPERATOR, resource, before, after).expect("a policy is about it");
        assert!(denials.iter().any(|denial| denial.contains(why)), "{why}: {denials:?}");
    };
    let config_map = json!({ "metadata": { "name": "coredns", "namespace": "kube-system" }, "data": {} });
    let [belongs, creates] = ["changes and deletes only", "creates only"];
    denies(("", "configmaps"), None, Some(&config_map), creates);
    denies(("", "configmaps"), Some(&config_map), Some(&config_map), belongs);
    denies(("", "configmaps"), Some(&config_map), None, belongs);
    assert_eq!(denials("system:admin", ("", "configmaps"), None, Some(&config_map)), None);

    let deployment = objects().into_iter().find(|(_, plural, _)| *plural == "deployments").expect("one").2;
    let pod = |change: &dyn Fn(&mut Value)| {
        let mut deployment = deployment.clone();
        change(&mut deployment["spec"]["template"]["spec"]);
        deployment
    };
    let root = json!([{ "name": "root", "hostPath": { "path": "/" } }]);
    for (change, why) in [
        (pod(&|it| it["serviceAccountName"] = "admin".into()), "run as the ServiceAccount"),
        (pod(&|it| it["volumes"] = root.clone()), "nothing of their node"),
        (pod(&|it| it["hostNetwork"] = true.into()), "nothing of their node"),
        (pod(&|it| it["containers"][0]["securityContext"] = json!({ "privileged": true })), "privileges"),
    ] {
        denies(("apps", "deployments"), None, Some(&change), why);
    }
    let class = |controller: &str| json!({ "spec": { "controllerName": controller } });
    let classes = ("gateway.networking.k8s.io", "gatewayclasses");
    denies(classes, Some(&class("a")), Some(&class("b")), "does not change the spec");
    assert_eq!(denials(OPERATOR, classes, Some(&class("a")), Some(&class("a"))), Some(Vec::new()));
}
