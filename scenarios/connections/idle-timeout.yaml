description: A proxy closes each connection that carries no data for 60 s, as nginx and AWS load balancers do by default.
hint: Is an idle connection ever silent for 60 s? TCP keepalive does not count. If no proxy is on the path, ignore this warning.
advice: true
buildsOn: [idle]
simulatedOnly: true
# The limit of a proxy does not scale with the heartbeat.
stretch: false
warmup: 0.05 promise
# Three times the limit, because the first heartbeat may come early.
duration: 190s
faults:
  - { fault: close, idle: 60s }
thresholds:
  false_positives: { limit: <= 0, level: warn }
