description: Each follower in turn is cut off from all nodes, and returns. Then the leader crashes.
hint: Does a follower or a standby still try to lead after its requests have failed for a while?
buildsOn: [cluster-idle]
needs: [peers, leader]
adapt: [three-trials, each-follower]
truth: { partitioned: suspect }
warmup: 0.6 allowance
phases:
  - name: isolated
    for: 1.6 allowance
    faults:
      - { fault: partition, from: follower, to: all, for: 1.2 allowance }
  # TCP can back off for as long as the partition lasted, and the allowance starts after that.
  - { name: rejoin, for: 1.8 allowance + 1s }
  - name: failover
    for: 1.2 allowance
    faults:
      - { fault: crash, node: leader, exact: true }
  - { name: recovery, for: 1.2 allowance + 5s }
