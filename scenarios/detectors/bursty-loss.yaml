# yaml-language-server: $schema=../schema.json
description: Heartbeats are lost at the same rate as in lossy-link, but in bursts, as on a radio link or behind a full queue.
stretch: true
scale: { above: 250ms, from: 100ms }
lengthen: true
topology: { shape: star, senders: 5 }
warmup: 3s
phases:
  - name: bursts
    for: 22s
    faults:
      - { fault: burst-loss, good: 2700ms, bad: 300ms }
  - name: crashes
    for: 3s
    faults:
      - { fault: burst-loss, good: 2700ms, bad: 300ms }
      - { fault: crash, node: senders }
