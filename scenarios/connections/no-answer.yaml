description: The connection is reset, and the next ones are accepted but never answered.
hint: Does the whole handshake have a time limit, and not only the TCP connect?
buildsOn: [idle]
needs: [watcher, timeout]
adapt: [recovery-limit]
simulatedOnly: true
warmup: 1.25 interval
phases:
  - name: hanging
    for: 1m
    faults:
      - { fault: reset, for: 1ms }
      - { fault: hang, at: 1ms }
  - name: waiting
    for: 5 promise
  # A library's own time limits and its backoff do not scale with its heartbeat.
  - name: recovery
    for: 5m
    expect:
      - trusted: { nodes: all }
