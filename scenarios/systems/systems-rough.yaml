# yaml-language-server: $schema=../schema.json
description: Measures the false positives of system models under packet loss, jitter, and pauses of 5 s of the observer or a sender (--simulate).
simulatedOnly: true
stretch: false
assumeCrashes: true
heartbeat: { interval: 1s }
warmup: 1000s
detectors: [systems]
background:
  - { fault: latency, from: senders, to: observers, delay: 40ms, jitter: 30ms }
  - { fault: loss, from: senders, to: observers, rate: 10% }
phases:
  - name: pauses
    for: 4h
    faults:
      - { fault: pause, node: senders, for: 5s, every: 10m }
      - { fault: stall, node: observers, for: 5s, every: 11m }
