description: The event loop of the server stalls for longer than the timeout, while an answer waits in its socket.
hint: Does a late timer fire before the waiting data is read? Read first, by checking again in a later turn of the event loop.
advice: true
buildsOn: [idle]
needs: [timeout, short-delays]
# The client may give up on a stalled server. Only the stalled end can be wrong.
truth: { paused: suspect }
warmup: 1.25 interval
background:
  # A slow answer makes it likely that a stall starts between a ping and its answer.
  - { fault: latency, from: client, to: server, delay: 0.6 timeout, whileUp: true }
duration: 12.5 promise
faults:
  - { fault: stall, node: server, for: 1.25 timeout, every: 1.56 promise, times: 8 }
thresholds:
  false_positives: { limit: <= 0, level: warn }
