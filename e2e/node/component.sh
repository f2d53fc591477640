# Starts and stops the processes of the node. Each has its log, its command and its PID in $state/log.

# start NAME [COMMAND..]: without a command, the last one is used again. The process gets a session of its own, so that it
# outlives an interrupted caller.
start() {
  local file=$state/log/$1
  [ $# = 1 ] || printf '%q ' "${@:2}" >"$file.command"
  local again
  eval "again=($(<"$file.command"))"
  cd "$state"
  (
    # The component must not inherit the caller's files, which may be locked.
    for open in "/proc/$BASHPID/fd"/*; do [ "${open##*/}" -le 2 ] || eval "exec ${open##*/}>&-"; done
    exec setsid nsenter --net="/run/netns/$name" -- "${again[@]}" >>"$file.log" 2>&1 </dev/null
  ) &
  echo $! >"$file.pid"
}

# is_running NAME
is_running() {
  local file=$state/log/$1.pid program
  # The PID may belong to another process by now.
  [ -f "$file" ] && [ "/proc/$(<"$file")/cwd" -ef "$state" ] && program=$(readlink "/proc/$(<"$file")/exe") &&
    [[ ${program##*/} == @(kube|containerd)* ]]
}

# has_exited PID: a process loses its program and its folder before its last thread closes its sockets.
has_exited() {
  local status
  status=$(cat "/proc/$1/status" 2>/dev/null) || return 0
  grep -q '^State:.Z' <<<"$status" && grep -qx 'Threads:.1' <<<"$status"
}

# stop NAME [SIGNAL]
stop() {
  local file=$state/log/$1.pid process
  if is_running "$1"; then
    process=$(<"$file")
    kill "-${2:-TERM}" "$process" 2>/dev/null || true
    # The next one needs its ports.
    while [ "${2:-}" = KILL ] && ! has_exited "$process"; do sleep 0.1; done
  fi
  rm -f "$file"
}

# where_it_runs NODE start|stop NAME [SIGNAL]: with an empty NODE, a component of nodes is started or stopped on all of them.
where_it_runs() {
  if [ -n "$1" ]; then
    on_named "$@"
  elif [[ $3 == @(containerd|kubelet|proxy) ]]; then
    on_each "${@:2}"
  else
    "${@:2}"
  fi
}

# kill_pod NAMESPACE POD: sends SIGKILL to the processes in its containers.
kill_pod() {
  local killed=
  on_each kill_containers "$@"
  [ -n "$killed" ] || fail "nothing runs in pod $1/$2" "e2e/cluster kubectl get pods -n $1"
}

kill_containers() {
  local of='labels."io.kubernetes.pod' container
  for container in $("${ctr[@]}" containers ls -q "$of.namespace\"==$1,$of.name\"==$2,labels.\"io.cri-containerd.kind\"==container"); do
    # A container that has exited has no task.
    ! "${ctr[@]}" tasks kill -s KILL "$container" 2>/dev/null || killed=yes
  done
}
