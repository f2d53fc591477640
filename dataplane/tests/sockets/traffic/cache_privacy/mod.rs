//! A property of the cache: no client gets a response that the backend would not have given it within the response's lifetime.
//!
//! Each request also goes to a gateway with the same configuration but no cache, whose response is the expected one.
//! `CACHE_SEED=N` repeats one seed.

mod origin;
mod site;
mod visits;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};

use postern_dataplane::Settings;
use postern_dataplane_support::blocking::{Answer, Backend, Gateway, config, filtered};
use postern_dataplane_support::grammar::{Generator, items};
use postern_dataplane_support::{report, test_size};
use serde_json::{Value, json};

use self::origin::{FOREIGN_304S, REUSABLE, SINGLE_USE};

const TENANTS: [&str; 2] = ["shop", "blog"];
const BACKENDS: [&str; 4] = ["shop/stable:80", "shop/canary:80", "blog/stable:80", "blog/canary:80"];
const STEPS: usize = 60;

struct World {
    /// The settings of each tenant, and the first serial number after the last edit of its `cache`.
    tenants: BTreeMap<&'static str, (Value, usize)>,
    backends: Vec<(&'static str, Backend)>,
    serial: Arc<AtomicUsize>,
    cached: Gateway,
    uncached: Gateway,
}

/// How often the steps have given the cache a chance to go wrong.
#[derive(Debug, Default)]
struct Chances {
    hits: usize,
    /// Repeated requests for a response with a lifetime, of a client that only a trusted proxy has identified.
    named_by_proxy: usize,
}

#[test]
fn clients_get_only_what_the_backend_would_give_them() {
    let grammar = grammar();
    let only = std::env::var("CACHE_SEED").ok().map(|seed| seed.parse::<u64>().expect("a number"));
    let seeds = only.map_or(0..test_size(11, 210), |seed| seed..seed + 1);
    let steps = seeds.clone().count() * STEPS;
    let mut chances = Chances::default();
    seeds.for_each(|seed| play(grammar.clone(), seed, &mut chances));
    let foreign = FOREIGN_304S.load(SeqCst);
    let summary = format!("{chances:?} and {foreign} foreign 304s in {steps} steps");
    let is_enough = chances.hits * 10 > steps && chances.named_by_proxy > 0 && foreign > 0;
    assert!(only.is_some() || is_enough, "{summary} show too little");
    report(summary);
}

fn grammar() -> Value {
    let text = std::fs::read_to_string("tests/sockets/traffic/cache_privacy/grammar.yaml").expect("a file");
    serde_saphyr::from_str(&text).expect("YAML")
}

/// Plays the steps of a seed.
fn play(mut grammar: Value, seed: u64, chances: &mut Chances) {
    let has_login_in_front = seed.is_multiple_of(4);
    if has_login_in_front {
        grammar["request"]["identity"] = json!({ "use": "identity" });
        grammar["request"]["authorization"] = Value::Null;
        grammar["tenant"]["access"] = Value::Null;
    }
    let mut generator = Generator::new(&grammar, seed);
    let mut world = World::start(&mut generator, seed % 4 != 2);
    let (mut request, mut asked) = (generator.generate("request"), BTreeSet::new());
    let revalidated = ["checked", "hasty", "download", "signed"];
    let stored = Vec::from_iter(REUSABLE.iter().map(|(name, ..)| *name).chain(revalidated));
    let usual = stored[seed as usize % stored.len()];
    let mut page = usual;
    for step in 0..STEPS {
        match generator.below(12) {
            0 => {
                world.edit(&mut generator);
                asked.clear();
            }
            1 => page = SINGLE_USE[generator.below(SINGLE_USE.len())].0,
            2..=4 => page = usual,
            _ => {}
        }
        // Requests that are sent together can wait for the same fetch.
        let first_serial = world.serial.load(SeqCst);
        let mut open = Vec::new();
        for _ in 0..=generator.below(2) {
            request["method"] = "GET".into();
            // The responses of these pages have to differ within one key.
            let unkeyed = match page {
                "hasty" => Some("accept-language"),
                "download" | "signed" => Some("cookie"),
                _ => None,
            };
            if let Some(header) = unkeyed.filter(|_| generator.below(8) > 0) {
                request[header] = generator.generate("request")[header].take();
            } else {
                change_field(&mut generator, "request", &mut request);
            }
            let mut client = world.cached.client();
            client.send(message(&request, page));
            open.push((request.clone(), client));
        }
        for (request, mut client) in open {
            let answer = client.answer();
            let context = format!(
                "CACHE_SEED={seed}, step {step}: {page} {request}\n{}\n{}",
                world.tenant(&request).0,
                answer.head
            );
            chances.hits += usize::from(world.check(&request, page, &answer, first_serial, &context));
            // Any client can send `X-WebAuth-User`.
            let text = request.to_string();
            if has_login_in_front
                && page == "account"
                && request["method"] == "GET"
                && !text.contains("webauth")
            {
                chances.named_by_proxy += usize::from(!asked.insert(text));
            }
        }
    }
}

/// Generates one field of a value again.
fn change_field(generator: &mut Generator<'_>, rule: &str, value: &mut Value) {
    let Value::Object(fields) = generator.generate(rule) else { panic!("{rule} is no mapping") };
    let (name, field) = fields.iter().nth(generator.below(fields.len())).expect("a field");
    value[name] = field.clone();
}

fn message(request: &Value, page: &str) -> String {
    const OF_LINE: [&str; 3] = ["method", "folder", "query"];
    let [method, folder, query] = OF_LINE.map(|name| request[name].as_str().expect("a text"));
    let headers =
        request.as_object().into_iter().flatten().filter(|(name, _)| !OF_LINE.contains(&name.as_str()));
    let lines: String = (headers.filter_map(|(name, value)| Some((name, value.as_str()?))))
        .map(
            |(name, value)| {
                if name == "identity" { format!("{value}\r\n") } else { format!("{name}: {value}\r\n") }
            },
        )
        .collect();
    format!("{method} /{folder}/{page}{query} HTTP/1.1\r\n{lines}\r\n")
}

impl World {
    fn start(generator: &mut Generator<'_>, is_behind_proxy: bool) -> Self {
        let serial = Arc::new(AtomicUsize::new(0));
        let mut backends = Vec::from(BACKENDS.map(|name| (name, origin::start(name, &serial))));
        backends.push(("edge/auth:80", origin::authorizer()));
        let change = |settings: &mut Settings| {
            settings.workers = 2;
            if is_behind_proxy {
                settings.trusted_proxies = vec!["127.0.0.0/8".parse().expect("a network")];
            }
        };
        let [cached, uncached] = [(); 2].map(|()| Gateway::with(change, config(&[], &[])));
        let tenants = TENANTS.map(|name| (name, (generator.generate("tenant"), 0))).into();
        let mut world = Self { tenants, backends, serial, cached, uncached };
        world.apply();
        world
    }

    fn tenant(&self, request: &Value) -> &(Value, usize) {
        &self.tenants[request["x-tenant"].as_str().expect("a tenant")]
    }

    fn edit(&mut self, generator: &mut Generator<'_>) {
        let (tenant, emptied) =
            self.tenants.get_mut(TENANTS[generator.below(TENANTS.len())]).expect("a tenant");
        let before = tenant["cache"].clone();
        change_field(generator, "tenant", tenant);
        if tenant["cache"] != before {
            *emptied = self.serial.load(SeqCst);
        }
        self.apply();
    }

    fn apply(&mut self) {
        let (cached, uncached) = (self.config(true), self.config(false));
        self.cached.apply(cached);
        self.uncached.apply(uncached);
    }

    /// The tenants have the same hosts and paths. Only a header tells their requests apart.
    fn config(&self, caches: bool) -> Value {
        let addresses =
            Vec::from_iter(self.backends.iter().map(|(name, backend)| (*name, backend.address())));
        let mut all = config(&[], &addresses);
        for (namespace, (tenant, _)) in &self.tenants {
            let (route, policy) = (format!("HTTPRoute/{namespace}/web"), format!("{namespace}/own"));
            let mut rule = filtered("/", "", tenant["filters"].clone());
            rule["matches"][0]["headers"] =
                json!([{ "name": "x-tenant", "type": "Exact", "value": namespace }]);
            let backend_ref = |name: &Value| {
                let key = format!("{namespace}/{}:80", name.as_str().expect("a name"));
                let stamp = json!({ "type": "responseHeaderModifier", "add": [{ "name": "x-chosen", "value": key }] });
                json!({ "target": { "backend": key }, "weight": 1, "filters": [stamp] })
            };
            rule["action"]["backends"] = items(&tenant["backends"]).iter().map(backend_ref).collect();
            if let Value::Object(mut access) = tenant["access"].clone() {
                access.retain(|name, _| caches || name != "externalCache");
                all["accessPolicies"][&policy] = access.into();
                rule["guards"] = json!({ "levels": [[policy]] });
            }
            all["routes"][&route] = config(&[rule], &[])["routes"]["HTTPRoute/shop/web"].take();
            if caches {
                all["trafficPolicies"][&policy] = json!({ "cache": tenant["cache"] });
                all["routePolicies"][&route] = json!({ "route": [policy] });
            }
        }
        all
    }

    /// Checks the response to a request that was sent before any with `first_serial`. Returns whether it is an older one.
    fn check(
        &self,
        request: &Value,
        page: &str,
        answer: &Answer,
        first_serial: usize,
        context: &str,
    ) -> bool {
        let serial = answer.header("x-serial").map(|serial| serial.parse::<usize>().expect("a number"));
        if page == "truncated" {
            // How much of it arrives is a matter of timing.
            assert!(serial.is_none_or(|serial| !answer.whole && serial >= first_serial), "{context}");
            return false;
        }
        // Weights choose at random, so it is repeated until the same backendRef gets it.
        let mut repeated = (0..64).map(|_| self.uncached.ask(&message(request, page)));
        let expected =
            repeated.find(|other| other.headers("x-chosen") == answer.headers("x-chosen")).expect(context);
        assert_eq!((answer.status, &answer.body), (expected.status, &expected.body), "{context}");
        assert_eq!(answer.headers("x-csrf-token"), expected.headers("x-csrf-token"), "{context}");
        let Some(serial) = serial.filter(|serial| *serial < first_serial) else { return false };
        let (tenant, emptied) = self.tenant(request);
        assert!(serial >= *emptied, "a response outlasts an edit of the policy: {context}");
        let is_anonymous = tenant["access"].is_null()
            && request["authorization"].is_null()
            && answer.body.contains("identity=()")
            && answer.body.ends_with("cookie=");
        let is_reusable = match page {
            "account" => is_anonymous,
            "silent" => is_anonymous && !tenant["cache"]["defaultTTL"].is_null(),
            _ => REUSABLE.iter().any(|(name, ..)| *name == page),
        };
        assert!(
            is_reusable && request["method"] == "GET",
            "a response without a lifetime is reused: {context}"
        );
        true
    }
}
