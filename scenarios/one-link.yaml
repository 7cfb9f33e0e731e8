# yaml-language-server: $schema=./schema.json
description: Messages from n1 to n2 are dropped for several seconds. Both nodes can still reach n3.
topology: { shape: all-to-all, nodes: 3 }
heartbeat: { interval: 1s }
warmup: 5s
phases:
  - name: cut
    for: 40s
    faults:
      - { fault: partition, kind: drop, from: n1, to: n2, ways: one, at: 1s, for: 15s }
trials: 3
