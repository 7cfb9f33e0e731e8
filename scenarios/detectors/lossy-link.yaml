# yaml-language-server: $schema=../schema.json
description: The link drops 10% of heartbeats at random. Two or three consecutive losses look like a crash.
stretch: true
scale: { above: 250ms }
lengthen: true
topology: { shape: star, senders: 9 }
warmup: 3s
phases:
  - name: lossy
    for: 23s
    faults:
      - { fault: loss, rate: 10% }
  - name: crashes
    for: 3s
    faults:
      - { fault: loss, rate: 10% }
      - { fault: crash, node: senders }
