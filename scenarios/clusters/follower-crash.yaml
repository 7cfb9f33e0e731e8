description: A follower crashes, and restarts much later.
hint: Does a node time out a peer that has stopped sending, and trust it again after its restart?
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
warmup: 0.6 allowance
phases:
  - name: down
    for: 1.2 allowance
    faults:
      - { fault: crash, node: follower, exact: true }
    expect:
      - suspected: { nodes: follower }
  - { name: recovery, for: 1.2 allowance + 5s }
