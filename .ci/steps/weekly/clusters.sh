# The cluster suites that the long tier leaves out or shortens.
steps=(load-tests http3-cluster many-policies outages ordering nodes)
covers=(e2e/src/{bench,http3,nodes,outages,policies} operator/controller/src/{leader.rs,watch})

# Runs the load tests of gateway-api-bench at small sizes. They count lost requests and wrong responses, and have no time limits.
load-tests() { on_node load-tests e2e/run bench; }

# Turns HTTP/3 on and off, and sends requests over it during edits, a renewal and a rollout.
http3-cluster() { on_node http3 e2e/run http3; }

# Checks that nothing is written beside 1,000 policies, and puts 40 Gateways under one policy.
many-policies() { on_node many-policies e2e/run 'policies idle fleet'; }

# Sends requests while the API server is silent, cut off or restarting.
outages() { on_node outages e2e/run 'outages silence partition restarts'; }

# Creates policies and their routes after 50 restarts of the API server. No request may be served without its policy.
ordering() { on_node ordering e2e/run 'outages ordering --rate 100'; }

# Drains, loses and partitions three nodes in two zones.
nodes() { POSTERN_NODES=3 on_node nodes e2e/run nodes; }
