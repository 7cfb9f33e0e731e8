# yaml-language-server: $schema=../schema.json
description: Five nodes restart one after another, as in a rolling upgrade. Each node is down only briefly.
adapt: [settling]
stretch: true
scale: { above: 1s }
topology: { shape: all-to-all, nodes: 10 }
heartbeat: { interval: 1s, pattern: [swim, gossip, ring, push] }
warmup: 20s
duration: 120s
faults:
  - { fault: crash, node: n1, at: 10s, for: 2s }
  - { fault: crash, node: n2, at: 30s, for: 2s }
  - { fault: crash, node: n3, at: 50s, for: 2s }
  - { fault: crash, node: n4, at: 70s, for: 2s }
  - { fault: crash, node: n5, at: 90s, for: 2s }
