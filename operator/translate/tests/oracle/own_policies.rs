//! Postern's own policies and filters: files accept what their CRDs accept, whose rules run here as CEL.

use postern_translate::api::policy_crd;
use postern_translate::kinds::Kind;
use postern_translate::manifest::{self, openapi};
use postern_translate_support::own_kinds::{Mistake, refused, valid};
use serde_json::Value;

use crate::mutate;
use crate::sample::Sampler;
use crate::schema::keywords;
use crate::server::Server;
use crate::tally::Tally;

const KINDS: [&str; 5] = ["TrafficPolicy", "BackendPolicy", "HTTPFilter", "AccessPolicy", "RateLimitPolicy"];

fn server() -> Server {
    Server::of_own_crds(&KINDS.map(|kind| Kind::find(kind).and_then(policy_crd).expect("a kind of ours")))
}

#[test]
fn the_schemas_for_files_say_what_the_crds_say() {
    for ((_, kind), version) in server().versions() {
        let ours = keywords(&Kind::find(kind).and_then(openapi).expect("a kind of ours"));
        assert_eq!(ours, keywords(&version.whole["properties"]["spec"]), "{kind}");
    }
}

#[test]
fn the_crds_accept_the_valid_examples_and_refuse_the_mistakes() {
    let server = server();
    for example in valid() {
        assert_eq!(server.refusals(&example), Vec::<String>::new(), "{example}");
    }
    for Mistake { object, path, .. } in refused() {
        let refusals = server.refusals(&object);
        assert!(!refusals.is_empty(), "{path}: the CRD accepts {object}");
        // A rule must be broken for the same reason, and not because it cannot be evaluated.
        let schema = server.version(&object).expect("it is served").schema.to_string();
        for error in manifest::validate(&object) {
            let is_of_rule = schema.contains(&format!("\"message\":{}", Value::from(error.message.as_str())));
            assert!(
                !is_of_rule || refusals.iter().any(|it| it.ends_with(&error.message)),
                "{error:?}: {refusals:?}"
            );
        }
    }
}

#[test]
fn our_verdict_on_mutations_is_the_crds() {
    const MUTATIONS: usize = 16_000;
    let (server, mut sampler, mut tally) = (server(), Sampler::new(1), Tally::default());
    let mut seeds = valid();
    // The first three have most of the fields.
    seeds.extend(valid().into_iter().take(3).cycle().take(12));
    for seed in seeds.iter().cycle().take(MUTATIONS) {
        let schema = &server.version(seed).expect("it is served").schema;
        if let Some(mutation) = mutate::mutate(seed, schema, &mut sampler) {
            tally.compare(&server, &mutation.object, &format!("{} at {}", mutation.change, mutation.place));
        }
    }
    tally.finish();
}
