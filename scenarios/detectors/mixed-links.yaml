# yaml-language-server: $schema=../schema.json
description: Six peers are in the same data centre, and three are behind a congested long-distance link. No single timeout suits both.
stretch: true
scale: { above: 2s }
lengthen: true
topology: { shape: star, senders: 9 }
groups:
  near: [n1, n2, n3, n4, n5, n6]
  distant: [n7, n8, n9]
warmup: 120s
background:
  - { fault: latency, from: near, delay: 2ms, jitter: 1ms }
  - { fault: latency, from: distant, delay: 200ms, jitter: 150ms }
  - { fault: loss, from: distant, rate: 5% }
phases:
  - { name: steady, for: 3m }
  - name: crashes
    for: 3s
    faults:
      - { fault: crash, node: senders }
