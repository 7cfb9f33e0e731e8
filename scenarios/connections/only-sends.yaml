description: The client sends messages, and the server sends none.
hint: Does sending suppress the pings whose answers the client waits for?
buildsOn: [idle]
warmup: 0.1 interval
duration: 3 promise
faults:
  - { fault: traffic, node: client, bytes: 20, perSecond: 8, spacing: [0.125 interval, 0.125 timeout] }
thresholds:
  false_positives: <= 0
