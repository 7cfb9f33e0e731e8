# yaml-language-server: $schema=../schema.json
description: An overloaded observer processes every heartbeat, but falls behind for 4 s at a time. The senders crash only in the last phase.
stretch: true
scale: { above: 250ms }
lengthen: true
topology: { shape: star, senders: 8 }
phases:
  - name: overload
    for: 30s
    faults:
      - { fault: slow, node: observer, work: 'exponential:mean=14ms', every: 10s, for: 4s }
  - name: crashes
    for: 10s
    faults:
      - { fault: crash, node: senders, at: 2s, for: 4s }
