description: A follower is cut off from all nodes, just long enough to be noticed.
hint: Is a peer trusted again when it is heard again? A follower that returns need not depose the leader, as pre-vote shows.
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
truth: { partitioned: suspect }
warmup: 0.6 allowance
phases:
  # Half the allowance is the slowest failover, plus a few heartbeats.
  - name: isolated
    for: 0.6 allowance
    faults:
      - { fault: partition, from: follower, to: all }
  # TCP can back off for as long as the partition lasted, and the allowance starts after that.
  - { name: recovery, for: 1.8 allowance + 1s }
