description: The wall clocks of a follower and of the leader step forward by an hour and return. Then all step back as a follower crashes, and again as the leader does.
hint: Are timeouts and leases measured with the wall clock? Use a monotonic clock or a timer.
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
warmup: 0.6 allowance
background:
  - { fault: clock-jump, node: all, clock: wall, by: 1h, direction: back, at: 3.6 allowance }
  # The leader's last message arrives before this step.
  - { fault: clock-jump, node: all, clock: wall, by: 1h, direction: back, at: 6 allowance + 10ms }
phases:
  - name: follower
    for: 1.5 allowance
    faults:
      - { fault: clock-jump, node: follower, clock: wall, by: 1h, for: 0.75 allowance }
  - name: leader
    for: 1.5 allowance
    faults:
      - { fault: clock-jump, node: leader, clock: wall, by: 1h, for: 0.75 allowance }
  - name: down
    for: 1.2 allowance
    faults:
      - { fault: crash, node: follower, exact: true }
    expect:
      - suspected: { nodes: follower }
  - { name: rejoin, for: 1.2 allowance }
  - name: leader-down
    for: 1.2 allowance
    faults:
      - { fault: crash, node: leader, exact: true }
  - { name: recovery, for: 1.2 allowance + 5s }
thresholds:
  false_positives: <= 0
