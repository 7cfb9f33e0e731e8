description: The application closes its client between two heartbeats.
hint: Does close() clear the timers of the heartbeat, and keep the client from reconnecting?
simulatedOnly: true
warmup: 1.25 interval
duration: 125s
faults:
  - { fault: shutdown, node: client, by: close, exact: true, grace: 1h }
