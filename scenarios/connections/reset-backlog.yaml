description: The connection is reset while the client's messages wait behind a slow link. The next one goes silent while they wait.
hint: When a connection ends, what becomes of the sends that wait for `drain`, for a write callback or for an acknowledgement?
buildsOn: [idle]
adapt: [recovery-limit, optional-silence]
simulatedOnly: true
truth: { partitioned: suspect }
warmup: 0.1 interval
phases:
  - name: sending
    for: 1.25 promise
    faults:
      # These messages show whether the promises of `send` settle without a fault.
      - { fault: traffic, node: client, bytes: 20, burst: 1, perSecond: 8, spacing: [0.5 interval, 0.5 timeout] }
  - name: backlog
    for: 0.3 timeout
    faults:
      - { fault: bandwidth, from: client, to: server, kilobytesPerSecond: 10 }
      # The burst is more than twice the largest send buffer of a simulated socket.
      - { fault: traffic, node: client, bytes: 1000, burst: 600, at: 0.05 timeout, for: 1ms }
      - { fault: reset, at: 0.25 timeout, for: 1ms }
  # A library's own time limits and its backoff do not scale with its heartbeat.
  - name: recovery
    for: 5m
    expect:
      - trusted: { nodes: all }
  # The rule `send-settles` judges what is still pending after the recovery limit.
  - name: settled
    for: 2 promise
  # A client often ends a silent connection with other code than one that was reset.
  - name: silence
    for: 3 promise
    faults:
      - { fault: partition, kind: drop }
      - { fault: traffic, node: client, bytes: 1000, burst: 300, at: 0.05 timeout, for: 1ms }
  # Other scenarios judge whether the client comes back from a silence.
  - name: healed
    for: 5m
  - name: settled-again
    for: 2 promise
