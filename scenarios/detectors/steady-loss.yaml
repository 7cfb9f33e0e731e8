# yaml-language-server: $schema=../schema.json
description: The link always drops 10% of heartbeats, also during a warm-up that fills the detectors’ windows. The steady state of lossy-link.
stretch: true
scale: { above: 2s }
lengthen: true
topology: { shape: star, senders: 9 }
warmup: 120s
background:
  - { fault: loss, rate: 10% }
phases:
  - { name: steady, for: 3m }
  - name: crashes
    for: 3s
    faults:
      - { fault: crash, node: senders }
