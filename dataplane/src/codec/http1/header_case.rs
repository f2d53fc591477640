//! Restores the case of header names, for peers that compare them exactly.
//!
//! A message is written as always, with names in lower case. Since case does not change their length, they are then overwritten in
//! place, and no other code has to know.

use std::cmp::Ordering;

use bytes::Bytes;
use http::request::Parts;

use crate::codec::RequestHeader;

/// The head of a request as it was received. An extension of the request, if names keep their case in it and in its response.
#[derive(Clone)]
pub(super) struct ReceivedCase(pub(super) Bytes);

/// More headers than a browser sends.
const USUAL_HEADERS: usize = 32;

/// Returns the head of a request as it was received, if names keep their case in the request and in its response.
#[inline]
pub(crate) fn of(request: &Parts) -> Option<&[u8]> {
    request.extensions.get().map(|ReceivedCase(head)| &head[..])
}

/// Spells the names in the lines of `written` like those in the lines of `received`, each repetition of a name like the same
/// repetition there. Names that were not received get a capital letter at the start of each word.
pub(crate) fn restore(written: &mut [u8], received: &[u8]) {
    restore_except(written, received, &[]);
}

/// Does what [`restore`] does, but spells the names in `fixed` as they are there.
#[inline(never)]
fn restore_except(written: &mut [u8], received: &[u8], fixed: &[&str]) {
    // Each with the number of times that it was used, which only the first of equal names counts.
    let mut spellings = Vec::with_capacity(USUAL_HEADERS);
    let mut rest = received;
    while let Some(line) = rest.split_off(..line_length(rest)).filter(|line| !line.is_empty()) {
        spellings.extend(name_length(line).map(|length| (&line[..length], 0)));
    }
    // The sort is stable, so repetitions keep their order.
    spellings.sort_by(|one, other| compare(one.0, other.0));

    let mut rest = written;
    while let Some(line) = rest.split_off_mut(..line_length(rest)).filter(|line| !line.is_empty()) {
        let Some(length) = name_length(line) else { continue };
        let name = &mut line[..length];
        if let Some(fixed) = fixed.iter().find(|fixed| fixed.as_bytes().eq_ignore_ascii_case(name)) {
            name.copy_from_slice(fixed.as_bytes());
            continue;
        }
        let first = spellings.partition_point(|(other, _)| compare(other, name).is_lt());
        match spellings.get(first).and_then(|(_, used)| spellings.get(first + used)) {
            Some((spelling, _)) if spelling.eq_ignore_ascii_case(name) => {
                name.copy_from_slice(spelling);
                spellings[first].1 += 1;
            }
            _ => capitalize(name),
        }
    }
}

/// Has a request that keeps its case spell the names in these `lines` as they do, whatever its client has sent.
pub(crate) fn prefer(request: &mut RequestHeader, lines: &str) {
    if let Some(ReceivedCase(head)) = request.extensions_mut().get_mut::<ReceivedCase>() {
        *head = [lines.as_bytes(), &head[..]].concat().into();
    }
}

/// Does what [`restore`] does for the head of a request, except for the names whose spelling a client must not choose. A backend that
/// compares names exactly would overlook `content-LENGTH` and take the body for the next request, or overlook who the client is.
pub(crate) fn restore_request(written: &mut [u8], received: &[u8]) {
    const FIXED: [&str; 11] = [
        "Client-Cert",
        "Client-Cert-Chain",
        "Content-Length",
        "Forwarded",
        "Host",
        "Transfer-Encoding",
        "X-Forwarded-For",
        "X-Forwarded-Host",
        "X-Forwarded-Port",
        "X-Forwarded-Proto",
        "X-Real-IP",
    ];
    restore_except(written, received, &FIXED);
}

/// Orders names without regard to case. Their lengths decide most comparisons.
fn compare(one: &[u8], other: &[u8]) -> Ordering {
    let lower = u8::to_ascii_lowercase;
    one.len().cmp(&other.len()).then_with(|| one.iter().map(lower).cmp(other.iter().map(lower)))
}

/// Returns the length of the first line, with its line feed.
fn line_length(text: &[u8]) -> usize {
    memchr::memchr(b'\n', text).map_or(text.len(), |at| at + 1)
}

/// Returns the length of the name in a line; `None` for other lines than those of headers, such as the first one.
fn name_length(line: &[u8]) -> Option<usize> {
    let name = line[..memchr::memchr(b':', line)?].trim_ascii_end();
    (!name.contains(&b' ')).then_some(name.len())
}

fn capitalize(name: &mut [u8]) {
    for word in name.split_mut(|byte| *byte == b'-') {
        if let Some(first) = word.first_mut() {
            first.make_ascii_uppercase();
        }
    }
}
