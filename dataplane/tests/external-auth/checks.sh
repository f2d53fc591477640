# What the runs of this folder share: programs that end with the script, and checks of responses. Needs the variable `postern`.

[ -x "$postern" ] || { echo "external-auth: there is no program $postern" >&2; exit 1; }

work=$(mktemp -d)
pids=()
trap 'kill "${pids[@]}" 2>/dev/null || true; rm -rf "$work"' EXIT

fail() {
  echo "external-auth: $1" >&2
  tail -n 20 "$work"/*.log >&2
  exit 1
}

# usage: start NAME COMMAND..      waits for the first line that the program prints, which tells where it listens
start() {
  local name=$1
  shift
  "$@" >"$work/$name" 2>"$work/$name.log" &
  pids+=($!)
  for _ in $(seq 100); do
    [ -s "$work/$name" ] && return
    kill -0 $! 2>/dev/null || break
    sleep 0.1
  done
  fail "$name does not start"
}

# usage: expect NAME STATUS PATTERN CURL_OPTION..      requests, and looks for the pattern in headers and body
expect() {
  local name=$1 status=$2 pattern=$3
  shift 3
  curl --silent --include --max-time 30 "$@" >"$work/answer" || true
  if ! grep -q "^HTTP/1.1 $status" "$work/answer" || ! grep -qi -- "$pattern" "$work/answer"; then
    cat "$work/answer" >&2
    fail "$name: expected status $status and \`$pattern\`"
  fi
}
