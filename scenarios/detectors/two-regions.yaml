# yaml-language-server: $schema=../schema.json
description: Six near and three distant peers, for two hours. All have GC pauses, and the distant link is sometimes congested.
heartbeat: { interval: 1s }
lengthen: true
topology: { shape: star, senders: 9 }
groups:
  near: [n1, n2, n3, n4, n5, n6]
  distant: [n7, n8, n9]
warmup: 5s
background:
  - { fault: latency, from: near, delay: 2ms, jitter: 1ms }
  - { fault: latency, from: distant, law: 'lognormal:median=80ms,sigma=0.5' }
phases:
  - name: service
    for: 2h
    faults:
      - { fault: pause, node: senders, every: { mean: 5m }, for: { mean: 200ms } }
      - { fault: burst-loss, from: distant, good: 20m, bad: 1m, lossGood: 1%, lossBad: 15% }
  - { name: crashes, for: 2m, faults: [{ fault: crash, node: senders }] }
