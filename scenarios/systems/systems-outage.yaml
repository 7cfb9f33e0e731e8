# yaml-language-server: $schema=../schema.json
description: The links fail for 20 s every 5 minutes, after a long calm. Measures the false positives and detection time of system models (--simulate).
simulatedOnly: true
stretch: false
assumeCrashes: true
heartbeat: { interval: 1s }
warmup: 1000s
detectors: [systems]
phases:
  - { name: calm, for: 3h }
  - name: outages
    for: 1h
    faults:
      - { fault: partition, from: senders, to: observers, for: 20s, every: 5m }
