# yaml-language-server: $schema=../schema.json
description: One heartbeat is lost, and a peer pauses for half an interval. A suspicion only warns.
hint: This is a policy. To tolerate one lost heartbeat, the timeout must be longer than two intervals.
needs: [detector]
heartbeat: { interval: 1s }
warmup: 10 interval
phases:
  - name: lost-heartbeat
    for: 5 interval
    faults: [{ fault: partition, from: n1, for: 1 interval }]
    expect: [{ trusted: { nodes: n1, within: 0s }, level: warn }]
  - name: short-pauses
    for: 10 interval
    faults: [{ fault: pause, node: n2, every: 2.25 interval, for: 0.5 interval, times: 4 }]
    expect: [{ trusted: { nodes: n2, within: 0s }, level: warn }]
