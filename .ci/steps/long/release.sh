# The programs that are shipped, and each way to build and install them. It compiles the workspace several times, which takes hours.
steps=(release-programs release-registry release-cluster release-arm64 release-tools latency-untimed edits-untimed replay-untimed
  large-fleet-untimed large-gateway endurance release-cargo release-reproducible dockerfile first-build)
reads_commit+=(release-cargo first-build)

# Compiles the programs of a real release for both architectures, on amd64. PROFILE=release makes this and the following steps quicker.
release-programs() (
  need aarch64-linux-gnu-gcc gcc-aarch64-linux-gnu libc6-dev-arm64-cross
  for architecture in amd64 arm64; do charts/release/compile $architecture "$released/$architecture"; done
)

# with_release TEST: runs that test of charts/release/tests with them. Its first lines say what it checks.
with_release() {
  release-programs
  "charts/release/tests/$1" "$released"
}

# Pushes a release to a registry, and verifies it.
release-registry() { with_release registry; }

# Installs a release from a registry, by the OCI chart and by install.yaml.
release-cluster() (
  export POSTERN_NODE=ci-release
  # A run that was interrupted may have left its cluster.
  e2e/cluster down
  with_release cluster
)

# Runs the programs for arm64 in an emulator.
release-arm64() {
  need qemu-aarch64-static qemu-user-static
  with_release arm64
}

# Gives a release to krew and syft.
release-tools() { with_release tools; }

# Runs the benchmark `latency` for its checks of responses and memory.
latency-untimed() { untimed '.*: p99 of ' latency; }

# Runs the benchmark `edits` for its checks of responses and memory.
edits-untimed() { untimed '.*: p(50|99) of ' edits; }

# Runs the benchmark `replay-times` for its checks of verdicts and memory.
replay-untimed() (
  source charts/release/common.sh
  charts/release/compile "$host" "$released/$host"
  operator/tests/replay/run "$released/$host/postern" benchmark 1000000 5000 inf
)

# Runs the benchmark `large-fleet` for its checks of responses and memory.
large-fleet-untimed() { untimed '.*: p99 of ' large-fleet; }

# Limits the operator's peak memory with 40,000 routes under the chart's default limits, also across a restart.
large-gateway() { on_node large-gateway as_shipped 'bench listener-set-scale --max-operator 384'; }

# Sends all kinds of traffic for an hour of changes, rollouts, renewals and failovers, and looks for leaks.
endurance() { POSTERN_NODES=3 on_node endurance as_shipped soak; }

# Installs Postern with `cargo install`. It compiles the workspace once more, from nothing.
release-cargo() { charts/release/tests/cargo; }

# Requires the same bytes from a second build. It compiles the workspace once more, from nothing.
release-reproducible() { charts/release/tests/reproducible; }

# Builds the Dockerfile with buildah, which also compiles from nothing, and installs that image as the README says.
dockerfile() (
  need buildah
  need mmdebstrap mmdebstrap debian-archive-keyring gpg
  archive=$(mktemp)
  trap 'rm -f "$archive"' EXIT
  export POSTERN_IMAGE=localhost/postern:dockerfile
  e2e/image/buildah "$POSTERN_IMAGE" "$archive"
  on_node dockerfile with_image "$archive"
)

with_image() {
  e2e/cluster up
  e2e/cluster load "$1"
  e2e/run channel 'policies access'
}

# Runs the README's first command and its test command as on a new machine, with only Rust and a C compiler.
first-build() { as_developer .ci/cold readme; }
