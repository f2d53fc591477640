# The programs that are shipped, and each way to install them.
steps=(release-programs release-registry release-cluster release-arm64 release-tools release-cargo)
reads_commit+=(release-cargo)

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

# Installs the command line from the archive, and gives a release to krew and syft.
release-tools() { with_release tools; }

# Installs Postern with `cargo install` from a local Git URL. It compiles the workspace once more, from nothing.
release-cargo() { charts/release/tests/cargo; }
