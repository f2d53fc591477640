# Runs steps, in the foreground or the background.
#
# Bash ignores `set -e` in everything that is called from `if`, `!`, `&&` or `||`, however deep. A step would then pass although a
# command in its middle has failed. So never call `attempt`, `start`, `run_together` or `timed` in such a place.

# The process of each step that runs in the background.
declare -A started=()

# result_of STEP: prints `passed`, `passed earlier`, `skipped`, `FAILED` or `KILLED`.
result_of() { cat "$work/$1.result" 2>/dev/null || echo KILLED; }

# lacks_something STEP: succeeds if a step that it needs has failed in this run.
lacks_something() {
  is_among tools "${failed[@]}" && return
  ! is_among "$1" "${needs_no_build[@]}" && { is_among build "${failed[@]}" || is_among programs "${failed[@]}"; }
}

# attempt STEP: runs the step unless it is to be skipped, and leaves its result for `result_of` and in its record.
attempt() {
  local step=$1 unchecked=$work/$1.unchecked before=$work/$1.inputs record code result began=$SECONDS
  rm -f "$work/$step.result"
  if lacks_something "$step"; then
    echo skipped | tee "$work/$step.result"
    return
  fi
  print_inputs | inputs_of "$step" >"$before"
  record=$(record_of "$step" <"$before")
  if ! is_among "$step" "${forced[@]}" && has_passed "$record"; then
    sed 1d "$record" >"$unchecked"
    echo passed earlier | tee "$work/$step.result"
    return
  fi

  rm -f "$record"
  : >"$unchecked"
  set +e
  (
    set -e
    run_step "$step"
  )
  code=$?
  set -e
  case $code in
    0) result=passed ;;
    # SIGHUP, SIGINT, SIGKILL and SIGTERM
    129 | 130 | 137 | 143) result=KILLED ;;
    *) result=FAILED ;;
  esac
  echo $result >"$work/$step.result"
  [ $code = 0 ] || echo "$result: the step $step, with the exit code $code"
  [ $result != KILLED ] || return 0

  if print_inputs | inputs_of "$step" | diff "$before" - >"$before.changes"; then
    mkdir -p "${record%/*}"
    echo "$result $((SECONDS - began))" | cat - "$unchecked" >"$record.$$"
    mv "$record.$$" "$record"
  else
    echo "The result of $step is not recorded, since these changed while it ran:"
    awk '/^[<>]/ && !seen[$NF]++ && ++count <= 10 { print "  " $NF }' "$before.changes"
  fi
}

# start STEP [COMMAND..]: runs the command and then the step in the background.
start() {
  set -m # gives it a process group, which can be ended as a whole
  (
    set +m
    "${@:2}"
    SECONDS=0
    attempt "$1"
    echo "$1 took $SECONDS s beside other steps"
  ) >"$work/$1.log" 2>&1 </dev/null &
  started[$1]=$!
  set +m
}

# yield [PID]: waits for the end of that process, and from then on has a low priority.
yield() {
  [ -z "$1" ] || tail --pid="$1" -f /dev/null
  # With the lowest one, go gets too little CPU time beside a build to finish a TLS handshake within its limit of 10 seconds.
  # A run that has a lower priority already may not be allowed to raise it.
  renice -n 10 -p "$BASHPID" >/dev/null || true
}

start_beside() {
  local previous='' name
  for name in "${beside[@]}"; do
    is_among "$name" "${plan[@]}" || continue
    start "$name" yield "$previous"
    previous=${started[$name]}
  done
  beside=()
}

start_after_build() {
  local name
  for name in "${after_build[@]}"; do
    if is_among "$name" "${plan[@]}"; then start "$name"; fi
  done
  after_build=()
}

# run_together STEP..: returns when the steps have ended. What a step in the background has printed appears only then.
run_together() {
  local name
  if [ $# = 1 ] && [ -z "${started[$1]:-}" ]; then
    attempt "$1"
    return
  fi
  for name in "$@"; do [ -n "${started[$name]:-}" ] || start "$name"; done
  for name in "$@"; do
    wait "${started[$name]}" || true
    unset "started[$name]"
    [ $# = 1 ] || echo "==> $name"
    cat "$work/$name.log"
  done
}

# timed PATTERN COMMAND..: runs a benchmark, and forgives its failure if it has only missed limits on time. Each line that begins
# with FAILED has to match the pattern. To show that the benchmark has run to its end, so does its last line, unless that has the
# totals.
timed() {
  local output=$work/$step.output code failures misses
  set +e
  (
    set -e
    "${@:2}"
  ) 2>&1 | tee "$output"
  code=${PIPESTATUS[0]}
  set -e
  # Failed checks end with 1, and failed tests of cargo with 101.
  [[ $code == @(1|101) ]] || return "$code"
  failures=$(grep -c ^FAILED "$output") || true
  misses=$(grep ^FAILED "$output" | grep -cE "$1") || true
  [ "$misses" = "$failures" ] || return "$code"
  [[ $(tail -n1 "$output") =~ $1 ]] || [[ $misses != 0 && $(tail -n1 "$output") == *" passed, $misses failed" ]] || return "$code"
  note_missed_time
}

note_missed_time() { echo "$step has missed a limit on time, which blocks nothing" | tee "$work/$step.missed"; }
