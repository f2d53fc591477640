//! Every `tests/ingress/NAME.in.yaml` converts to `tests/ingress/NAME.out.yaml`. `UPDATE=1` rewrites those.
#![expect(clippy::disallowed_methods, reason = "a test reads its cases from files")]

use std::path::{Path, PathBuf};

use postern_translate::ingress::{Conversion, Verdict, convert};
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
    let page = include_str!("../../../../docs/guides/ingress-nginx.md");
    let names = |title: &str| {
        let part = page
            .split_once(title)
            .and_then(|(_, rest)| rest.split("\n\n").next())
            .expect("the page has this part");
        part.lines()
            .flat_map(|row| row.split(" | ").take(1))
            .flat_map(|cell| cell.split('`').skip(1).step_by(2))
    };
    // What is kept takes values that mean something, and has a golden output.
    let goldens: String = inputs().iter().map(|it| std::fs::read_to_string(it).expect("readable")).collect();
    let untested = names("\nKept:\n\n").filter(|name| !goldens.contains(&format!("/{name}:")));
    assert_eq!(Vec::from_iter(untested), [""; 0]);
    let plain = ingress("web", &["a.example"]);
    for (title, verdict) in
        [("\nChanged:\n\n", "Changed"), ("\nNot supported:\n\n", "Unsupported"), ("\nNot needed", "Unneeded")]
    {
        assert!(names(title).count() > 20, "{title}");
        for name in names(title) {
            let annotation =
                format!(r#""metadata":{{"annotations":{{"nginx.ingress.kubernetes.io/{name}":"true"}},"#);
            let Conversion { objects, findings } = converted(plain.replace(r#""metadata":{"#, &annotation));
            let found = findings.iter().find(|it| it.subject.ends_with(name)).expect(name);
            assert!(format!("{:?}", found.verdict).starts_with(verdict), "{found:?}");
            match found.verdict {
                Verdict::Unsupported(_) => {
                    assert!(!json!(objects).to_string().contains("backendRefs"), "{name}")
                }
                _ => assert_eq!(objects, converted(plain.clone()).objects, "{name}"),
            }
        }
    }
}

#[test]
fn annotation_of_another_controller_is_a_change() {
    let annotation = r#""metadata":{"annotations":{"nginx.org/rewrites":"/"},"#;
    let conversion = converted(ingress("web", &["a.example"]).replace(r#""metadata":{"#, annotation));
    assert!(text(&conversion).starts_with("# shop/web: nginx.org/rewrites: changed: "));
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
    let count = |kind: &str| conversion.objects.iter().filter(|object| object["kind"] == kind).count();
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
    // Returns what each rule matches, and whether it has a backend.
    let rules = |protected: &str, annotation: (&str, &str), path: &str| -> Vec<(Vec<String>, bool)> {
        let admin = ingress("admin", ("auth-url", "https://auth.example/check"), protected);
        let conversion = converted(admin + &ingress("web", annotation, path));
        check(&conversion, path);
        let routes = conversion.objects.iter().filter(|object| object["kind"] == "HTTPRoute");
        let rules = routes.flat_map(|route| route["spec"]["rules"].as_array().cloned().unwrap_or_default());
        let text = |wanted: &Value| wanted["path"]["value"].as_str().unwrap_or_default().to_owned();
        let matches = |rule: &Value| rule["matches"].as_array().into_iter().flatten().map(text).collect();
        rules.map(|rule| (matches(&rule), rule["backendRefs"].is_array())).collect()
    };
    let rule = |matches: &[&str], is_served: bool| -> (Vec<String>, bool) {
        (matches.iter().map(|it| String::from(*it)).collect(), is_served)
    };
    let (expressions, rewrite) = (("use-regex", "true"), ("rewrite-target", "/$2"));
    let admin = rule(&["/shop/admin", "(?i)/shop/admin.*"], false);
    // With ingress-nginx, `/shop/ADMIN` is protected, too, and a prefix `/shop` would take it.
    for (path, matched) in [("/shop", "(?i)/shop.*"), ("/", "/"), ("/blog", "/blog")] {
        assert_eq!(rules("/shop/admin", expressions, path), [admin.clone(), rule(&[matched], true)]);
    }
    assert_eq!(rules("/shop/admin", rewrite, "/blog(/|$)(.*)"), [admin, rule(&["/blog"], true)]);
    // An expression has no prefix to replace.
    let users = rule(&["/shop/admin/users", "(?i)/shop/admin/users.*"], false);
    let shop = rule(&["(?i)/shop(/|$)(.*).*"], false);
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
    let listeners: Vec<_> = conversion
        .objects
        .iter()
        .flat_map(|object| {
            let of = |listener: Value| (object["metadata"]["name"].clone(), listener["name"].clone());
            items(object, "listeners").into_iter().map(of).collect::<Vec<_>>()
        })
        .collect();
    for parent in conversion.objects.iter().flat_map(|object| items(object, "parentRefs")) {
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

fn converted(text: String) -> Conversion {
    let sources = [Source { name: "ingresses".into(), text }];
    let (ingresses, errors) = read_kind(&sources, "networking.k8s.io/v1", "Ingress");
    assert_eq!(errors, []);
    convert(&ingresses, "nginx", &load(&sources).objects.services)
}

/// Returns the findings as comments, and then the objects.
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
    findings.collect::<String>() + &serde_saphyr::to_string_multiple(objects).expect("YAML")
}
