# yaml-language-server: $schema=../schema.json
description: The link holds all heartbeats for a while and then delivers them in a burst, as TCP does after an outage.
stretch: true
scale: { above: 250ms }
heartbeat: { transport: stream }
lengthen: true
warmup: 4s
truth: { partitioned: suspect }
phases:
  - name: holds
    for: 14s
    faults:
      - { fault: partition, kind: hold, from: senders, to: observer, at: 1s, every: 6s, for: 3s }
  - name: crashes
    for: 5s
    faults:
      - { fault: crash, node: senders, at: 1s }
