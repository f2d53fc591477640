//! What `postern from-ingress` makes of Ingresses answers as an nginx that has the locations of ingress-nginx, or the difference is
//! announced.
//!
//! Canaries are not among the Ingresses: ingress-nginx chooses their backends in Lua, not by its locations.

mod announced;
mod answer;
mod controller;
mod converted;
mod generate;
mod nginx;

use k8s_openapi::api::networking::v1::Ingress;
use proptest::prelude::*;
use proptest::test_runner::{RngSeed, TestCaseResult, TestError, TestRunner};

use announced::is_announced;
use answer::Outcome;
use converted::Converted;
use nginx::Nginx;

/// How many requests each set of Ingresses gets.
const REQUESTS: usize = 200;

/// `PROPTEST_CASES` is the number of sets of Ingresses, and `PROPTEST_RNG_SEED` makes others of them.
fn config() -> ProptestConfig {
    let cases = std::env::var("PROPTEST_CASES").ok().and_then(|cases| cases.parse().ok());
    let config = ProptestConfig::default();
    let rng_seed = match config.rng_seed {
        RngSeed::Random => RngSeed::Fixed(0),
        fixed => fixed,
    };
    let cases = cases.unwrap_or(50);
    ProptestConfig { cases, rng_seed, failure_persistence: None, max_shrink_iters: 2000, ..config }
}

#[test]
fn requests_are_answered_as_by_ingress_nginx_or_as_announced() {
    nginx::check();
    let strategy = (generate::ingresses(), any::<u64>().no_shrink());
    let result = TestRunner::new(config()).run(&strategy, |(ingresses, seed)| compare(&ingresses, seed));
    if let Err(TestError::Fail(why, _) | TestError::Abort(why)) = result {
        panic!("{why}");
    }
}

/// Sends the same requests to both. Fails with the first difference that nothing has announced.
fn compare(ingresses: &[Ingress], seed: u64) -> TestCaseResult {
    let servers = controller::servers(ingresses);
    let nginx = match Nginx::start(&servers) {
        Ok(nginx) => nginx,
        // ingress-nginx could not load these Ingresses, either.
        Err(why) if why.contains("duplicate location") => return Err(TestCaseError::reject(why)),
        Err(why) => return Err(TestCaseError::fail(format!("{why}\n{servers}"))),
    };
    let converted = Converted::new(ingresses);
    for request in generate::requests(ingresses, seed, REQUESTS) {
        let theirs = Outcome::new(|scheme| nginx.ask(scheme, &request));
        let ours = Outcome::new(|scheme| converted.ask(scheme, &request));
        if !ours.is_same(&theirs) && !is_announced(ingresses, &converted, &request, [&theirs, &ours]) {
            let yaml = serde_saphyr::to_string_multiple(ingresses)?;
            let findings: String = converted.findings.iter().map(|it| format!("{it:?}\n")).collect();
            let why = format!("{request}\nnginx:   {theirs:?}\nPostern: {ours:?}");
            return Err(TestCaseError::fail(format!("{why}\n\n{findings}\n{yaml}\n{servers}")));
        }
    }
    Ok(())
}
