# yaml-language-server: $schema=../../node_modules/flatline/scenarios/schema.json
description: A live gate through Toxiproxy, in which one sender crashes. A simulation decides the thresholds for which it is too short.
heartbeat: { interval: 1s }
detectors: [../../my-detector.ts]
warmup: 10s
duration: 50s
background:
  - { fault: latency, delay: 20ms, jitter: 10ms }
  - { fault: loss, rate: 0.1% }
faults:
  - { fault: crash, node: n1, at: 10s }
# The detector meets these limits today. Replace them with your goals.
thresholds:
  detection_time: p(99) < 6s
  false_positive_rate: < 5/h
