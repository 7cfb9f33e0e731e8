# yaml-language-server: $schema=../schema.json
description: Senders have occasional GC pauses of 0.5 s. They are slow, not dead.
stretch: true
scale: { above: 250ms }
lengthen: true
topology: { shape: star, senders: 4 }
warmup: 4s
phases:
  - name: pauses
    for: 18s
    faults:
      - { fault: pause, node: senders, every: { mean: 4s }, for: 500ms }
  - name: crashes
    for: 4s
    faults:
      - { fault: crash, node: senders }
