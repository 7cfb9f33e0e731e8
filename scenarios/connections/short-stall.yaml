description: The event loop of each end stalls for half the timeout.
hint: Does an answer get less time than `timeout` says?
buildsOn: [idle]
needs: [timeout, short-delays]
warmup: 1.25 interval
background:
  - { fault: latency, delay: 0.125 timeout, whileUp: true }
phases:
  - name: client-stalls
    for: 4.5 promise
    faults:
      - { fault: stall, node: client, for: 0.5 timeout, every: 1.125 promise, times: 4 }
  - name: server-stalls
    for: 4.5 promise
    faults:
      - { fault: stall, node: server, for: 0.5 timeout, every: 1.125 promise, times: 4 }
thresholds:
  false_positives: <= 0
