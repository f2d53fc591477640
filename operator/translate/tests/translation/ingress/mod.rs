//! Every `tests/ingress/NAME.in.yaml` converts to `tests/ingress/NAME.out.yaml`. `UPDATE=1` rewrites those.
//!
//! An input can have options, in a line such as `# options: {"portable": true}`. See [`options`].
#![expect(clippy::disallowed_methods, reason = "a test reads its cases from files")]

mod accepted;
mod catalog;
mod guards;
mod order;
mod paths;
mod snippets;
mod syntax;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use k8s_openapi::api::core::v1::ServiceSpec;
use k8s_openapi::api::networking::v1::Ingress;
use postern_config::ObjectKey;
use postern_convert::Verdict;
use postern_convert::ingress_nginx::{Cluster, Conversion, Options, Target, config_map_findings, convert};
use postern_translate::ingress::{check_settings, fields};
use postern_translate::kinds::ObjectSet;
use postern_translate::manifest::{Source, load, read_kind};
use serde_json::{Value, json};

#[test]
fn ingresses_convert_to_objects_with_a_verdict_for_each_annotation() {
    let inputs = inputs();
    assert!(inputs.len() > 4, "only {} inputs were found", inputs.len());
    let wrong = inputs.iter().filter_map(|input| {
        let output = PathBuf::from(input.to_string_lossy().replace(".in.yaml", ".out.yaml"));
        let actual = text(&conversion(input));
        if std::env::var_os("UPDATE").is_some() {
            std::fs::write(&output, actual).expect("writable");
            return None;
        }
        let expected = std::fs::read_to_string(&output).unwrap_or_default();
        (expected != actual).then(|| format!("{}\n{actual}", output.display()))
    });
    let wrong: Vec<String> = wrong.collect();
    assert!(wrong.is_empty(), "these differ:\n{}", wrong.join("\n"));
}

#[test]
fn each_annotation_of_the_page_has_the_effect_of_its_row() {
    let page = include_str!("../../../../../docs/reference/ingress-nginx.md");
    let names = |title: &str| {
        let part = page
            .split_once(title)
            .and_then(|(_, rest)| rest.split("\n\n").next())
            .expect("the page has this part");
        part.lines()
            .flat_map(|row| row.split(" | ").take(1))
            .flat_map(|cell| cell.split('`').skip(1).step_by(2))
    };
    // What is converted takes values that mean something, and has a golden output.
    let goldens: String = inputs().iter().map(|it| std::fs::read_to_string(it).expect("readable")).collect();
    let untested = names("\nThese are kept, except in the cases of the last column.\n\n")
        .filter(|name| !goldens.contains(&format!("/{name}:")));
    assert_eq!(Vec::from_iter(untested), [""; 0]);
    let plain = ingress("web", &["a.example"]);
    for (title, verdict, count) in [
        ("\n### Changed\n\n", "Changed", 4),
        ("\n### Not supported\n\n", "Unsupported", 6),
        ("\n### Not needed\n\n", "Unneeded", 16),
    ] {
        assert_eq!(names(title).count(), count, "{title}");
        for name in names(title) {
            let mut annotations = json!({ format!("nginx.ingress.kubernetes.io/{name}"): "true" });
            if name.contains("modsecurity") || name.contains("owasp") {
                annotations["nginx.ingress.kubernetes.io/modsecurity-snippet"] = "SecRuleEngine On".into();
            }
            if name.starts_with("fastcgi") {
                annotations["nginx.ingress.kubernetes.io/backend-protocol"] = "FCGI".into();
            }
            let annotation = format!(r#""metadata":{{"annotations":{annotations},"#);
            let Conversion { objects, findings } = converted(plain.replace(r#""metadata":{"#, &annotation));
            let found = findings.iter().find(|it| it.subject.ends_with(name)).expect(name);
            assert!(format!("{:?}", found.verdict).starts_with(verdict), "{found:?}");
            match found.verdict {
                Verdict::Unsupported(_) => {
                    assert!(objects.iter().all(|it| !it.value.to_string().contains("backendRefs")), "{name}")
                }
                _ => assert_eq!(objects, converted(plain.clone()).objects, "{name}"),
            }
        }
    }
}

#[test]
fn annotation_of_another_controller_is_reported_and_its_guard_fails_closed() {
    let with = |name: &str| {
        let annotation = format!(r#""metadata":{{"annotations":{{"nginx.org/{name}":"/"}},"#);
        text(&converted(ingress("web", &["a.example"]).replace(r#""metadata":{"#, &annotation)))
    };
    let (other, guard) = (with("rewrites"), with("basic-auth-secret"));
    assert!(other.starts_with("# shop/web: nginx.org/rewrites: not needed: "), "{other}");
    assert!(guard.starts_with("# shop/web: nginx.org/basic-auth-secret: not supported: "), "{guard}");
    assert!(other.contains("backendRefs") && !guard.contains("backendRefs"), "{guard}");
}

#[test]
fn converted_objects_are_valid() {
    for input in inputs() {
        check(&conversion(&input), &input.to_string_lossy());
    }
}

#[test]
fn listeners_that_a_gateway_has_no_room_for_are_in_a_listener_set() {
    let ingresses = (0..40).map(|number| ingress(&format!("web-{number}"), &[&format!("{number}.example")]));
    let conversion = converted(ingresses.collect());
    check(&conversion, "many hosts");
    let count = |kind: &str| values(&conversion).filter(|object| object["kind"] == kind).count();
    assert_eq!(["Gateway", "ListenerSet", "HTTPRoute"].map(count), [1, 1, 80]);
}

#[test]
fn names_that_would_be_the_same_or_too_long_are_not() {
    let long = ["a"; 4].map(|letter| letter.repeat(60)).join(".") + ".example";
    let ingresses = [
        ingress("web", &["a.example", "*.b.example", "any.b.example", &long]),
        ingress("web.a", &["example"]),
        ingress("web-any", &["b.example"]),
    ];
    check(&converted(ingresses.concat()), "names");
}

#[test]
fn last_ingress_of_a_name_counts() {
    let conversion = converted([ingress("web", &["old.example"]), ingress("web", &["new.example"])].concat());
    assert!(
        text(&conversion).starts_with("# shop/web: an earlier duplicate: not needed: "),
        "{}",
        text(&conversion)
    );
    assert!(!text(&conversion).contains("old.example"));
}

#[test]
fn nobody_gets_past_a_protected_path_of_a_host_with_expressions() {
    let ingress = |name: &str, (annotation, value): (&str, &str), path: &str| {
        let backend = json!({ "service": { "name": name, "port": { "number": 80 } } });
        let paths = json!([{ "path": path, "pathType": "ImplementationSpecific", "backend": backend }]);
        let annotations = json!({ (format!("nginx.ingress.kubernetes.io/{annotation}")): value });
        let ingress = json!({
            "apiVersion": "networking.k8s.io/v1",
            "kind": "Ingress",
            "metadata": { "name": name, "namespace": "shop", "annotations": annotations },
            "spec": { "rules": [{ "host": "shop.example", "http": { "paths": paths } }] },
        });
        format!("---\n{ingress}\n")
    };
    // Returns what each rule matches, and whether it requires the login. Also with `portable`, a guard keeps the expressions.
    let rules = |protected: &str, annotation: (&str, &str), path: &str| -> Vec<(Vec<String>, bool)> {
        let admin = ingress("admin", ("auth-url", "https://auth.example/check"), protected);
        let both = admin + &ingress("web", annotation, path);
        let [exact, portable] = ["", "# options: {\"portable\": true}\n"].map(|options| {
            let conversion = converted(format!("{options}{both}"));
            check(&conversion, path);
            let routes = values(&conversion).filter(|object| object["kind"] == "HTTPRoute");
            let rules =
                routes.flat_map(|route| route["spec"]["rules"].as_array().cloned().unwrap_or_default());
            let text = |wanted: &Value| wanted["path"]["value"].as_str().unwrap_or_default().to_owned();
            let matches = |rule: &Value| rule["matches"].as_array().into_iter().flatten().map(text).collect();
            let is_guarded = |rule: &Value| rule["filters"][0]["extensionRef"]["kind"] == "AccessPolicy";
            rules.map(|rule| (matches(&rule), is_guarded(&rule))).collect::<Vec<(Vec<String>, bool)>>()
        });
        assert_eq!(exact, portable);
        exact
    };
    let rule = |matched: &str, is_guarded: bool| (vec![matched.to_owned()], is_guarded);
    let (expressions, rewrite) = (("use-regex", "true"), ("rewrite-target", "/$2"));
    let admin = rule("(?i)/shop/admin.*", true);
    // With ingress-nginx, `/shop/ADMIN` is protected, too, and a prefix `/shop` would take it.
    for (path, matched) in [("/shop", "(?i)/shop.*"), ("/", "/"), ("/blog", "(?i)/blog.*")] {
        assert_eq!(rules("/shop/admin", expressions, path), [admin.clone(), rule(matched, false)]);
    }
    assert_eq!(rules("/shop/admin", rewrite, "/blog(/|$)(.*)"), [admin, rule("(?i)/blog(/|$)(.*)", false)]);
    // The longer expression is asked first.
    let (users, shop) = (rule("(?i)/shop/admin/users.*", true), rule("(?i)/shop(/|$)(.*)", false));
    assert_eq!(rules("/shop/admin/users", rewrite, "/shop(/|$)(.*)"), [users, shop]);
}

/// Returns an Ingress for hosts with a certificate.
fn ingress(name: &str, hosts: &[&str]) -> String {
    let backend = json!({ "service": { "name": "web", "port": { "number": 80 } } });
    let paths = json!([{ "path": "/", "pathType": "Prefix", "backend": backend }]);
    let rules = hosts.iter().map(|host| json!({ "host": host, "http": { "paths": paths } }));
    let ingress = json!({
        "apiVersion": "networking.k8s.io/v1",
        "kind": "Ingress",
        "metadata": { "name": name, "namespace": "shop" },
        "spec": {
            "tls": [{ "hosts": hosts, "secretName": "web" }],
            "rules": rules.collect::<Vec<_>>(),
        },
    });
    format!("---\n{ingress}\n")
}

/// Checks that objects apply as they are printed, and that their routes have a listener.
fn check(conversion: &Conversion, case: &str) {
    let loaded = load(&[Source { name: "converted".into(), text: text(conversion) }]);
    assert_eq!(loaded.errors, [], "{case}");
    assert!(loaded.duplicates.is_empty(), "{case}: {:?}", loaded.duplicates);
    let items = |object: &Value, field: &str| object["spec"][field].as_array().cloned().unwrap_or_default();
    let listeners: Vec<_> = values(conversion)
        .flat_map(|object| {
            let of = |listener: Value| (object["metadata"]["name"].clone(), listener["name"].clone());
            items(object, "listeners").into_iter().map(of).collect::<Vec<_>>()
        })
        .collect();
    for parent in values(conversion).flat_map(|object| items(object, "parentRefs")) {
        let listener = (parent["name"].clone(), parent["sectionName"].clone());
        assert!(listeners.contains(&listener), "{case}: {parent}");
    }
}

fn inputs() -> Vec<PathBuf> {
    let files = std::fs::read_dir("tests/ingress").expect("the folder is there");
    let mut files: Vec<PathBuf> = files.map(|entry| entry.expect("readable").path()).collect();
    files.retain(|path| path.to_string_lossy().ends_with(".in.yaml"));
    files.sort();
    files
}

fn conversion(input: &Path) -> Conversion {
    converted(std::fs::read_to_string(input).expect("readable"))
}

fn values(conversion: &Conversion) -> impl Iterator<Item = &Value> {
    conversion.objects.iter().map(|object| &object.value)
}

/// The Services and ConfigMaps of an input.
struct Known(ObjectSet);

impl Cluster for Known {
    fn service(&self, key: &ObjectKey) -> Option<ServiceSpec> {
        self.0.services.get(key)?.spec.clone()
    }

    fn config_map(&self, key: &ObjectKey) -> Option<BTreeMap<String, String>> {
        self.0.config_maps.get(key)?.data.clone()
    }
}

/// Converts the Ingresses of the class `nginx`, and those without a class.
fn converted(text: String) -> Conversion {
    let flags = text.lines().find_map(|line| line.strip_prefix("# options: ")).unwrap_or("{}");
    let flags: Value = serde_json::from_str(flags).expect("the options are JSON");
    let sources = [Source { name: "ingresses".into(), text }];
    let (ingresses, errors) = read_kind::<Ingress>(&sources, "networking.k8s.io/v1", "Ingress");
    assert_eq!(errors, []);
    let ours = ingresses.iter().filter(|it| fields::class(it).is_none_or(|class| class == "nginx"));
    let known = Known(load(&sources).objects);
    let options = options(&flags, &known);
    let mut conversion = convert(&Vec::from_iter(ours), &options, &known);
    if let Some(key) = key(&flags["config-map"]) {
        conversion.findings.extend(config_map_findings(&key, &options));
    }
    conversion
}

/// Returns the options for flags that are named as those of `from-ingress`. The defaults of ingress-nginx would repeat in every output,
/// so only an input with `defaults` gets them. The default backend has port 80, and a shared Gateway is created.
fn options(flags: &Value, known: &Known) -> Options {
    let own = Target::Gateways { name: "nginx".into() };
    let target = key(&flags["gateway"]).map_or(own, |gateway| Target::Shared { gateway, is_created: true });
    let mut options = Options::new(target, check_settings);
    options.config_map = key(&flags["config-map"]).and_then(|key| known.config_map(&key)).unwrap_or_default();
    options.knows_config_map = flags["config-map"].is_string();
    options.default_certificate = key(&flags["default-certificate"]);
    options.default_backend = key(&flags["default-backend"]).map(|key| (key, 80));
    (options.tcp_services, options.udp_services) = (key(&flags["tcp-services"]), key(&flags["udp-services"]));
    (options.is_portable, options.has_defaults) = (flags["portable"] == true, flags["defaults"] == true);
    options.mode = postern_convert::ingress_nginx::Capabilities::of_manifests(flags["drop-in"] == true);
    options.waiving(flags["waive"].as_str().into_iter().map(str::to_owned).collect())
}

fn key(flag: &Value) -> Option<ObjectKey> {
    let (namespace, name) = flag.as_str()?.split_once('/')?;
    Some(ObjectKey::new(namespace, name))
}

/// Returns the findings as comments, and then the objects with their comments.
fn text(Conversion { objects, findings }: &Conversion) -> String {
    let findings = findings.iter().map(|finding| {
        let fate = match &finding.verdict {
            Verdict::Kept => "kept".into(),
            Verdict::Unneeded(why) => format!("not needed: {why}"),
            Verdict::Changed(what) => format!("changed: {what}"),
            Verdict::Unsupported(fix) => format!("not supported: {fix}"),
        };
        format!("# {}: {}: {fate}\n", finding.ingress, finding.subject)
    });
    let objects = objects.iter().map(|object| {
        let comments = object.comments.iter().flat_map(|it| it.lines()).map(|line| format!("# {line}\n"));
        format!(
            "---\n{}{}",
            comments.collect::<String>(),
            serde_saphyr::to_string(&object.value).expect("YAML")
        )
    });
    findings.chain(objects).collect()
}
