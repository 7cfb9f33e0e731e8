description: The server closes gracefully, a proxy answers 502 for a while, and a new server starts.
hint: Does the client reconnect after a clean close, such as the code 1001? Does it try again after an HTTP error?
buildsOn: [idle]
adapt: [recovery-limit]
warmup: 1.25 interval
phases:
  - name: deploying
    for: 2 promise
    faults:
      - { fault: bad-gateway }
      - { fault: shutdown, node: server, by: close-or-signal, exact: true, grace: 0.25 promise }
  - name: recovery
    for: 5.5 promise
    expect:
      - trusted: { nodes: all, within: 5 promise }
