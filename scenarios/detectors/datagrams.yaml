# yaml-language-server: $schema=../schema.json
description: Heartbeats travel as datagrams over an unreliable network, with burst loss, duplication and reordering.
stretch: true
scale: { above: 250ms }
lengthen: true
topology: { shape: star, senders: 4 }
background:
  - { fault: latency, law: 'lognormal:median=30ms,sigma=0.4' }
  - { fault: burst-loss, good: 20s, bad: 300ms }
  - { fault: duplicate, rate: 2%, after: 'exponential:mean=20ms' }
  - { fault: reorder, rate: 1%, by: 150ms }
phases:
  - { name: uneven, for: 1m }
  - name: crashes
    for: 30s
    faults:
      - { fault: crash, node: senders, every: 6s, for: 3s }
