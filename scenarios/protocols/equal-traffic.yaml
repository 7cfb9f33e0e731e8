# yaml-language-server: $schema=../schema.json
description: One of ten nodes crashes under 2% packet loss. Every protocol is configured to send about 600 B/s per node.
stretch: true
topology: { shape: all-to-all, nodes: 10 }
heartbeat:
  interval: 1s
  pattern: [push, hierarchy:interval=600ms, gossip:interval=320ms, swim:interval=270ms, ping:interval=2200ms]
detectors: [fixed:timeout=4s]
background:
  - { fault: loss, rate: 2%, from: all, to: all }
warmup: 20s
duration: 120s
trials: 10
faults:
  - { fault: crash, node: n1, at: 20s, for: 60s }
