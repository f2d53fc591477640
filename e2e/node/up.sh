# Starts the node: its network, etcd and the API server, then the components that depend on them.
cd "$state"
mkdir -p log kubelet
mkdir -p -m 700 etcd

ip netns add "$name"
in_node ip link set lo up
# A veth pair serves as the network card. Its other end is not connected, so no packet leaves the namespace.
in_node ip link add node0 type veth peer name node1
in_node ip link set node1 up
in_node ip addr add 172.30.0.2/24 dev node0
in_node ip link set node0 up
in_node ip route add default via 172.30.0.1 dev node0
# Rejects packets to load-balancer addresses that no Service has.
addresses=172.30.1.0/24
in_node nft -f - <<N
table ip unassigned {
  chain refuse { ip daddr $addresses reject with icmp host-unreachable; }
  chain output { type filter hook output priority filter; jump refuse; }
  chain forward { type filter hook forward priority filter; jump refuse; }
}
N
in_node sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.route_localnet=1 net.ipv4.conf.all.rp_filter=0

# wait_for SECONDS WHAT COMMAND..
wait_for() {
  local end=$((SECONDS + $1)) what=$2
  shift 2
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || fail "$what is not ready" "look into $state/log, then 'e2e/cluster down'"
    sleep 0.2
  done
}

start etcd "$kubenode" etcd --data-dir etcd --unsafe-no-fsync --log-level error \
  --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 --listen-peer-urls http://127.0.0.1:2380
# ClusterTrustBundles are beta from Kubernetes 1.33 on, and there by default from 1.37 on. Postern does not read their alpha version.
bundles=()
[ "$minor" -lt 33 ] || bundles=(--feature-gates=ClusterTrustBundle=true --runtime-config=certificates.k8s.io/v1beta1=true)
start kube-apiserver kubernetes/kube-apiserver --etcd-servers=http://127.0.0.1:2379 \
  --advertise-address=172.30.0.2 --secure-port=6443 --service-cluster-ip-range=10.96.0.0/16 \
  --tls-cert-file=pki/apiserver.crt --tls-private-key-file=pki/apiserver.key --client-ca-file=pki/ca.crt \
  --authorization-mode=Node,RBAC --enable-admission-plugins=NodeRestriction --allow-privileged=true --profiling=false \
  --service-account-issuer=https://kubernetes.default.svc.cluster.local \
  --service-account-key-file=pki/sa.pub --service-account-signing-key-file=pki/sa.key \
  --kubelet-client-certificate=pki/admin.crt --kubelet-client-key=pki/admin.key \
  --kubelet-certificate-authority=pki/ca.crt --kubelet-preferred-address-types=InternalIP \
  --audit-policy-file=audit.yaml --audit-log-path=log/audit.json --audit-log-maxsize=1000 "${bundles[@]}"
wait_for 60 "the API server" admin get --raw /readyz

start controller-manager kubernetes/kube-controller-manager --kubeconfig=pki/controller-manager.kubeconfig --leader-elect=false \
  --use-service-account-credentials=true --service-account-private-key-file=pki/sa.key --root-ca-file=pki/ca.crt \
  --cluster-cidr=10.244.0.0/16 --allocate-node-cidrs=true --cluster-signing-cert-file=pki/ca.crt --cluster-signing-key-file=pki/ca.key
start scheduler kubernetes/kube-scheduler --kubeconfig=pki/scheduler.kubeconfig --leader-elect=false
start loadbalancer "$kubenode" loadbalancer --kubeconfig=pki/admin.kubeconfig --range=$addresses

start containerd containerd --config containerd.toml
wait_for 20 containerd "${ctr[@]}" version
for archive in "$images"/*.tar; do "${ctr[@]}" images import "$archive" >/dev/null; done

start kubelet kubernetes/kubelet --config=kubelet.yaml --kubeconfig=pki/kubelet.kubeconfig --root-dir="$state/kubelet" \
  --hostname-override="$name" --node-ip=172.30.0.2
start proxy kubernetes/kube-proxy --config=proxy.yaml
admin apply -f "$here/node/coredns.yaml" >/dev/null
wait_for 60 "the node" admin wait --for=condition=Ready "node/$name" --timeout=1s
wait_for 60 "the default ServiceAccount" admin get serviceaccount default
wait_for 60 "cluster DNS" admin rollout status -n kube-system deployment/coredns --timeout=1s
