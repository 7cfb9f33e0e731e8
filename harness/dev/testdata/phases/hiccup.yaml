description: For 5 s, the link delays everything by 11 s.
warmup: 1s
duration: 30s
faults:
  - { fault: latency, delay: 11s, for: 5s }
trials: 20
