//! Ingresses that differ only in their names share one conversion, and get what each would get by itself.

use std::sync::Arc;

use postern_translate::Translator;

use super::drop_in::replaced;
use super::*;

type Annotations<'a> = &'a [(&'a str, &'a str)];

/// Returns Ingresses with their Services. The first ones yield a template, and the names or Services of the last ones are special.
fn tenants(annotations: Annotations<'_>) -> Vec<[Value; 2]> {
    let tenant = |namespace: &str, host: &str, name: &str| {
        let app = ingress(&format!("{namespace}/app"), &format!("{host}/shop"), name, annotations);
        [with_tls(app, "tls"), service(&format!("{namespace}/{name}"))]
    };
    let mut all =
        Vec::from_iter((0..8).map(|index| tenant(&format!("t{index}"), &format!("t{index}.test"), "web")));
    all[5][0] = younger(all[5][0].clone());
    all[6][1]["spec"]["ports"] = json!([{ "port": 81, "targetPort": 80 }]);
    all[7][1]["spec"] = json!({ "type": "ExternalName", "externalName": "web.a.svc" });
    all.extend([
        tenant("x", "www.x.test", "next"),
        tenant("y", "*.y.test", "web"),
        tenant("z", "web.z.svc", "web"),
    ]);
    all
}

#[test]
fn ingresses_that_come_together_are_served_like_those_that_come_one_by_one() {
    let cases: [Annotations<'_>; 7] = [
        &[
            ("limit-rps", "5"),
            ("whitelist-source-range", "10.0.0.0/8"),
            ("backend-protocol", "HTTPS"),
            ("ssl-ciphers", "HIGH"),
        ],
        &[
            ("rewrite-target", "/"),
            ("enable-cors", "true"),
            ("affinity", "cookie"),
            ("service-upstream", "true"),
        ],
        &[("default-backend", "next"), ("mirror-target", "http://web.z.svc$request_uri")],
        &[("auth-url", "http://$host/auth"), ("upstream-vhost", "$service_name.$namespace")],
        &[("custom-http-errors", "404"), ("default-backend", "web"), ("ssl-passthrough", "true")],
        &[("from-to-www-redirect", "true")],
        &[("configuration-snippet", "if ($host ~ ^w) { return 403; }")],
    ];
    for annotations in cases {
        let mut snapshot = replaced(&json!({ "allow-snippet-annotations": "true" }), &[]);
        let mut translator = Translator::default();
        for objects in tenants(annotations) {
            objects.iter().for_each(|object| put(&mut snapshot, object));
            translator.translate(&snapshot);
        }
        assert_eq!(translate(&snapshot), translator.translate(&snapshot), "{annotations:?}");
    }
}

#[test]
fn copy_of_a_conversion_follows_its_own_service() {
    let annotations = [
        ("limit-rps", "5"),
        ("whitelist-source-range", "10.0.0.0/8"),
        ("backend-protocol", "HTTPS"),
        ("rewrite-target", "/"),
        ("enable-cors", "true"),
    ];
    let mut snapshot = replaced(&json!({}), &tenants(&annotations)[..6].concat());
    let (mut translator, mut converted) = (Translator::default(), Snapshot::default());
    translator.translate(&snapshot);
    translator.add_converted(&mut converted);
    let [one, other] = ["t4", "t5"].map(|namespace| {
        let filter = &converted.objects.own_filters[&ObjectKey::new(namespace, "ingress:app::headers")];
        filter.spec.set_headers.clone().expect("it sets headers")
    });
    assert!(Arc::ptr_eq(&one, &other), "both are copies");
    let mut moved = service("t5/web");
    moved["spec"]["ports"] = json!([{ "port": 81, "targetPort": 80 }]);
    put(&mut snapshot, &moved);
    assert_eq!(translator.translate(&snapshot), translate(&snapshot));
}

#[test]
fn later_policy_of_a_user_is_compared_with_those_of_ingresses() {
    let group = "gateway.networking.k8s.io";
    for (name, mut spec) in [
        ("infra/limit", json!({ "targetRefs": [{ "group": group, "kind": "Gateway", "name": "web" }] })),
        (
            "a/a-limit",
            json!({ "targetRefs": [{ "group": group, "kind": "HTTPRoute", "name": "ingress:app:x.test" }] }),
        ),
    ] {
        let (mut snapshot, mut translator) =
            (cluster(&[ingress("a/app", "x.test/", "web", &[])]), Translator::default());
        translator.translate(&snapshot);
        spec["requestBody"] = json!({ "max": "5" });
        put(&mut snapshot, &named("postern.dev/v1alpha1", "TrafficPolicy", name, json!({ "spec": spec })));
        let translation = translator.translate(&snapshot);
        assert_eq!(translation, translate(&snapshot));
        let statuses = format!("{:?}", translation.statuses);
        assert!(statuses.contains("sets `requestBody`"), "{statuses}");
    }
}
