# yaml-language-server: $schema=../schema.json
description: A partition separates three nodes from the other seven, and then heals.
adapt: [settling]
scale: { above: 1s }
topology: { shape: all-to-all, nodes: 10 }
groups:
  minority: [n1, n2, n3]
  majority: [n4, n5, n6, n7, n8, n9, n10]
heartbeat: { interval: 1s, pattern: [swim, gossip, ring, push] }
warmup: 20s
duration: 120s
truth: { partitioned: suspect }
faults:
  - { fault: partition, from: minority, to: majority, at: 10s, for: 30s }
