# yaml-language-server: $schema=../schema.json
description: The link drops all heartbeats for a while, twice. Connections stay open, so neither side gets an error.
stretch: true
scale: { above: 250ms }
heartbeat: { transport: stream }
lengthen: true
warmup: 4s
truth: { partitioned: suspect }
phases:
  - name: cuts
    for: 14s
    faults:
      - { fault: partition, kind: drop, from: senders, to: observer, at: 1s, every: 6s, for: 3s }
  - name: crashes
    for: 5s
    faults:
      - { fault: crash, node: senders, at: 1s }
