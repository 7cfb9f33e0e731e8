# yaml-language-server: $schema=../schema.json
description: A crashed peer must be suspected, and trusted again after its restart.
hint: Check the length and the unit of the timeout, also for a peer that has sent only a few heartbeats.
needs: [detector]
heartbeat: { interval: 1s }
simulated: { earlyTimers: true }
warmup: 10 interval
phases:
  - name: crash
    for: 6 promise
    faults: [{ fault: crash, node: n1, exact: true }]
    expect: [{ suspected: { nodes: n1, within: 5 promise } }]
  - name: restart
    for: 10 interval + 2s
    expect: [{ trusted: { nodes: n1 } }]
