# Slow tests that need no cluster.
steps=(full-size laws histories ignored upload page packaging)
reads_no_markdown+=(histories upload)

# Runs the tests that call `test_size` at their full size, which the gate does not. `laws` and `histories` have the others.
full-size() {
  linted cargo t --locked --test scenarios --test soak
  linted cargo t --locked --tests -- cache_privacy:: agreement:: repositories::limits:: some_mistakes
}

# Runs the property tests at their full size, with a new seed.
laws() {
  local seed=$RANDOM
  echo "PROPTEST_RNG_SEED=$seed"
  linted env PROPTEST_RNG_SEED=$seed cargo t --locked --test config --test translation
}

# Plays 1,000 seeded histories, and some with caches and HTTP/3. `cargo t` plays only the first of them.
histories() { play_histories 1000 300 100; }

# play_histories PLAIN WITH_CACHES WITH_HTTP3: takes the numbers of seeds.
play_histories() {
  linted env HISTORY_SEEDS="0..$1" cargo t --locked --test histories seeded
  linted env HISTORY_SEEDS="0..$2" cargo t --locked --test histories cache
  linted env HISTORY_SEEDS="0..$3" cargo t --locked --test histories http3
}

# Runs all ignored tests of `cargo t`, except for the child processes of other tests, and those that have a step of their own.
ignored() {
  linted env EVERY_SEEDS="${EVERY_SEEDS:-0..200}" cargo t --locked --tests -- --ignored --skip in_a_child --skip upload_of_5_gib \
    --skip examples_of_rfc --skip all_mistakes --skip over_http3 --skip _in_time
}

# Uploads 5 GiB under the settings of a TrafficPolicy, and checks that memory stays flat.
upload() { linted cargo t --locked --test sockets upload_of_5_gib -- --ignored; }

# Drives the page of `postern ui` in Chromium.
page() (
  programs
  operator/cli/tests/page/run "$POSTERN_PROGRAMS/postern"
)

# Builds and checks a release of the programs that are compiled already, for this machine's architecture.
packaging() (
  programs
  folder=$(mktemp -d)
  trap 'rm -r "$folder"' EXIT
  source charts/release/common.sh
  ln -s "$POSTERN_PROGRAMS" "$folder/$host"
  charts/release/tests/packaging "$folder"
)
