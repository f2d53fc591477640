# Instructions and memory, also at scale. The benchmarks among the steps count for their checks of responses and memory.
steps=(programs counts memory supervisors large-gateway large-fleet latency edits tenants overload replay-times proofs)
reads_no_markdown+=(counts overload proofs)

# Fails if a request or a connection takes 2 % more instructions, allocations, system calls or clock reads than is recorded.
counts() (
  if [ "$(uname -m)" != x86_64 ]; then
    echo "the counts of instructions, which are recorded for x86-64" >>"$unchecked"
    exit
  fi
  need valgrind
  need objdump binutils
  need openssl
  programs
  dataplane/benches/compare/instructions.py --check "$POSTERN_PROGRAMS/postern"
)

# Fills the memory budgets of a pod that has a memory limit.
memory() { on_node memory e2e/run memory; }

# Runs `serve` under systemd and in a container with a memory limit, and times restarts and edits.
supervisors() (
  need runc
  need gtlsclient ngtcp2-client
  programs
  operator/cli/tests/external/server/run "$POSTERN_PROGRAMS/postern" test_supervisors
)

# Limits the operator's peak memory with 40,000 routes under the chart's default limits, also across a restart.
large-gateway() { on_node large-gateway as_shipped 'bench listener-set-scale --max-operator 384'; }
