description: A NAT forgets idle connections, and later loses all its state. New connections work.
hint: Do heartbeats flow on an idle connection? Does the client replace a connection that has gone silent?
buildsOn: [idle]
needs: [watcher, timeout]
adapt: [recovery-limit, quick-return]
simulatedOnly: true
warmup: 1.25 interval
phases:
  - name: idle
    for: 5 promise
    faults:
      - { fault: forget, idle: 1.5 promise }
  - name: forgotten
    for: 5 promise
    faults:
      - { fault: forget, for: 1ms }
  # A library's own time limits and its backoff do not scale with its heartbeat.
  - name: recovery
    for: 5m
    expect:
      - trusted: { nodes: all }
thresholds:
  "false_positives{phase:idle}": <= 0
