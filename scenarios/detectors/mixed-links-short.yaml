# yaml-language-server: $schema=../schema.json
description: The links of mixed-links with two near peers and one distant peer, in a trial that is short enough to run live.
stretch: true
scale: { above: 250ms }
topology: { shape: star, senders: 3 }
groups:
  near: [n1, n2]
  distant: [n3]
warmup: 10s
background:
  - { fault: latency, from: near, delay: 2ms, jitter: 1ms }
  - { fault: latency, from: distant, delay: 200ms, jitter: 150ms }
  - { fault: loss, from: distant, rate: 5% }
phases:
  - { name: steady, for: 14s }
  - name: crashes
    for: 3s
    faults:
      - { fault: crash, node: senders }
