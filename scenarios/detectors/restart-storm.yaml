# yaml-language-server: $schema=../schema.json
description: Nodes crash at random and restart within a few heartbeats. Slow detectors miss these crashes.
adapt: [settling]
stretch: true
scale: { above: 250ms, from: 100ms }
lengthen: true
topology: { shape: star, senders: 4 }
warmup: 4s
rewarm: 500ms
phases:
  - name: storm
    for: 22s
    faults:
      - { fault: crash, node: senders, every: { mean: 4s }, for: 800ms }
