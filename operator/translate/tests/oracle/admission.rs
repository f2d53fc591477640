//! The chart's admission policies let the operator write what it makes, and nothing else.

use postern_translate_support::kube_cel::{
    AdmissionRequest, GroupVersionResource, VapEvaluator, VapExpression,
};
use serde_json::{Value, json};

use crate::policy::without_variables;

/// Translations whose workloads have every kind of object.
const TRANSLATIONS: [&str; 7] = [
    "gateway-address-services",
    "inferencepool-in-a-cluster",
    "parameters-of-scaling",
    "parameters-of-the-admin-port",
    "parameters-with-a-daemonset",
    "parameters-with-patches",
    "xbackend-pods-in-a-cluster",
];
/// The parts of a workload as they are written there, with group and plural of their kinds.
const PARTS: [(&str, &str, &str); 8] = [
    ("serviceAccount", "", "serviceaccounts"),
    ("ca", "", "configmaps"),
    ("deployment", "apps", "deployments"),
    ("daemonSet", "apps", "daemonsets"),
    ("service", "", "services"),
    ("autoscaler", "autoscaling", "horizontalpodautoscalers"),
    ("disruptionBudget", "policy", "poddisruptionbudgets"),
    ("networkPolicy", "networking.k8s.io", "networkpolicies"),
];

/// The policies as the chart renders them.
fn policies() -> Vec<Value> {
    let rendered = std::fs::read_to_string("../../charts/postern/tests/default.golden.yaml");
    let image = concat!("localhost/postern:", env!("CARGO_PKG_VERSION"));
    let rendered = rendered.expect("the chart has been rendered").replace(image, "example.com/postern:1");
    let objects: Vec<Value> = serde_saphyr::from_multiple(&rendered).expect("YAML");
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

/// Escapes the keys of labels and annotations in an expression. kube-cel escapes all keys of an object as it does the names of
/// fields, while the API server leaves those of maps as they are.
fn with_escaped_keys(expression: &str) -> String {
    let keys =
        ["postern.dev/controller", "app.kubernetes.io/managed-by", "gateway.networking.k8s.io/gateway-name"];
    keys.into_iter().fold(expression.to_owned(), |expression, key| {
        let escaped = key.replace('.', "__dot__").replace('-', "__dash__").replace('/', "__slash__");
        expression.replace(&format!("'{key}'"), &format!("'{escaped}'"))
    })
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
        namespace: after
            .or(before)
            .and_then(|object| object["metadata"]["namespace"].as_str())
            .unwrap_or_default()
            .into(),
        resource: GroupVersionResource { resource: plural.into(), ..GroupVersionResource::default() },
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
    let evaluate = |spec: &Value, field: &str| {
        let expressions = spec[field].as_array().into_iter().flatten().map(|it| VapExpression {
            expression: with_escaped_keys(&without_variables(spec, it)),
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
    let concerned = policies.filter(|policy| evaluate(&policy["spec"], "matchConditions").is_empty());
    let denials: Vec<Vec<String>> =
        concerned.map(|policy| evaluate(&policy["spec"], "validations")).collect();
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
    let [belongs, creates] = ["may change or delete only", "may create only"];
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
        (pod(&|it| it["volumes"] = root.clone()), "hostPath"),
        (pod(&|it| it["hostNetwork"] = true.into()), "hostNetwork"),
        (pod(&|it| it["containers"][0]["securityContext"] = json!({ "privileged": true })), "privileges"),
    ] {
        denies(("apps", "deployments"), None, Some(&change), why);
    }
    let class = |controller: &str| json!({ "spec": { "controllerName": controller } });
    let classes = ("gateway.networking.k8s.io", "gatewayclasses");
    denies(classes, Some(&class("a")), Some(&class("b")), "may not change the spec");
    assert_eq!(denials(OPERATOR, classes, Some(&class("a")), Some(&class("a"))), Some(Vec::new()));
}

/// Returns the first object of a kind that runs pods, after a change of its pod.
fn changed(plural: &str, change: impl Fn(&mut Value)) -> Value {
    let mut object = objects().into_iter().find(|(_, it, _)| *it == plural).expect("one").2;
    change(&mut object["spec"]["template"]["spec"]);
    object
}

fn push(list: &mut Value, entry: Value) {
    list.as_array_mut().expect("a list").push(entry);
}

#[test]
fn admission_policies_let_the_operator_run_nothing_but_data_planes() {
    let secret = json!({ "name": "A", "valueFrom": { "secretKeyRef": { "name": "a", "key": "b" } } });
    let volume = json!({ "name": "a", "secret": { "secretName": "a" } });
    let sidecar =
        json!({ "name": "a", "image": "a", "securityContext": { "allowPrivilegeEscalation": false } });
    // Each with whether an object that has it already may keep it.
    type Change<'a> = &'a dyn Fn(&mut Value);
    let changes: [(Change<'_>, &str, bool); 14] = [
        (&|it| it["containers"][0]["image"] = "example.com/postern:0".into(), "run the image", true),
        (&|it| it["containers"][0]["command"] = json!(["/postern"]), "run the command", false),
        (&|it| it["containers"][0]["args"] = json!(["--help"]), "without arguments", true),
        (&|it| it["containers"][0]["livenessProbe"] = json!({ "exec": {} }), "must not use exec", false),
        (&|it| it["containers"][0]["envFrom"] = json!([{ "secretRef": {} }]), "nothing from Secrets", true),
        (&|it| push(&mut it["containers"][0]["env"], secret.clone()), "nothing from Secrets", true),
        (&|it| push(&mut it["containers"][0]["ports"], json!({ "hostPort": 22 })), "host ports", true),
        (&|it| it["containers"][0]["volumeMounts"][0]["mountPath"] = "/a".into(), "default paths", true),
        (&|it| push(&mut it["containers"], sidecar.clone()), "one container", true),
        (&|it| push(&mut it["volumes"], volume.clone()), "volumes of data planes", true),
        (&|it| it["volumes"][0]["configMap"]["name"] = "other".into(), "volumes of data planes", true),
        (
            &|it| {
                it["volumes"][1]["projected"]["sources"][0]["serviceAccountToken"]["audience"] = "api".into()
            },
            "audience postern",
            true,
        ),
        (&|it| it["automountServiceAccountToken"] = true.into(), "no token", false),
        (&|it| it["securityContext"]["runAsNonRoot"] = false.into(), "neither as root", false),
    ];
    for plural in ["deployments", "daemonsets"] {
        let own = changed(plural, |_| {});
        let denials =
            |before, after| denials(OPERATOR, ("apps", plural), before, Some(after)).expect("a policy");
        let others = changes.map(|(change, why, may_stay)| (changed(plural, change), why, may_stay));
        for (other, why, may_stay) in &others {
            for before in [None, Some(&own)] {
                let denials = denials(before, other);
                assert!(
                    matches!(&denials[..], [denial] if denial.contains(why)),
                    "{plural}, {why}: {denials:?}"
                );
            }
            assert_eq!(denials(Some(other), other).is_empty(), *may_stay, "{plural}: {why}");
            assert_eq!(denials(Some(other), &own), [""; 0], "{plural}: {why}");
        }
    }
    let on_node =
        changed("deployments", |it| push(&mut it["containers"][0]["ports"], json!({ "hostPort": 80 })));
    assert_eq!(
        denials(OPERATOR, ("apps", "deployments"), None, Some(&on_node)).map(|all| all.len()),
        Some(1)
    );
}

#[test]
fn admission_policies_permit_the_adoption_of_our_own_orphans_only() {
    for (group, plural, object) in &objects() {
        let is_denied = |before: &Value, after: Option<&Value>| {
            denials(OPERATOR, (group, plural), Some(before), after) != Some(Vec::new())
        };
        let mut orphan = object.clone();
        orphan["metadata"].as_object_mut().expect("metadata").remove("ownerReferences");
        assert!(!is_denied(&orphan, Some(object)), "{plural}: {object}");
        assert!(is_denied(&orphan, Some(&orphan)) && is_denied(&orphan, None), "{plural}: only an adoption");
        let edits: [fn(&mut Value); 4] = [
            |it| it["annotations"]["postern.dev/controller"] = "example.com/other".into(),
            |it| it["labels"]["app.kubernetes.io/managed-by"] = "helm".into(),
            |it| it["labels"]["gateway.networking.k8s.io/gateway-name"] = "another".into(),
            |it| {
                it["ownerReferences"] =
                    json!([{ "apiVersion": "example.com/v1", "kind": "App", "name": "a" }])
            },
        ];
        for edit in edits {
            let mut foreign = orphan.clone();
            edit(&mut foreign["metadata"]);
            assert!(is_denied(&foreign, Some(object)), "{plural}: {foreign}");
        }
    }
}

#[test]
fn admission_policies_refuse_external_ips_that_the_chart_does_not_list() {
    let service = objects().into_iter().find(|(_, plural, _)| *plural == "services").expect("one").2;
    let mut external = service.clone();
    external["spec"]["externalIPs"] = json!(["198.51.100.53"]);
    let denials = |before| denials(OPERATOR, ("", "services"), before, Some(&external)).expect("a policy");
    for before in [None, Some(&service)] {
        assert!(denials(before).concat().contains("admissionPolicy.externalIPs"));
    }
    assert_eq!(denials(Some(&external)), Vec::<String>::new(), "what somebody else has set may stay");
}

#[test]
fn admission_policies_refuse_new_objects_in_system_namespaces() {
    let objects = objects();
    for (_, group, plural) in PARTS {
        let mut object = objects.iter().find(|(_, kind, _)| *kind == plural).expect("one").2.clone();
        for (namespace, is_refused) in [("kube-system", true), ("kube-public", true), ("kube-systems", false)]
        {
            object["metadata"]["namespace"] = namespace.into();
            let denials =
                |before, after| denials(OPERATOR, (group, plural), before, after).expect("a policy").concat();
            let object = Some(&object);
            assert_eq!(
                denials(None, object).contains("admissionPolicy.systemNamespaces"),
                is_refused,
                "{plural} in {namespace}"
            );
            assert_eq!(
                [denials(object, object), denials(object, None)],
                ["", ""],
                "existing {plural} stay managed"
            );
        }
    }
}
