description: A page goes offline and returns. Later it gets a new address, which leaves its socket open and silent.
hint: Does the client ping or give its socket up on the event `offline`? Does it keep trying while every attempt fails at once?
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
