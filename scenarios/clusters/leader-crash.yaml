description: The leader crashes, and restarts much later.
hint: Does another node take over without any word from the leader? Does the old leader come back as a follower?
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
warmup: 0.6 allowance
phases:
  - name: down
    for: 1.2 allowance
    faults:
      - { fault: crash, node: leader, exact: true }
    expect:
      - suspected: { nodes: leader }
  - { name: recovery, for: 1.2 allowance + 5s }
