# yaml-language-server: $schema=../schema.json
description: Three of ten nodes crash together, as when a rack loses power.
stretch: true
scale: { above: 1s }
topology: { shape: all-to-all, nodes: 10 }
heartbeat: { interval: 1s, pattern: [swim, gossip, ring, push] }
warmup: 20s
duration: 60s
faults:
  - { fault: crash, node: [n1, n2, n3], at: 10s }
