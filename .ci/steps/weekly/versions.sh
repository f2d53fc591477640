# Other versions of Kubernetes and of the Gateway API, and upstream's own validation of its kinds.
steps=("${featured[@]}" standard+oldest bundles inference newest)
covers=(charts/postern/templates conformance crds e2e/{go.mod,kubernetes,node,src/bundles} '*/manifest/schema/*'
  '*/tests/oracle/*' dataplane/src/http/proxy/models)

# Runs upstream's conformance suite on the standard channel. It waits most of the time, so two processors are enough for the short
# suites of `oldest` beside it.
standard() { on_node standard conforms standard; }

# Installs, upgrades and uninstalls on the oldest Kubernetes that the charts accept, with suites that need no newer one.
oldest() {
  CRDS=standard POSTERN_KUBERNETES=1.30.3 on_node oldest e2e/run channel skew explain 'policies validation' 'bundles --without TLSRoute'
  echo "on Kubernetes 1.30: TLSRoute, the experimental channel and ClusterTrustBundles, which need a newer one" >>"$unchecked"
}

# Runs the conformance suite of the Inference Extension, and takes its picker away under load. The flag keeps the published report.
inference() {
  on_node inference conformance/inference/run --debug=false
  on_node inference conformance/inference/outage
}

# Serves routes of all five kinds with older bundles of the Gateway API. v1.4 is the newest of which Kubernetes 1.30 takes every CRD.
bundles() {
  GATEWAY_API=v1.3.0 on_node bundles e2e/run bundles
  GATEWAY_API=v1.5.1 on_node bundles e2e/run bundles
  GATEWAY_API=v1.4.1 POSTERN_KUBERNETES=1.30.3 on_node bundles e2e/run bundles
}

# Runs upstream's conformance suite and the chart's admission policies on Kubernetes 1.37, whose control plane it compiles. The
# other two suites check our CRDs there, and ClusterTrustBundles in the version v1.
newest() {
  export POSTERN_KUBERNETES=1.37.3
  on_node newest with_newest conforms experimental
  on_node newest with_newest e2e/run workloads 'policies validation' 'features ClusterTrustBundle'
  e2e/tool kubernetes --vet
}

# with_newest COMMAND..: runs it only if the API server has that version, and does not emulate an older one.
with_newest() {
  local reported wanted
  e2e/cluster up
  reported=$(e2e/cluster kubectl get --raw /version | tr -d ' \n')
  echo "$reported"
  for wanted in "\"gitVersion\":\"v$POSTERN_KUBERNETES\"" '"minor":"37"' '"emulationMinor":"37"'; do
    [[ $reported == *"$wanted"* ]] || { echo "the API server does not report $wanted" >&2 && exit 1; }
  done
  "$@"
}
