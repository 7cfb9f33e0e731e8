# yaml-language-server: $schema=../schema.json
description: One of ten nodes crashes. Compares the detection time and traffic of protocols.
stretch: true
scale: { above: 1s }
topology: { shape: all-to-all, nodes: 10 }
heartbeat: { interval: 1s, pattern: [swim, gossip, ring, push] }
warmup: 20s
duration: 60s
faults:
  - { fault: crash, node: n1, at: 10s }
