description: Each direction of a connection is delayed by up to a quarter of the timeout.
hint: Does an answer get less time than `timeout` says?
buildsOn: [idle]
needs: [timeout, short-delays]
warmup: 0.1 interval
duration: 3 promise
faults:
  - { fault: latency, delay: 0.125 timeout, jitter: 0.125 timeout }
thresholds:
  false_positives: <= 0
