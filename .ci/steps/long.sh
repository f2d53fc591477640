# Larger inputs, and disruptions in clusters. The jobs use the programs of the gate, and have to fit into two hours on two cores.
steps=(tools build node)
