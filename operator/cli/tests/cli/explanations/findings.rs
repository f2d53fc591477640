//! Which certificates, conditions and weights are worth a report.

use postern_config::Hostname;
use postern_explain::certificates::covers;
use postern_explain::conditions::leads_elsewhere;
use postern_explain::diff::reduce;

#[test]
fn wildcard_certificates_are_for_one_label() {
    for (name, hostname, is_covered) in [
        ("shop.test", "Shop.test", true),
        ("*.shop.test", "app.shop.test", true),
        ("*.shop.test", "*.shop.test", true),
        ("*.shop.test", "a.b.shop.test", false),
        ("*.shop.test", "shop.test", false),
        ("*.test", "*.shop.test", false),
        ("app.shop.test", "*.shop.test", false),
    ] {
        let pair = rcgen::generate_simple_self_signed([name.to_owned()]).expect("the name is valid");
        let parsed = match hostname.strip_prefix('*') {
            Some(suffix) => Hostname::Wildcard(suffix.into()),
            None => Hostname::Exact(hostname.into()),
        };
        assert_eq!(covers(pair.cert.der(), &parsed), is_covered, "{name} for {hostname}");
    }
}

#[test]
fn conditions_that_lead_to_others_are_left_out() {
    assert!(leads_elsewhere("Listeners `http`, `https` are not valid: see their conditions"));
    assert!(!leads_elsewhere("Gateway `a/b` has no listener that takes HTTPRoutes: see its allowedRoutes"));
    assert!(!leads_elsewhere("No address has been assigned to the Gateway yet"));
}

#[test]
fn weights_are_compared_by_the_shares_that_they_give() {
    for (mut weights, reduced) in [
        (vec![90, 10], vec![9, 1]),
        (vec![9, 1], vec![9, 1]),
        (vec![0, 5], vec![1]),
        (vec![0, 0], vec![0, 0]),
    ] {
        reduce(&mut weights, false, |weight| weight);
        assert_eq!(weights, reduced);
    }
}
