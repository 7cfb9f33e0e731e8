description: The wall clocks of both ends step forward by an hour, eight times.
hint: Is silence measured with the wall clock? If that is meant to detect sleep, ping before giving up.
advice: true
buildsOn: [idle]
adapt: [optional-traffic]
warmup: 1.25 interval
background:
  - { fault: traffic, node: client, bytes: 20, perSecond: 8, spacing: [0.125 interval, 0.125 timeout] }
duration: 4 promise
# The steps add up, and fall on different points between two heartbeats.
faults:
  - { fault: clock-jump, node: all, clock: wall, by: 1h, at: 0 interval }
  - { fault: clock-jump, node: all, clock: wall, by: 1h, at: 0.3 interval }
  - { fault: clock-jump, node: all, clock: wall, by: 1h, at: 0.6 interval }
  - { fault: clock-jump, node: all, clock: wall, by: 1h, at: 0.9 interval }
  - { fault: clock-jump, node: all, clock: wall, by: 1h, at: 1.2 interval }
  - { fault: clock-jump, node: all, clock: wall, by: 1h, at: 1.5 interval }
  - { fault: clock-jump, node: all, clock: wall, by: 1h, at: 1.8 interval }
  - { fault: clock-jump, node: all, clock: wall, by: 1h, at: 2.1 interval }
thresholds:
  false_positives: { limit: <= 0, level: warn }
