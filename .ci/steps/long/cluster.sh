# The operator and its workloads on one node.

# Suites share a step where they can, since each step spends minutes on installing and uninstalling Postern.
steps=(e2e policies teams tenant-chart namespaces restore)

# Installs, upgrades and uninstalls, with all short suites. Several of them count lost requests or have time limits, so no second
# cluster runs beside them. `rights` is last, since it looks at what the operator has done in all others.
e2e() {
  on_node e2e e2e/run channel ipv4 shadows skew convergence xbackend backends features explain parameters sessions ingress \
    workloads 'policies access secrets' rights
}

# Checks Postern's own policies and filters on a real API server, and refreshes of sessions on three replicas.
policies() { on_node policies e2e/run 'policies validation status references older tokens refreshes limits'; }

# Lets three teams with the chart's roles try to lift the policies of a GatewayClass.
teams() { on_node teams e2e/run teams; }

# Upgrades and uninstalls a tenant's Helm chart under load, and stores objects that cannot be decoded.
tenant-chart() { on_node tenant-chart e2e/run 'helm --upgrades 14' undecodable; }

# Confines the operator to one namespace, and reads the audit log.
namespaces() { on_node namespaces e2e/run namespaces; }

# Saves a namespace, and restores it into a new cluster.
restore() { on_node restore e2e/run restore; }
