# yaml-language-server: $schema=./schema.json
description: For 6 s, heartbeats need 20% more bandwidth than the link has, so the queueing delay keeps growing.
stretch: true
heartbeat: { transport: stream, bytes: 120 }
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
