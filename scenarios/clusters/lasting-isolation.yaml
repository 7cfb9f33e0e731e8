description: A follower is cut off from all nodes until they may have given it up, and must then rejoin.
hint: Does a node keep trying to contact the peers that it has declared dead?
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
truth: { partitioned: suspect }
warmup: 0.6 allowance
phases:
  # This is over ten timeouts, plus the 30 s for which memberlist gossips to dead nodes.
  - name: isolated
    for: 2.5 allowance + 30s
    faults:
      - { fault: partition, from: follower, to: all }
    expect:
      - suspected: { nodes: follower }
  # TCP can back off for as long as the partition lasted, and the allowance starts after that.
  - { name: recovery, for: 3.7 allowance + 31s }
