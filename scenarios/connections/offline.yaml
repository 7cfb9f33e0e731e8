description: A page goes offline while it is connected, while it waits to retry, and before its first attempt. Once it gets a new address, which leaves its socket open and silent.
hint: Does the client ping or give its socket up on the event `offline`? Does it keep trying while every attempt fails at once, or connect on the event `online`?
advice: true
buildsOn: [idle]
adapt: [recovery-limit, optional-silence, offline-ping]
truth: { partitioned: suspect }
warmup: 1.25 interval
phases:
  - name: offline
    for: 2 promise
    faults:
      - { fault: offline, node: client }
    expect:
      # No heartbeat is this fast, but the browser tells the page.
      - { suspected: { nodes: server, within: 0.5 timeout }, level: warn }
  - name: online
    for: 5.5 promise
    expect:
      - trusted: { nodes: all, within: 5 promise }
  - name: new-address
    for: 5.25 promise
    faults:
      - { fault: offline, node: client, address: new, for: 20ms }
  - name: recovery
    for: 5.5 promise
    expect:
      - trusted: { nodes: all, within: 5 promise }
  # The refusals keep even a client whose first retry is immediate from having a connection.
  - name: lost
    for: 200ms
    faults:
      - { fault: partition, from: client, to: server, ways: both, kind: refuse }
  - name: retries-offline
    for: 2 promise
    faults:
      - { fault: offline, node: client }
  - name: online-after-retries
    for: 5.5 promise
    expect:
      - trusted: { nodes: all, within: 5 promise }
  - name: starts-offline
    for: 2 promise
    faults:
      - { fault: offline, node: client }
      - { fault: crash, node: client, exact: true, for: 200ms }
  - name: online-after-start
    for: 5.5 promise
    expect:
      - trusted: { nodes: all, within: 5 promise }
