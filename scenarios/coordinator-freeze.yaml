description: The store, or the first node of a cluster without a leader, is frozen with its sockets open, and then continues.
hint: Does a coordinator that wakes tell stale requests and connections from current ones? Do the other nodes return to it?
truth: { paused: suspect }
warmup: 0.6 allowance
phases:
  - name: frozen
    for: 1.2 allowance
    faults:
      # In a cluster, `observer` is the first store, or else n1.
      - { fault: pause, node: observer }
  - { name: recovery, for: 2.4 allowance }
