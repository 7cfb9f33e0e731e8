# yaml-language-server: $schema=../schema.json
description: Peers crash soon after the start, soon after an outage, beside a dead peer, and many at once.
needs: [detector, simulation]
adapt: [situation]
simulatedOnly: true
heartbeat: { interval: 1s }
trials: 4
rewarm: 1ms
truth: { partitioned: suspect }
topology: { shape: star, senders: 12 }
warmup: 2 promise
phases:
  - name: crash-after-start
    for: 20 promise
    faults: [{ fault: crash, node: [n3, n9] }]
  - name: return
    for: 40 promise
  - name: long-outage
    for: 10 promise
    faults: [{ fault: partition, kind: drop, from: [n2, n7, n11] }]
  - name: crash-after-outage
    for: 20 promise
    faults: [{ fault: crash, node: [n2, n7, n11], at: 1 promise }]
  - name: second-return
    for: 30 promise
  - name: crash-beside-dead-peers
    for: 25 promise
    faults:
      - { fault: crash, node: [n1, n8] }
      - { fault: crash, node: [n5, n12], at: 5 promise }
  - name: third-return
    for: 30 promise
  - name: many-crashes
    for: 30 promise
    faults: [{ fault: crash, node: [n1, n2, n3, n4, n5, n7, n8, n9, n10, n11] }]
  - name: last-return
    for: 20 promise
