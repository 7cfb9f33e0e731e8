# yaml-language-server: $schema=./schema.json
description: Measures the false positives of system models under packet loss, jitter, and pauses of the observer or a sender. The models are scaled to a 50 ms heartbeat interval.
scale: { above: 250ms }
heartbeat: { interval: 50ms }
warmup: 8s
detectors: [systems]
phases:
  - name: rough
    for: 20s
    faults:
      - { fault: latency, from: senders, to: observers, delay: 40ms, jitter: 30ms }
      - { fault: loss, from: senders, to: observers, rate: 10% }
  - name: stalls
    for: 12s
    faults:
      - { fault: pause, node: senders, at: 1s, for: 300ms, every: 4s }
      - { fault: stall, node: observers, at: 3s, for: 500ms, every: 4s }
