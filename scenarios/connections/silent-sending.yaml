description: A connection goes silent while the client sends messages.
hint: Does sending postpone the check? Only incoming data is a sign of life.
buildsOn: [idle, silent]
needs: [watcher, timeout]
truth: { partitioned: suspect }
warmup: 1.25 interval
background:
  - { fault: traffic, node: client, bytes: 20, perSecond: 8, spacing: [0.125 interval, 0.125 timeout] }
duration: 5 promise
faults:
  - { fault: partition, kind: drop }
expect:
  - suspected: { nodes: all, within: 5 promise }
  - { suspected: { nodes: all, within: 2 promise }, level: warn }
