# yaml-language-server: $schema=./schema.json
description: A link fails for 50 heartbeats, and then senders crash. Measures the false positives and detection time of system models, scaled to a 50 ms heartbeat interval.
stretch: true
scale: { above: 250ms, from: 50ms }
heartbeat: { interval: 50ms }
warmup: 8s
detectors: [systems]
phases:
  - { name: calm, for: 3s }
  - name: cut
    for: 7s
    faults:
      - { fault: partition, from: senders, to: observers, kind: drop, at: 500ms, for: 2.5s }
  - name: crashes
    for: 20s
    faults:
      - { fault: crash, node: senders }
