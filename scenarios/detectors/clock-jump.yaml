# yaml-language-server: $schema=../schema.json
description: The observer's clock jumps forward and back by 2 s, then a sender's clock does the same. A third clock drifts. The network only adds a delay of about 5 ms.
stretch: true
scale: { above: 250ms }
lengthen: true
topology: { shape: star, senders: 4 }
background:
  - { fault: latency, law: 'lognormal:median=5ms,sigma=0.4' }
  - { fault: clock-drift, node: n4, ppm: 200 }
phases:
  - name: observer
    for: 20s
    faults:
      - { fault: clock-jump, node: observer, by: 2s, at: 5s, for: 8s }
  - name: sender
    for: 20s
    faults:
      - { fault: clock-jump, node: n1, by: 2s, at: 5s, for: 8s }
  - name: crashes
    for: 10s
    faults:
      - { fault: crash, node: senders, at: 2s, for: 4s }
      - { fault: clock-jump, node: observer, by: 2s, direction: back, at: 2100ms }
