# yaml-language-server: $schema=../schema.json
description: The link closes its connections and refuses new ones for a while. Senders get an error at once, but the observer only sees the heartbeats stop.
stretch: true
scale: { above: 250ms }
heartbeat: { transport: stream }
lengthen: true
warmup: 4s
truth: { partitioned: suspect }
phases:
  - name: refusals
    for: 14s
    faults:
      - { fault: partition, kind: refuse, from: senders, to: observer, at: 1s, every: 6s, for: 3s }
  - name: crashes
    for: 5s
    faults:
      - { fault: crash, node: senders, at: 1s }
