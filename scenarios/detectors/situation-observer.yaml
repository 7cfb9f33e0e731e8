# yaml-language-server: $schema=../schema.json
description: The observer pauses, restarts, and has its wall clock stepped. Peers crash during or after each.
needs: [detector, simulation]
adapt: [situation]
simulatedOnly: true
heartbeat: { interval: 1s }
trials: 4
rewarm: 1ms
truth: { partitioned: suspect }
topology: { shape: star, senders: 6 }
warmup: 30 promise
phases:
  - name: observer-pauses
    for: 30 promise
    faults: [{ fault: stall, node: observer, at: 1 promise, every: 8 promise, for: 3 promise, times: 3 }]
  - name: crash-in-pause
    for: 20 promise
    faults:
      - { fault: stall, node: observer, at: 1 promise, for: 3 promise }
      - { fault: crash, node: [n1, n4], at: 2 promise }
  - name: return
    for: 20 promise
  - name: observer-restarts
    for: 20 promise
    faults: [{ fault: crash, node: observer, at: 1 promise, for: 2 promise }]
  - name: crash-after-restart
    for: 20 promise
    faults: [{ fault: crash, node: [n2, n5] }]
  - name: second-return
    for: 20 promise
  - name: clock-steps-forward
    for: 20 promise
    faults: [{ fault: clock-jump, node: observer, clock: wall, by: 10 promise, at: 1.1 promise }]
  - name: clock-returns
    for: 15 promise
  - name: crash-as-clock-steps-back
    for: 20 promise
    faults:
      - { fault: crash, node: [n3, n6], at: 1 promise, exact: true }
      - { fault: clock-jump, node: observer, clock: wall, direction: back, by: 10 promise, at: 1.2 promise }
  - name: last-return
    for: 10 promise
