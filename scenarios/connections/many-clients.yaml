description: One of eight clients crashes, and one vanishes. Then all lose the server together, and come back.
hint: Does the server drop only the client that has died? Do all clients reconnect?
buildsOn: [idle]
adapt: [recovery-limit]
simulatedOnly: true
clients: 8
warmup: 0.25 promise
phases:
  - name: two-crashes
    for: 7 promise
    faults:
      - { fault: crash, node: client1, exact: true, for: 2 promise }
      - { fault: crash, node: client2, exact: true, sockets: silent, for: 5 promise }
  - name: outage
    for: 3s
    faults:
      - { fault: crash, node: server, exact: true }
  - name: waiting
    for: 5 promise
  - name: recovery
    for: 1m
    expect:
      - trusted: { nodes: all }
