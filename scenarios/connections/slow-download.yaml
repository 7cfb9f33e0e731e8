description: Heartbeats from the server wait behind its messages on a slow link.
hint: Do only pings and pongs count as signs of life? Any incoming data should. If your protocol prescribes otherwise, accept this failure.
buildsOn: [idle]
needs: [timeout]
adapt: [optional-replies]
warmup: 0.1 interval
background:
  - { fault: bandwidth, from: server, to: client, kilobytesPerSecond: 10 }
  # The client sends too, so that both ends keep receiving data.
  - { fault: traffic, node: client, bytes: 20, perSecond: 8, spacing: [0.125 interval, 0.125 timeout] }
duration: 3 promise
faults:
  # 20 times the link's rate for 0.2 promises leaves a backlog of almost 4 promises.
  - { fault: traffic, node: server, bytes: 1000, perSecond: 200, for: 0.2 promise }
thresholds:
  false_positives: <= 0
