description: For a minute, every connection is accepted and closed at once, as by a load balancer without a backend.
hint: Does a FIN during the handshake lead to another attempt? Is the backoff reset only after the handshake?
buildsOn: [idle]
adapt: [recovery-limit]
simulatedOnly: true
warmup: 0.25 promise
phases:
  - name: closing
    for: 1m
    faults:
      - { fault: close }
  # A library's own time limits and its backoff do not scale with its heartbeat.
  - name: recovery
    for: 5m
    expect:
      - trusted: { nodes: all }
