description: A connection is silent until the client gives up. The network returns, and later fails again.
hint: Does the client reconnect? Does a timer or a flag of the old connection outlive it? Does the heartbeat start again on the new one?
buildsOn: [idle, silent]
needs: [short-delays]
adapt: [recovery-limit, optional-silence]
truth: { partitioned: suspect }
warmup: 1.25 interval
phases:
  - name: silent
    for: 5.25 promise
    faults:
      - { fault: partition, kind: drop }
      # No connection and no attempt to connect survives the outage.
      - { fault: reset, at: 5.2 promise, for: 1ms }
    expect:
      - suspected: { nodes: server, within: 5 promise }
  - name: recovery
    for: 8 promise
    faults:
      # A leftover timer does harm only while a ping is under way, so the new connection is slow.
      # The handshake is spared: a library's time limit for connecting does not grow with `timeout`.
      - { fault: latency, delay: 0.3 timeout, at: 0.25 promise, whileUp: true }
    expect:
      - trusted: { nodes: all, within: 5 promise }
  - name: silent-again
    for: 5 promise
    faults:
      - { fault: partition, kind: drop }
    expect:
      - suspected: { nodes: all, within: 5 promise }
thresholds:
  "false_positives{phase:recovery}": <= 0
