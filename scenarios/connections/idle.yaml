description: A healthy connection carries nothing but heartbeats.
hint: Does the answer to a ping cancel the timeout, with these settings? Until idle passes, other scenarios prove nothing.
adapt: [server-timeout]
warmup: 0.1 interval
duration: 3 promise
thresholds:
  false_positives: <= 0
