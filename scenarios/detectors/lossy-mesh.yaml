# yaml-language-server: $schema=../schema.json
description: Nine nodes watch each other through latency, 15% loss and a partition. Three of them then crash.
stretch: false
scale: { above: 1s }
heartbeat: { interval: 1s }
lengthen: true
topology: { shape: all-to-all, nodes: 9 }
warmup: 3s
background:
  - { fault: latency, delay: 40ms, jitter: 20ms }
phases:
  - { name: lossy, for: 22s, faults: [{ fault: loss, rate: 15% }] }
  - { name: partition, for: 6s, faults: [{ fault: partition, from: n9, to: [n7, n8], at: 1s, for: 3s }] }
  - { name: crashes, for: 12s, faults: [{ fault: crash, node: [n1, n2, n3] }] }
