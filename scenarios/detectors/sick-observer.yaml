# yaml-language-server: $schema=../schema.json
description: The observer's event loop blocks occasionally, so the observer suspects healthy peers.
stretch: true
scale: { above: 250ms }
lengthen: true
topology: { shape: all-to-all, nodes: 4 }
warmup: 4s
phases:
  - name: sick
    for: 17s
    faults:
      - { fault: stall, node: n1, at: 1s, every: 4s, for: 700ms }
      - { fault: pause, node: n1, at: 3s, every: 4s, for: 500ms }
  - name: crash
    for: 4s
    faults:
      - { fault: crash, node: n4 }
