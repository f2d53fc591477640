# Needs no root, Go or cluster: only Rust with rustfmt and clippy, a C compiler, git and shellcheck.
steps=(format+hygiene runner build test)
needs_no_build+=(format hygiene runner)
reads_no_markdown+=(format runner)

# Checks the format of the Rust files.
format() (
  cargo fmt --all --check
)

# Checks what the compiler's lints do not cover. Pages are held by the tests in operator/cli/tests.
hygiene() (
  found=0
  # forbid WHY GREP_ARGUMENT..: only the exit code 1 means that git has searched and found nothing.
  forbid() {
    local code=0
    git grep -n "${@:2}" || code=$?
    [ $code = 1 ] || { echo "$1" >&2 && found=1; }
  }
  # Excluded: variables that the sourcing file uses, and `cd` without a check, since all scripts stop at the first failure.
  scripts | xargs shellcheck --severity=warning --shell=bash --exclude=SC2034,SC2154,SC2164
  forbid "the lines above mark unfinished work: finish it, or file an issue" \
    -IwE 'TODO|FIXME|XXX|todo!|unimplemented!' -- ':!LICENSE' ':!.ci' ':!Cargo.toml'
  forbid "a tag can be moved: name the actions above by their commits" \
    -E -e 'uses: [^.]' --and --not -e '@[0-9a-f]{40} # v' -- .github
  forbid "every crate forbids unsafe code" -E '\bunsafe\b *(\{|fn|impl|trait|extern)' -- '*.rs'
  forbid "these macros of nix expand to unsafe code, for which only the options of receive buffers have an exception" \
    -E '(sockopt_impl|ioctl_[a-z_]+)!' -- '*.rs' ':!dataplane/src/net/platform/linux.rs'
  forbid "macOS may lack the calls above: put them into the module platform" \
    -E '\b(nix|libc)::|os::linux|\.(accept4|set_tcp_(cork|quickack|notsent_lowat))\(' -- '*/src/*.rs' ':!*/platform*' ':!*/tests*'
  for file in $(git ls-files '*.rs' ':!*/generated.rs'); do
    [[ $(head -n1 "$file") == '//!'* ]] && continue
    echo "$file: the first line must be a //! comment that states the purpose of the file" >&2
    found=1
  done
  for file in .ci/steps/weekly/*.sh; do
    # shellcheck source=/dev/null
    (source "$file" && git ls-files --error-unmatch -- "${covers[@]}" >/dev/null) && continue
    echo "$file: \`covers\` has the path above, which no longer exists: name the new one" >&2
    found=1
  done
  git ls-files '*.rs' | xargs wc -l | awk '$2 != "total" && $1 > 400 { print "note: " $2 " has " $1 " lines, consider splitting it" }'
  exit $found
)

# Tests .ci/run itself, with stand-in steps.
runner() { .ci/runner/test; }

# Lints and compiles everything, and checks that no dependency is compiled twice.
build() (
  out=$(mktemp -d)
  trap 'rm -r "$out"' EXIT
  json=--message-format=json-render-diagnostics
  # `cargo test --no-run` would leave out postern-e2e, which would then compile alone.
  linted cargo build --locked --all-targets $json >"$out/tests"
  programs $json >"$out/programs"

  # Prints the files of other people's crates that a build has used, whether it compiled or found them. Their names have a hash of
  # the features and the profile.
  files() { sed -n '/"reason":"compiler-artifact","package_id":"registry+/s/.*"filenames":\["\([^"]*\)".*/\1/p' "$1" | sort -u; }
  files "$out/tests" >"$out/tests.files"
  files "$out/programs" >"$out/programs.files"
  [ -s "$out/programs.files" ] || { echo "cargo's messages name no dependency" >&2 && exit 1; }
  if comm -13 "$out/tests.files" "$out/programs.files" | grep .; then
    echo "tests turn on features of the crates above that the programs do not: see the end of operator/cli/Cargo.toml" >&2
    exit 1
  fi

  # compiles_nothing WHAT COMMAND..
  compiles_nothing() {
    "${@:2}" 2>"$out/messages" || { cat "$out/messages" >&2 && exit 1; }
    if grep Compiling "$out/messages"; then
      echo "$1 needs the crates above with other features than all programs together: see the end of operator/cli/Cargo.toml" >&2
      exit 1
    fi
  }
  compiles_nothing "the README's first command" linted cargo build --locked --bin postern
  compiles_nothing "the image" linted env PROFILE=dev e2e/image/compile "$out/image"
)

# Runs the README's test command. As for a user, slow tests run at their small size.
test() (
  unset POSTERN_FULL_TESTS
  command=$(.ci/readme 'cargo test')
  echo "\$ $command"
  linted eval "$command"
)
