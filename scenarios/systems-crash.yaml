# yaml-language-server: $schema=./schema.json
description: Measures the detection time of system models with their default settings. All their timeouts are scaled down to match a 50 ms heartbeat interval, so the run is short.
stretch: true
scale: { above: 250ms }
topology: { shape: star, senders: 4 }
heartbeat: { interval: 50ms }
warmup: 8s
detectors: [systems]
phases:
  - { name: calm, for: 4s }
  - name: crashes
    for: 45s
    faults:
      - { fault: crash, node: senders }
