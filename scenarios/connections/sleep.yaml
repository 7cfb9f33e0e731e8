description: 'The client wakes from sleep, as on Linux: its wall clock has moved on, its timers have not, and the connection is silent while it sends messages.'
hint: Does a step of the wall clock stop the check?
buildsOn: [idle, silent]
needs: [watcher, timeout]
adapt: [optional-traffic]
truth: { partitioned: suspect }
warmup: 1.25 interval
background:
  - { fault: traffic, node: client, bytes: 20, perSecond: 8, spacing: [0.125 interval, 0.125 timeout] }
duration: 5 promise
faults:
  - { fault: partition, kind: drop }
  - { fault: clock-jump, node: client, clock: wall, by: 1h, at: 0.1 interval }
expect:
  - suspected: { nodes: server, within: 5 promise }
  - { suspected: { nodes: server, within: 2 promise }, level: warn }
