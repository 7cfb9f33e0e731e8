# yaml-language-server: $schema=./schema.json
description: Another process saturates every core of the host for a while, which delays all heartbeats. This scenario never runs in parallel with others.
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
