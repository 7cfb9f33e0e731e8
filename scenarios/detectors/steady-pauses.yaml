# yaml-language-server: $schema=../schema.json
description: Senders have GC pauses of 0.5 s, also during two unscored minutes in which detectors learn them. The steady state of gc-pause.
stretch: true
scale: { above: 250ms }
lengthen: true
topology: { shape: star, senders: 9 }
warmup: 1s
phases:
  - name: learning
    for: 119s
    score: false
    faults:
      - { fault: pause, node: senders, every: { mean: 4s }, for: 500ms }
  - name: steady
    for: 3m
    faults:
      - { fault: pause, node: senders, every: { mean: 4s }, for: 500ms }
  - name: crashes
    for: 3s
    faults:
      - { fault: crash, node: senders }
