# Drops packets between pods and the API server, so that their connections go silent without being closed. The packet filter is that
# of the node's network namespace.

# silence open|all ADDRESS..: for the connections that these pods have open now, or for all that they make. silence off: for none.
silence() {
  local mode=${1:-} peers=() address
  shift || true
  [[ $mode == off || ($mode == @(open|all) && $# -gt 0) ]] ||
    fail "silence needs a mode and the addresses of pods" "e2e/cluster silence open|all ADDRESS.., or e2e/cluster silence off"
  in_node nft add table ip silence
  in_node nft delete table ip silence
  [ "$mode" != off ] || return 0
  for address in "$@"; do
    if [ "$mode" = all ]; then
      peers+=("$address . 1-65535")
    else
      # The API server listens on an IPv6 socket, where a peer is written as [::ffff:10.244.0.5]:41234.
      mapfile -t -O "${#peers[@]}" peers < <(in_node ss -Htn state established sport = :6443 |
        sed -nE "s/.*[ :](${address//./\\.})\]?:([0-9]+) *$/\1 . \2/p")
    fi
  done
  [ ${#peers[@]} -gt 0 ] || fail "none of these addresses is connected to the API server" "e2e/cluster kubectl get pods -A -o wide"
  in_node nft -f - <<N
table ip silence {
  set peers { type ipv4_addr . inet_service; flags interval; elements = { $(IFS=,; echo "${peers[*]}") }; }
  chain input { type filter hook input priority filter; tcp dport 6443 ip saddr . tcp sport @peers drop; }
  chain output { type filter hook output priority filter; tcp sport 6443 ip daddr . tcp dport @peers drop; }
}
N
  echo "${#peers[@]}"
}
