# yaml-language-server: $schema=../schema.json
description: A link keeps going down for a few heartbeats, as with a loose cable.
stretch: true
scale: { above: 250ms, from: 100ms }
lengthen: true
warmup: 4s
phases:
  - name: flapping
    for: 16s
    faults:
      # The cycle is the subject, so `at` keeps its exact times.
      - { fault: flapping, at: 0s, kind: drop, down: 400ms, up: 1200ms }
  - name: crashes
    for: 5s
    faults:
      - { fault: crash, node: senders, at: 1s }
