# yaml-language-server: $schema=../schema.json
description: Hosts fail repeatedly without closing their sockets. Intended for a real system (--system). Without --system, it behaves like the crash scenario.
stretch: true
scale: { above: 250ms }
lengthen: true
topology: { shape: star, senders: 4 }
warmup: 4s
phases:
  - { name: calm, for: 4s }
  - name: crashes
    for: 19s
    faults:
      - { fault: crash, node: senders, sockets: silent, every: 4.5s, for: 2.4s }
