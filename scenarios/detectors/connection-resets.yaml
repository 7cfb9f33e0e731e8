# yaml-language-server: $schema=../schema.json
description: A load balancer resets connections occasionally. Each reset interrupts the link for one or two heartbeats. The senders crash only in the last phase.
stretch: true
scale: { above: 250ms }
heartbeat: { transport: stream }
lengthen: true
warmup: 4s
phases:
  - name: resets
    for: 14s
    faults:
      - { fault: reset, every: 2s, for: 150ms, at: 500ms }
  - name: crashes
    for: 4s
    faults:
      - { fault: crash, node: senders }
