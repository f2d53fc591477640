# Failures and upgrades under load: the cases that depend on the channel, the Lease, and the order of watches.
steps=(failovers api-faults node-faults upgrade)
last_release=bb4f25d7

# Counts lost requests while the leader and a data plane are killed, pods are replaced, and routes change. `loss` has all cases.
failovers() {
  on_node failovers e2e/run 'loss leader-lost data-plane-killed data-plane-rollout route-changes gateway-class-deleted'
}

# Silences and restarts the API server, and creates policies and their routes after each of 15 restarts. `outages` and `ordering`
# have all cases and more rounds.
api-faults() { on_node api-faults e2e/run 'outages silence restarts ordering --restarts 3 --rounds 15 --rate 100'; }

# Cuts off a data plane and each replica of the operator, and loses the leader's node. `nodes` has all cases.
node-faults() { POSTERN_NODES=3 on_node node-faults e2e/run 'nodes pod-cut replica-cut node-lost'; }

# Upgrades from the last release and rolls back, with guards, logins and Ingresses. The first run compiles that release into the
# cache.
upgrade() { PROFILE=dev on_node upgrade e2e/run "policies --from $last_release upgrade"; }
