description: The wall clock of a follower steps forward by an hour and back again, and then that of the leader.
hint: Are timeouts and leases measured with the wall clock? Use a monotonic clock or a timer.
warmup: 0.6 allowance
phases:
  - name: follower
    for: 2.4 allowance
    faults:
      - { fault: clock-jump, node: follower, clock: wall, by: 1h, for: 1.2 allowance }
  - name: leader
    for: 2.4 allowance
    faults:
      - { fault: clock-jump, node: leader, clock: wall, by: 1h, for: 1.2 allowance }
