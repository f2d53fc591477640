//! The annotations and ConfigMap keys that the conversion knows, and which of them are guards.

use postern_convert::Verdict;
use postern_convert::ingress_nginx::catalog::Treatment::{
    self, Changed, Converted, Guard, Tuning, Unsupported,
};
use postern_convert::ingress_nginx::catalog::{ANNOTATIONS, GUARD_WORDS, guards, verdict};
use postern_convert::ingress_nginx::controller::PROTECTIONS;
use postern_convert::ingress_nginx::others::{Place, place};

#[test]
fn annotations_are_sorted_and_documented() {
    let page = include_str!("../../../../../docs/reference/ingress-nginx.md");
    let part = |title: &str| {
        let (_, part) = page.split_once(title).expect("the page has this part");
        part.split("\n#").next().expect("it has text")
    };
    let is_documented = |(name, treatment): &&(&str, Treatment)| {
        let (title, text) = match treatment {
            Converted | Guard => ("\n### Converted\n", ""),
            Changed(what) => ("\n### Changed\n", *what),
            Unsupported(fix) => ("\n### Not supported\n", *fix),
            Tuning => ("\n### Not needed\n", ""),
        };
        part(title).lines().any(|line| line.contains(&format!("`{name}`")) && line.contains(text))
    };
    assert!(ANNOTATIONS.is_sorted_by(|(a, _), (b, _)| a < b));
    let missing = ANNOTATIONS.iter().filter(|annotation| !is_documented(annotation));
    assert_eq!(missing.map(|(name, _)| *name).collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn guard_is_recognized_in_an_ingress_that_cannot_be_read() {
    for name in guards().chain(GUARD_WORDS).chain(["force-ssl-redirect", "ssl-passthrough"]) {
        assert!(
            postern_api::relations::may_be_guard_annotation(name),
            "add a word of `{name}` to GUARD_ANNOTATIONS"
        );
    }
}

#[test]
fn annotation_that_is_off_asks_for_nothing() {
    assert!(matches!(verdict("enable-modsecurity", "false"), Some(Verdict::Unneeded(_))));
    assert!(matches!(verdict("enable-modsecurity", "true"), Some(Verdict::Unsupported(_))));
}

#[test]
fn unknown_name_is_not_needed_unless_it_looks_like_a_guard() {
    for name in
        ["hsts", "add-base-url", "session-cookie-hash", "ssl-protocols", "proxy-buffers", "set-real-ip-from"]
    {
        assert!(matches!(verdict(name, "true"), Some(Verdict::Unneeded(_))), "{name}");
    }
    for name in [
        "auth-ulr",
        "atuh-url",
        "whitelist-source-ranges",
        "white-list-source-range",
        "Auth-Type",
        "limit-rsp",
    ] {
        assert!(matches!(verdict(name, "true"), Some(Verdict::Unsupported(_))), "{name}");
    }
}

#[test]
fn guard_for_all_ingresses_protects_one_that_is_not_served() {
    let unknown = PROTECTIONS.into_iter().filter(|key| !postern_api::relations::GUARD_KEYS.contains(key));
    // These keys only change what another access check does.
    assert_eq!(Vec::from_iter(unknown), ["global-auth-response-headers", "use-forwarded-headers"]);
}

#[test]
fn guards_of_other_controllers_are_told_from_their_other_annotations() {
    for name in [
        "traefik.ingress.kubernetes.io/router.middlewares",
        "nginx.org/basic-auth-secret",
        "haproxy.org/allow-list",
        "konghq.com/plugins",
        "alb.ingress.kubernetes.io/inbound-cidrs",
        "ingress.kubernetes.io/whitelist-source-range",
        "nginx.ingress.kubernetes/auth-url",
    ] {
        assert_eq!(place(name, "a"), Some(Place::OtherGuard), "{name}");
        assert!(postern_api::relations::may_be_guard_annotation(name), "{name}");
    }
    for name in ["nginx.org/rewrites", "traefik.ingress.kubernetes.io/router.entrypoints"] {
        assert_eq!(place(name, "a"), Some(Place::OtherController), "{name}");
    }
    assert_eq!(place("example.com/author", "a"), Some(Place::Routes));
}
