# yaml-language-server: $schema=../schema.json
description: Senders crash repeatedly, at different points between two heartbeats. Measures detection time.
stretch: true
scale: { above: 250ms }
lengthen: true
topology: { shape: star, senders: 4 }
warmup: 4s
phases:
  - { name: calm, for: 4s }
  - name: crashes
    for: 19s
    faults:
      - { fault: crash, node: senders, every: 4.5s, for: 2.4s }
