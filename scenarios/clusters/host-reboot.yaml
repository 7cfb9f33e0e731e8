description: The host of a follower and then that of the leader fail without closing their sockets, and are back at once.
hint: When the old connection of a node finally closes, is its new one left alone? Is a connection that has gone silent replaced?
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
warmup: 0.6 allowance
phases:
  # These crashes are too short to detect, so they must not count as missed.
  - name: follower
    for: 1.2 allowance + 3s
    score: false
    faults:
      - { fault: crash, node: follower, exact: true, sockets: silent, for: 0.1 interval }
  - name: leader
    for: 0.6 allowance + 2s
    score: false
    faults:
      - { fault: crash, node: leader, exact: true, sockets: silent, for: 0.1 interval }
  - { name: recovery, for: 1.2 allowance + 3s }
