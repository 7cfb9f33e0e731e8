# yaml-language-server: $schema=../node_modules/flatline/scenarios/schema.json
# Put your own scenarios into this directory, and the shrunk files of failures that must not come back.
# Times are relative to your settings. A promise is `interval` plus `timeout`.
description: For a while, the link is slow, but every heartbeat still arrives in time.
warmup: 1 interval
duration: 6 promise
faults:
  - { fault: latency, delay: 0.2 timeout, at: 1 promise, for: 3 promise }
thresholds:
  false_positives: <= 0
