description: A slow connection is reset eight times, at different points between two heartbeats.
hint: Does the client reconnect? Does a timer or a flag of the old connection outlive it?
warmup: 1.25 interval
background:
  # A slow link makes it likely that a reset falls between a ping and its answer.
  - { fault: latency, delay: 0.3 timeout }
phases:
  - name: resets
    for: 10.25 promise
    # Each connection starts its heartbeats anew, so equal gaps would always hit the same point.
    faults:
      - { fault: reset, at: 0 promise, for: 1ms }
      - { fault: reset, at: 1.25 promise, for: 1ms }
      - { fault: reset, at: 2.56 promise, for: 1ms }
      - { fault: reset, at: 3.94 promise, for: 1ms }
      - { fault: reset, at: 5.38 promise, for: 1ms }
      - { fault: reset, at: 6.88 promise, for: 1ms }
      - { fault: reset, at: 8.44 promise, for: 1ms }
      - { fault: reset, at: 10.07 promise, for: 1ms }
  - name: recovery
    for: 5.5 promise
    expect:
      - trusted: { nodes: all, within: 5 promise }
thresholds:
  false_positives: <= 0
