# yaml-language-server: $schema=./schema.json
description: A link alternates between 400 ms down and 1.2 s up, as with a loose cable.
stretch: true
warmup: 4s
phases:
  - name: flapping
    for: 16s
    faults:
      - { fault: flapping, kind: drop, down: 400ms, up: 1200ms }
  - name: crashes
    for: 5s
    faults:
      - { fault: crash, node: senders, at: 1s }
