//! The algorithm `Prefix`, in one replica and in several that exchange messages without sockets.

use std::collections::BTreeSet;
use std::time::Duration;

use postern_config::{Algorithm, BackendSettings, LoadBalancing, SecretKey};
use serde_json::json;

use super::*;
use crate::backend::{InFlight, Peers};

struct Replica {
    backend: Arc<Backend>,
    peers: Peers,
}

impl Replica {
    fn new(endpoints: u8, key: u8) -> Self {
        let placements = Arc::<Placements>::default();
        placements.derive_key(&SecretKey::new([key; 32]));
        let plain = |count| {
            let endpoints = (0..count).map(|host| Arc::new(Endpoint::new(([10, 0, 0, host], 80).into())));
            Backend::new(&"ai/llama:80".parse().expect("a key"), endpoints, None, None, None, None)
        };
        let balancing = LoadBalancing { algorithm: Algorithm::Prefix, ..LoadBalancing::default() };
        let settings =
            Arc::new(BackendSettings { load_balancing: Some(balancing), ..BackendSettings::default() });
        let before = plain(0);
        let next =
            plain(endpoints).with_settings(Some(&settings)).placing(&placements, &before).succeeding(&before);
        let (backend, succession) = next.supersede(&before);
        succession.publish();
        Self { backend, peers: Peers::new(placements, Instant::now()) }
    }

    fn prompt(&self, text: &str) -> Prompt {
        let body = json!({ "model": "llama", "messages": [{ "content": text }] }).to_string();
        self.backend.prefix.as_ref().expect("it has the algorithm").prompt(body.as_bytes())
    }

    fn send(&self, text: &str) -> InFlight {
        let prompt = self.prompt(text);
        let endpoint = self.backend.choose_for_prompt(&prompt, None, &[]).expect("an endpoint");
        self.backend.prefix.as_ref().expect("it has the algorithm").record(endpoint.address, &prompt);
        endpoint
    }

    /// Tells another replica all that it has to tell.
    fn tell(&mut self, other: &mut Self, now: Instant) {
        while let Some(traffic) = self.peers.outgoing(2, now) {
            other.peers.incoming(traffic, now);
        }
    }
}

/// Returns a text of so many bytes that begins like no other.
fn text(number: usize, bytes: usize) -> String {
    format!("{number:>8}").repeat(bytes / 8)
}

#[test]
fn match_is_found_to_within_a_block_wherever_two_prompts_part() {
    let (replica, mut random) = (Replica::new(1, 1), fastrand::Rng::with_seed(105));
    let whole = text(0, 100_000);
    for _ in 0..50 {
        let at = random.usize(..whole.len());
        let other = format!("{}!{}", &whole[..at], &whole[at..]);
        let matched = size(replica.prompt(&whole).common(&replica.prompt(&other)));
        assert!(matched <= at + 20 && at - at / 16 <= matched + 256, "{matched} of {at}");
    }
    assert_eq!(replica.prompt(&text(0, 400_000)).0.len(), 91);
}

#[test]
fn hashes_depend_on_the_gateway_the_model_and_the_salt_but_not_on_other_members() {
    let (replica, prompt) = (Replica::new(1, 1), text(0, 1000));
    let of = |body: String| replica.backend.prefix.as_ref().expect("the algorithm").prompt(body.as_bytes());
    let plain = of(format!(r#"{{"model":"a","system":"s","messages":"{prompt}"}}"#));
    assert_eq!(plain.common(&of(format!(r#"{{"messages":"{prompt}","n":2,"system":"s","model":"a"}}"#))), 3);
    for other in
        [r#""model":"b","system":"s""#, r#""model":"a","system":"s","cache_salt":"x""#, r#""model":"a""#]
    {
        assert_eq!(plain.common(&of(format!(r#"{{{other},"messages":"{prompt}"}}"#))), 0, "{other}");
    }
    assert_eq!(replica.prompt(&prompt).common(&Replica::new(1, 2).prompt(&prompt)), 0);
}

#[test]
fn new_prompts_spread_evenly_and_return_to_their_servers() {
    let replica = Replica::new(8, 1);
    let first = Vec::from_iter((0..400).map(|it| replica.send(&text(it, 4000)).address));
    for endpoint in replica.backend.endpoints() {
        assert_eq!(first.iter().filter(|it| **it == endpoint.address).count(), 50);
    }
    for (number, address) in first.iter().enumerate() {
        assert_eq!(replica.send(&(text(number, 4000) + &text(999, 2000))).address, *address);
    }
}

#[test]
fn popular_prompt_overflows_to_all_servers_within_the_bound() {
    let replica = Replica::new(8, 1);
    let held = Vec::from_iter((0..160).map(|_| replica.send(&text(0, 4000))));
    let most = replica.backend.endpoints().iter().map(|it| it.load_of_gateway()).max();
    assert!(most <= Some(32), "{most:?} of {}", held.len());
}

#[test]
fn short_common_beginning_does_not_outweigh_load() {
    let replica = Replica::new(4, 1);
    let held = Vec::from_iter((1..=4).map(|it| replica.send(&(text(0, 1000) + &text(it, 3000)))));
    assert_eq!(BTreeSet::from_iter(held.iter().map(|it| it.address)).len(), 4);
}

#[test]
fn replicas_share_placements_and_loads_until_one_falls_silent() {
    let (mut one, mut other, now) = (Replica::new(4, 1), Replica::new(4, 1), Instant::now());
    let loads = |it: &Replica| it.backend.endpoints().iter().map(|it| it.load_of_gateway()).sum::<u64>();
    let mut held = Vec::from_iter((0..3).map(|it| one.send(&text(it, 4000))));
    one.tell(&mut other, now);
    assert_eq!(other.send(&text(1, 4000)).address, held[1].address);
    let idle = other.send(&text(9, 4000)).address;
    assert!(held.iter().all(|it| it.address != idle));
    held.pop();
    one.tell(&mut other, now);
    assert_eq!(loads(&other), 2);
    other.peers.expire(now + Duration::from_millis(900));
    assert_eq!(loads(&other), 2);
    other.peers.expire(now + Duration::from_secs(1));
    assert_eq!(loads(&other), 0);
    one.tell(&mut other, now + Duration::from_secs(1));
    let Replica { backend, peers } = other;
    drop(peers);
    assert!(backend.endpoints().iter().all(|it| it.load_of_gateway() == 0));
}

#[test]
fn replica_that_joins_learns_the_whole_index_in_messages_that_the_operator_relays() {
    let (mut old, mut new, mut now) = (Replica::new(8, 1), Replica::new(8, 1), Instant::now());
    let placed = Vec::from_iter((0..1000).map(|it| old.send(&text(it, 4000)).address));
    old.peers.tell_index();
    for _ in 0..20 {
        now += Duration::from_millis(50);
        while let Some(traffic) = old.peers.outgoing(2, now) {
            assert!(prost::Message::encoded_len(&traffic) < postern_config::wire::MAX_TOLD_SIZE);
            new.peers.incoming(traffic, now);
        }
    }
    for (number, address) in placed.iter().enumerate() {
        assert_eq!(new.send(&text(number, 4000)).address, *address, "{number}");
    }
}
