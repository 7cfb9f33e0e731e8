description: A follower and then the leader crash, and restart at once with their files.
hint: Is a new process recognised although its predecessor was never missed? Its counters start again, and its connections are new.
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
      - { fault: crash, node: follower, exact: true, for: 0.1 interval }
  - name: leader
    for: 0.6 allowance + 2s
    score: false
    faults:
      - { fault: crash, node: leader, exact: true, for: 0.1 interval }
  - { name: recovery, for: 0.6 allowance + 3s }
