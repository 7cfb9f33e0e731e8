description: The leader is cut off from all nodes, and returns. Then the node that leads now crashes.
hint: Does a node that has lost its leadership vote again, and try to lead again?
advice: true
buildsOn: [cluster-idle]
needs: [peers, leader]
adapt: [three-trials]
truth: { partitioned: suspect }
warmup: 0.6 allowance
phases:
  - name: isolated
    for: 1.2 allowance
    faults:
      - { fault: partition, from: leader, to: all }
  # TCP can back off for as long as the partition lasted, and the allowance starts after that.
  - { name: rejoin, for: 2.2 allowance + 1s }
  - name: failover
    for: 1.2 allowance
    faults:
      - { fault: crash, node: leader, exact: true }
  - { name: recovery, for: 1.2 allowance + 5s }
