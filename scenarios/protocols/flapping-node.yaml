# yaml-language-server: $schema=../schema.json
description: One node crashes and restarts repeatedly.
adapt: [settling]
stretch: true
scale: { above: 1s }
topology: { shape: all-to-all, nodes: 10 }
heartbeat: { interval: 1s, pattern: [swim, gossip, ring, push] }
warmup: 20s
duration: 150s
faults:
  - { fault: crash, node: n1, every: 30s, for: 15s }
