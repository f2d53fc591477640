# Measurements whose limits depend on the processor. They need an idle machine, and block nothing.

# A benchmark that also checks correctness has a twin in a long job, whose name ends in `-untimed`. `loop` is last, since its edits
# make cargo compile our crates again.
steps=(latency edits tenants overload page-times replay-times proofs ingress-scale timed-tests microbenchmarks proxies
  large-fleet rivals loop)

# Times changes of routes, and new Gateways.
latency() { on_node latency as_shipped "latency $(if_stale --max-resident inf)"; }

# Compares the time of an edit beside 5,000 routes with that of a plain watch.
edits() {
  local limits
  limits=$(if_stale --max-resident inf --max-ratio inf)
  on_node edits as_shipped "latency --routes 5000 --changes 100 --gateways 1 ${limits:---max-ratio 1.4}"
}

# Times one tenant's edits while another tenant floods the cluster.
tenants() { on_node tenants e2e/run 'tenants --slower 10'; }

# Overloads a backend behind Postern and behind HAProxy, and measures what many endpoints and their changes cost.
overload() (
  programs
  python3 dataplane/benches/overload/main.py "$POSTERN_PROGRAMS/postern"
)

# Times the page of `postern ui` with 5,000 routes.
page-times() (
  programs
  operator/tests/page/run "$POSTERN_PROGRAMS/postern" benchmark
)

# Times the replay of one and of ten million lines with 5,000 routes. The limits are for the program that is shipped.
replay-times() (
  source charts/release/common.sh
  charts/release/compile "$host" "$released/$host"
  operator/tests/replay/run "$released/$host/postern" benchmark 1000000 5000 "$(if_stale inf)"
)

# Measures a proof of `postern test` over 5,000 routes.
proofs() (
  programs
  operator/tests/cli/every/benchmark "$POSTERN_PROGRAMS/postern"
)

# Measures the CPU time of the operator and of `postern serve` for 4,000 Ingresses.
ingress-scale() (
  programs
  linted env SCALE_PROGRAM="$POSTERN_PROGRAMS/postern" \
    cargo t --locked --test external ingress_scale -- --ignored --nocapture --test-threads 1
)

# Runs the ignored tests whose names end in `_in_time`.
timed-tests() { linted cargo t --locked --tests _in_time -- --ignored; }

# Measures routing, translation, the memory of routes, and the cost of one change.
microbenchmarks() { cargo bench --locked --workspace --bench routing --bench translate --bench memory --bench change; }

# Compares the CPU time per request with that of tuned peers, and their latency, a wave of reconnects and idle connections.
proxies() (
  source charts/release/common.sh
  charts/release/compile "$host" "$released/$host"
  dataplane/benches/compare/run --postern "$released/$host/postern" --dataplane "$released/$host/postern-dataplane" \
    --together
)

# Times changes beside 500 Gateways, 20,000 routes and 2,000 policies, and limits the operator's peak memory across a restart.
large-fleet() {
  local fleet='--fleet 500 --fleet-routes 20000 --fleet-policies 2000' limits
  limits=$(if_stale --max-resident inf)
  on_node large-fleet as_shipped "latency --routes 10 --changes 20 --gateways 1 $fleet --max-operator 384 $limits"
}

# Runs the load tests at their published sizes with Postern, Envoy Gateway and Traefik. It takes hours, and resumes.
rivals() (
  programs
  source charts/release/common.sh
  charts/release/compile "$host" "$released/$host"
  suites=$POSTERN_PROGRAMS/postern-e2e
  POSTERN_NODE=ci-rivals POSTERN_E2E=$suites POSTERN_PROGRAMS=$released/$host e2e/rivals/run
)

# Times the edit of one function and one filtered test, in each crate.
loop() { as_developer env CARGO_TARGET_DIR="$CARGO_TARGET_DIR/loop" .ci/loop; }
