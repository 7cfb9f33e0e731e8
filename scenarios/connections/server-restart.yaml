description: The server crashes, refuses connections for a while, and starts again.
hint: Does the client keep trying while the server is down? Is there a limit on its attempts?
buildsOn: [idle]
adapt: [recovery-limit]
warmup: 1.25 interval
phases:
  - name: down
    for: 2 promise
    faults:
      - { fault: crash, node: server, exact: true }
  - name: recovery
    for: 5.5 promise
    expect:
      - trusted: { nodes: all, within: 5 promise }
