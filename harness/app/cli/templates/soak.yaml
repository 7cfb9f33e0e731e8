# yaml-language-server: $schema=../node_modules/flatline/scenarios/schema.json
description: After nine minutes on a clean network, a partition heals and nodes crash. Does detection still work?
duration: 10m
truth: { partitioned: suspect, allowance: 1s }
faults:
  - { fault: partition, from: n1, at: 566s, for: 2s }
  - { fault: crash, node: n1, at: 570s, every: 10s, for: 2s }
  - { fault: crash, node: n2, at: 575s, every: 10s, for: 2s }
thresholds:
  false_positives: <= 0
  # share of crashes after which the dead node was trusted again
  wavered: < 20%
detectors:
  - fixed:timeout=500ms
  - ../my-detector.ts
