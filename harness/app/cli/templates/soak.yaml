# yaml-language-server: $schema=../node_modules/flatline/scenarios/schema.json
description: Nodes crash after nine minutes of uptime. Does detection still work?
duration: 10m
faults:
  - { fault: crash, node: n1, at: 570s, every: 10s, for: 2s }
  - { fault: crash, node: n2, at: 575s, every: 10s, for: 2s }
detectors:
  - fixed:timeout=500ms
  - ../my-detector.ts
