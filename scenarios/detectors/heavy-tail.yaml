# yaml-language-server: $schema=../schema.json
description: A congested network has heavy-tailed delays. Most heartbeats take just over 20 ms, but one in a thousand takes more than 0.5 s.
stretch: true
scale: { above: 250ms }
lengthen: true
topology: { shape: star, senders: 4 }
background:
  - { fault: latency, law: 'pareto:scale=20ms,shape=2.1' }
phases:
  - { name: uneven, for: 1m }
  - name: crashes
    for: 30s
    faults:
      - { fault: crash, node: senders, every: 6s, for: 3s }
