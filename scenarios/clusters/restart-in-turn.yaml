description: Each follower and then the leader shut down gracefully and restart, as in a rolling upgrade.
hint: Does a node find the cluster again if the peers that it knew have all restarted?
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials, each-follower]
warmup: 0.6 allowance
phases:
  - name: follower
    for: 1.2 allowance + 3s
    faults:
      - { fault: shutdown, node: follower, grace: 0.25 allowance, exact: true, for: 0.8 allowance }
  - name: leader
    for: 1.2 allowance + 3s
    faults:
      - { fault: shutdown, node: leader, grace: 0.25 allowance, exact: true, for: 0.8 allowance }
  - { name: recovery, for: 0.8 allowance + 2s }
