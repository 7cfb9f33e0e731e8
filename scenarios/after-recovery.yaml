description: The server is deployed three times. Between the deployments, the calls of each function are counted.
hint: Is each listener added to every new socket, and only once to anything that outlives a socket?
buildsOn: [idle]
needs: [simulation, own-client]
adapt: [optional-traffic, counted-calls]
simulatedOnly: true
# What an application does regularly does not scale with its heartbeat.
stretch: false
warmup: 0.1 interval
phases:
  - name: start
    for: 3m
    score: false
  - name: before
    for: 5m
    faults: &messages
      - { fault: traffic, node: server, bytes: 1, perSecond: 1, at: 1s, for: 20s }
    expect:
      - { trusted: { nodes: all }, level: warn }
  # After a mere reset, the browser would reopen an EventSource without the application.
  - name: deployment-1
    for: 3m
    score: false
    faults: &deployment
      - { fault: bad-gateway, at: 1s, for: 6s }
      - { fault: shutdown, node: server, by: close-or-signal, exact: true, grace: 1s, at: 1s, for: 6s }
  - { name: after-1, for: 5m, faults: *messages }
  - { name: deployment-2, for: 3m, score: false, faults: *deployment }
  - { name: after-2, for: 5m, faults: *messages }
  - { name: deployment-3, for: 3m, score: false, faults: *deployment }
  - { name: after-3, for: 5m, faults: *messages }
