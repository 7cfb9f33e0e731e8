# yaml-language-server: $schema=../schema.json
description: Heartbeats from n1 and n2 to n3 and n4 are dropped, but the other direction works. The two sides disagree about which nodes are alive.
stretch: true
scale: { above: 250ms }
lengthen: true
topology: { shape: all-to-all, nodes: 4 }
groups:
  mute: [n1, n2]
  heard: [n3, n4]
warmup: 4s
truth: { partitioned: suspect }
phases:
  - name: one-way
    for: 14s
    faults:
      - { fault: partition, kind: drop, from: mute, to: heard, ways: one, at: 1s, every: 6s, for: 3s }
  - name: crash
    for: 4s
    faults:
      - { fault: crash, node: n1 }
