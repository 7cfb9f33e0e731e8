# yaml-language-server: $schema=../schema.json
description: Messages from n1 to n2 are dropped for a while. Both nodes can still reach n3.
scale: { above: 1s }
topology: { shape: all-to-all, nodes: 3 }
heartbeat: { interval: 1s }
warmup: 5s
phases:
  - name: cut
    for: 40s
    faults:
      - { fault: partition, kind: drop, from: n1, to: n2, ways: one, at: 1s, for: 15s }
trials: 3
