# yaml-language-server: $schema=../schema.json
description: A long-distance link has delays of 80 ms ± 60 ms, so heartbeats arrive out of order.
stretch: true
scale: { above: 250ms }
lengthen: true
topology: { shape: star, senders: 4 }
background:
  - { fault: latency, delay: 80ms, jitter: 60ms }
phases:
  - { name: uneven, for: 14s }
  - name: crashes
    for: 9s
    faults:
      - { fault: crash, node: senders, every: 4.5s, for: 2.4s }
