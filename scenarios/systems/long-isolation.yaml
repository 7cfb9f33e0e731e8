# yaml-language-server: $schema=../schema.json
description: One node is partitioned from all others for a long time, and then rejoins.
adapt: [settling]
scale: { above: 1s }
topology: { shape: all-to-all, nodes: 5 }
heartbeat: { interval: 1s }
warmup: 5s
truth: { partitioned: suspect }
phases:
  - name: isolation
    for: 70s
    faults:
      - { fault: partition, kind: drop, from: n3, to: all, at: 1s, for: 40s }
trials: 5
