//! Upstream's admission policies about Gateway API objects, which are installed with the CRDs and are part of the oracle.

use postern_translate_support::kube_cel::{
    AdmissionRequest, CompiledVapExpression, GroupVersionResource, VapError, VapEvaluator, VapExpression,
};
use serde_json::Value;

use crate::server::{array, text};
use crate::upstream;

/// The validations of one policy.
pub struct Policy {
    /// The plurals of the kinds that it is about.
    resources: Vec<Value>,
    validations: Vec<Result<CompiledVapExpression, VapError>>,
}

/// Compiles the policies of the experimental channel that are about objects of the Gateway API. The others are about CRDs.
///
/// Their `matchConditions` are left out: they only exempt updates.
pub fn upstream() -> Vec<Policy> {
    let documents = upstream::documents("experimental").into_iter().map(|document| document.value);
    let policies = documents.filter(|it| it["kind"] == "ValidatingAdmissionPolicy").filter_map(|policy| {
        let rule = &policy["spec"]["matchConstraints"]["resourceRules"][0];
        (rule["apiGroups"][0] == postern_translate::api::GROUP).then(|| Policy {
            resources: array(&rule["resources"]).to_vec(),
            validations: compile(&policy["spec"]),
        })
    });
    let policies = Vec::from_iter(policies);
    assert!(!policies.is_empty(), "the experimental channel has no policy about its objects");
    policies
}

/// Returns the expression of a validation in the `spec` of a policy. The interpreter has no variables, so each is replaced by its
/// expression. A variable can only use earlier ones.
pub fn without_variables(spec: &Value, validation: &Value) -> String {
    let mut expression = text(&validation["expression"]).to_owned();
    for variable in array(&spec["variables"]).iter().rev() {
        let name = format!("variables.{}", text(&variable["name"]));
        expression = expression.replace(&name, &format!("({})", text(&variable["expression"])));
    }
    expression
}

fn compile(spec: &Value) -> Vec<Result<CompiledVapExpression, VapError>> {
    let validations = array(&spec["validations"]).iter().map(|validation| VapExpression {
        expression: without_variables(spec, validation),
        message: Some(text(&validation["message"]).into()),
        message_expression: None,
    });
    let compiled = VapEvaluator::builder().build().compile_expressions(&Vec::from_iter(validations));
    let errors = Vec::from_iter(compiled.iter().filter_map(|it| it.as_ref().err()));
    assert!(errors.is_empty(), "validations that do not compile: {errors:?}");
    compiled
}

impl Policy {
    /// Returns why the creation of an object is denied.
    pub fn denials(&self, object: &Value) -> Vec<String> {
        let resource = format!("{}s", text(&object["kind"]).to_lowercase());
        if !self.resources.iter().any(|it| *it == resource) {
            return Vec::new();
        }
        let request = AdmissionRequest {
            operation: "CREATE".into(),
            resource: GroupVersionResource { resource, ..GroupVersionResource::default() },
            ..AdmissionRequest::default()
        };
        let evaluator = VapEvaluator::builder().request(request).object(object.clone()).build();
        let results = evaluator.evaluate_compiled(&self.validations);
        results.into_iter().filter_map(|result| Some(format!("spec: {}", result.message?))).collect()
    }
}
