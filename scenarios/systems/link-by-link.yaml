# yaml-language-server: $schema=../schema.json
description: Each pair of nodes in turn is partitioned in both directions. Both nodes can still reach the third.
scale: { above: 1s }
topology: { shape: all-to-all, nodes: 3 }
heartbeat: { interval: 1s }
warmup: 5s
phases:
  - name: cuts
    for: 90s
    faults:
      - { fault: partition, kind: drop, from: n1, to: n2, ways: both, at: 1s, for: 15s }
      - { fault: partition, kind: drop, from: n1, to: n3, ways: both, at: 31s, for: 15s }
      - { fault: partition, kind: drop, from: n2, to: n3, ways: both, at: 61s, for: 15s }
trials: 5
