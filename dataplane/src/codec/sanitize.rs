//! Removes request headers that only a proxy may send, before rules, filters and backends can take them for the truth.

use http::{HeaderName, HeaderValue, header};
use postern_config::access::HeaderList;
use postern_config::access::spelling::{self, fold};

use super::fault::Fault;
use super::headers::{connection_options, is_hop_by_hop};
use super::{RequestHeader, via};

/// Whether [`fold`] leaves a byte as it is. A table, since each byte of each name is looked up.
static IS_FOLDED: [bool; 256] = {
    let (mut table, mut byte) = ([false; 256], 0);
    while byte < table.len() {
        table[byte] = fold(byte as u8) == byte as u8;
        byte += 1;
    }
    table
};

/// Removes what `Connection` names, and what a client that is no trusted proxy says about itself in place of one. Headers that
/// differ from such a name, or from one that the gateway sets itself, by `_` or another sign in place of `-` are nobody's to send:
/// many backends read them alike, as CGI does.
///
/// Fails if the request has passed this gateway too often.
pub(crate) fn sanitize(request: &mut RequestHeader, is_trusted_proxy: bool) -> Result<(), Fault> {
    let (mut has_options, mut has_via) = (false, false);
    let mut unwanted = Vec::new();
    // One pass without look-ups, since most requests have nothing of all this.
    for name in request.headers.keys() {
        match *name {
            header::CONNECTION => has_options = true,
            header::VIA => has_via = true,
            _ if is_unwanted(name, is_trusted_proxy) => unwanted.push(name.clone()),
            _ => {}
        }
    }
    if has_via {
        via::check(&request.headers)?;
    }
    if has_options {
        remove_connection_options(request)?;
    }
    for name in &unwanted {
        request.remove_header(name);
    }
    Ok(())
}

/// Returns whether a header is removed from the requests of a peer.
pub(crate) fn is_unwanted(name: &HeaderName, is_trusted_proxy: bool) -> bool {
    if name.as_str().bytes().fold(true, |all, byte| all & IS_FOLDED[usize::from(byte)]) {
        return !is_trusted_proxy && is_of_proxies(name);
    }
    let read = HeaderName::try_from(Vec::from_iter(name.as_str().bytes().map(fold)));
    read.is_ok_and(|read| is_of_proxies(&read) || is_hop_by_hop(&read) || read == header::CONTENT_LENGTH)
}

/// Returns whether backends read a header as the word of a proxy about its client: its address, its certificate, or what it has
/// asked for. `docs/reference/http.md` lists them.
pub(crate) fn is_of_proxies(name: &HeaderName) -> bool {
    let name = name.as_str();
    match name.strip_prefix("x-") {
        Some(name) => {
            ["forwarded", "ssl-client-", "amzn-mtls-"].iter().any(|start| name.starts_with(start))
                || matches!(
                    name,
                    "arr-clientcert"
                        | "client-cert"
                        | "client-ip"
                        | "cluster-client-ip"
                        | "original-forwarded-for"
                        | "original-host"
                        | "original-uri"
                        | "original-url"
                        | "real-ip"
                        | "rewrite-url"
                        | "scheme"
                        | "url-scheme"
                )
        }
        None => {
            name.starts_with("ssl-client-")
                || matches!(
                    name,
                    "cf-connecting-ip"
                        | "client-cert"
                        | "client-cert-chain"
                        | "client-ip"
                        | "fastly-client-ip"
                        | "forwarded"
                        | "forwarded-for"
                        | "front-end-https"
                        | "true-client-ip"
                )
        }
    }
}

/// Removes the headers that `Connection` names.
///
/// Fails if one of them is not hop-by-hop: without it, the backend would take the request for another one.
fn remove_connection_options(request: &mut RequestHeader) -> Result<(), Fault> {
    const MAX_NAMES: usize = 9;
    let names = connection_options(&request.headers);
    if names.len() > MAX_NAMES {
        return Err(Fault::Malformed("Connection names too many headers"));
    }
    // `Connection` itself stays, so that authorization rules know what is missing.
    for name in names.into_iter().filter(|name| *name != header::CONNECTION) {
        if is_end_to_end(&name) {
            return Err(Fault::Malformed("Connection names a header that is not hop-by-hop"));
        }
        request.remove_header(&name);
    }
    Ok(())
}

fn is_end_to_end(name: &HeaderName) -> bool {
    is_of_proxies(name)
        || [
            header::AUTHORIZATION,
            header::CONTENT_LENGTH,
            header::COOKIE,
            header::EXPECT,
            header::HOST,
            header::VIA,
        ]
        .contains(name)
}

/// Removes a header in all spellings that a backend could take for it: to many, `x_user` is `x-user`.
pub(crate) fn remove_header(request: &mut RequestHeader, name: &HeaderName) {
    while let Some(found) = request.headers.keys().find(|other| is_same(other, name)) {
        // Cloning the name of a parsed header allocates.
        let other_spelling = (found != name).then(|| found.clone());
        request.remove_header(other_spelling.as_ref().unwrap_or(name));
    }
}

/// Removes the headers of a list in all spellings.
pub(crate) fn remove_headers(request: &mut RequestHeader, listed: &HeaderList) {
    for name in listed.covered(&request.headers) {
        request.remove_header(&name);
    }
}

/// Removes cookies, which `is_unwanted` gets as they stand between the semicolons. A line without any other is removed.
pub(crate) fn remove_cookies(request: &mut RequestHeader, is_unwanted: impl Fn(&[u8]) -> bool) {
    let rest = |line: &HeaderValue| {
        let cookies = line.as_bytes().split(|byte| *byte == b';');
        let others = Vec::from_iter(cookies.filter(|it| !is_unwanted(it))).join(&b';');
        let mut rest = HeaderValue::from_bytes(others.trim_ascii()).ok().filter(|it| !it.is_empty())?;
        rest.set_sensitive(line.is_sensitive());
        Some(rest)
    };
    let kept = Vec::from_iter(request.headers.get_all(header::COOKIE).iter().filter_map(rest));
    request.remove_header(&header::COOKIE);
    for line in kept {
        // Appending fails only for invalid names.
        let _ = request.append_header(header::COOKIE, line);
    }
}

/// Replaces a header in all spellings.
pub(crate) fn set_header(request: &mut RequestHeader, name: &HeaderName, value: HeaderValue) {
    remove_header(request, name);
    // Inserting fails only for invalid names.
    let _ = request.insert_header(name, value);
}

/// Returns whether a backend could take one name for the other.
pub(crate) fn is_same(name: &HeaderName, other: &HeaderName) -> bool {
    spelling::is_same(name.as_str(), other.as_str())
}

#[cfg(test)]
mod tests {
    use http::Method;

    use super::*;

    fn left(names: &[&'static str], is_trusted_proxy: bool) -> Vec<String> {
        let mut request = RequestHeader::build(Method::GET, b"/", None).expect("a request");
        for name in names {
            request.append_header(*name, "1").expect("a header");
        }
        sanitize(&mut request, is_trusted_proxy).expect("a valid request");
        request.headers.keys().map(ToString::to_string).collect()
    }

    #[test]
    fn names_of_proxies_are_removed_from_others_and_their_aliases_from_all() {
        for (name, from_client, from_proxy) in [
            ("forwarded", false, true),
            ("x-forwarded-for", false, true),
            ("x-forwarded-client-cert", false, true),
            ("x-real-ip", false, true),
            ("client-cert", false, true),
            ("ssl-client-verify", false, true),
            ("x_forwarded_for", false, false),
            ("x-real_ip", false, false),
            ("x.real.ip", false, false),
            ("x~forwarded+for", false, false),
            ("content_length", false, false),
            ("transfer_encoding", false, false),
            ("x_own", true, true),
            ("x.own", true, true),
            ("x-request-id", true, true),
            ("content-length", true, true),
            ("te", true, true),
        ] {
            assert_eq!(!left(&[name], false).is_empty(), from_client, "{name} of a client");
            assert_eq!(!left(&[name], true).is_empty(), from_proxy, "{name} of a trusted proxy");
        }
    }
}
