description: A healthy connection carries nothing but heartbeats for a day.
hint: Does a counter overflow, a token expire or a timer stop?
buildsOn: [idle]
simulatedOnly: true
warmup: 0.1 timeout
duration: 23.9h
thresholds:
  false_positives: <= 0
