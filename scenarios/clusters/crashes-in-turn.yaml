description: Followers crash in turn, so that one of them is next in line for leadership when it does.
hint: When the candidate ahead of it disappears, does a node check that no other is ahead before it leads?
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
warmup: 0.6 allowance
phases:
  - name: first
    for: 1 allowance + 3s
    faults:
      - { fault: crash, node: follower, exact: true, for: 0.6 allowance }
  - name: second
    for: 1 allowance + 3s
    faults:
      - { fault: crash, node: follower, exact: true, for: 0.6 allowance }
  - name: third
    for: 1 allowance + 3s
    faults:
      - { fault: crash, node: follower, exact: true, for: 0.6 allowance }
  - { name: recovery, for: 0.9 allowance + 2s }
