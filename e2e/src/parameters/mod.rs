//! `parameters`: the effects of PosternParameters on data planes, the restarts that changes cause, and what is rejected.

mod fixture;

use std::time::Duration;

use serde_json::{Value, json};

use crate::cluster::{Cluster, Error, observe};
use crate::load::Load;
use crate::report::Report;
use fixture::{CLASS_GATEWAY, Fixture, GATEWAY, NAMESPACE, TIMEOUT};

/// How long nothing may be written before a Gateway counts as being at rest.
const REST: Duration = Duration::from_secs(12);

/// Runs the suite.
pub async fn run(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let fixture = Fixture::create(cluster).await?;
    let result = run_all(&fixture, report).await;
    fixture.delete().await?;
    result
}

async fn run_all(fixture: &Fixture, report: &mut Report) -> Result<(), Error> {
    invalid_parameters_are_rejected(fixture, report).await;
    parameters_configure_the_data_planes(fixture, report).await?;
    changes_restart_pods_only_where_needed(fixture, report).await?;
    deleted_parameters_do_not_stop_a_gateway(fixture, report).await?;
    defaults_apply_without_parameters(fixture, report).await?;
    externally_scaled_replicas_are_kept(fixture, report).await?;
    autoscaler_and_disruption_budget_follow_parameters(fixture, report).await?;
    deprecated_log_level_is_accepted(fixture, report).await?;
    parameters_of_a_class_apply_to_its_gateways(fixture, report).await
}

async fn invalid_parameters_are_rejected(fixture: &Fixture, report: &mut Report) {
    let apparmor = json!({ "container.apparmor.security.beta.kubernetes.io/postern": "unconfined" });
    for (what, spec, expected) in [
        ("zero replicas", json!({ "replicas": 0 }), "spec.replicas"),
        ("a security context", json!({ "pod": { "securityContext": {} } }), "spec.pod.securityContext"),
        (
            "an AppArmor annotation",
            json!({ "pod": { "annotations": apparmor } }),
            "AppArmor cannot be set here",
        ),
        (
            "a traffic policy for a ClusterIP Service",
            json!({ "service": { "type": "ClusterIP", "externalTrafficPolicy": "Local" } }),
            "externalTrafficPolicy needs the type",
        ),
        (
            "a trusted proxy that is not a CIDR",
            json!({ "dataPlane": { "trustedProxies": ["everyone"] } }),
            "spec.dataPlane.trustedProxies[0]",
        ),
    ] {
        let answer = fixture.apply_parameters("rejected", &spec).await;
        let error = answer.err().map_or("it was accepted".into(), |error| error.to_string());
        let what = format!("the API server rejects {what} with the message `{expected}`");
        report.check(what, error.contains(expected), error);
    }
}

async fn parameters_configure_the_data_planes(fixture: &Fixture, report: &mut Report) -> Result<(), Error> {
    // The amounts are not in the canonical form that the API server returns: this must not count as drift.
    let spec = json!({
        "replicas": 2,
        "pod": {
            "labels": { "tier": "edge" },
            "resources": { "requests": { "cpu": "0.010", "memory": "32768Ki" }, "limits": { "memory": "0.25Gi" } },
            "affinity": { "podAntiAffinity": { "preferredDuringSchedulingIgnoredDuringExecution": [] } },
        },
        "service": { "type": "ClusterIP" },
        "dataPlane": {
            "workers": 1, "accessLog": "None", "drainSeconds": 5, "connectionsPerClient": 1000,
            "trustedProxies": ["0.0.0.0/0", "::/0"],
        },
    });
    fixture.apply_parameters("own", &spec).await?;
    fixture.apply_gateway(Some("own")).await?;
    let address = fixture.cluster.address(NAMESPACE, GATEWAY).await?;
    report.succeeded("the data plane has the 2 replicas", fixture.wait_for_rollout(GATEWAY, 2).await);
    let template = fixture.deployment(GATEWAY).await?["spec"]["template"].take();
    let container = &template["spec"]["containers"][0];
    report.equal("its pods have the label", &template["metadata"]["labels"]["tier"], &json!("edge"));
    report.equal("they have the memory limit", &container["resources"]["limits"]["memory"], &json!("256Mi"));
    report.equal("they have the number of workers", variable(container, "POSTERN_WORKERS"), Some("1"));
    report.equal(
        "their grace period covers the drain",
        &template["spec"]["terminationGracePeriodSeconds"],
        &json!(10),
    );
    let service = fixture.service(GATEWAY).await?["spec"].take();
    report.equal("the Service has the type", &service["type"], &json!("ClusterIP"));
    report.equal("the Gateway's address is the Service's", &service["clusterIP"], &json!(address));
    report.succeeded("the Gateway answers", fixture.wait_for_response(GATEWAY).await);
    let trusts = fixture.trusts_forwarded_for(GATEWAY).await?;
    report.equal("it trusts X-Forwarded-For of the trusted proxies", trusts, true);
    report.equal("it writes no access log", fixture.writes_access_log(GATEWAY).await?, false);
    let before = fixture.resource_versions(GATEWAY).await?;
    tokio::time::sleep(REST).await;
    let after = fixture.resource_versions(GATEWAY).await?;
    report.equal("Deployment and Service come to rest", after, before);
    Ok(())
}

async fn changes_restart_pods_only_where_needed(fixture: &Fixture, report: &mut Report) -> Result<(), Error> {
    let pods = fixture.pods(GATEWAY).await?;
    let annotations = json!({ "example.com/pool": "public" });
    let spec = json!({
        "replicas": 2,
        "pod": { "labels": { "tier": "edge" } },
        "service": { "type": "LoadBalancer", "annotations": annotations, "externalTrafficPolicy": "Cluster" },
        "dataPlane": { "workers": 1 },
    });
    fixture.apply_quick_parameters(spec).await?;
    let annotation = async || -> Result<Value, Error> {
        Ok(fixture.service(GATEWAY).await?["metadata"]["annotations"]["example.com/pool"].take())
    };
    report.eventually("the Service gets the annotation", TIMEOUT, json!("public"), &annotation).await?;
    let has_ingress = async || -> Result<bool, Error> {
        Ok(!fixture.service(GATEWAY).await?["status"]["loadBalancer"]["ingress"].is_null())
    };
    report.eventually("the Service gets a load balancer", TIMEOUT, true, has_ingress).await?;
    report.succeeded("the Gateway answers at its new address", fixture.wait_for_response(GATEWAY).await);
    fixture.wait_for_rollout(GATEWAY, 2).await?;
    let replaced = fixture.pods(GATEWAY).await?;
    let what = "new resource requests replace the pods";
    report.check(what, pods.is_disjoint(&replaced), format_args!("before {pods:?}, after {replaced:?}"));

    let spec = json!({
        "replicas": 3,
        "pod": { "labels": { "tier": "edge" } },
        "service": { "type": "LoadBalancer" },
        "dataPlane": { "workers": 1 },
    });
    fixture.apply_quick_parameters(spec).await?;
    report.succeeded("the data plane scales to 3 replicas", fixture.wait_for_rollout(GATEWAY, 3).await);
    let scaled = fixture.pods(GATEWAY).await?;
    report.check(
        "neither scaling nor a change of the Service replaces a pod",
        replaced.is_subset(&scaled),
        format_args!("before {replaced:?}, after {scaled:?}"),
    );
    report.eventually("the Service loses the annotation", TIMEOUT, Value::Null, &annotation).await?;

    let load = Load::start(fixture.target(GATEWAY).await?, 100.0);
    let spec = json!({ "replicas": 2, "dataPlane": { "workers": 2 } });
    fixture.apply_quick_parameters(spec).await?;
    let kept =
        async || -> Result<usize, Error> { Ok(fixture.pods(GATEWAY).await?.intersection(&scaled).count()) };
    report.eventually("another number of workers replaces the pods", TIMEOUT, 0, kept).await?;
    fixture.wait_for_rollout(GATEWAY, 2).await?;
    let outcome = load.stop(1000).await?;
    let causes: Vec<_> = outcome.causes().into_iter().map(|(cause, all)| (cause, all.len())).collect();
    report.equal(format_args!("no request of {outcome} is lost meanwhile"), causes, Vec::new());
    Ok(())
}

async fn deleted_parameters_do_not_stop_a_gateway(
    fixture: &Fixture,
    report: &mut Report,
) -> Result<(), Error> {
    let before = fixture.pods(GATEWAY).await?;
    fixture.delete_parameters("own").await?;
    let message = fixture.invalid_parameters_message(GATEWAY).await?;
    let what = "the Gateway is not accepted, and its condition names the missing parameters";
    report.check(what, message.contains("`postern-parameters/own` does not exist"), message);
    report.succeeded(
        "it still answers, also on a route that is created later",
        fixture.new_route_answers("later.example.com").await,
    );
    report.equal("it keeps its pods", fixture.pods(GATEWAY).await?, before);
    Ok(())
}

async fn defaults_apply_without_parameters(fixture: &Fixture, report: &mut Report) -> Result<(), Error> {
    fixture.apply_gateway(None).await?;
    let chooses_workers = |deployment: &Value| {
        let container = &deployment["spec"]["template"]["spec"]["containers"][0];
        variable(container, "POSTERN_WORKERS").is_none()
    };
    let deployment = observe(TIMEOUT, chooses_workers, async || fixture.deployment(GATEWAY).await).await?;
    report.equal(
        "without parametersRef the data plane chooses its workers",
        chooses_workers(&deployment),
        true,
    );
    let spec = &deployment["spec"];
    report.equal("the number of its replicas stays", &spec["replicas"], &json!(2));
    let delay = variable(&spec["template"]["spec"]["containers"][0], "POSTERN_LEAVE");
    let times = (delay, &spec["minReadySeconds"]);
    report.equal("its rollouts wait for a slow load balancer", times, (Some("45"), &json!(40)));
    // The same data plane without these waits, which the suite `loss` tests.
    fixture.apply_quick_parameters(json!({})).await?;
    fixture.apply_gateway(Some("own")).await?;
    let is_quick = |deployment: &Value| deployment["spec"]["minReadySeconds"].is_null();
    observe(TIMEOUT, is_quick, async || fixture.deployment(GATEWAY).await).await?;
    fixture.stop_terminating_pods(GATEWAY, 2).await?;
    fixture.cluster.address(NAMESPACE, GATEWAY).await?;
    report.succeeded("the Gateway answers", fixture.wait_for_response(GATEWAY).await);
    let trusts = fixture.trusts_forwarded_for(GATEWAY).await?;
    report.equal("it trusts nobody's X-Forwarded-For", trusts, false);
    report.equal("it writes an access log", fixture.writes_access_log(GATEWAY).await?, true);
    Ok(())
}

async fn externally_scaled_replicas_are_kept(fixture: &Fixture, report: &mut Report) -> Result<(), Error> {
    fixture.scale(GATEWAY, 3).await?;
    fixture.wait_for_rollout(GATEWAY, 3).await?;
    // The new annotation makes the operator apply the whole Deployment again.
    let spec = json!({ "pod": { "annotations": { "example.com/round": "2" } }, "rollout": { "strategy": "Recreate" } });
    fixture.apply_quick_parameters(spec).await?;
    let has_annotation = |deployment: &Value| {
        deployment["spec"]["template"]["metadata"]["annotations"]["example.com/round"] == "2"
    };
    let deployment = observe(TIMEOUT, has_annotation, async || fixture.deployment(GATEWAY).await).await?;
    report.equal("the operator applies the annotation", has_annotation(&deployment), true);
    report.equal("and the strategy", &deployment["spec"]["strategy"], &json!({ "type": "Recreate" }));
    report.equal("it keeps replicas that others have set", &deployment["spec"]["replicas"], &json!(3));
    Ok(())
}

async fn autoscaler_and_disruption_budget_follow_parameters(
    fixture: &Fixture,
    report: &mut Report,
) -> Result<(), Error> {
    let made = async || -> Result<(bool, Value), Error> {
        let autoscaler = fixture.made("autoscaling", "v2", "HorizontalPodAutoscaler", GATEWAY).await?;
        let budget = fixture.made("policy", "v1", "PodDisruptionBudget", GATEWAY).await?;
        Ok((!autoscaler.is_null(), budget["spec"]["maxUnavailable"].clone()))
    };
    let spec = json!({ "autoscaling": { "minReplicas": 2 }, "disruption": { "maxUnavailable": 2 } });
    fixture.apply_quick_parameters(spec).await?;
    report
        .eventually("an autoscaler and a disruption budget are made", TIMEOUT, (true, json!(2)), &made)
        .await?;
    fixture.apply_quick_parameters(json!({ "replicas": 3 })).await?;
    let what = "without their parameters, only the default budget is left";
    report.eventually(what, TIMEOUT, (false, json!(1)), &made).await?;
    let own = json!({
        "apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": { "name": "own" },
        "spec": { "minAvailable": 1, "selector": { "matchLabels": { "gateway.networking.k8s.io/gateway-name": GATEWAY } } },
    });
    fixture.cluster.apply(NAMESPACE, &own.to_string()).await?;
    report.eventually("that gives way to a budget of the user", TIMEOUT, (false, Value::Null), &made).await
}

async fn deprecated_log_level_is_accepted(fixture: &Fixture, report: &mut Report) -> Result<(), Error> {
    let logs_details =
        async || fixture.has_logged(GATEWAY, "serving a new version of the configuration").await;
    fixture.wait_for_rollout(GATEWAY, 3).await?;
    report.equal("the data plane logs no details by default", logs_details().await?, false);
    let spec = json!({ "replicas": 2, "dataPlane": { "logLevel": "Debug", "shutdownDelaySeconds": 3 },
        "rollout": { "minReadySeconds": 0 } });
    fixture.apply_parameters("own", &spec).await?;
    report.equal("the API server stores dataPlane.logLevel", fixture.stored_parameters("own").await?, spec);
    report.succeeded("the other parameters beside it apply", fixture.wait_for_rollout(GATEWAY, 2).await);
    report.eventually("the data plane logs at that level", TIMEOUT, true, logs_details).await?;
    report.equal("the Gateway is accepted", fixture.is_accepted(GATEWAY).await?, true);
    Ok(())
}

async fn parameters_of_a_class_apply_to_its_gateways(
    fixture: &Fixture,
    report: &mut Report,
) -> Result<(), Error> {
    let spec = json!({ "replicas": 2, "service": { "type": "ClusterIP" }, "dataPlane": { "workers": 1 } });
    fixture.apply_parameters("class", &spec).await?;
    fixture.apply_class_and_gateway().await?;
    fixture.cluster.address(NAMESPACE, CLASS_GATEWAY).await?;
    let rollout = fixture.wait_for_rollout(CLASS_GATEWAY, 2).await;
    report.succeeded("a Gateway has the replicas of its class", rollout);
    let service = fixture.service(CLASS_GATEWAY).await?;
    report.equal("its Service has the type of its class", &service["spec"]["type"], &json!("ClusterIP"));
    report.succeeded("it answers", fixture.wait_for_response(CLASS_GATEWAY).await);

    let pods = fixture.pods(CLASS_GATEWAY).await?;
    let spec = json!({ "replicas": 2, "service": { "type": "Headless" }, "dataPlane": { "workers": 1 } });
    fixture.apply_parameters("class", &spec).await?;
    // The Service is recreated, since its clusterIP is immutable, and may be missing for a moment.
    let cluster_ip = async || -> Result<Value, Error> {
        let service = fixture.service(CLASS_GATEWAY).await.unwrap_or_default();
        Ok(service["spec"]["clusterIP"].clone())
    };
    report.eventually("the Service becomes headless", TIMEOUT, json!("None"), cluster_ip).await?;
    let name = format!("{}.{NAMESPACE}.svc", fixture::generated_name(CLASS_GATEWAY));
    let address = async || fixture.cluster.address(NAMESPACE, CLASS_GATEWAY).await;
    report.eventually("its DNS name is the Gateway's address", TIMEOUT, name, address).await?;
    report.equal("the Gateway keeps its pods", fixture.pods(CLASS_GATEWAY).await?, pods);
    Ok(())
}

/// Returns the value of an environment variable.
fn variable<'a>(container: &'a Value, name: &str) -> Option<&'a str> {
    let variables = container["env"].as_array().into_iter().flatten();
    variables.filter(|variable| variable["name"] == name).find_map(|variable| variable["value"].as_str())
}
