description: The connection is lost fifty times in a row, by silence, by a FIN and by a reset.
hint: Does each connection clear its timers and close its socket? Is the backoff reset and capped?
buildsOn: [idle]
adapt: [recovery-limit, optional-silence]
simulatedOnly: true
warmup: 1.25 interval
phases:
  # The rules compare sockets, timers and traffic with those of this phase.
  - name: before
    for: 4 promise
  - name: silences
    for: 40 promise
    faults:
      - { fault: forget, for: 1ms, every: 4 promise, times: 10 }
  - name: closes
    for: 31 promise
    faults:
      - { fault: close, for: 1ms, every: 1.53 promise, times: 20 }
  - name: resets
    for: 31 promise
    faults:
      - { fault: reset, for: 1ms, every: 1.53 promise, times: 20 }
  - name: waiting
    for: 5 promise
  # A library's own time limits and its backoff do not scale with its heartbeat.
  - name: recovery
    for: 5m
    expect:
      - trusted: { nodes: all }
