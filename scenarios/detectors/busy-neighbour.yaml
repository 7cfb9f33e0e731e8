# yaml-language-server: $schema=../schema.json
description: Other processes keep four cores of the host busy for 8 s, which delays all heartbeats on a small host. This scenario never runs in parallel with others.
stretch: true
scale: { above: 250ms }
lengthen: true
warmup: 4s
phases:
  - name: busy
    for: 14s
    faults:
      - { fault: busy, cores: 4, at: 2s, for: 8s }
  - name: crashes
    for: 4s
    faults:
      - { fault: crash, node: senders }
