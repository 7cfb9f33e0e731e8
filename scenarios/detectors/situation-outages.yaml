# yaml-language-server: $schema=../schema.json
description: Peers recover from a short outage, from eight more, from one after a long calm, from a long one, and from fast flaps.
needs: [detector, simulation]
adapt: [situation]
simulatedOnly: true
heartbeat: { interval: 1s }
trials: 8
rewarm: 1ms
truth: { partitioned: suspect }
topology: { shape: star, senders: 6 }
groups:
  struck: [n1, n3, n4]
warmup: 30 promise
phases:
  - name: short-outage
    for: 20 promise
    faults: [{ fault: partition, kind: drop, from: struck, for: 1.5 promise }]
  - name: flaps
    for: 64 promise
    faults: [{ fault: partition, kind: drop, from: struck, every: 8 promise, for: 1.5 promise, times: 8 }]
  - name: calm
    for: 60 promise
  - name: outage-after-calm
    for: 20 promise
    faults: [{ fault: partition, kind: drop, from: struck, for: 1.5 promise }]
  - name: long-outage
    for: 40 promise
    faults: [{ fault: partition, kind: drop, from: [n2, n5, n6], for: 15 promise }]
  - name: fast-flaps
    for: 40 promise
    faults: [{ fault: partition, kind: drop, from: struck, every: 2 promise, for: 1.5 promise, times: 6 }]
