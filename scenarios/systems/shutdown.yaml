# yaml-language-server: $schema=../schema.json
description: Nodes shut down gracefully (SIGTERM) and restart, as in a rolling upgrade. Intended for a real system (--system). Without --system, it behaves like the crash scenario.
adapt: [settling]
stretch: true
scale: { above: 250ms }
topology: { shape: star, senders: 4 }
warmup: 4s
phases:
  - { name: calm, for: 4s }
  - name: shutdowns
    for: 19s
    faults:
      - { fault: shutdown, node: senders, every: 4.5s, for: 2.4s }
