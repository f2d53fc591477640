# Real clients and applications, and the values files of platforms.
steps=(applications page-cluster platforms)
covers=(dataplane/tests/applications dataplane/src/guards/login '*/page/cluster.test.mjs' docs/platforms e2e/platforms)

# Drives git, a registry, S3, psql, MQTT, kubectl, clients of HTTP/3, and a browser with real logins through `postern serve`.
applications() { on_node applications dataplane/tests/applications/run "$POSTERN_PROGRAMS/postern"; }

# Drives the page against a cluster. e2e/run installs Postern and the example, and needs the name of one suite.
page-cluster() { on_node page page_of_cluster; }

page_of_cluster() {
  e2e/run --keep explain
  operator/cli/tests/page/run "$POSTERN_PROGRAMS/postern" cluster
}

# Installs each values file of docs/platforms, and sends a request through it.
platforms() { on_node platforms e2e/platforms; }
