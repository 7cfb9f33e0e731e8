description: A slow connection is reset eight times, at different points between two heartbeats.
hint: Does the client reconnect? Does a timer or a flag of the old connection outlive it?
buildsOn: [idle]
needs: [short-delays]
adapt: [recovery-limit, optional-silence]
warmup: 0.1 interval
phases:
  - name: resets
    for: 10.77 promise
    faults:
      # Each connection starts its heartbeats anew, so equal gaps would always hit the same point.
      - { fault: reset, at: 0.6 promise, for: 1ms }
      - { fault: reset, at: 1.85 promise, for: 1ms }
      - { fault: reset, at: 3.16 promise, for: 1ms }
      - { fault: reset, at: 4.54 promise, for: 1ms }
      - { fault: reset, at: 5.98 promise, for: 1ms }
      - { fault: reset, at: 7.48 promise, for: 1ms }
      - { fault: reset, at: 9.04 promise, for: 1ms }
      - { fault: reset, at: 10.67 promise, for: 1ms }
      # A slow link makes it likely that a reset falls between a ping and its answer. The link is fast just
      # after each reset, so that the next connection is up before a timer of the old one fires. A later
      # handshake is spared too: a deadline for connecting does not grow with `timeout`.
      - { fault: latency, delay: 0.3 timeout, at: 0 promise, for: 0.61 promise, whileUp: true }
      - { fault: latency, delay: 0.3 timeout, at: 0.7 promise, for: 1.16 promise, whileUp: true }
      - { fault: latency, delay: 0.3 timeout, at: 1.95 promise, for: 1.22 promise, whileUp: true }
      - { fault: latency, delay: 0.3 timeout, at: 3.26 promise, for: 1.29 promise, whileUp: true }
      - { fault: latency, delay: 0.3 timeout, at: 4.64 promise, for: 1.35 promise, whileUp: true }
      - { fault: latency, delay: 0.3 timeout, at: 6.08 promise, for: 1.41 promise, whileUp: true }
      - { fault: latency, delay: 0.3 timeout, at: 7.58 promise, for: 1.47 promise, whileUp: true }
      - { fault: latency, delay: 0.3 timeout, at: 9.14 promise, for: 1.54 promise, whileUp: true }
  - name: recovery
    for: 5.5 promise
    faults:
      - { fault: latency, delay: 0.3 timeout, whileUp: true }
    expect:
      - trusted: { nodes: all, within: 5 promise }
thresholds:
  false_positives: <= 0
