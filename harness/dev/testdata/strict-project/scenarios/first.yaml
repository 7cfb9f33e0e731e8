description: One node is partitioned, then each node crashes in turn, on a network with jitter and 5% packet loss.
duration: 50s
# Suspecting a partitioned node is not a false positive. The detector has 1 s to trust
# a node again after the partition heals or the node restarts.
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
