description: A follower crashes, and restarts with an empty directory, as on a new disk.
hint: Do peers ignore a node whose incarnation, term or sequence number has started again?
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
warmup: 0.6 allowance
phases:
  # Raft is not safe if a voter forgets its vote during an election, so the leader is left alone.
  - name: down
    for: 0.6 allowance
    faults:
      - { fault: crash, node: follower, exact: true, state: lost }
  - { name: recovery, for: 1.2 allowance + 5s }
