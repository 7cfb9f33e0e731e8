description: The leader shuts down gracefully (SIGTERM), and restarts much later.
hint: Does the leader stop leading before it hands over, and does another node take over?
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
warmup: 0.6 allowance
phases:
  - name: down
    for: 1.5 allowance
    faults:
      - { fault: shutdown, node: leader, exact: true, grace: 0.25 allowance }
  - { name: recovery, for: 1.2 allowance + 5s }
