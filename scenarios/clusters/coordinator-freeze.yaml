description: The store, or the first node of a cluster without a leader, is frozen with its sockets open, and then continues.
hint: Do the other nodes notice its silence, and return to it? Does a coordinator that wakes tell stale connections from current ones?
buildsOn: [cluster-idle]
needs: [peers, coordinator]
adapt: [three-trials]
truth: { paused: suspect }
warmup: 0.6 allowance
phases:
  - name: frozen
    for: 1.2 allowance
    faults:
      # In a cluster, `observer` is the first store, or else n1.
      - { fault: pause, node: observer }
    expect:
      - suspected: { nodes: observer }
  - { name: recovery, for: 2.4 allowance }
