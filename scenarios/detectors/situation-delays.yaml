# yaml-language-server: $schema=../schema.json
description: Peers pause soon after the start. Heartbeats and replies are late by a fraction of the timeout, and then by more than it, while other peers crash.
needs: [detector, simulation]
adapt: [situation]
simulatedOnly: true
heartbeat: { interval: 1s }
trials: 4
rewarm: 1ms
truth: { partitioned: suspect }
topology: { shape: star, senders: 8 }
groups:
  slow: [n1, n4, n6]
warmup: 2 promise
phases:
  - name: pause-after-start
    for: 30 promise
    faults: [{ fault: pause, node: [n3, n7], for: 2 promise }]
  - name: slow-replies
    for: 20 promise
    faults: [{ fault: latency, from: slow, delay: 0.1 promise }]
  - name: slower-replies
    for: 20 promise
    faults: [{ fault: latency, from: slow, delay: 0.4 promise }]
  - name: crash-beside-late-peers
    for: 25 promise
    faults:
      - { fault: latency, from: slow, delay: 2 promise }
      - { fault: crash, node: [n2, n8], at: 5 promise }
  - name: return
    for: 30 promise
  - name: crash-after-late-replies
    for: 20 promise
    faults: [{ fault: crash, node: slow }]
  - name: last-return
    for: 10 promise
