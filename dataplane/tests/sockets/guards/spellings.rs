//! No spelling of a host or of a header leads past a policy.

use postern_dataplane_support::blocking::guards::on_rule;
use postern_dataplane_support::blocking::{Backend, Gateway, config, rule};
use serde_json::json;

use super::{WEB, api_key, with};

const OPEN: &str = "shop/open:80";

fn pick<'a>(random: &mut fastrand::Rng, choices: &[&'a str]) -> &'a str {
    choices[random.usize(..choices.len())]
}

fn in_any_case(random: &mut fastrand::Rng, text: &str) -> String {
    text.chars().map(|it| if random.bool() { it.to_ascii_uppercase() } else { it }).collect()
}

fn spelled_host(random: &mut fastrand::Rng) -> String {
    let name = pick(random, &["admin.test", "admin.test", "open.test"]);
    in_any_case(random, name) + pick(random, &["", "", ".", ":80", ".:80", ":8080", ":"])
}

/// A backend that serves several hosts tells them apart by `Host`, so the route without a policy must never get the protected one.
#[test]
fn no_spelling_of_a_host_or_header_passes_without_a_key() {
    let (protected, open) = (Backend::echo(), Backend::echo());
    let mut config =
        config(&[rule("/", WEB), rule("/", OPEN)], &[(WEB, protected.address()), (OPEN, open.address())]);
    let routes = &mut config["routes"];
    routes["HTTPRoute/shop/open"] = routes["HTTPRoute/shop/web"].clone();
    routes["HTTPRoute/shop/open"]["rules"].as_array_mut().unwrap().remove(0);
    routes["HTTPRoute/shop/web"]["attachments"][0]["hostnames"] = json!(["admin.test"]);
    let probe = json!({ "name": "x-probe", "type": "Exact", "value": "yes" });
    let exempt = json!([{ "path": { "type": "PathPrefix", "value": "/" }, "headers": [probe] }]);
    let gateway = Gateway::with(|_| (), on_rule(config, 0, "shop/key", with(api_key(), "exempt", exempt)));

    let (mut random, mut refused) = (fastrand::Rng::with_seed(36), 0);
    for _ in 0..500 {
        let origin =
            if random.u8(..4) == 0 { format!("http://{}", spelled_host(&mut random)) } else { String::new() };
        let (name, host) = (in_any_case(&mut random, "host"), spelled_host(&mut random));
        let mut head = format!("GET {origin}/ HTTP/1.1\r\n{name}: {host}\r\n");
        for _ in 0..random.u8(..3) {
            let name = pick(&mut random, &["x-probe", "x-probe", "x_probe", "x.probe", "x-user", "x_user"]);
            let value = pick(&mut random, &["yes", "yes", " yes\t", "YES", "no", "yes, no", "yes,yes", ""]);
            head += &format!("{}:{value}\r\n", in_any_case(&mut random, name));
        }
        refused += usize::from(gateway.ask(&(head + "\r\n")).status == 401);
    }

    let (exempted, unprotected) = (protected.received(), open.received());
    assert!(refused > 100 && exempted.len() > 10 && unprotected.len() > 50);
    for request in exempted {
        assert_eq!(request.header("x-probe"), ["yes"], "{}", request.head);
        assert!(!request.head.to_lowercase().contains("user"), "{}", request.head);
    }
    for request in unprotected {
        assert!(!request.head.to_lowercase().contains("admin"), "{}", request.head);
    }
}
