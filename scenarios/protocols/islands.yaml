# yaml-language-server: $schema=../schema.json
description: The cluster splits into three partitions, and then heals.
adapt: [settling]
scale: { above: 1s }
topology: { shape: all-to-all, nodes: 9 }
groups:
  north: [n1, n2, n3]
  east: [n4, n5, n6]
  west: [n7, n8, n9]
heartbeat: { interval: 1s, pattern: [swim, gossip, ring, push] }
warmup: 20s
duration: 120s
truth: { partitioned: suspect }
faults:
  - { fault: partition, from: north, to: [east, west], at: 10s, for: 30s }
  - { fault: partition, from: east, to: west, at: 10s, for: 30s }
