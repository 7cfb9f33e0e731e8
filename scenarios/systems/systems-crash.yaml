# yaml-language-server: $schema=../schema.json
description: Measures the detection time of system models with their default settings and heartbeats (--simulate).
simulatedOnly: true
stretch: false
assumeCrashes: true
topology: { shape: star, senders: 3 }
heartbeat: { interval: 1s }
warmup: 1000s
detectors: [systems]
phases:
  - { name: calm, for: 4h }
