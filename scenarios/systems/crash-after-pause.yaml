# yaml-language-server: $schema=../schema.json
description: One node pauses for several seconds. Another node crashes soon after the first resumes.
stretch: true
scale: { above: 1s }
topology: { shape: all-to-all, nodes: 3 }
heartbeat: { interval: 1s }
warmup: 5s
phases:
  - name: crash-after-pause
    for: 55s
    faults:
      - { fault: pause, node: n2, at: 1s, for: 6s }
      - { fault: crash, node: n3, at: 9s, for: 40s, sockets: silent }
trials: 5
