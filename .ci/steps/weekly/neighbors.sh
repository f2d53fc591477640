# Controllers and tools that run together with Postern, or that it replaces.
steps=(policy gitops neighbors migration flagger observability drop-in)
covers=(charts/gitops charts/postern/files dataplane/tests/external-auth docs/guides/ingress-nginx.md
  e2e/{flagger,gitops,jaeger,neighbors} e2e/src/{ingress,neighbors,observability})

# Lets a policy of Open Policy Agent decide on requests. Its library takes too long to compile for the gate.
policy() (
  programs
  dataplane/tests/external-auth/policy/run "$POSTERN_PROGRAMS/postern"
)

# Tests the health checks, canary queries and JSON schemas for other tools, without a cluster.
gitops() (
  programs
  charts/gitops/tests/run "$POSTERN_PROGRAMS/postern"
)

# Runs cert-manager, Pebble and external-dns. Their libraries take too long to compile for the gate, so our Go files over them are vetted
# here.
neighbors() {
  .ci/lint all
  on_node neighbors e2e/run neighbors
}

# Follows the guide for migrating from ingress-nginx under load, with oauth2-proxy and the same cert-manager.
migration() { on_node migration e2e/run migration; }

# Installs the charts as GitOps tools do, and lets Flagger promote one canary and roll back another.
flagger() { on_node flagger e2e/gitops; }

# Sends traces to Jaeger and metrics to Prometheus, and checks the dashboards and alerts.
observability() { on_node observability e2e/run observability; }

# Replaces three installations of a real nginx with Postern under load, up to their removal.
drop-in() { POSTERN_NODES=3 on_node drop-in e2e/run drop-in; }
