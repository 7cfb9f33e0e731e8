description: The browser freezes a page. When the page resumes, its WebSocket fails and its overdue timers run.
hint: Does the client reconnect after an error and a close with 1006? Does an overdue timer close the new connection?
buildsOn: [idle]
adapt: [recovery-limit]
warmup: 1.25 interval
phases:
  - name: frozen
    for: 3 promise
    faults:
      - { fault: freeze, node: client }
  - name: recovery
    for: 5.5 promise
    expect:
      - trusted: { nodes: all, within: 5 promise }
thresholds:
  false_positives: <= 0
