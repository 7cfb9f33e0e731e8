# yaml-language-server: $schema=../schema.json
description: Five nodes join a cluster of five at the same time.
stretch: true
scale: { above: 1s }
topology: { shape: all-to-all, nodes: 10 }
heartbeat: { interval: 1s, pattern: [swim, gossip, ring, push] }
background:
  - { fault: crash, node: [n6, n7, n8, n9, n10], at: 0s, for: 40s }
warmup: 60s
duration: 60s
faults:
  - { fault: crash, node: n6, at: 30s }
