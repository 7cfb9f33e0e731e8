description: Checks that detection still works after nine quiet minutes, with a short partition followed by crashes.
duration: 10m
truth: { partitioned: suspect, allowance: 1s }
faults:
  - { fault: partition, from: n1, at: 566s, for: 2s }
  - { fault: crash, node: n1, at: 570s, every: 10s, for: 2s }
  - { fault: crash, node: n2, at: 575s, every: 10s, for: 2s }
thresholds:
  false_positives: <= 0
  # The percentage of crashes in which the detector trusted the crashed node again.
  wavered: < 20%
detectors:
  - fixed:timeout=500ms
