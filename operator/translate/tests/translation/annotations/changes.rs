//! Conversions are cached, and earlier translations do not affect the result.

use std::sync::Arc;

use postern_translate::Translator;
use postern_translate::kinds::Kind;
use proptest::prelude::*;

use super::*;

/// Objects that depend on each other in many ways. Several are versions of the same one.
fn pool() -> Vec<Value> {
    let mut other_class = ingress("a/shop", "shop.test/", "web", &[]);
    other_class["spec"]["ingressClassName"] = "other".into();
    let mut old_route = route("a/old", "shop.test", "a/web");
    old_route["metadata"]["creationTimestamp"] = "2019-01-01T00:00:00Z".into();
    vec![
        ingress("a/shop", "shop.test/", "web", &[]),
        ingress(
            "a/shop",
            "shop.test/",
            "web",
            &[("backend-protocol", "HTTPS"), ("server-alias", "store.test")],
        ),
        with_tls(
            ingress("a/shop", "shop.test/", "web", &[("auth-tls-secret", "a/tls"), ("limit-rps", "1")]),
            "tls",
        ),
        other_class,
        younger(ingress(
            "a/cart",
            "shop.test/cart",
            "next",
            &[("use-regex", "true"), ("custom-headers", "b/headers")],
        )),
        younger(ingress("a/cart", "store.test/", "web", &[("auth-url", "http://web.b.svc.cluster.local/")])),
        younger(ingress("a/canary", "shop.test/", "next", &[("canary", "true"), ("canary-weight", "10")])),
        younger(ingress("b/shop", "shop.test/b", "web", &[("from-to-www-redirect", "true")])),
        with_tls(ingress("a/all", "*.test/", "next", &[]), "tls"),
        old_route,
        certificate("a/tls"),
        service("a/web"),
        grant("networking.k8s.io", "Ingress"),
        config_map("b/headers", &json!({ "X-Team": "b" })),
        config_map(
            "nginx/settings",
            &json!({ "global-allowed-response-headers": "X-Team", "proxy-body-size": "2m" }),
        ),
        config_map(
            "nginx/settings",
            &json!({ "allow-cross-namespace-resources": "true", "enable-real-ip": "true", "ssl-protocols": "TLSv1.3" }),
        ),
        ingress("b/shop", "shop.test/b", "web", &[("auth-tls-secret", "a/tls")]),
    ]
}

proptest! {
    #![proptest_config(postern_translate_support::cases(48))]

    #[test]
    fn any_sequence_of_changes_ends_as_a_fresh_translation(
        steps in prop::collection::vec((0..pool().len() + 4, 0..4u8), 1..16),
        is_drop_in in any::<bool>(),
    ) {
        let (pool, mut snapshot, mut translator) = (pool(), cluster(&[]), Translator::default());
        if let Some(settings) = snapshot.settings.annotations.as_mut().filter(|_| is_drop_in) {
            (settings.is_drop_in, settings.common.config_map) = (true, Some(key("nginx/settings")));
            put(&mut snapshot, &config_map("nginx/settings", &json!({})));
        }
        let mut last = translator.translate(&snapshot);
        for (index, action) in steps {
            let settings = &mut snapshot.settings;
            match (pool.get(index), index - pool.len().min(index)) {
                (Some(value), _) if action > 0 => put(&mut snapshot, value),
                (Some(value), _) => {
                    let name = |field: &str| value["metadata"][field].as_str().unwrap_or_default();
                    let kind = value["kind"].as_str().unwrap_or_default();
                    snapshot.objects.remove(Kind::find(kind).expect("a known kind"), &ObjectKey::new(name("namespace"), name("name")));
                }
                (None, 0) => settings.hosts.cross_namespace_paths ^= true,
                (None, 1) => settings.quotas.routes = usize::from(action) + 1,
                (None, 2) => settings.annotations = (action > 0).then(Default::default),
                (None, _) => settings.annotations.iter_mut().for_each(|it| it.common.config_map = Some(key("nginx/settings"))),
            }
            if translator.is_affected(&snapshot) {
                last = translator.translate(&snapshot);
            }
            prop_assert_eq!(&last, &translate(&snapshot));
        }
    }
}

#[test]
fn edit_of_one_ingress_leaves_the_routes_of_other_hosts_as_they_are() {
    let mut snapshot =
        cluster(&[ingress("a/shop", "shop.test/", "web", &[]), ingress("a/blog", "blog.test/", "web", &[])]);
    let mut translator = Translator::default();
    let before = translator.translate(&snapshot);
    put(&mut snapshot, &service("a/unused"));
    put(&mut snapshot, &config_map("a/unused", &json!({})));
    assert!(!translator.is_affected(&snapshot));
    put(&mut snapshot, &ingress("a/shop", "shop.test/new", "web", &[("rewrite-target", "/")]));
    let after = translator.translate(&snapshot);
    let kept = config(&after).routes.iter().filter(|(name, route)| {
        config(&before).routes.get(*name).is_some_and(|earlier| Arc::ptr_eq(earlier, route))
    });
    let kept = std::collections::BTreeSet::from_iter(kept.filter_map(|(name, _)| name.key.ingress()));
    assert_eq!(kept, [key("a/blog")].into());
}

#[test]
fn converted_route_follows_its_place_in_the_quota() {
    let mut snapshot = cluster(&[younger(ingress("a/shop", "shop.test/", "web", &[]))]);
    snapshot.settings.quotas.routes = 1;
    let mut translator = Translator::default();
    assert_eq!(answer(&translator.translate(&snapshot), 80, "shop.test/"), "a/web");
    put(&mut snapshot, &route("a/old", "old.test", "a/web"));
    assert_eq!(problems(&translator.translate(&snapshot), "a/shop"), ["QuotaExceeded"]);
    snapshot.objects.remove(Kind::HttpRoute, &key("a/old"));
    assert_eq!(answer(&translator.translate(&snapshot), 80, "shop.test/"), "a/web");
}
