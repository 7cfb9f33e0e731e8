# yaml-language-server: $schema=../schema.json
description: One crash happens before a long partition, and another after it. A detector that learns from the partition’s long gap raises its timeout, and detects the second crash late.
stretch: true
scale: { above: 250ms }
lengthen: true
topology: { shape: star, senders: 8 }
groups:
  first: [n1, n2, n3, n4]
  second: [n5, n6, n7, n8]
truth: { partitioned: suspect }
phases:
  - name: first-crash
    for: 3s
    faults:
      - { fault: crash, node: first }
  - name: outage
    for: 9s
    faults:
      - { fault: partition, kind: drop, from: second, to: observer, for: 8s }
  - name: second-crash
    for: 9s
    faults:
      - { fault: crash, node: second, at: 1s }
