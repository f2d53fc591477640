# Downloads and builds as on a new machine. Each step but the first compiles the workspace from nothing.
steps=(fresh first-build dockerfile release-reproducible)
covers=(Cargo.toml Cargo.lock .ci/cold charts/release crds/fetch e2e/{image,prebuilt,tool,tools.sh,tools.txt})
needs_no_build+=(fresh)
reads_commit+=(first-build)

# Runs every script that keeps files outside of the checkout with nothing kept, as on a new machine. Compilers' own caches stay.
fresh() (
  empty=$(mktemp -d)
  trap 'rm -rf "$empty"' EXIT
  # The second run finds what the first has kept.
  for _ in first second; do
    (
      GOCACHE=$(go env GOCACHE)
      export GOCACHE XDG_CACHE_HOME=$empty
      crds/fetch
      charts/helm version --short
      charts/promtool --version || true
      dataplane/tests/h2spec/run --build
      dataplane/tests/grpc-interop/run --build
      dataplane/tests/external-auth/run --build
      dataplane/tests/differential/run --build
      for program in archive coredns suite; do e2e/tool $program; done
    )
  done
)

# Runs the README's first command and its test command as on a new machine, with only Rust and a C compiler.
first-build() { as_developer .ci/cold readme; }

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

# Requires the same bytes from a second build. It compiles the workspace once more, from nothing.
release-reproducible() { charts/release/tests/reproducible; }
