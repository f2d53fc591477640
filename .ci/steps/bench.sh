# Measurements that need an idle machine. A missed time is only reported, and every other failure fails the run.

# `loop` is last, since its edits make cargo compile our crates again.
steps=(tools programs latency edits tenants overload page-times replay-times commands proofs class-proof ingress-scale
  timed-tests microbenchmarks proxies large-fleet class-edits models rivals loop)

# Times changes of routes, and new Gateways.
latency() { time_changes; }

# Compares the time of an edit beside 5,000 routes with that of a plain watch.
edits() { time_changes --routes 5000 --changes 100 --gateways 1 --max-ratio 1.4; }

# Times changes beside 500 Gateways, 20,000 routes and 2,000 policies, and limits the operator's peak memory across a restart.
large-fleet() {
  time_changes --routes 10 --changes 20 --gateways 1 --fleet 500 --fleet-routes 20000 --fleet-policies 2000 --max-operator 384
}

# Times the edits of a GatewayClass's policy for 500 Gateways in 500 namespaces. Uninstalling would wait for their deletion.
class-edits() { timed '^FAILED +the slowest edit ' on_node class-edits e2e/run --keep 'teams --fleet 500'; }

# time_changes OPTION..: runs the suite `latency`.
time_changes() { timed '^FAILED .*: p(50|99) of ' on_node "$step" as_shipped "latency $* $(if_stale --max-resident inf)"; }

# Times one tenant's edits while another tenant floods the cluster, and checks quotas, permissions and restarts.
tenants() { timed '^FAILED +an edit beside the other tenant: p99 of ' on_node tenants e2e/run 'tenants --slower 10'; }

# Overloads a backend behind Postern and behind HAProxy, and measures what many endpoints and their changes cost. The allocator
# returns free pages at once, since the memory would otherwise depend on the speed of the machine.
overload() (
  programs
  MIMALLOC_PURGE_DELAY=0 timed '^FAILED +endpoints: ' python3 dataplane/benches/overload/main.py "$POSTERN_PROGRAMS/postern"
)

# Times the page of `postern ui` with 5,000 routes.
page-times() (
  programs
  timed ', target [0-9]+ ms$' operator/cli/tests/page/run "$POSTERN_PROGRAMS/postern" benchmark
)

# Times the replay of one and of ten million lines with 5,000 routes. The limits are for the program that is shipped.
replay-times() (
  source charts/release/common.sh
  charts/release/compile "$host" "$released/$host"
  benchmark=(operator/cli/tests/replay/run "$released/$host/postern" benchmark 1000000 5000)
  "${benchmark[@]}" && exit
  # The benchmark has one message for time and memory. Without a limit on time, it fails only for memory or a wrong verdict.
  "${benchmark[@]}" inf
  note_missed_time
)

# Times each command, and starts and reloads of `postern serve`, with 10, 1,000 and 10,000 routes.
commands() (
  programs
  timed ', goal [0-9.]+$' python3 operator/cli/benches/commands/main.py "$POSTERN_PROGRAMS/postern"
)

# Measures a proof of `postern test` over 5,000 routes. The benchmark ends at the first time that is above 5 seconds.
proofs() (
  programs
  timed ': ([5-9]|[0-9]{2,})(\.[0-9]+)? CPU seconds$' operator/cli/tests/cli/every/benchmark "$POSTERN_PROGRAMS/postern"
)

# Measures a proof for a GatewayClass with 500 Gateways and 20,000 routes.
class-proof() (
  programs
  timed ': (1[5-9]|[2-9][0-9]|[0-9]{3,})(\.[0-9]+)? CPU seconds$' \
    operator/cli/tests/cli/every/class-benchmark "$POSTERN_PROGRAMS/postern"
)

# Measures the CPU time of the operator and of `postern serve` for 4,000 Ingresses.
ingress-scale() (
  programs
  SCALE_PROGRAM=$POSTERN_PROGRAMS/postern timed '^FAILED +the goals are |^error: test failed' \
    marking_failures linted cargo t --locked --test external ingress_scale -- --ignored --nocapture --test-threads 1
)

# marking_failures COMMAND..: puts FAILED before the message of each Rust test that fails, which is where `timed` looks for it.
marking_failures() { "$@" 2>&1 | sed -uE '/ panicked at /{n;s/^/FAILED  /}; s/^(test .* )?Error: /FAILED  &/'; }

# Runs the ignored tests whose names end in `_in_time`, which only measure speed.
timed-tests() { timed '^error: test failed' linted cargo t --locked --tests _in_time -- --ignored; }

# Measures routing, translation, the memory of routes, and the cost of one change.
microbenchmarks() { cargo bench --locked --workspace --bench routing --bench translate --bench memory --bench change; }

# Compares the CPU time per request with that of tuned peers, and their latency, a wave of reconnects and idle connections.
proxies() (
  source charts/release/common.sh
  charts/release/compile "$host" "$released/$host"
  dataplane/benches/compare/run --postern "$released/$host/postern" --dataplane "$released/$host/postern-dataplane" \
    --together
)

# Compares the balancing of simulated model servers with that of Envoy and llm-d's picker.
models() (
  source charts/release/common.sh
  charts/release/compile "$host" "$released/$host"
  POSTERN_NODE=ci-models POSTERN_PROGRAMS=$released/$host dataplane/benches/models/run
)

# Runs the load tests at their published sizes with Postern, Envoy Gateway and Traefik. It takes hours, and resumes.
rivals() (
  programs
  source charts/release/common.sh
  charts/release/compile "$host" "$released/$host"
  suites=$POSTERN_PROGRAMS/postern-e2e
  POSTERN_NODE=ci-rivals POSTERN_E2E=$suites POSTERN_PROGRAMS=$released/$host e2e/rivals/run
)

# Times the edit of one function and one filtered test, in each crate.
loop() { timed ': a crate took longer than ' as_developer env CARGO_TARGET_DIR="$CARGO_TARGET_DIR/loop" .ci/loop; }
