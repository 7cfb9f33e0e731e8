description: The server sends messages, and the client sends none.
hint: Does receiving postpone the pings that the server waits for?
buildsOn: [idle]
warmup: 0.1 interval
duration: 3 promise
faults:
  - { fault: traffic, node: server, bytes: 20, perSecond: 8, spacing: [0.125 interval, 0.125 timeout] }
thresholds:
  false_positives: <= 0
