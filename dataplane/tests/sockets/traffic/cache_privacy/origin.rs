//! Backends whose responses quote all that they depend on, and say truthfully for how long they may be shared.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};

use postern_dataplane_support::blocking::{Backend, ReceivedRequest};

/// What every response depends on without `Vary`: the URL, and the headers that the gateway writes.
const ALWAYS: &str =
    "host x-forwarded-proto x-forwarded-host x-forwarded-port x-forwarded-prefix x-plan x-region x-name";
/// The headers in which proxies name a client. A response that depends on `Authorization` without `Vary` depends on these too.
const IDENTITIES: &str =
    "x-forwarded-user x-forwarded-client-cert client-cert ssl-client-subject-dn x-webauth-user";
const PERSONAL: &str = "authorization cookie accept-language";

/// The last segment of a path, the header lines of its responses, and the further headers that those depend on.
pub type Page = (&'static str, &'static str, &'static str);

pub const REUSABLE: [Page; 7] = [
    ("public", "cache-control: public, max-age=3600\r\n", ""),
    ("language", "cache-control: s-maxage=3600\r\nvary: Accept-Language\r\n", "accept-language"),
    (
        "session",
        "cache-control: public, max-age=3600\r\nvary: cookie\r\nvary: authorization\r\n",
        "cookie authorization",
    ),
    ("address", "cache-control: public, max-age=3600\r\nvary: x-forwarded-for\r\n", "x-forwarded-for"),
    ("account", "cache-control: max-age=3600\r\n", "authorization cookie"),
    ("silent", "", "authorization x-zone cookie"),
    (
        "stale",
        "cache-control: public, max-age=1, stale-while-revalidate=3600\r\nage: 9\r\nvary: cookie\r\n",
        "cookie",
    ),
];
/// The backend has to see each request for these.
pub const SINGLE_USE: [Page; 11] = [
    ("private", "cache-control: max-age=3600\r\ncache-control: Private\r\n", PERSONAL),
    ("secret", "cache-control: no-store, max-age=3600\r\n", PERSONAL),
    ("login", "cache-control: public, max-age=3600\r\nset-cookie: id=1\r\n", PERSONAL),
    ("any", "cache-control: public, max-age=3600\r\nvary: *\r\n", PERSONAL),
    ("checked", "cache-control: public, no-cache\r\n", PERSONAL),
    // Its backend responds with 304 to any validator, as one does that compares only the date of a template.
    (
        "hasty",
        "cache-control: public, max-age=1\r\nage: 9\r\nlast-modified: Thu, 01 Jan 2015 00:00:00 GMT\r\n",
        PERSONAL,
    ),
    // The files of all users have one validator, as with Express if their sizes and times are equal.
    ("download", "cache-control: public, max-age=0\r\n", "authorization cookie"),
    // All get the same file, and a middleware adds a header for the user who is logged in.
    ("signed", "cache-control: public, max-age=0\r\n", ""),
    ("aged", "cache-control: public, max-age=3600\r\nage: 3601\r\n", ""),
    ("expired", "expires: Thu, 01 Jan 2015 00:00:00 GMT\r\n", ""),
    ("truncated", "cache-control: public, max-age=3600\r\n", ""),
];

/// Starts a backend. Each response has the next number of `serial` in `x-serial`.
pub fn start(name: &'static str, serial: &Arc<AtomicUsize>) -> Backend {
    let serial = Arc::clone(serial);
    Backend::start(move |mut peer| {
        while let Some(request) = peer.request() {
            let response = respond(name, &request, serial.fetch_add(1, SeqCst));
            if request.line().contains("truncated") {
                return peer.send(&response[..response.len() - 1]);
            }
            peer.send(response);
        }
    })
}

/// How many 304s have named another response than the one that the cache asked about.
pub static FOREIGN_304S: AtomicUsize = AtomicUsize::new(0);

fn respond(name: &str, request: &ReceivedRequest, serial: usize) -> String {
    let mut pages = REUSABLE.iter().chain(&SINGLE_USE);
    let (page, lines, further) =
        pages.find(|(page, ..)| request.line().contains(page)).expect("a known page");
    let mut body = format!("{name} {}", request.line());
    if further.contains("authorization") && !lines.contains("vary") {
        let named: String = IDENTITIES.split(' ').flat_map(|header| request.header(header)).collect();
        body += &format!(" identity=({named})");
    }
    for header in ALWAYS.split(' ').chain(further.split_whitespace()) {
        body += &format!(" {header}={}", request.header(header).join(","));
    }
    let mut hasher = DefaultHasher::new();
    if *page != "download" {
        body.hash(&mut hasher);
    }
    let tag = format!("\"{}\"", hasher.finish());
    let mut lines = format!("{lines}etag: {tag}\r\nx-serial: {serial}\r\n");
    if *page == "signed" && request.header("cookie") == ["id=1"] {
        lines += "x-csrf-token: of-1\r\n";
    }
    let is_conditional =
        ["if-none-match", "if-modified-since"].iter().any(|name| !request.header(name).is_empty());
    let is_current = request.header("if-none-match") == [tag.as_str()];
    if is_current || *page == "hasty" && is_conditional {
        FOREIGN_304S.fetch_add(usize::from(!is_current), SeqCst);
        return format!("HTTP/1.1 304 \r\n{lines}\r\n");
    }
    crate::traffic::response(200, &lines, &body)
}

/// Starts an authorization service that names the user of a ticket, and refuses `eve`.
pub fn authorizer() -> Backend {
    Backend::start(|mut peer| {
        while let Some(request) = peer.request() {
            let user = request.header("x-ticket").concat();
            let status = if user == "eve" { 403 } else { 200 };
            peer.send(crate::traffic::response(status, &format!("x-name: of-{user}\r\n"), ""));
        }
    })
}
