# Removes the node: processes, containers, mounts, network and files. Succeeds when there is none.

containers() { "${ctr[@]}" "$1" ls -q 2>/dev/null | xargs -r -n1 "${ctr[@]}" "${@:1}" >/dev/null 2>&1 || true; }

for component in kubelet proxy loadbalancer scheduler controller-manager; do stop $component; done
# With SIGTERM, the API server would wait a minute for etcd.
stop kube-apiserver KILL
if is_running containerd; then
  containers tasks kill -s KILL
  sleep 0.5
  containers tasks rm -f
  containers containers rm
fi
stop containerd
stop etcd KILL
# Containers and their shims outlive a containerd that was killed.
{
  find /sys/fs/cgroup -path "*/$name/kubepods/*" -name cgroup.procs -exec cat {} + || true
  grep -lzxF "$state/containerd.sock" /proc/[0-9]*/cmdline | cut -d/ -f3 || true
} 2>/dev/null | sort -u | { grep -vx 0 || true; } | xargs -r kill -KILL 2>/dev/null || true
sleep 0.5
grep -o " $state/[^ ]*" /proc/mounts | sort -r | xargs -r umount -l 2>/dev/null || true
ip netns del "$name" 2>/dev/null || true
rm -rf "$state"
find /sys/fs/cgroup -mindepth 1 -depth -type d \( -path "*/$name" -o -path "*/$name/*" \) -exec rmdir {} + 2>/dev/null || true
