description: The process of one client is frozen, and then continues.
hint: Does the server time out a client that never closes, even while other clients send? Does the client reconnect when it continues?
buildsOn: [idle, silent]
needs: [short-delays]
adapt: [recovery-limit, optional-silence]
truth: { paused: suspect }
warmup: 1.25 interval
phases:
  - name: frozen
    for: 5 promise
    faults:
      - { fault: pause, node: client1 }
    expect:
      - suspected: { nodes: client1, within: 5 promise }
      - { suspected: { nodes: client1, within: 2 promise }, level: warn }
  # A client that has read nothing for so long may give up the old connection as it wakes.
  - name: waking
    for: 0.5 timeout
  - name: recovery
    for: 8 promise
    faults:
      # A leftover timer does harm only while a ping is under way, so the new connection is slow.
      # The handshake is spared: a library's time limit for connecting does not grow with `timeout`.
      - { fault: latency, delay: 0.3 timeout, at: 0.25 promise, whileUp: true }
    expect:
      - trusted: { nodes: all, within: 5 promise }
thresholds:
  "false_positives{phase:recovery}": <= 0
