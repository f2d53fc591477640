//! Tests of the methods, without sockets.

use std::collections::BTreeMap;

use aws_lc_rs::digest::{SHA256, digest};
use base64::prelude::{BASE64_STANDARD, Engine};
use postern_config::{ApiKeys, BasicUsers, CredentialSource, Secret, htpasswd};

use super::*;

const FILE: &str = include_str!("../../../tests/sockets/guards/users.htpasswd");
const PASSWORD: &str = "pässword: longer than one digest of MD5";

fn users(file: &str) -> Method {
    let users = Secret::new(htpasswd::parse(file.as_bytes()).unwrap().users);
    Method::Basic(BasicUsers { realm: r#"a "b" \"#.into(), users })
}

fn only(user: &str) -> Method {
    users(FILE.lines().find(|line| line.starts_with(user)).unwrap())
}

fn keys() -> Method {
    let header =
        |name: &str, prefix: &str| CredentialSource::Header { name: name.into(), prefix: prefix.into() };
    let entry = |(key, name): (&str, &str)| {
        let digest = digest(&SHA256, key.as_bytes());
        (digest.as_ref().iter().map(|byte| format!("{byte:02x}")).collect(), name.into())
    };
    Method::ApiKey(ApiKeys {
        from: vec![
            header("x-key", ""),
            header("authorization", "Bearer "),
            CredentialSource::Cookie("key".into()),
        ],
        names: Secret::new(BTreeMap::from([("k1", "shop"), ("", "empty")].map(entry))),
    })
}

fn accepting(methods: impl IntoIterator<Item = Method>) -> Authenticator {
    let settings = |(at, method)| Authentication {
        method,
        header: Some(format!("x-{at}")),
        claim_headers: Vec::new(),
        forwards_credential: false,
        certificate: None,
    };
    Authenticator::new(&Vec::from_iter(methods.into_iter().enumerate().map(settings)), &Providers::default())
        .unwrap()
}

fn request(lines: &str) -> RequestHeader {
    let mut request = RequestHeader::build("GET", b"/", None).unwrap();
    for (name, value) in lines.lines().map(|line| line.split_once(": ").unwrap()) {
        request.append_header(name.to_owned(), value.as_bytes()).unwrap();
    }
    request
}

fn lines(headers: &HeaderMap) -> String {
    let line =
        |(name, value): (_, &HeaderValue)| format!("{name}: {}", str::from_utf8(value.as_bytes()).unwrap());
    Vec::from_iter(headers.iter().map(line)).join("\n")
}

fn login(user: &str, password: &str) -> String {
    format!("authorization: Basic {}", BASE64_STANDARD.encode(format!("{user}:{password}")))
}

async fn subject(authenticator: &Authenticator, lines: &str) -> Option<String> {
    let verified = match authenticator.attempt(&request(lines), None) {
        Attempt::Verified(verified) => Some(verified),
        Attempt::Refused => None,
        Attempt::Pending(verdict) => verdict.await.unwrap(),
    };
    verified.map(|it| it.subject.to_string())
}

#[tokio::test]
async fn every_kind_of_hash_accepts_only_its_password() {
    let (authenticator, file) = (accepting([users(FILE)]), htpasswd::parse(FILE.as_bytes()).unwrap());
    assert_eq!((file.users.len(), file.warnings.len()), (10, 0));
    // The second time, the verdicts are remembered ones.
    for user in file.users.keys().chain(file.users.keys()) {
        assert_eq!(subject(&authenticator, &login(user, PASSWORD)).await.as_ref(), Some(user));
        for wrong in ["", "p", &format!("{PASSWORD} "), &format!("{PASSWORD}\0{PASSWORD}")] {
            assert_eq!(subject(&authenticator, &login(user, wrong)).await, None, "{user}");
        }
        assert_eq!(subject(&authenticator, &login(&user.to_uppercase(), PASSWORD)).await, None);
    }
}

#[tokio::test]
async fn verdict_outlives_a_configuration_but_not_a_change_of_the_hash() {
    let line = |password| format!("a:{}", bcrypt::hash_with_salt(password, 4, [7; 16]).unwrap());
    assert!(subject(&accepting([users(&line("old"))]), &login("a", "old")).await.is_some());
    let again = accepting([users(&line("old"))]).attempt(&request(&login("a", "old")), None);
    assert!(matches!(again, Attempt::Verified(_)));
    assert_eq!(subject(&accepting([users(&line("new"))]), &login("a", "old")).await, None);
    assert_eq!(subject(&accepting([users(&format!("b{}", line("old")))]), &login("a", "old")).await, None);
}

#[test]
fn unknown_user_costs_a_hash_and_an_overlong_password_does_not() {
    let authenticator = accepting([only("bcrypt")]);
    let attempt = |user, length| authenticator.attempt(&request(&login(user, &"x".repeat(length))), None);
    assert!(matches!(attempt("nobody", 256), Attempt::Pending(_)));
    assert!(matches!(attempt("bcrypt", 256), Attempt::Pending(_)));
    assert!(matches!(attempt("bcrypt", 257), Attempt::Refused));
}

#[tokio::test]
async fn first_method_with_a_credential_decides() {
    let (authenticator, right) = (accepting([only("sha1"), keys()]), login("sha1", PASSWORD));
    for (lines, expected) in [
        ("", None),
        (&right, Some("sha1")),
        (right.replace("Basic ", "bASIC   ").trim_end_matches('='), Some("sha1")),
        (&right.replace("Basic ", "Basic"), None),
        (&format!("{right}\n{right}"), None),
        (&format!("authorization: Bearer k1\n{right}"), None),
        ("authorization: Basic !\nx-key: k1", None),
        ("authorization: Basic\nx-key: k1", None),
        ("authorization: Basically\nx-key: k1", Some("shop")),
        ("authorization: bearer  k1", Some("shop")),
        ("authorization: Bearer k1\nauthorization: Other", None),
        ("x-key: K1", None),
        ("x-key: ", None),
        ("x_key: k1", None),
        ("x-key: k1\nx-key: k1", None),
        ("x-key: wrong\ncookie: key=k1", None),
        ("cookie: a=1\ncookie: keys=2; key=k1; b", Some("shop")),
        ("cookie: key=k1; key =k1", None),
        ("cookie: key=k1\ncookie: key=k1", None),
        ("cookie: Key=k1; a=key=k1", None),
    ] {
        assert_eq!(subject(&authenticator, lines).await.as_deref(), expected, "{lines}");
    }
}

#[test]
fn only_credentials_are_removed() {
    let authenticator = accepting([only("sha1"), keys()]);
    for (before, after) in [
        ("authorization: basic YTpi\nx-key: 1\nx_key: 2\ncookie: key=3", ""),
        ("authorization: Bearer 1", ""),
        ("authorization: Digest 1\nx-key: k1", "authorization: Digest 1"),
        ("cookie: key=1; a=\"ä\";b;  keys=2", "cookie: a=\"ä\";b;  keys=2"),
        ("cookie: a=1; key=1; b=2\ncookie: key=2\ncookie: c=3", "cookie: a=1; b=2\ncookie: c=3"),
    ] {
        let mut request = request(before);
        authenticator.remove_credentials(&mut request, None);
        assert_eq!(lines(&request.headers), after);
    }
}

#[test]
fn principal_is_the_identity_if_a_header_can_carry_it() {
    let authenticator = accepting([keys(), Method::ClientCertificate]);
    for (name, expected) in
        [("spiffe://a/b", "x-1: spiffe://a/b"), ("", ""), ("a\r\nb: c", ""), ("admin ", "")]
    {
        let certificate = crate::net::VerifiedCertificate {
            der: Vec::new().into(),
            subject: String::new(),
            issuer: String::new(),
            alternative_name: Some(name.into()),
            sha256: String::new(),
        };
        let mut request = request("");
        match authenticator
            .attempt(&request, Some(Vouched { certificate: &Arc::new(certificate), authorities: &[] }))
        {
            Attempt::Verified(verified) => authenticator.write_identity(&verified, &mut request),
            _ => assert_eq!(expected, ""),
        }
        assert_eq!(lines(&request.headers), expected);
    }
}

#[test]
fn each_challenge_is_sent_once_with_its_realm_quoted() {
    let mut headers = HeaderMap::new();
    accepting([only("sha1"), keys(), keys(), Method::ClientCertificate])
        .challenges(&HeaderMap::new(), &mut headers);
    assert_eq!(
        Vec::from_iter(headers.get_all(header::WWW_AUTHENTICATE)),
        [r#"Basic realm="a \"b\" \\", charset="UTF-8""#, r#"Bearer realm="Restricted""#]
    );
}
