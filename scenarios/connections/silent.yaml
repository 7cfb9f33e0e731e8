description: An idle connection goes silent, and its sockets stay open.
hint: Is there a timeout, and does it give the socket up at once? A graceful close waits for the dead peer.
buildsOn: [idle]
needs: [watcher]
adapt: [untimed-silence]
truth: { partitioned: suspect }
warmup: 1.25 interval
duration: 5 promise
faults:
  - { fault: partition, kind: drop }
expect:
  - suspected: { nodes: all, within: 5 promise }
  - { suspected: { nodes: all, within: 1.5 promise }, level: warn }
