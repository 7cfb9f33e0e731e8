# yaml-language-server: $schema=../schema.json
description: Each node in turn is partitioned from the others, and then rejoins.
adapt: [settling]
scale: { above: 250ms }
topology: { shape: all-to-all, nodes: 3 }
heartbeat: { interval: 100ms }
warmup: 5s
truth: { partitioned: suspect }
phases:
  - name: isolation
    for: 45s
    faults:
      - { fault: partition, kind: drop, from: n1, to: all, at: 1s, for: 5s }
      - { fault: partition, kind: drop, from: n2, to: all, at: 16s, for: 5s }
      - { fault: partition, kind: drop, from: n3, to: all, at: 31s, for: 5s }
trials: 4
