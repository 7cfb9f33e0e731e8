description: The connection is reset on a link with 250 ms of delay each way, or an eighth of the timeout if that is less.
hint: Is the time limit for connecting long enough for several round trips on a mobile or satellite link?
buildsOn: [idle]
adapt: [recovery-limit]
simulatedOnly: true
warmup: 0.1 interval
background:
  # A short heartbeat is made for a fast link. Four round trips always fit into the timeout.
  - { fault: latency, delay: 0.125 timeout, maxDelay: 250ms }
phases:
  - name: reset
    for: 1 promise
    faults:
      - { fault: reset, at: 0.5 promise, for: 1ms }
  # A library's own time limits and its backoff do not scale with its heartbeat.
  - name: recovery
    for: 5m
    expect:
      - { trusted: { nodes: all }, level: warn }
