//! `from-ingress --controller` on whole installations in the shape of upstream's chart.

mod classes;
mod pods;
mod removal;

use serde_json::{Value, json};

use super::{Printed, assert_has, ingress, printed};

/// The objects of one release. As in the chart, `--ingress-class` is `nginx` whatever the name of the IngressClass is.
struct Release {
    workload: Value,
    service: Value,
    settings: Value,
    class: Value,
}

impl Release {
    /// Returns the controller `edge/NAME` with the IngressClass NAME.
    fn new(name: &str) -> Self {
        let labels = json!({ "app.kubernetes.io/name": "ingress-nginx", "app.kubernetes.io/instance": name });
        let metadata = json!({ "name": name, "namespace": "edge", "labels": labels });
        let container = json!({
            "name": "controller",
            "image": "registry.test/controller:v1.15.1",
            "args": ["/nginx-ingress-controller", format!("--controller-class=k8s.io/{name}"), "--ingress-class=nginx",
                format!("--configmap=edge/{name}"), format!("--publish-service=edge/{name}")],
            "ports": [{ "name": "http", "containerPort": 80 }, { "name": "https", "containerPort": 443 }],
        });
        let template = json!({ "metadata": { "labels": labels }, "spec": { "containers": [container] } });
        let ports = json!([{ "name": "http", "port": 80, "targetPort": "http" }, { "name": "https", "port": 443, "targetPort": "https" }]);
        Self {
            workload: json!({ "apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata,
                "spec": { "selector": { "matchLabels": labels }, "template": template } }),
            service: json!({ "apiVersion": "v1", "kind": "Service", "metadata": metadata,
                "spec": { "type": "LoadBalancer", "selector": labels, "ports": ports } }),
            settings: json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {} }),
            class: json!({ "apiVersion": "networking.k8s.io/v1", "kind": "IngressClass",
                "metadata": { "name": name, "labels": labels }, "spec": { "controller": format!("k8s.io/{name}") } }),
        }
    }

    fn pod(&mut self) -> &mut Value {
        &mut self.workload["spec"]["template"]["spec"]
    }

    fn container(&mut self) -> &mut Value {
        &mut self.pod()["containers"][0]
    }

    fn argument(&mut self, text: &str) {
        self.container()["args"].as_array_mut().expect("a list").push(text.into());
    }

    fn objects(self) -> Vec<Value> {
        Vec::from_iter(
            [self.workload, self.service, self.settings, self.class].into_iter().filter(|it| !it.is_null()),
        )
    }
}

/// The input of the command, and the controllers that it names.
struct Installation {
    manifests: String,
    command: String,
    /// The flags that an earlier version of the values has left in the release.
    earlier: &'static str,
}

impl Installation {
    fn new(releases: impl IntoIterator<Item = Release>, others: &[Value]) -> Self {
        let (mut objects, mut command) = (others.to_vec(), "from-ingress -f -".to_owned());
        for release in releases {
            command += &format!(
                " --controller edge/{}",
                release.workload["metadata"]["name"].as_str().expect("a name")
            );
            objects.extend(release.objects());
        }
        Self { manifests: documents(&objects) + super::SERVICE, command, earlier: "" }
    }

    fn run(&self, flags: &str) -> Printed {
        printed(format!("{} {flags}", self.command).trim_end(), &self.manifests)
    }

    fn result(&self) -> Value {
        let result = self.run("-o json");
        serde_json::from_str(&result.out).unwrap_or_else(|_| panic!("{result:?}"))
    }

    /// Returns the spec of the first parameters.
    fn parameters(&self) -> Value {
        self.result()["objects"][0]["spec"].take()
    }

    /// Explains a request to a Gateway, with the generated objects and the flags that the chart makes of the values.
    fn route(&self, gateway: &str, host: &str) -> String {
        let result = self.result();
        let mut command = format!("route -f - --gateway edge/{gateway} --ingress-drop-in {}", self.earlier)
            .trim_end()
            .to_owned();
        for (name, settings) in result["values"]["ingress"]["classes"].as_object().expect("classes") {
            command += &format!(" --ingress-class={name}");
            for (key, value) in settings.as_object().expect("settings") {
                let dashed =
                    |letter: char| if letter.is_uppercase() { format!("-{letter}") } else { letter.into() };
                let key = String::from_iter(key.chars().map(dashed)).to_lowercase();
                command += &format!(",{key}={}", value.to_string().trim_matches('"'));
            }
        }
        let others = self.manifests.split("---\n").filter(|text| !text.contains("apps/v1"));
        let manifests =
            Vec::from_iter(others).join("---\n") + &documents(result["objects"].as_array().expect("objects"));
        let result = printed(&format!("{command} GET http://{host}.test/"), &manifests);
        assert_ne!(result.code, Some(2), "{result:?}");
        result.out
    }

    fn serves(&self, gateway: &str, host: &str) -> bool {
        self.route(gateway, host).contains("shop/web:80")
    }
}

fn documents(objects: &[Value]) -> String {
    String::from_iter(objects.iter().map(|object| format!("---\n{object}\n")))
}

#[test]
fn usual_installation_has_no_findings() {
    let mut release = Release::new("nginx");
    release.pod()["dnsPolicy"] = json!("ClusterFirst");
    release.pod()["serviceAccountName"] = json!("nginx");
    release.container()["lifecycle"] = json!({ "preStop": { "exec": { "command": ["/wait-shutdown"] } } });
    release.container()["env"] = json!([{ "name": "LD_PRELOAD", "value": "/usr/local/lib/libmimalloc.so" }]);
    release.container()["volumeMounts"] =
        json!([{ "name": "webhook", "mountPath": "/usr/local/certificates/" }]);
    let result = Installation::new([release], &[ingress("a", &[])]).run("");
    assert_eq!(result.code, Some(0), "{}", result.err);
    assert_has(&result.err, &["whole: 1 of 1"]);
}

#[test]
fn one_command_judges_the_ingresses_too_with_the_worst_first_and_equal_findings_in_one_line() {
    let mut release = Release::new("nginx");
    release.argument("--validating-webhook=:8443");
    let fast_cgi = |number| ingress(&format!("php{number}"), &[("backend-protocol", "FCGI")]);
    let installation =
        Installation::new([release], &Vec::from_iter((0..5).map(fast_cgi).chain([ingress("a", &[])])));
    let result = installation.run("");
    assert_eq!(result.code, Some(1));
    let lines = Vec::from_iter(
        result.err.lines().filter(|line| !line.starts_with("note") && !line.starts_with("warning")),
    );
    assert_has(lines[0], &["shop/php0, shop/php1, shop/php2 and 2 more", "backend-protocol: not supported"]);
    assert_has(lines[1], &["edge/nginx: --validating-webhook: changed"]);
    assert_eq!(installation.result()["ingresses"]["summary"]["failing"], 5);
}

#[test]
fn defaults_follow_the_version_of_the_controller() {
    let users = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "users", "namespace": "shared" },
        "stringData": { "auth": "ann:{SHA}AAAAAAAAAAAAAAAAAAAAAAAAAAA=" } });
    let guarded = ingress("guarded", &[("auth-type", "basic"), ("auth-secret", "shared/users")]);
    let snippet = ingress("snippet", &[("configuration-snippet", "return 200 hi;")]);
    for (tag, shares, host, expected) in [
        ("v1.11.8", None, "guarded", "401"),
        ("v1.11.8", Some("false"), "guarded", "answer: 500"),
        ("v1.12.0", None, "guarded", "answer: 500"),
        ("v1.12.0", Some("true"), "guarded", "401"),
        ("0.3.1", None, "guarded", "answer: 500"),
        ("v1.8.4", None, "snippet", "answer: 200"),
        ("v1.9.6", None, "snippet", "shop/web:80"),
    ] {
        let mut release = Release::new("nginx");
        release.container()["image"] = json!(format!("registry.test/controller:{tag}"));
        if let Some(value) = shares {
            release.settings["data"]["allow-cross-namespace-resources"] = value.into();
        }
        let installation = Installation::new([release], &[users.clone(), guarded.clone(), snippet.clone()]);
        let explanation = installation.route("nginx", host);
        assert!(explanation.contains(expected), "{tag} {shares:?}: {explanation}");
    }
}
