# Generated and mutated input, at sizes that are too large for the long tier.
steps=(seeds mistakes http3 fuzz)
covers=(dataplane/src/fuzz dataplane/tests/{fuzz,histories} '*/mistakes/*' '*/cli/mutations/*' '*/last_valid/*' '*/quic/*')
reads_no_markdown+=(fuzz)

# Plays 7,000 seeded histories, and compares the proofs for 1,000 configurations with `postern serve`.
seeds() {
  play_histories 5000 1000 1000
  linted cargo t --locked --test cli thousand_configurations -- --ignored
}

# Applies every mistake to manifests that use all protecting fields. `cargo t` tries only a share of them.
mistakes() { linted cargo t --locked --test mistakes --test cli all_mistakes -- --ignored --nocapture; }

# Repeats the tests over sockets, and the comparison of `route` with `serve`, over HTTP/3. `cargo t` repeats a share. Hostile
# clients get the time to reach the limit on handshakes. The step `applications` has the real clients.
http3() {
  linted cargo t --locked --test sockets --test cli over_http3 -- --ignored
  linted env ATTACKS=HTTP/3 ATTACK_SECONDS=5 cargo t --locked --test hostile -- --nocapture
}

# Fuzzes all parsers at once, for ten minutes unless FUZZ_SECONDS says otherwise.
fuzz() (
  need c++ g++
  dataplane/tests/fuzz/run "${FUZZ_SECONDS:-600}"
)
