description: Packets from the server are dropped.
truth: { partitioned: suspect }
duration: 60s
faults:
  - { fault: partition, kind: drop, from: server, to: client, ways: one }
expect:
  - suspected: { nodes: server, within: 30s }
