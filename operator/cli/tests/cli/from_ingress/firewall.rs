//! Ingresses with ModSecurity and `--ingress-firewall`. `dataplane/tests/firewall` runs the result in a real firewall.

use postern_support::transcript::{run, transcript};
use serde_json::{Value, json};

const FLAGS: &str = "--ingress-config-map edge/settings --ingress-firewall edge/firewall:8080";
const MODES: [&str; 2] = ["--ingress-drop-in", "--ingress --ingress-annotations"];
const ON: &str = "SecRuleEngine On";

/// Returns the ConfigMap with `keys`, two Services, and an Ingress with `annotations`.
fn manifests(keys: &[(&str, &str)], annotations: &[(&str, &str)]) -> String {
    let service = |namespace: &str, name: &str| {
        json!({ "apiVersion": "v1", "kind": "Service", "metadata": { "namespace": namespace, "name": name },
                "spec": { "ports": [{ "port": 8080 }] } })
    };
    let data = Value::from_iter([("allow-snippet-annotations", "true")].iter().chain(keys).copied());
    let annotations =
        annotations.iter().map(|(name, value)| (format!("nginx.ingress.kubernetes.io/{name}"), *value));
    let backend = json!({ "service": { "name": "web", "port": { "number": 8080 } } });
    let paths = json!([{ "path": "/", "pathType": "Prefix", "backend": backend }]);
    let objects = [
        json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "namespace": "edge", "name": "settings" }, "data": data }),
        service("edge", "firewall"),
        service("shop", "web"),
        json!({ "apiVersion": "networking.k8s.io/v1", "kind": "Ingress",
                "metadata": { "namespace": "shop", "name": "web", "annotations": Value::from_iter(annotations) },
                "spec": { "ingressClassName": "nginx", "rules": [{ "host": "shop.test", "http": { "paths": paths } }] } }),
    ];
    objects.map(|object| format!("---\n{object}\n")).concat()
}

fn with_snippet(snippet: &str) -> String {
    manifests(&[], &[("enable-modsecurity", "true"), ("modsecurity-snippet", snippet)])
}

fn says(command: &str, manifests: &str) -> String {
    let line = format!("{command} -f -");
    transcript(&line, &run(&line, manifests))
}

/// Returns what becomes of a request for the Ingress: `closed`, `checked` or `open`.
fn fate(options: &str, manifests: &str) -> &'static str {
    let text = says(&format!("route GET http://shop.test/ {options}"), manifests);
    match (text.contains("answer: 500"), text.contains("edge/firewall:8080 is asked")) {
        (true, _) => "closed",
        (false, is_checked) => {
            assert!(text.contains("exit code: 0"), "{text}");
            if is_checked { "checked" } else { "open" }
        }
    }
}

/// Returns the digests in a configuration of the firewall.
fn digests(configuration: &str) -> Vec<&str> {
    configuration.split("location = /").skip(1).map(|rest| &rest[..32]).collect()
}

#[test]
fn only_rules_that_block_are_sent_to_the_firewall() {
    let (enable, snippet) = ("enable-modsecurity", "modsecurity-snippet");
    let for_all = [(enable, "true"), (snippet, ON)];
    let sometimes = "SecAction \"id:1,ctl:ruleEngine=On\"\nSecRuleEngine DetectionOnly";
    for (manifests, expected) in [
        (manifests(&[], &[]), ["open"; 2]),
        (with_snippet(ON), ["checked"; 2]),
        (with_snippet(sometimes), ["checked"; 2]),
        (with_snippet("SecRuleEngine On\n#SecRule ARGS x \\\nSecRuleEngine DetectionOnly"), ["checked"; 2]),
        (
            with_snippet("SecRuleEngine On\nSecTmpDir /tmp\nSecRule REQUEST_URI /wp-includes/js id:1,deny"),
            ["checked"; 2],
        ),
        (with_snippet("SecRuleEngine DetectionOnly"), ["open"; 2]),
        (manifests(&[], &[(snippet, ON)]), ["open"; 2]),
        (manifests(&[], &[(enable, "true")]), ["open", "checked"]),
        (manifests(&for_all, &[]), ["checked"; 2]),
        (manifests(&for_all, &[(enable, "false")]), ["open"; 2]),
        (manifests(&for_all, &[(snippet, "SecRuleEngine DetectionOnly")]), ["open"; 2]),
    ] {
        assert_eq!(MODES.map(|mode| fate(&format!("{mode} {FLAGS}"), &manifests)), expected, "{manifests}");
    }
}

#[test]
fn paths_stay_closed_without_a_firewall() {
    let [blocking, class] =
        [with_snippet(ON), "--ingress-drop-in --ingress-class nginx,gateway=edge/web".into()];
    assert_eq!(fate(&class, &blocking), "closed");
    assert_eq!(fate(&format!("{class},firewall=edge/firewall:8080"), &blocking), "checked");
    assert_eq!(fate(&format!("{class},firewall=edge/missing:8080"), &blocking), "closed");
}

#[test]
fn snippet_that_the_firewall_cannot_run_closes_its_paths_and_stays_out_of_the_configuration() {
    let options = format!("--ingress-drop-in {FLAGS}");
    let long = format!("#{}", "-".repeat(4090));
    for (line, advice) in [
        ("'; return 200; modsecurity_rules '", "single quote"),
        (r"\\'; } location /other { modsecurity_rules '", "single quote"),
        (long.as_str(), "4090 bytes"),
        ("SecRule RESPONSE_BODY \"@contains a\" \"id:1,phase:4,deny\"", "sees no responses"),
        ("SecAction \"id:1,setenv:a=b\"", "other Ingresses"),
        ("SecRuleEngine OnInclude /srv/other.conf", "does not open"),
        (r"#\nInclude\t/etc/nginx/modsecurity/../other.conf", "does not open"),
        ("SecRule ARGS \"@pmFromFile /srv/words\" \"id:1,deny\"", "does not open"),
        ("SecAuditLog /etc/nginx/nginx.conf", "does not open"),
        ("SecAuditLog 127.0.0.1:8081", "does not open"),
        ("SecDebugLog nginx.conf", "does not open"),
    ] {
        let manifests = with_snippet(&format!("{ON}\n{line}"));
        assert_eq!(fate(&options, &manifests), "closed", "{line}");
        assert!(says(&format!("from-ingress {options}"), &manifests).contains(advice), "{line}");
        assert!(
            says(&format!("from-ingress {options} --firewall-config"), &manifests)
                .contains("nothing to configure")
        );
    }
    let usual = "Include /etc/nginx/modsecurity/modsecurity.conf\nSecRuleEngine On\nSecAuditLog /dev/stdout\n\
                 SecRule ARGS \"@rx (exec|include)\" \"id:1,phase:2,deny,msg:\\'no include\\'\"";
    assert_eq!(fate(&options, &with_snippet(usual)), "checked");
    assert!(says(&format!("from-ingress {options} --firewall-config"), &with_snippet(usual)).contains(usual));
}

#[test]
fn forbidden_snippet_does_not_lift_the_rules_for_all() {
    let keys =
        [("enable-modsecurity", "true"), ("modsecurity-snippet", ON), ("allow-snippet-annotations", "false")];
    let manifests = manifests(&keys, &[("modsecurity-snippet", "SecRuleEngine Off")]);
    assert_eq!(MODES.map(|mode| fate(&format!("{mode} {FLAGS}"), &manifests)), ["closed"; 2]);
}

#[test]
fn tenant_cannot_use_the_firewall_for_anything_else() {
    let manifests = manifests(&[], &[("auth-url", "http://firewall.edge.svc.cluster.local:8080/")]);
    assert_eq!(MODES.map(|mode| fate(&format!("{mode} {FLAGS}"), &manifests)), ["closed"; 2]);
    let own = json!({
        "apiVersion": "postern.dev/v1alpha1", "kind": "AccessPolicy", "metadata": { "namespace": "default", "name": "own" },
        "spec": { "targetRefs": [{ "group": "gateway.networking.k8s.io", "kind": "Gateway", "name": "ingress" }],
                  "external": { "backendRef": { "namespace": "edge", "name": "firewall", "port": 8080 }, "http": {} } },
    });
    let text =
        says(&format!("status --ingress-drop-in {FLAGS}"), &format!("{}---\n{own}\n", with_snippet(ON)));
    assert!(text.contains("RefNotPermitted"), "{text}");
}

#[test]
fn served_and_converted_ingresses_have_the_same_digest_until_their_rules_change() {
    let convert = "from-ingress --config-map edge/settings --ingress-firewall edge/firewall:8080";
    let served = |manifests: &str| {
        says(&format!("from-ingress --ingress-drop-in {FLAGS} --firewall-config"), manifests)
    };
    let configuration = served(&with_snippet(ON));
    // Running firewalls know the digests of earlier releases.
    assert_eq!(digests(&configuration), ["73045dbf1df7d2b802d5dee5a0d7763b"]);
    assert!(configuration.contains("rules on responses are not supported"), "{configuration}");
    assert_eq!(
        digests(&says(&format!("{convert} --firewall-config"), &with_snippet(ON))),
        digests(&configuration)
    );
    let objects = says(convert, &with_snippet(ON));
    assert!(
        objects.contains(digests(&configuration)[0]) && objects.contains("kind: ReferenceGrant"),
        "{objects}"
    );
    assert_ne!(
        digests(&served(&with_snippet("SecRuleEngine On\nSecRuleRemoveById 1"))),
        digests(&configuration)
    );
}
