# yaml-language-server: $schema=../node_modules/flatline/scenarios/schema.json
description: The connection is closed twenty times, to measure how soon the client is back.
warmup: 1 interval
duration: 84 promise
faults:
  - { fault: close, for: 20ms, at: 1 promise, every: 4 promise, times: 20 }
thresholds:
  # Set the limit to about twice your first retry delay. A warning that the baseline lacks fails the workflow.
  retrust_time: { limit: p(50) < 400ms, level: warn }
