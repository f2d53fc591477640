//! The laws of the parsers of htpasswd files and credentials, for any bytes.

use http::{HeaderValue, Method, header};
use postern_config::htpasswd::{self, Hash};

use crate::codec::RequestHeader;
use crate::guards::authentication::source::{Found, Source};
use crate::guards::authentication::{basic, hashes};

/// The users of a file are valid in headers, mean the same when they are written again, and do not have just any password.
pub(super) fn htpasswd(bytes: &[u8]) {
    let Ok(file) = htpasswd::parse(bytes) else { return };
    let written = String::from_iter(file.users.iter().map(|(user, hash)| format!("\u{feff}{user}:{hash}\n")));
    assert_eq!(htpasswd::parse(written.as_bytes()).expect("a valid file").users, file.users);
    for (user, hash) in &file.users {
        assert!(HeaderValue::from_bytes(user.as_bytes()).is_ok());
        if !matches!(
            Hash::parse(hash).expect("a hash"),
            Hash::Bcrypt { cost: 5.. } | Hash::ShaCrypt { rounds: 5001.., .. }
        ) {
            assert!(!hashes::verify(hash, b"not the password"));
        }
    }
}

/// Removing a credential leaves none behind, and changes no other one. Each line is the value of a header.
pub(super) fn credential(bytes: &[u8]) {
    let mut request = RequestHeader::build(Method::GET, b"/", None).expect("a request");
    for value in bytes.split(|byte| *byte == b'\n').flat_map(HeaderValue::from_bytes) {
        request.append_header(header::AUTHORIZATION, value.clone()).expect("a header");
        request.append_header(header::COOKIE, value).expect("a header");
    }
    if let Some(Found::One(encoded)) = basic::SOURCE.find(&request.headers) {
        assert!(basic::decode(encoded).is_none_or(|(user, _)| !user.contains(&b':')));
    }
    let (before, other) = (request.headers.clone(), Source::Cookie("a".into()));
    for source in
        [&basic::SOURCE, &Source::Header(header::AUTHORIZATION, "Key ".into()), &Source::Cookie("key".into())]
    {
        source.remove(&mut request);
        assert_eq!(source.find(&request.headers), None);
        assert_eq!(other.find(&request.headers), other.find(&before));
    }
}
