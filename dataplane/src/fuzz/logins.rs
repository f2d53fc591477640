//! The laws of the cookies of logins, for any bytes.

use std::time::Duration;

use http::{HeaderValue, Method, header};
use postern_config::SecretKey;

use crate::codec::RequestHeader;
use crate::guards::authentication::source::Source;
use crate::guards::login::seal::Sealer;
use crate::guards::login::{Jar, Session};

const ID: &str = "0123456789ab";

fn request(lines: impl IntoIterator<Item = HeaderValue>) -> RequestHeader {
    let mut request = RequestHeader::build(Method::GET, b"/", None).expect("a request");
    for line in lines {
        request.append_header(header::COOKIE, line).expect("a header");
    }
    request
}

fn take(request: &mut RequestHeader) -> Option<Jar> {
    Jar::take(request, |owner| ID.as_bytes().starts_with(owner))
}

/// Taking the cookies of a login leaves none behind and changes no other one. None of them opens, and none keeps a new session from
/// being read back. Each line is the value of a header.
pub(super) fn cookies(bytes: &[u8]) {
    let lines = || bytes.split(|byte| *byte == b'\n').flat_map(HeaderValue::from_bytes);
    let mut sent = request(lines());
    let (before, other) = (sent.headers.clone(), Source::Cookie("a".into()));
    let jar = take(&mut sent).unwrap_or_default();
    assert!(take(&mut sent).is_none());
    assert_eq!(other.find(&sent.headers), other.find(&before));

    let sealer = Sealer { keys: &[SecretKey::new([1; 32])], binding: &[2; 32] };
    let value = bytes.repeat(10);
    let value = &value[..value.len().min(20_000)];
    for is_secure in [false, true] {
        let (cookies, mut set) = (jar.of(ID, is_secure, None), Vec::new());
        assert!(cookies.joined().and_then(|it| sealer.open("", &it)).is_none());
        cookies.set_pieces(&sealer.seal("", value).expect("a key"), Duration::from_secs(1), &mut set);
        let pairs = set.iter().filter_map(|it| it.to_str().ok()?.split(';').next()?.parse().ok());
        let jar = take(&mut request(pairs.chain(lines()))).expect("cookies");
        let opened = jar.of(ID, is_secure, None).joined().and_then(|it| sealer.open("", &it));
        assert_eq!(opened.expect("it was sealed").bytes, value);
    }
    // Only the holder of a key can choose these bytes, and that may be a tenant.
    for packed in [bytes, &zstd::bulk::compress(bytes, 1).expect("memory")] {
        let repacked = Session::unpack(packed).and_then(|it| it.pack().ok());
        assert!(repacked.is_none_or(|it| Session::unpack(&it).is_some()));
    }
}
