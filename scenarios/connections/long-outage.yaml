description: The server refuses connections for ten minutes.
hint: Is there a limit on the attempts? Is the backoff capped?
buildsOn: [idle]
adapt: [recovery-limit]
simulatedOnly: true
warmup: 0.25 promise
phases:
  - name: refused
    for: 10m
    faults:
      - { fault: partition, kind: refuse }
  # A library's own time limits and its backoff do not scale with its heartbeat.
  - name: recovery
    for: 5m
    expect:
      - trusted: { nodes: all }
