# yaml-language-server: $schema=../node_modules/flatline/scenarios/schema.json
description: One node is partitioned, then nodes crash in turn, on a network with jitter and 5 % loss.
duration: 50s
# a partitioned node may be suspected, but must be trusted again within 1 s of a heal or a restart
truth: { partitioned: suspect, allowance: 1s }
faults:
  - { fault: latency, delay: 20ms, jitter: 10ms }
  - { fault: loss, rate: 5% }
  - { fault: partition, from: n2, for: 1.5s }
  - { fault: crash, node: n1, at: 7s, every: 15s, for: 2s }
  - { fault: crash, node: n2, at: 12s, every: 15s, for: 2s }
  - { fault: crash, node: n3, at: 17s, every: 15s, for: 2s }
detectors:
  - fixed:timeout=500ms
  - ../my-detector.ts
