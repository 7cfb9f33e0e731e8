description: One of eight clients crashes. Then all lose the server together, and come back.
hint: Does the server keep the state of each client apart? Do all clients reconnect?
simulatedOnly: true
clients: 8
warmup: 0.25 promise
phases:
  - name: one-crash
    for: 4 promise
    faults:
      - { fault: crash, node: client1, exact: true, for: 2 promise }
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
