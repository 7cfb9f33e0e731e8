description: A follower and then the leader crash, and restart at once with their files.
hint: Is a new process recognised although its predecessor was never missed? Its counters start again, and its connections are new.
warmup: 0.6 allowance
phases:
  - name: follower
    for: 1.2 allowance + 5s
    faults:
      - { fault: crash, node: follower, exact: true, for: 0.1 interval }
  - name: leader
    for: 1.2 allowance + 5s
    faults:
      - { fault: crash, node: leader, exact: true, for: 0.1 interval }
