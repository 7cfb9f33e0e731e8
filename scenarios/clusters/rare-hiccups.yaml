description: The node n2 is frozen until it is suspected. Six short freezes follow, with a long calm before each.
hint: Does a heartbeat or a successful probe reset the count of failures?
buildsOn: [cluster-idle, follower-freeze]
needs: [peers, simulation]
truth: { paused: suspect }
trials: 1
warmup: 0.6 allowance
phases:
  # The first freeze shows how long a suspicion takes, so any grace for starting must be over.
  - name: frozen
    for: 10.4 allowance
    faults:
      - { fault: pause, node: n2, at: 0.4 allowance, for: 0.6 allowance }
  # Each freeze is about a third of the slowest failover, so it costs a probe or two.
  - name: hiccups
    for: 52 allowance
    faults:
      - { fault: pause, node: n2, every: 10 allowance, for: 0.12 allowance }
