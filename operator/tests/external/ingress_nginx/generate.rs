//! Makes sets of Ingresses that share hosts, and requests for their paths and for what is close to them.

use std::collections::BTreeMap;

use fastrand::Rng;
use k8s_openapi::api::networking::v1::Ingress;
use proptest::bool::weighted;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use serde_json::{Value, json};

use super::answer::Request;

/// The hosts with a certificate.
pub const CERTIFIED: &[&str] = &["a.example", "*.b.example"];
/// How expressions end that take all that is below a path.
pub const TAILS: &[&str] = &["(/|$)(.*)", "/?(.*)", "/(.*)"];

const TYPES: &[&str] = &["Exact", "ImplementationSpecific", "Prefix", "Prefix"];
/// The last one stands for all others.
const HOSTS: &[&str] = &["a.example", "b.example", "*.b.example", "w.b.example", ""];
const PATHS: &[&str] =
    &["/", "/", "/ap", "/api", "/api/v1", "/api/v1/", "/api/v1/users", "/shop", "/shop/", "/Shop", "/v1.0"];
const EXPRESSIONS: &[&str] = &[
    "/(.*)",
    "/(en|fr)/(.*)",
    "/api(/|$)(.*)",
    "/api/(.*)",
    "/api/[a-z]+/users",
    "/shop/?(.*)",
    "/shop/item$",
    "/v[0-9]",
    "/v[0-9]+",
    "/v[1-9]",
];
/// What parts of expressions match.
const SAMPLES: [(&str, &str); 6] =
    [("[0-9]+", "12"), ("[0-9]", "7"), ("[1-9]", "3"), ("[a-z]+", "ab"), ("(en|fr)", "en"), ("$", "")];

type Annotation = (&'static str, &'static str);

/// Annotations beside expressions. The last one leaves it open whether they are expressions, which other Ingresses then decide.
const OF_EXPRESSIONS: &[Annotation] = &[
    ("use-regex", "true"),
    ("use-regex", "true"),
    ("rewrite-target", "/"),
    ("rewrite-target", "/$1"),
    ("rewrite-target", "/$2"),
    ("rewrite-target", "/api"),
    ("rewrite-target", "/shop"),
    ("rewrite-target", "/shop/$1"),
    ("rewrite-target", "/v2/$2"),
    ("ssl-redirect", "true"),
];
const OTHERS: &[Annotation] = &[
    ("app-root", "/api"),
    ("app-root", "/welcome"),
    ("force-ssl-redirect", "true"),
    ("permanent-redirect", "https://new.example$request_uri"),
    ("permanent-redirect", "https://new.example/there"),
    ("permanent-redirect-code", "308"),
    ("server-alias", "alias.example"),
    ("server-alias", "b.example, w.b.example"),
    ("ssl-redirect", "false"),
    ("ssl-redirect", "false"),
    ("ssl-redirect", "false"),
    ("ssl-redirect", "false"),
    ("temporal-redirect", "http://sale.example:8080"),
];

/// The type of a path, and the path.
type Path = (&'static str, &'static str);

/// An Ingress without names.
#[derive(Clone, Debug)]
struct Draft {
    day: u8,
    annotations: Vec<Annotation>,
    rules: Vec<(&'static str, Vec<Path>)>,
    has_default_backend: bool,
    has_certificates: bool,
}

/// Makes one to four Ingresses of a namespace.
pub fn ingresses() -> impl Strategy<Value = Vec<Ingress>> {
    let ordinary = draft(Just(Vec::new()), ordinary_path());
    let expression = (Just("ImplementationSpecific"), select(EXPRESSIONS));
    let annotations = select(OF_EXPRESSIONS).prop_map(|annotation| vec![annotation]);
    let expressions = draft(annotations, prop_oneof![3 => expression, 1 => ordinary_path()]);
    vec(prop_oneof![3 => ordinary, 2 => expressions], 1..5).prop_map(|drafts| {
        // Each path has a Service of its own, which tells them apart.
        let mut numbers = 1..;
        let mut backend = || {
            let name = format!("s{}", numbers.next().unwrap_or_default());
            json!({ "service": { "name": name, "port": { "number": 80 } } })
        };
        let ingresses = drafts.iter().enumerate();
        ingresses
            .map(|(number, draft)| draft.ingress(&format!("i{number}"), &mut backend))
            .collect::<Vec<_>>()
    })
}

fn ordinary_path() -> impl Strategy<Value = Path> {
    (select(TYPES), select(PATHS))
}

fn draft(
    annotations: impl Strategy<Value = Vec<Annotation>>,
    path: impl Strategy<Value = Path>,
) -> impl Strategy<Value = Draft> {
    let rules = vec((select(HOSTS), vec(path, 1..4)), 1..3);
    let flags = (weighted(0.1), weighted(0.2), weighted(0.8));
    let parts = (0..4_u8, annotations, vec(select(OTHERS), 0..3), rules, flags);
    parts.prop_map(|(day, mut annotations, others, mut rules, flags)| {
        let (has_no_rules, has_default_backend, has_certificates) = flags;
        annotations.extend(others);
        if has_no_rules {
            rules.clear();
        }
        let has_default_backend = has_default_backend || has_no_rules;
        Draft { day, annotations, rules, has_default_backend, has_certificates }
    })
}

impl Draft {
    fn ingress(&self, name: &str, backend: &mut impl FnMut() -> Value) -> Ingress {
        let annotations = self.annotations.iter();
        let annotations: BTreeMap<String, &str> = annotations
            .map(|(name, value)| (format!("nginx.ingress.kubernetes.io/{name}"), *value))
            .collect();
        let mut rules = Vec::new();
        for (host, paths) in &self.rules {
            let path = |(kind, path): &Path| json!({ "path": path, "pathType": kind, "backend": backend() });
            let mut rule = json!({ "http": { "paths": paths.iter().map(path).collect::<Vec<_>>() } });
            if !host.is_empty() {
                rule["host"] = (*host).into();
            }
            rules.push(rule);
        }
        let hosts = self.rules.iter().map(|(host, _)| *host);
        let certified = hosts.filter(|host| self.has_certificates && CERTIFIED.contains(host));
        let tls = certified.map(|host| json!({ "hosts": [host], "secretName": "certificate" }));
        let created = format!("2024-01-0{}T00:00:00Z", self.day + 1);
        let mut spec = json!({ "ingressClassName": "nginx", "rules": rules, "tls": tls.collect::<Vec<_>>() });
        if self.has_default_backend {
            spec["defaultBackend"] = backend();
        }
        let ingress = json!({
            "apiVersion": "networking.k8s.io/v1",
            "kind": "Ingress",
            "metadata": {
                "name": name, "namespace": "shop", "creationTimestamp": created, "annotations": annotations,
            },
            "spec": spec,
        });
        serde_json::from_value(ingress).expect("an Ingress")
    }
}

/// Returns the Services of Ingresses, each with the path that it is for.
pub fn services(ingresses: &[Ingress]) -> BTreeMap<&str, &str> {
    let mut services = BTreeMap::new();
    for spec in ingresses.iter().filter_map(|ingress| ingress.spec.as_ref()) {
        let default = spec.default_backend.iter().map(|backend| (backend, "/"));
        let https = spec.rules.iter().flatten().filter_map(|rule| rule.http.as_ref());
        let paths = https.flat_map(|http| &http.paths);
        let paths = paths.map(|path| (&path.backend, path.path.as_deref().unwrap_or("/")));
        for (backend, path) in default.chain(paths) {
            services.extend(backend.service.iter().map(|service| (&*service.name, path)));
        }
    }
    services
}

/// Makes requests for Ingresses. The same seed gives the same ones.
pub fn requests(ingresses: &[Ingress], seed: u64, count: usize) -> Vec<Request> {
    let mut random = Rng::with_seed(seed);
    let rules = ingresses.iter().filter_map(|it| it.spec.as_ref()?.rules.as_ref()).flatten();
    let mut hosts = vec!["other.example".to_owned(), "alias.example".into(), "b.example".into()];
    for host in rules.filter_map(|rule| rule.host.as_ref()) {
        hosts.extend(["x", "x.y"].map(|label| host.replace('*', label)));
    }
    let mut paths: Vec<String> = services(ingresses).values().map(|path| sample(path)).collect();
    paths.extend(["/", "/none"].map(String::from));
    let request = || {
        let host = hosts[random.usize(..hosts.len())].clone();
        let (path, other) = (random.usize(..paths.len()), random.usize(..paths.len()));
        let path = near(&paths[path], &paths[other], &mut random);
        Request { host, path, query: (random.u8(..10) == 0).then_some("a=b") }
    };
    std::iter::repeat_with(request).take(count).collect()
}

/// Returns a path that an expression matches.
fn sample(path: &str) -> String {
    let path = TAILS.iter().find_map(|tail| path.strip_suffix(*tail)).unwrap_or(path);
    let path = SAMPLES.iter().fold(path.to_owned(), |path, (part, text)| path.replace(part, text));
    if path.is_empty() { "/".into() } else { path }
}

/// Returns a path or one that is close to it, and now and then any path.
fn near(path: &str, other: &str, random: &mut Rng) -> String {
    let bare = path.trim_end_matches('/');
    match random.u8(..15) {
        0 => format!("{bare}/"),
        1 => format!("{path}x"),
        2 => format!("{bare}/x"),
        3 => format!("{bare}/x/"),
        4 => format!("{bare}//x"),
        5 => format!("/{bare}"),
        6 => format!("{bare}/x/..{other}"),
        7 => format!("{bare}{other}"),
        8 => path.to_ascii_uppercase(),
        9 if bare.len() > 2 => bare[..bare.len() - 1].into(),
        10 if bare.len() > 1 => format!("/%{:02x}{}", bare.as_bytes()[1], &bare[2..]),
        11 => {
            let names = ["api", "API", "en", "shop", "users", "v1", "v7", "x", ""];
            (0..random.usize(1..5)).map(|_| format!("/{}", names[random.usize(..names.len())])).collect()
        }
        _ if bare.is_empty() => "/".into(),
        _ => path.into(),
    }
}
