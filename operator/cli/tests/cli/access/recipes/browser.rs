//! A client that keeps cookies and follows redirects. It sends all hosts to one world.

use std::collections::BTreeMap;

use postern_support::client::{self, Response};
use serde_json::Value;

use super::world::World;
use super::{Step, mocks};
use crate::tls;

pub struct Browser<'w> {
    world: &'w World,
    user: Value,
    /// The values by scope and name. A scope is a host, or a domain after a dot.
    cookies: BTreeMap<(String, String), String>,
}

impl<'w> Browser<'w> {
    pub fn new(world: &'w World, user: Value) -> Self {
        Self { world, user, cookies: BTreeMap::new() }
    }

    /// Returns the last status, and a transcript: `URL -> STATUS LOCATION` for each request, and the last body without quotes.
    pub fn take(&mut self, step: &Step) -> (u16, String) {
        let (method, url) = step.send.split_once(' ').expect("a method and a URL");
        let (navigates, mut url, mut transcript) = (method == "OPEN", url.to_owned(), String::new());
        let mut headers = step.headers.clone();
        headers.extend(
            step.token.clone().map(|claims| format!("authorization: Bearer {}", mocks::token(claims))),
        );
        if navigates {
            headers.extend(["sec-fetch-mode: navigate", "accept: text/html"].map(String::from));
        }
        for _ in 0..20 {
            if url.starts_with(&format!("{}/authorize", mocks::ISSUER)) {
                url = mocks::authorize(&self.world.provider, &url, &self.user);
            }
            let response = self.send(if navigates { "GET" } else { method }, &url, &headers, &step.body);
            let location = response.header("location");
            transcript += &format!("{url} -> {} {location}\n", response.status);
            if !navigates || location.is_empty() {
                return (response.status, transcript + &response.body.replace('"', ""));
            }
            let origin_parts = if location.starts_with('/') { 3 } else { 0 };
            url = Vec::from_iter(url.split('/').take(origin_parts)).join("/") + location;
        }
        panic!("the redirects do not end:\n{transcript}");
    }

    fn send(&mut self, method: &str, url: &str, headers: &[String], body: &str) -> Response {
        let (scheme, rest) = url.split_once("://").expect("a URL");
        let (host, target) = rest.split_at(rest.find('/').expect("a path"));
        assert!(host.ends_with(".example.com"), "{url} has another host or port");
        let sent = self.cookies.iter().filter(|((scope, _), _)| {
            scope == host || scope.starts_with('.') && host.ends_with(scope.as_str())
        });
        let cookies = Vec::from_iter(sent.map(|((_, name), value)| format!("{name}={value}")));
        let cookie = (!cookies.is_empty()).then(|| format!("cookie: {}", cookies.join("; ")));
        let headers = Vec::from_iter(headers.iter().chain(&cookie).map(String::as_str));
        let response = match scheme {
            "https" => tls::connect(self.world.https, host, None)
                .and_then(|stream| client::send(stream, method, host, target, &headers, body)),
            _ => client::connect(self.world.http)
                .and_then(|stream| client::send(stream, method, host, target, &headers, body)),
        };
        let response = response.unwrap_or_else(|error| panic!("{url}: {error}"));
        for (_, line) in response.headers.iter().filter(|(name, _)| name == "set-cookie") {
            self.keep(host, line);
        }
        response
    }

    fn keep(&mut self, host: &str, line: &str) {
        let mut parts = line.split("; ");
        let (name, value) = parts.next().and_then(|pair| pair.split_once('=')).expect("a cookie");
        let domain = parts.find_map(|part| part.strip_prefix("Domain="));
        let key = (domain.map_or(host.to_owned(), |domain| format!(".{domain}")), name.to_owned());
        if line.contains("Max-Age=0") {
            self.cookies.remove(&key);
        } else {
            self.cookies.insert(key, value.into());
        }
    }
}
