//! Request IDs: new ones are random UUIDs, and that of a trusted proxy is kept if it is safe to log and to pass on.

use std::cell::RefCell;

use aws_lc_rs::rand::{SecureRandom, SystemRandom};
use http::{HeaderMap, HeaderName, HeaderValue};

/// The longest ID that is kept, in bytes. A UUID has 36, and the `X-Amzn-Trace-Id` of AWS about 90.
const MAX_LENGTH: usize = 128;
/// How many IDs one call of the generator provides the random bytes for.
const BATCH: usize = 64;

thread_local! {
    static RANDOM: RefCell<Vec<[u8; 16]>> = const { RefCell::new(Vec::new()) };
}

/// Returns the ID of a request, which is printable ASCII.
pub(crate) fn of(headers: &HeaderMap, name: &HeaderName, is_trusted_proxy: bool) -> HeaderValue {
    let mut sent = headers.get_all(name).iter();
    match (sent.next(), sent.next()) {
        (Some(id), None) if is_trusted_proxy && is_sane(id.as_bytes()) => id.clone(),
        _ => generate(),
    }
}

/// Backends write IDs into their own logs, often without escaping them. A comma would make it a list.
pub(crate) fn is_sane(id: &[u8]) -> bool {
    let is_plain = |byte: &u8| byte.is_ascii_alphanumeric() || b"-_.:;=+/@|~{}".contains(byte);
    (1..=MAX_LENGTH).contains(&id.len()) && id.iter().all(is_plain)
}

/// Returns an ID of 32 hexadecimal digits, as nginx makes them.
pub(crate) fn hexadecimal() -> HeaderValue {
    HeaderValue::try_from(format!("{:032x}", u128::from_ne_bytes(random()))).expect("hexadecimal digits")
}

/// Returns a UUID of version 4 (RFC 9562 section 5.4).
fn generate() -> HeaderValue {
    let mut bytes = random();
    bytes[6] = bytes[6] & 0x0f | 0x40;
    bytes[8] = bytes[8] & 0x3f | 0x80;
    let mut text = [b'-'; 36];
    let places = (0..text.len()).filter(|place| ![8, 13, 18, 23].contains(place));
    for (place, digit) in places.zip(bytes.iter().flat_map(|byte| [byte >> 4, byte & 0x0f])) {
        text[place] = b"0123456789abcdef"[usize::from(digit)];
    }
    HeaderValue::from_bytes(&text).expect("hexadecimal digits and dashes")
}

/// Returns secure random bytes. Clients see their IDs, and could work out those of others from a fast generator.
fn random() -> [u8; 16] {
    RANDOM.with_borrow_mut(|batch| {
        if batch.is_empty() {
            batch.resize(BATCH, [0; 16]);
            if SystemRandom::new().fill(batch.as_flattened_mut()).is_err() {
                // An ID that can be guessed is better than a failed request.
                fastrand::fill(batch.as_flattened_mut());
            }
        }
        batch.pop().unwrap_or_default()
    })
}
