//! The types of tokens, the forms that some issuers give them, and what the log says of one that is refused.

use postern_dataplane_support::blocking::{Backend, Client, Gateway};
use serde_json::{Value, json};

use super::{ISSUER, Key, ask, bearer, claims, of_issuer, policy, protected};
use crate::guards::program::Program;
use crate::guards::with;

#[test]
fn token_needs_one_of_the_required_types() {
    let backend = Backend::echo();
    let tokens = ["at+jwt", "Application/AT+JWT", "JWT", "logout+jwt"]
        .map(|kind| Key(1).sign_with(&with(Key(1).header(), "typ", kind), &claims(ISSUER)));
    for (types, statuses, without) in [
        (json!([]), [200, 200, 200, 401], 200),
        (json!(["at+jwt"]), [200, 200, 401, 401], 401),
        (json!(["jwt", "logout+jwt"]), [401, 401, 200, 200], 401),
    ] {
        let mut method = of_issuer(ISSUER, &[Key(1).public()]);
        method["method"]["jwt"]["types"] = types;
        let gateway = Gateway::with(|_| (), protected(&backend, policy(&[method])));
        assert_eq!(tokens.each_ref().map(|token| ask(&gateway, token).status), statuses);
        assert_eq!(ask(&gateway, &Key(1).sign(&claims(ISSUER))).status, without);
    }
}

#[test]
fn only_entra_and_google_have_other_names_in_their_tokens() {
    let backend = Backend::echo();
    // The keys are given, so none of them is asked.
    let issuers =
        ["https://a.test/common/v2.0", "https://b.test/one/v2.0", "https://accounts.google.com", ISSUER];
    let methods = issuers.map(|issuer| of_issuer(issuer, &[Key(1).public()]));
    let gateway = Gateway::with(|_| (), protected(&backend, policy(&methods)));
    for (issuer, tenant, status) in [
        ("https://a.test/one/v2.0", Some("one"), 200),
        ("https://a.test/one/v2.0", Some("two"), 401),
        ("https://a.test/one/v2.0", None, 401),
        ("https://a.test.test/one/v2.0", Some("one"), 401),
        ("https://b.test/two/v2.0", Some("two"), 401),
        ("accounts.google.com", None, 200),
        ("issuer.test", None, 401),
    ] {
        let token = Key(1).sign(&with(claims(issuer), "tid", tenant));
        assert_eq!(ask(&gateway, &token).status, status, "{issuer} {tenant:?}");
    }
}

#[test]
fn token_with_an_audience_needs_a_method_that_lists_it_or_accepts_any() {
    let unnamed = json!({ "iss": ISSUER, "exp": super::now() + 600.0 });
    let named =
        [json!("shop"), json!(["wiki"]), json!([])].map(|audience| with(unnamed.clone(), "aud", audience));
    for (audiences, of_unnamed, of_named) in [
        (json!([]), 200, [401, 401, 401]),
        (json!(["shop"]), 401, [200, 401, 401]),
        (Value::Null, 200, [200, 200, 200]),
    ] {
        let (backend, mut method) = (Backend::echo(), of_issuer(ISSUER, &[Key(1).public()]));
        method["method"]["jwt"]["audiences"] = audiences.clone();
        let gateway = Gateway::with(|_| (), protected(&backend, policy(&[method])));
        let status = |claims: &Value| ask(&gateway, &Key(1).sign(claims)).status;
        assert_eq!((status(&unnamed), named.each_ref().map(status)), (of_unnamed, of_named), "{audiences}");
    }
}

#[test]
fn rule_on_the_client_takes_the_place_of_an_audience() {
    let (backend, mut method) = (Backend::echo(), of_issuer(ISSUER, &[Key(1).public()]));
    method["method"]["jwt"]["audiences"] = json!([]);
    let rules = json!({ "allow": [{ "claims": [{ "name": "client_id", "anyOf": ["shop"] }] }] });
    let gateway = Gateway::with(|_| (), protected(&backend, with(policy(&[method]), "authorization", rules)));
    let token = |client: &str| {
        Key(1).sign(&json!({ "iss": ISSUER, "exp": super::now() + 600.0, "client_id": client }))
    };
    assert_eq!(["shop", "other"].map(|client| ask(&gateway, &token(client)).status), [200, 403]);
}

#[test]
fn log_has_the_cause_that_the_method_of_the_issuer_has_found() {
    let backend = Backend::echo();
    let methods = ["first", "second", "third"].map(|issuer| of_issuer(issuer, &[Key(1).public()]));
    let program = Program::start("causes", protected(&backend, policy(&methods)));
    let sent = [claims("second"), with(claims("second"), "exp", 1), with(claims("third"), "aud", "other")];
    for claims in &sent {
        let mut client = Client::connect(program.http);
        client.send(format!("GET /a HTTP/1.1\r\nHost: a\r\n{}\r\n", bearer(&Key(1).sign(claims))));
        client.answer();
    }
    let shown = program.shown("another audience");
    let entries = shown.lines().flat_map(serde_json::from_str::<Value>);
    let refusals = entries.filter(|entry| entry["fields"]["message"] == "token is not accepted");
    assert_eq!(
        Value::from_iter(refusals.map(|entry| json!([
            entry["level"],
            entry["fields"]["issuer"],
            entry["fields"]["cause"]
        ]))),
        json!([["INFO", "second", "it has expired"], ["INFO", "third", "it is for another audience"]])
    );
}
