# Creates the network namespaces. No device leads out of them.
addresses=172.30.1.0/24 # of load balancers
outside=198.51.100.7    # with three nodes, clients of load balancers have this address

# Without it, the response of a pod on the same bridge does not get its cluster IP back, and DNS fails.
[ -e /proc/sys/net/bridge/bridge-nf-call-iptables ] || modprobe br_netfilter ||
  fail "the kernel cannot filter packets on bridges" "run 'modprobe br_netfilter' on the host"

add_namespace() {
  ip netns add "$name"
  in_node ip link set lo up
  in_node sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.route_localnet=1 net.ipv4.conf.all.rp_filter=0
  in_node sysctl -qew net.bridge.bridge-nf-call-iptables=1
}

# Plugs one of three nodes into the switch. Pods reach those of other nodes by routes, so they keep their addresses.
plug() {
  local other
  on 0 in_node ip link add "port$number" type veth peer name node0 netns "$name"
  on 0 in_node ip link set "port$number" master node0
  in_node ip addr add "$node_ip/24" dev node0
  in_node ip link set node0 up
  in_node ip route add default via 172.30.0.2
  in_node sysctl -qw net.ipv4.conf.{all,node0}.send_redirects=0
  for other in $(numbers); do
    [ "$other" = "$number" ] || in_node ip route add "10.244.$other.0/24" via "172.30.0.1$other"
  done
  on 0 in_node ip route add "$pod_range" via "$node_ip"
  connect
}

everywhere add_namespace
if has_three; then
  # Without an address of its own, a bridge takes the lowest of its ports.
  in_node ip link add node0 address 02:00:00:00:00:02 type bridge
  # A switch does not track connections.
  in_node sysctl -qew net.bridge.bridge-nf-call-iptables=0
else
  # A veth pair serves as the network card. Its other end is not connected.
  in_node ip link add node0 type veth peer name node1
  in_node ip link set node1 up
fi
in_node ip addr add 172.30.0.2/24 dev node0
in_node ip link set node0 up
in_node ip route add default via 172.30.0.1 dev node0
if has_three; then
  on_each plug
  in_node ip addr add $outside/32 dev lo
  in_node ip route add $addresses via 172.30.0.1 src $outside
fi

# Rejects packets to load-balancer addresses that no Service has.
in_node nft -f - <<N
table ip unassigned {
  chain refuse { ip daddr $addresses reject with icmp host-unreachable; }
  chain output { type filter hook output priority filter; jump refuse; }
  chain forward { type filter hook forward priority filter; jump refuse; }
}
N
