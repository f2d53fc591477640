//! One field at a time: types, limits, unknown fields, defaults, metadata and core kinds.

use k8s_openapi::ByteString;

use super::{errors, gateway, loaded, rule};

#[test]
fn an_unknown_field_is_named_with_the_one_that_was_probably_meant() {
    assert_eq!(
        errors(&rule("matches:\n- pathh: {value: /a}")),
        [
            "f:8: HTTPRoute default/app: spec.rules[0].matches[0].pathh: unknown field `pathh` (did you mean `path`?)"
        ]
    );
    assert_eq!(
        errors(&rule("timeouts: {total: 1s}")),
        [
            "f:7: HTTPRoute default/app: spec.rules[0].timeouts.total: unknown field `total` (known fields: request, backendRequest)"
        ]
    );
    assert_eq!(
        errors(&rule("name: a").replace("spec:", "specs: {}\nspec:")),
        ["f:5: HTTPRoute default/app: specs: unknown field `specs` (did you mean `spec`?)"]
    );
    assert_eq!(
        errors(&rule("name: a").replace("  name: app", "  name: app\n  lables: {}")),
        ["f:5: HTTPRoute default/app: metadata.lables: unknown field `lables` (did you mean `labels`?)"]
    );
}

#[test]
fn a_value_of_the_wrong_type_is_named_with_what_to_write() {
    let cases = [
        ("timeouts: {request: 5}", "timeouts.request: must be a string, not a number (add quotes: \"5\")"),
        (
            "backendRefs:\n- {name: a, port: \"80\"}",
            "backendRefs[0].port: must be a whole number, not a string (remove the quotes: 80)",
        ),
        (
            "backendRefs: {name: a}",
            "backendRefs: must be a list, not a mapping (start its first line with '- ')",
        ),
        ("name: yes", "name: must be a string, not a boolean (add quotes: \"true\")"),
        ("backendRefs: [{name: a, port: 80.5}]", "backendRefs[0].port: must be a whole number, not 80.5"),
        ("matches: [null]", "matches[0]: must be a mapping, not null"),
        ("timeouts: x", "timeouts: must be a mapping, not a string"),
    ];
    for (lines, expected) in cases {
        let shown = errors(&rule(lines));
        assert_eq!(shown.len(), 1, "{shown:?}");
        assert!(shown[0].ends_with(&format!("spec.rules[0].{expected}")), "{}", shown[0]);
    }
}

#[test]
fn a_long_value_is_shown_in_short() {
    let shown = errors(&rule(&format!("name: {}", "A".repeat(250))));
    assert!(shown[0].contains(&format!("\"{}\"... does not match", "A".repeat(120))), "{}", shown[0]);
}

#[test]
fn lines_are_right_in_block_and_in_flow_style() {
    let block = rule("matches:\n- path:\n    type: Prefix\n    value: /a\n  headers:\n  - name: x\n");
    assert_eq!(
        errors(&block),
        [
            "f:9: HTTPRoute default/app: spec.rules[0].matches[0].path.type: unsupported value \"Prefix\", expected one of \"Exact\", \"PathPrefix\", \"RegularExpression\"",
            "f:12: HTTPRoute default/app: spec.rules[0].matches[0].headers[0].value: is required",
        ]
    );
    let flow = rule("matches: [{path: {type: Exact},\n  method: got}]");
    assert_eq!(
        errors(&flow),
        [
            "f:8: HTTPRoute default/app: spec.rules[0].matches[0].method: unsupported value \"got\", expected one of \"GET\", \"HEAD\", \"POST\", \"PUT\", \"DELETE\", \"CONNECT\", \"OPTIONS\", \"TRACE\", \"PATCH\" (did you mean \"GET\"?)"
        ]
    );
    let column = loaded(&flow).errors[0].column;
    assert_eq!(column, 15);
}

#[test]
fn numbers_that_are_whole_are_whole_however_they_are_written() {
    let loaded = loaded(&rule("backendRefs:\n- {name: a, port: 80.0, weight: 0x10}"));
    assert_eq!(loaded.errors, []);
    let backend =
        &loaded.objects.http_routes.values().next().expect("there is one").spec.rules[0].backend_refs[0];
    assert_eq!((backend.reference.port, backend.weight), (Some(80), Some(16)));
}

#[test]
fn defaults_are_those_of_the_api() {
    let route = loaded(&rule(
        "matches: [{headers: [{name: a, value: b}]}]\nfilters: [{type: RequestRedirect, requestRedirect: {hostname: null}}]",
    ));
    assert_eq!(route.errors, []);
    let route = route.objects.http_routes.values().next().expect("there is one").clone();
    let shown = serde_json::to_value(&route.spec.rules).expect("rules are JSON");
    assert_eq!(
        shown,
        serde_json::json!([{
            "matches": [{
                "path": { "type": "PathPrefix", "value": "/" },
                "headers": [{ "type": "Exact", "name": "a", "value": "b" }],
            }],
            "filters": [{ "type": "RequestRedirect", "requestRedirect": { "statusCode": 302 } }],
        }])
    );
    let gateway = loaded(&gateway(
        "listeners:\n- {name: a, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: a}]}}",
    ));
    let gateway = gateway.objects.gateways.values().next().expect("there is one").clone();
    let shown = serde_json::to_value(&gateway.spec.listeners).expect("listeners are JSON");
    assert_eq!(
        shown,
        serde_json::json!([{
            "name": "a",
            "port": 443,
            "protocol": "HTTPS",
            "tls": { "mode": "Terminate", "certificateRefs": [{ "group": "", "kind": "Secret", "name": "a" }] },
            "allowedRoutes": { "namespaces": { "from": "Same" } },
        }])
    );
}

#[test]
fn a_route_without_rules_has_one_that_takes_every_request() {
    let text = "apiVersion: gateway.networking.k8s.io/v1beta1\nkind: HTTPRoute\nmetadata: {name: a}\nspec: {rules: null, parentRefs: [{name: web}]}\n";
    let loaded = loaded(text);
    let route = loaded.objects.http_routes.values().next().expect("there is one");
    assert_eq!(route.spec.rules.len(), 1);
    assert_eq!((route.spec.parent_refs[0].kind.as_str(), route.spec.rules[0].matches.len()), ("Gateway", 1));
}

#[test]
fn metadata_is_checked_and_a_name_must_be_there() {
    let route = |metadata: &str| {
        errors(&format!("apiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRoute\n{metadata}spec: {{}}\n"))
    };
    assert_eq!(route(""), ["f:1: HTTPRoute: metadata: is required"]);
    assert_eq!(route("metadata: {}\n"), ["f:3: HTTPRoute: metadata.name: is required"]);
    assert_eq!(
        route("metadata: {generateName: a-}\n"),
        [
            "f:3: HTTPRoute default/a-: metadata.generateName: generateName has no effect: only the API server generates names (set metadata.name)"
        ]
    );
    assert_eq!(
        route("metadata:\n  name: a\n  labels:\n    'a b': x\n"),
        [
            "f:6: HTTPRoute default/a: metadata.labels[\"a b\"]: is not a valid label key (must be at most 63 letters, digits, '-', '_' and '.', with an optional domain and '/' in front)"
        ]
    );
    assert_eq!(
        route("metadata: {name: a, labels: {empty: , creationTimestamp: ''}, creationTimestamp: null}\n"),
        [""; 0]
    );
    assert_eq!(route("metadata: {name: a, namespace: A}\n").len(), 1);
    let bundle = |name: &str| {
        errors(&format!(
            "apiVersion: certificates.k8s.io/v1\nkind: ClusterTrustBundle\nmetadata: {{name: '{name}'}}\nspec: {{trustBundle: a}}\n"
        ))
    };
    assert_eq!([bundle("corporate"), bundle("example.com:signer:v1")], [[""; 0]; 2]);
    assert_eq!(["a:b", "a::b", "example.com/signer", "A"].map(|name| bundle(name).len()), [1; 4]);
}

#[test]
fn versions_and_spellings_that_are_not_read_are_errors_that_name_those_that_are() {
    let object = |api_version: &str, kind: &str| {
        errors(&format!("kind: {kind}\napiVersion: {api_version}\nmetadata: {{name: a}}\nspec: {{}}\n"))
    };
    assert_eq!(
        object("gateway.networking.k8s.io/v1alpha2", "HTTPRoute"),
        [
            "f:2: HTTPRoute a: apiVersion: version gateway.networking.k8s.io/v1alpha2 of HTTPRoute is not supported (use gateway.networking.k8s.io/v1 or gateway.networking.k8s.io/v1beta1)"
        ]
    );
    assert_eq!(
        object("v1", "HTTPRoute"),
        [
            "f:2: HTTPRoute a: apiVersion: no kind HTTPRoute in v1 (use apiVersion: gateway.networking.k8s.io/v1)"
        ]
    );
    assert_eq!(
        object("gateway.networking.k8s.io/v1", "HttpRoute"),
        ["f:1: HttpRoute a: kind: no kind HttpRoute in gateway.networking.k8s.io/v1 (use kind: HTTPRoute)"]
    );
    assert_eq!(
        errors("kind: HTTPRoute\nmetadata: {name: a}\n"),
        ["f:1: HTTPRoute a: apiVersion: is required (for example apiVersion: gateway.networking.k8s.io/v1)"]
    );
    assert_eq!(
        errors("just text\n"),
        ["f:1: is not a Kubernetes object (an object has apiVersion, kind and metadata)"]
    );
    assert_eq!(errors("a: b\n"), ["f:1: kind: is required (for example kind: HTTPRoute)"]);
}

#[test]
fn core_kinds_may_have_fields_that_we_do_not_know_but_no_wrong_types() {
    let service = "apiVersion: v1\nkind: Service\nmetadata: {name: a, brandNew: 1}\nspec:\n  brandNew: true\n  ports:\n  - port: 80\n";
    let loaded = loaded(service);
    assert_eq!(loaded.errors, []);
    let service_object = loaded.objects.services.values().next().expect("there is one");
    let spec = service_object.spec.as_ref().expect("it has a spec");
    let port = &spec.ports.as_ref().expect("it has ports")[0];
    assert_eq!((spec.type_.as_deref(), port.protocol.as_deref()), (Some("ClusterIP"), Some("TCP")));
    let shown = errors(&service.replace("port: 80", "port: http"));
    assert_eq!(shown.len(), 1);
    assert_eq!(
        shown[0],
        r#"f:7: Service default/a: spec.ports[0].port: must be a whole number, not the string "http""#
    );
}

#[test]
fn a_secret_holds_its_string_data_and_a_namespace_its_name_as_a_label() {
    let text = "apiVersion: v1\nkind: Secret\nmetadata: {name: a}\ndata: {b: aGk=}\nstringData: {c: hello}\n---\napiVersion: v1\nkind: Namespace\nmetadata: {name: shop, namespace: odd}\n";
    let loaded = loaded(text);
    assert_eq!(loaded.errors, []);
    let secret = loaded.objects.secrets.values().next().expect("there is one");
    let data = secret.data.as_ref().expect("it has data");
    assert_eq!((&data["b"], &data["c"]), (&ByteString(b"hi".to_vec()), &ByteString(b"hello".to_vec())));
    let (key, namespace) = loaded.objects.namespaces.iter().next().expect("there is one");
    assert_eq!(key.namespace, "");
    let labels = namespace.metadata.labels.as_ref().expect("it has labels");
    assert_eq!(labels["kubernetes.io/metadata.name"], "shop");
}

/// What Go's `encoding/base64` accepts, which is what the API server decodes with.
#[test]
fn base64_is_decoded_as_by_the_api_server() {
    let value = |field: &str, value: &str| {
        let kind = if field == "binaryData" { "ConfigMap" } else { "Secret" };
        let text = format!("apiVersion: v1\nkind: {kind}\nmetadata: {{name: a}}\n{field}:\n  a: {value}\n");
        let loaded = loaded(&text);
        assert_eq!(loaded.errors, [], "{text}");
        let secret = loaded.objects.secrets.values().next().and_then(|secret| secret.data.clone());
        let map = loaded.objects.config_maps.values().next().and_then(|map| map.binary_data.clone());
        secret.or(map).expect("it has data")["a"].clone()
    };
    for (text, bytes) in [
        ("aGVsbG8=", "hello"),
        ("|\n    aGVs\n    bG8=", "hello"),
        ("\"aGVs\\r\\nbG8=\\r\\n\"", "hello"),
        // The last bits of the last character mean nothing.
        ("aGl=", "hi"),
        ("", ""),
        ("''", ""),
    ] {
        assert_eq!(value("data", text), ByteString(bytes.into()), "{text}");
        assert_eq!(value("binaryData", text), ByteString(bytes.into()), "{text}");
    }
    assert_eq!(value("stringData", "!!binary |\n    aGVs\n    bG8="), ByteString(b"hello".to_vec()));
    assert_eq!(value("stringData", ""), ByteString(Vec::new()));
}

#[test]
fn plain_text_in_place_of_base64_is_an_error_that_names_the_field_for_it() {
    let secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: a}\ndata:\n  tls.key: ''\n  tls.crt: |\n    -----BEGIN CERTIFICATE-----\n";
    assert_eq!(
        errors(secret),
        ["f:7: Secret default/a: data[\"tls.crt\"]: is not base64 (use `stringData` for plain text)"]
    );
    let map = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\nbinaryData: {a: 'two words'}\n";
    assert_eq!(
        errors(map),
        ["f:4: ConfigMap default/a: binaryData.a: is not base64 (use `data` for plain text)"]
    );
}

#[test]
fn errors_about_a_secret_do_not_quote_its_values() {
    let secret =
        |fields: &str| errors(&format!("apiVersion: v1\nkind: Secret\nmetadata: {{name: a}}\n{fields}\n"));
    for field in ["data", "stringData"] {
        let expected =
            format!("f:5: Secret default/a: {field}: must be a mapping (write `KEY: VALUE`, with a space)");
        assert_eq!(secret(&format!("{field}:\n  ann:canary")), [expected]);
        let expected = format!("f:5: Secret default/a: {field}.ann: must be a string (add quotes)");
        assert_eq!(secret(&format!("{field}:\n  ann: 987654321")), [expected]);
    }
}

/// The experimental channel has a pattern for header values, and rules that the standard one has not.
#[test]
fn constraints_of_the_experimental_channel_alone_do_not_hold() {
    let policy = "default-src 'self';  img-src *";
    let lines = format!(
        "matches:\n- headers: [{{name: a, value: \"{policy}\"}}]\nfilters:\n- type: ResponseHeaderModifier\n  responseHeaderModifier: {{set: [{{name: content-security-policy, value: \"{policy}\"}}]}}"
    );
    assert_eq!(errors(&rule(&lines)), [""; 0]);
    let backend = "backendRefs: [{group: gateway.networking.x-k8s.io, kind: XBackend, name: a, port: 80}]";
    assert_eq!(errors(&rule(backend)), [""; 0]);
    let bundle = "listeners: [{name: a, port: 80, protocol: HTTP}]\ntls: {frontend: {default: {validation: {caCertificateRefs: [{group: certificates.k8s.io, kind: ClusterTrustBundle, name: a, namespace: b}]}}}}";
    assert_eq!(errors(&gateway(bundle)), [""; 0]);
}
