# yaml-language-server: $schema=../schema.json
description: Two of ten nodes repeatedly pause for 2 s, as under CPU starvation. These nodes should not suspect their healthy peers.
scale: { above: 1s }
topology: { shape: all-to-all, nodes: 10 }
heartbeat: { interval: 1s, pattern: [swim, gossip, ring, push] }
warmup: 20s
duration: 120s
faults:
  - { fault: pause, node: [n1, n2], every: 4s, for: 2s }
