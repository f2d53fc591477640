# The environment of all steps, and the functions that several of them call.
source e2e/tools.sh

# Prints the test executables with `test = false`, which `cargo t` leaves out because they need more than Rust and a C compiler. Each
# line has the arguments that make cargo run one of them.
named_tests() {
  cargo metadata --no-deps --format-version 1 | tr '{}' '\n' | sed -n '/^"kind":\["test"\].*"test":false/p' |
    sed -E 's/.*"name":"([^"]*)"/--test \1 /; s/ ,.*"required-features":\[([^]]*)\].*/ --features \1/; s/ ,.*//; s/"//g'
}
# Each of them is a step. One that needs a feature compiles crates again, so it is in the weekly tier.
named_arguments=$(named_tests)
[ -n "$named_arguments" ] || { echo ".ci/run: cargo metadata names no test executable with test = false" >&2 && exit 1; }
mapfile -t named < <(awk 'NF { print $2 }' <<<"$named_arguments")
mapfile -t plain < <(awk 'NF == 2 { print $2 }' <<<"$named_arguments")
mapfile -t featured < <(awk 'NF > 2 { print $2 }' <<<"$named_arguments")
for name in "${named[@]}"; do purpose[$name]="Runs the test executable \`$name\`, which \`cargo test\` leaves out."; done

# arguments_of NAME: prints the line of that executable.
arguments_of() { grep -E -- "^--test $1( |\$)" <<<"$named_arguments"; }

export CARGO_TARGET_DIR=${CARGO_TARGET_DIR:-$cache/target/$(rustc --version | awk '{ print $2 }')}
export CARGO_INCREMENTAL=0 CARGO_TERM_COLOR=never INSTA_UPDATE=no POSTERN_FULL_TESTS=1
# The same commit gets the same result. The long step `laws` tries new cases.
export PROPTEST_RNG_SEED=${PROPTEST_RNG_SEED:-2}
unset UPDATE

# Dependencies are compiled once, with the profile of the README's first command and linked as the image needs it. So are our crates:
# .ci/compile optimizes them for the tests and the three programs together.
source e2e/image/static.sh
# `counts` needs the symbols.
export CARGO_PROFILE_RELEASE_STRIP=debuginfo
released=$CARGO_TARGET_DIR/releases/programs

# Prints what changes the meaning of a result, apart from the sources.
print_environment() {
  local variable
  rustc -vV
  [ "${STALE_PROFILE:-}" != true ] || echo STALE_PROFILE
  for variable in RUSTFLAGS PROFILE FUZZ_SECONDS MESSAGES LIMIT MUTATIONS ATTACKS ATTACK_SECONDS AGREEMENT_SEED CACHE_SEED \
    EVERY_SEEDS HISTORY_SEEDS LAW_SEEDS "${!FAULT_@}" "${!MISTAKES_@}" "${!PROPTEST_@}" "${!SCALE_@}" "${!POSTERN_TEST_@}" \
    CRDS GATEWAY_API KUBECONFIG POSTERN_E2E POSTERN_IMAGE POSTERN_KUBERNETES POSTERN_NODES; do
    [ -z "${!variable:-}" ] || echo "$variable=${!variable}"
  done
}

# run_step STEP: the runner calls it in a subshell, so that a trap ends with its step. What a step could not check is a line of the
# file $unchecked.
run_step() {
  local folder=debug name
  # Only releases and benchmarks need the profile `release`. All other steps use the programs of the gate.
  for name in "${groups[@]}"; do
    if [[ $name == @(release/*|bench) ]] && is_among "$1" "${group[$name]//+/ }"; then folder=release; fi
  done
  export POSTERN_PROGRAMS=$CARGO_TARGET_DIR/$CARGO_BUILD_TARGET/$folder
  if [[ " ${named[*]} " == *" $1 "* ]]; then named_test "$1"; else "$1"; fi
}

# Runs one of the test executables that `cargo t` leaves out.
named_test() (
  read -ra arguments < <(arguments_of "$1")
  linted cargo t --locked "${arguments[@]}"
)

# programs [ARGUMENT..]: compiles the three programs into POSTERN_PROGRAMS. The arguments go to cargo.
# shellcheck disable=SC2120 # `build` passes some
programs() (
  compile=(cargo build --locked -p postern -p postern-dataplane -p postern-e2e --bins "$@")
  if [[ $POSTERN_PROGRAMS == */release ]]; then "${compile[@]}" --release; else linted "${compile[@]}"; fi
)
purpose[programs]='Compiles the programs with the profile `release`, as `cargo install` does, but with their symbols.'
reads_no_markdown+=(programs)

# linted COMMAND..: lints our crates while cargo compiles them. All commands for tests need it, or they would compile them again.
linted() { RUSTC_WORKSPACE_WRAPPER=$PWD/.ci/compile "$@"; }

# Prints every bash script, and the files that they source.
scripts() {
  git grep -lE '^#!.*bash$' -- ':!*.rs' ':!*.md'
  git ls-files '*.sh'
}

# conforms CHANNEL: runs upstream's suite with the CRDs of that channel. The results must be those of the published report.
conforms() {
  local published new=$work/$step.report
  published=$(git ls-files --error-unmatch "conformance/reports/*-$1-*")
  # Tests read the published report at the same time, so it stays as it is.
  CRDS=$1 REPORT_URL=https://unpublished.invalid conformance/run -- --report-output="$new"
  # The suite writes the profiles in random order.
  results() { sed '/^date: /d; /^  contact:$/d; /unpublished\.invalid$/d' | sort; }
  diff <(git show "HEAD:$published" | results) <(results <"$new")
}

# if_stale ARGUMENT..: with STALE_PROFILE=true, prints these arguments, which lift limits that assume a current compiler profile.
if_stale() {
  [ "${STALE_PROFILE:-}" = true ] || return 0
  echo "the limits of $step that assume a current compiler profile" >>"$unchecked"
  echo "$@"
}

# as_shipped SUITE: runs a suite whose limits are for the programs of a release.
as_shipped() {
  source charts/release/common.sh
  charts/release/compile "$host" "$released/$host"
  local suites=$POSTERN_PROGRAMS/postern-e2e
  POSTERN_E2E=$suites POSTERN_PROGRAMS=$released/$host e2e/run "$1"
}

# as_developer COMMAND..: runs the command without the settings for cargo above.
as_developer() (
  unset CARGO_BUILD_TARGET "${!CARGO_TARGET_@}" CARGO_INCREMENTAL CARGO_PROFILE_RELEASE_STRIP POSTERN_FULL_TESTS
  "$@"
)

# on_node NAME COMMAND..: runs the command with a cluster of its own.
on_node() (
  export POSTERN_NODE=ci-$1
  programs
  trap 'e2e/cluster down' EXIT
  # A run that was interrupted may have left its cluster, with objects in it.
  e2e/cluster down
  "${@:2}"
)
