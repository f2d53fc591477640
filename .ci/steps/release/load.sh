# Hours of load, with all disruptions.
steps=(programs loss upgrade-loss endurance)

# Counts lost requests while operators, data planes, backends and routes are replaced.
loss() { on_node loss e2e/run loss; }

# Upgrades from the last release and rolls back, with lasting connections and layer 4.
upgrade-loss() { PROFILE=release on_node upgrade-loss e2e/run "loss --from $last_release chart-upgraded"; }

# Sends all kinds of traffic for an hour of changes, rollouts, renewals and failovers, and looks for leaks.
endurance() { POSTERN_NODES=3 on_node endurance as_shipped soak; }
