# Everything that must hold before a change is merged.

steps=(tools format+hygiene+lint workflows build charts node conformance readme "${plain[@]}" suites site test dependencies
  lint-featured)
# The tests use the processors while conformance waits for pods, and later wait for sockets while the other steps compute.
after_build=(test)
# These steps mostly download and compile, and need only `tools`. They run beside the others, one at a time in this order, mostly with
# processors that downloads, linkers, sockets and clusters leave idle. Where they stand among the steps, their end is awaited.
beside=(node dependencies lint-featured)
needs_no_build+=(tools lint lint-featured workflows charts node dependencies)
reads_no_markdown+=(tools lint-featured workflows node dependencies suites)

# Installs the programs that the other steps need. It needs root if one is missing.
tools() (
  cargo fmt --version && cargo clippy --version || rustup component add rustfmt clippy
  need cc gcc
  need go golang-go
  need ip iproute2
  need systemd-analyze systemd
  need /bin/kill procps
  for tool in curl haproxy nginx openssl python3 shellcheck; do need $tool; done
  # The model of ingress-nginx loads these modules.
  for module in http_headers_more_filter http_lua stream; do
    file=/usr/lib/nginx/modules/ngx_${module}_module.so
    [ -e $file ] || need $file "libnginx-mod-${module//_/-}"
  done
  # Since 1.21, go fetches a newer toolchain where a module asks for one. Debian 12 has an older go.
  go version
  if [[ $(go env GOVERSION) =~ ^go1\.(1?[0-9]|20)(\.|$) ]]; then
    echo "this Go is older than 1.21: see https://go.dev/dl" >&2
    exit 1
  fi
  # Fails now, and not half an hour later, where micromamba is missing.
  e2e/prebuilt cargo-deny
)

# Lints and type-checks the files in Python, Go, JavaScript and TypeScript.
lint() (
  .ci/lint
)

# Lints the test executables that need a feature, which no step of the gate compiles.
lint-featured() (
  # In the folder of `build`, one cargo would wait for the other.
  export CARGO_TARGET_DIR=$CARGO_TARGET_DIR/lint
  export CARGO_BUILD_BUILD_DIR=$CARGO_TARGET_DIR
  for name in "${featured[@]}"; do
    read -ra arguments < <(arguments_of "$name")
    cargo clippy --locked "${arguments[@]}" -- -D warnings
  done
)

# Lints the workflows of GitHub, and the scripts in them.
workflows() (
  folder=$(e2e/prebuilt actionlint)
  "$folder/actionlint" .github/workflows/*.yaml
)

# Runs the README's first command as it is, and its other commands against that server.
readme() (
  first=$(.ci/readme 'cargo run')
  out=$(mktemp)
  programs
  linted cargo t --locked --test external --no-run
  echo "\$ $first"
  # `cargo run` replaces itself with the program, so that a signal reaches it.
  linted eval "exec $first" >"$out" &
  server=$!
  trap 'kill "$server" 2>/dev/null || true' EXIT
  timeout 60 bash -c "until grep -q ^http '$out'; do kill -0 $server || exit 1; sleep 0.1; done"
  cat "$out"
  README_SERVER=127.0.0.1:8080 linted cargo t --locked --test external readme:: | tee "$out.tests"
  # A filter that matches nothing passes, too.
  grep -q '^test result: ok\. [1-9]' "$out.tests"
  kill "$server"
  wait "$server"
  trap - EXIT
  rm "$out" "$out.tests"
)

# Tests the Helm charts and their alerts.
charts() (
  charts/test
  if charts/promtool --version; then
    charts/promtool check rules charts/postern/files/alerts.yaml
    charts/promtool test rules charts/alerts.test.yaml
  else
    echo "alerts of the chart: promtool is not installed, and there is no Debian package of it" >>"$unchecked"
  fi
)

# Downloads and compiles what clusters need, and tests their load balancer.
node() (
  e2e/cluster build
  e2e/tool suite
  run_go -C e2e test -vet=off ./kubenode
)

# Runs upstream's conformance suite on the experimental channel.
conformance() { on_node conformance conforms experimental; }

# Runs the conformance suites of HTTP/2 and gRPC, and authorization services and backends of others, against the whole program.
suites() (
  programs
  for suite in h2spec grpc-interop external-auth differential; do "dataplane/tests/$suite/run" "$POSTERN_PROGRAMS/postern"; done
)

# Builds the site of the manual, checks its links, and searches it in Chromium.
site() (
  programs
  operator/cli/tests/page/run "$POSTERN_PROGRAMS/postern" manual
)

# Checks the licenses, sources and known vulnerabilities of all dependencies.
dependencies() (
  folder=$(e2e/prebuilt cargo-deny)
  deny() { "$folder/cargo-deny" --locked "$@"; }
  deny check licenses
  # Features add the libraries of single tests and of the fuzzer, which are not shipped.
  deny --all-features check bans sources
  if deny fetch db; then
    deny --all-features --offline check advisories
  else
    echo "known vulnerabilities of dependencies: https://github.com/RustSec/advisory-db cannot be reached" >>"$unchecked"
  fi
)
