//! The manifests and tests of `postern init --host`, which put the user's own applications behind HTTPS.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::str::FromStr;

use postern_explain::authority;
use postern_standalone::backends::SERVE_AT;

/// A Gateway has at most 64 listeners, and one of them is for the redirect.
pub(super) const MAX_APPS: usize = 63;

const GATEWAY: &str = "\
# Each host has a listener and a route, and each URL a Service.
# `postern serve` gets the Secrets from --acme, --secret or --dev.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: web }
spec:
  gatewayClassName: postern
  listeners:
    - { name: http, port: 80, protocol: HTTP }
";

const REDIRECT: &str = "\
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: to-https }
spec:
  parentRefs: [{ name: web, sectionName: http }]
  rules:
    - filters:
        - type: RequestRedirect
          requestRedirect: { scheme: https, statusCode: 308 }
";

/// Names that the generated manifests use, and words that YAML does not read as strings.
const RESERVED: [&str; 11] =
    ["http", "to-https", "true", "false", "yes", "no", "y", "n", "on", "off", "null"];

/// How to reach an application whose certificate no CA vouches for.
pub const PINNING: &str =
    "a BackendPolicy with `tls: { verify: Pinned, fingerprints: [SHA-256] }` for its Service";

/// A `--host HOST=URL` argument.
#[derive(Clone, Debug)]
pub struct App {
    pub(super) host: String,
    pub(super) url: Url,
}

/// Where an application listens.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub(super) struct Url {
    pub(super) protocol: Protocol,
    pub(super) address: String,
    pub(super) port: u16,
}

#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub(super) enum Protocol {
    Http,
    Https,
    H2c,
}

impl FromStr for App {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let text = text.to_ascii_lowercase();
        let (host, url) =
            text.split_once('=').ok_or("use HOST=URL, for example shop.example.com=http://127.0.0.1:3000")?;
        if !is_dns_name(host.strip_prefix("*.").unwrap_or(host)) {
            return Err("HOST must be a DNS name in ASCII such as shop.example.com, without a scheme, a port or a path".into());
        }
        let (protocol, default_port, rest) = match url.split_once("://") {
            Some(("http", rest)) => (Protocol::Http, 80, rest),
            Some(("https", rest)) => (Protocol::Https, 443, rest),
            Some(("h2c", rest)) => (Protocol::H2c, 80, rest),
            _ => return Err("the URL must start with http://, https:// or h2c://".into()),
        };
        let rest = rest.strip_suffix('/').unwrap_or(rest);
        if !rest.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.:[]".contains(&byte)) {
            return Err("the URL can have only a host and a port, as in http://127.0.0.1:3000".into());
        }
        let (address, port) = authority::parse(rest)?;
        if protocol == Protocol::Https && !is_dns_name(address) {
            return Err(format!(
                "an https:// URL needs the DNS name that the application's certificate has. If that is self-signed, write http:// \
                 here, and then turn on TLS by adding {PINNING}"
            ));
        }
        let url = Url { protocol, address: address.into(), port: port.unwrap_or(default_port) };
        Ok(Self { host: host.into(), url })
    }
}

fn is_dns_name(name: &str) -> bool {
    let is_label = |label: &str| {
        (1..=63).contains(&label.len())
            && label.trim_matches('-') == label
            && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
    };
    // The limit leaves room for `wildcard.`, with which the name of the Secret for a wildcard host begins.
    name.len() <= 253 - "wildcard.".len() && name.split('.').all(is_label) && name.parse::<IpAddr>().is_err()
}

/// The names and Services that existing manifests already have.
#[derive(Default)]
pub(super) struct Taken {
    /// The names of objects and listeners.
    pub(super) names: BTreeSet<String>,
    /// The name of the Service for each URL.
    pub(super) services: BTreeMap<Url, String>,
}

/// The YAML that is generated for some hosts.
#[derive(Default)]
pub(super) struct Parts {
    /// The listeners as items of a YAML list, indented by four spaces.
    pub(super) listeners: String,
    pub(super) objects: String,
    pub(super) tests: String,
}

/// Returns the manifests and their tests. Fails if a host is repeated, or if there are too many.
pub fn texts(apps: &[App]) -> Result<[String; 2], String> {
    if apps.len() > MAX_APPS {
        return Err(format!(
            "one Gateway has room for {MAX_APPS} hosts: pass fewer, or a wildcard such as *.example.com"
        ));
    }
    let mut hosts = BTreeSet::new();
    if let Some(app) = apps.iter().find(|app| !hosts.insert(&app.host)) {
        return Err(format!("--host {} is given twice: give each host one URL", app.host));
    }
    let Parts { listeners, objects, tests } = parts(apps, Taken::default());
    Ok([
        format!("{GATEWAY}{listeners}{REDIRECT}{objects}"),
        format!(
            "# Run these with\n#   postern test -f postern.yaml postern.tests.yaml --assume-secrets\n{tests}"
        ),
    ])
}

/// Returns the YAML for these hosts. Hosts with the same URL share a Service, so that one `every` test for it covers them all.
pub(super) fn parts(apps: &[App], Taken { mut names, mut services }: Taken) -> Parts {
    names.extend(RESERVED.map(String::from));
    let mut parts = Parts::default();
    for app in apps {
        let name = app.name(&mut names);
        parts.listeners += &app.listener(&name);
        let service = services.entry(app.url.clone()).or_insert_with(|| name.clone());
        parts.objects += &app.route(&name, service);
        if *service == name {
            parts.objects += &app.service(service);
        }
        parts.tests += &app.tests(service);
    }
    parts
}

impl App {
    /// Returns whether the application is reached over TLS.
    pub fn has_tls(&self) -> bool {
        self.url.protocol == Protocol::Https
    }

    /// Returns the name of the Secret for the certificate.
    pub fn secret(&self) -> String {
        self.host.replace('*', "wildcard")
    }

    /// Returns a host that the application gets the requests for.
    pub fn sample_host(&self) -> String {
        self.host.replace('*', "any-name")
    }

    /// Reserves and returns an unused name that is valid for a Service, derived from the first label of the host.
    fn name(&self, taken: &mut BTreeSet<String>) -> String {
        let label = String::from_iter(self.secret().chars().take_while(|letter| *letter != '.').take(50));
        let prefix = if label.starts_with(char::is_alphabetic) { "" } else { "app-" };
        let base = format!("{prefix}{}", label.trim_end_matches('-'));
        let (mut name, mut number) = (base.clone(), 1);
        while !taken.insert(name.clone()) {
            number += 1;
            name = format!("{base}-{number}");
        }
        name
    }

    fn listener(&self, name: &str) -> String {
        let (host, secret) = (&self.host, self.secret());
        format!(
            r#"    - name: {name}
      port: 443
      protocol: HTTPS
      hostname: "{host}"
      tls: {{ certificateRefs: [{{ name: "{secret}" }}] }}
"#
        )
    }

    fn route(&self, name: &str, service: &str) -> String {
        let port = self.url.port;
        format!(
            r#"---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {{ name: {name} }}
spec:
  parentRefs: [{{ name: web, sectionName: {name} }}]
  rules:
    - backendRefs: [{{ name: {service}, port: {port} }}]
"#
        )
    }

    fn service(&self, name: &str) -> String {
        let Url { protocol, address, port } = &self.url;
        let app_protocol = if *protocol == Protocol::H2c { ", appProtocol: kubernetes.io/h2c" } else { "" };
        let objects = format!(
            r#"---
apiVersion: v1
kind: Service
metadata:
  name: {name}
  annotations: {{ {SERVE_AT}: "{address}" }}
spec:
  ports: [{{ port: {port}{app_protocol} }}]
"#
        );
        if *protocol != Protocol::Https {
            return objects;
        }
        format!(
            r#"{objects}---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {{ name: {name} }}
spec:
  targetRefs: [{{ group: "", kind: Service, name: {name} }}]
  validation: {{ hostname: "{address}", wellKnownCACertificates: System }}
"#
        )
    }

    fn tests(&self, name: &str) -> String {
        let (host, port) = (self.sample_host(), self.url.port);
        format!(
            "\
- request: GET http://{host}/
  expect: {{ status: 308, location: https://{host}/ }}
- request: GET https://{host}/
  expect: {{ backend: default/{name}:{port} }}
"
        )
    }
}
