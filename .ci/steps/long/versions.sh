# Other versions of Kubernetes, of the Gateway API and of Postern. Each step has its own CRDs, and so its own cluster.
steps=(standard+oldest bundles policies upgrade)

# Runs upstream's conformance suite on the standard channel. It waits most of the time, so two processors are enough for the short
# suites of `oldest` beside it.
standard() { on_node standard conforms standard; }

# Installs, upgrades and uninstalls on the oldest Kubernetes that the charts accept, with suites that need no newer one.
oldest() {
  CRDS=standard POSTERN_KUBERNETES=1.30.3 on_node oldest e2e/run channel skew explain 'policies validation' 'bundles --without TLSRoute'
  echo "on Kubernetes 1.30: TLSRoute, the experimental channel and ClusterTrustBundles, which need a newer one" >>"$unchecked"
}

# Serves routes of all five kinds with older bundles of the Gateway API. v1.4 is the newest of which Kubernetes 1.30 takes every CRD.
bundles() {
  GATEWAY_API=v1.3.0 on_node bundles e2e/run bundles
  GATEWAY_API=v1.5.1 on_node bundles e2e/run bundles
  GATEWAY_API=v1.4.1 POSTERN_KUBERNETES=1.30.3 on_node bundles e2e/run bundles
}

# Checks Postern's own policies and filters on a real API server.
policies() { on_node policies e2e/run policies; }

# Upgrades from the last release and rolls back: with guards, logins and Ingresses, and then with lasting connections and layer 4.
upgrade() {
  local last=bb4f25d7
  PROFILE=release on_node upgrade e2e/run "policies --from $last upgrade" "loss --from $last chart-upgraded"
}
