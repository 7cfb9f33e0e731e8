# yaml-language-server: $schema=../schema.json
description: For 6 s, the link carries only 1 kB/s. Heartbeats every 100 ms need 20% more, so their queueing delay keeps growing.
stretch: true
scale: { above: 250ms }
heartbeat: { transport: stream, bytes: 120 }
lengthen: true
warmup: 4s
phases:
  - name: thin
    for: 16s
    faults:
      - { fault: bandwidth, from: senders, to: observer, kilobytesPerSecond: 1, at: 1s, for: 6s }
  - name: crashes
    for: 4s
    faults:
      - { fault: crash, node: senders }
